import { listKnownStrings } from '../../aws/resources/index.ts';
import { type JsonObject, parseObject, UserError } from '../../base/common/index.ts';
import type { ParameterChange } from '../../base/events/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { HandlerCall, HandlerStep, ModeledHandler } from './modeled-handler.ts';

const WAITER_SECONDS = 30;
/** They change with every update of the environment, so the handler does not return them. */
const OMITTED_OUTPUTS: ReadonlySet<string> = new Set(['EnabledFeatures', 'LastForceDeployID']);

/**
 * Lists a Copilot workload in the parameters of its environment stack, whose conditions create
 * shared resources while a list is not empty.
 * Source: aws/copilot-cli, cf-custom-resources/lib/env-controller.js
 */
export const envController: ModeledHandler = {
  name: 'copilot-env-controller',
  timeoutReason: 'Lambda took longer than 14.5 minutes to update environment',
  matches: ({ ResourceType: type, ResourceProperties: { EnvStack, Workload } }) =>
    type === 'Custom::EnvControllerFunction' &&
    typeof EnvStack === 'string' &&
    typeof Workload === 'string',
  // The misspelling is Copilot's.
  getPhysicalId: ({ PhysicalResourceId: id, ResourceProperties: { EnvStack, Workload } }) =>
    id ?? `envcontoller/${EnvStack}/${Workload}`,
  getHint: ({ ResourceProperties: { EnvStack } }) =>
    `The function could not update the environment stack. Run "overcast-cfn explain ${EnvStack}", correct that stack and try again.`,
  step: controlEnvironment,
};

function controlEnvironment(call: HandlerCall): HandlerStep {
  const { request, state, stacks, record } = call;
  const { EnvStack: name, Workload: workload } = request.ResourceProperties;
  const env = stacks.find(String(name));
  if (env === undefined) return { type: 'unknown', because: `stack ${name} is not deployed` };
  if (env.model.body === undefined) {
    return { type: 'unknown', because: `the template of stack ${name} was not saved` };
  }
  if (env.operation !== null) return { type: 'waiting', seconds: WAITER_SECONDS, state };
  const hasUpdated = state['hasUpdated'] === true;
  if (hasUpdated && env.status !== 'UPDATE_COMPLETE') {
    const cause = `stack ${name} is in ${env.status}: ${stacks.describeFailure(env)}`;
    return { type: 'failed', reason: `Resource is not in the state stackUpdateComplete; ${cause}` };
  }
  const wanted = request.RequestType === 'Delete' ? {} : request.ResourceProperties;
  const changes = listChanges(env, String(workload), wanted);
  if (changes.length === 0) {
    if (!hasUpdated) record([]);
    const outputs = Object.entries(env.outputs).filter(([key]) => !OMITTED_OUTPUTS.has(key));
    return { type: 'succeeded', data: Object.fromEntries(outputs) };
  }
  try {
    record([stacks.update(env, changes)]);
    return { type: 'waiting', seconds: WAITER_SECONDS, state: { hasUpdated: true } };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { type: 'failed', reason: `${error.message} (updating stack ${name})` };
  }
}

function listChanges(
  { model }: Stack,
  workload: string,
  { Parameters: features, Aliases: aliases }: JsonObject,
): readonly ParameterChange[] {
  return Object.entries(model.parameters).flatMap(([name, { shown: before }]) => {
    let after = before;
    if (name === 'Aliases') after = setAliases(before, workload, listKnownStrings(aliases));
    if (name.endsWith('Workloads')) {
      after = setMembership(before, workload, listKnownStrings(features).includes(name));
    }
    return after === before ? [] : [{ name, before, after }];
  });
}

function setMembership(list: string, workload: string, isMember: boolean): string {
  const names = list.split(',').filter((name) => name !== '');
  if (names.includes(workload) === isMember) return list;
  return (isMember ? [...names, workload] : names.filter((name) => name !== workload)).join(',');
}

/** The parameter is a JSON object with the aliases of each workload, or an empty string. */
function setAliases(text: string, workload: string, aliases: readonly string[]): string {
  const all = new Map(Object.entries(parseObject(text) ?? {}));
  if (listKnownStrings(all.get(workload)).join() === aliases.join()) return text;
  if (aliases.length === 0) all.delete(workload);
  else all.set(workload, [...aliases]);
  return all.size === 0 ? '' : JSON.stringify(Object.fromEntries(all));
}
