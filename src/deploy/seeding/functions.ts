import type { CustomResourceRequest, FunctionRuntime } from '../../aws/lambda/index.ts';
import { findResource, wasDeleted } from '../../aws/resources/index.ts';
import {
  isObject,
  type JsonValue,
  parseDurationMs,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import {
  listPhysicalResources,
  type Stack,
  type StackResource,
} from '../../cloudformation/engine/index.ts';
import { recordAssumptionOnce } from '../../runtime/loop/assumptions.ts';
import { getStackSettings, type World } from '../../runtime/world/index.ts';
import { ensureEnvironment } from '../workspace/environments.ts';
import { readClientSecret } from './client-secrets.ts';
import { readCrossRegionImports } from './cross-region-references.ts';
import { classifyHandler } from './handler-kinds.ts';

const FUNCTION = 'AWS::Lambda::Function';
export const SERVICE_TOKEN_TYPES: ReadonlySet<string> = new Set([FUNCTION, 'AWS::SNS::Topic']);

type Outcome = 'success' | 'failed' | 'never';

/** A scenario entry such as `{ responds: failed, after: 2m }`. */
export interface ScenarioResponse {
  readonly responds: Outcome;
  readonly afterMs?: number;
}

/** With `{ responds: { Create: failed } }`, other request types and lifecycle hooks succeed. */
export function parseScenarioResponse(
  configured: JsonValue | undefined,
  requestType?: CustomResourceRequest['RequestType'],
): ScenarioResponse | undefined {
  if (!isObject(configured)) return undefined;
  const { responds, after } = configured;
  const outcome = isObject(responds) ? (responds[requestType ?? ''] ?? 'success') : responds;
  if (outcome !== 'failed' && outcome !== 'never' && outcome !== 'success') return undefined;
  const afterMs = typeof after === 'string' ? parseDurationMs(after) : undefined;
  return { responds: outcome, ...(afterMs !== undefined && { afterMs }) };
}

/** A function ARN can end in a version or alias. */
export function matchesFunctionArn({ model, physicalId }: StackResource, arn: string): boolean {
  return arn === model['Arn'] || arn === physicalId || arn.split(':')[6] === physicalId;
}

/**
 * Responds to custom resource requests as the scenario specifies, and otherwise assumes success.
 *
 * @param isFallback - whether `--run-functions` has already tried to run the function
 */
export function createScenarioFunctions(
  world: World,
  stack: Stack,
  isFallback = false,
): FunctionRuntime {
  return {
    invoke(request) {
      const name = getHandlerName(world, stack, request);
      const configured = findScenarioResponse(world, stack, name, request);
      if (configured === undefined && isHandlerDeleted(world, stack, request)) {
        const functionName = String(request.ResourceProperties['ServiceToken']).split(':')[6];
        const because = `function ${functionName} no longer exists because a stack deleted it`;
        return { type: 'never', because };
      }
      if (configured === undefined) {
        const handler = findServiceTokenTarget(world, stack, request);
        const kind = classifyHandler(request, handler, isFallback);
        recordAssumptionOnce(world, describeAssumption(stack, request, name), kind);
      }
      const { responds = 'success', afterMs } = configured ?? {};
      if (responds === 'never') {
        return {
          type: 'never',
          because: `${name} never sends a response to the ResponseURL`,
        };
      }
      const Data = readCrossRegionImports(request) ?? readClientSecret(world, stack, request);
      const response =
        responds === 'success'
          ? ({ Status: 'SUCCESS', ...(Data && { Data }) } as const)
          : ({ Status: 'FAILED', Reason: `${name} failed as specified in the scenario` } as const);
      return { type: 'responds', response, ...(afterMs !== undefined && { afterMs }) };
    },
  };
}

/** Whether the scenario describes the function or a stack has deleted it. */
export function isOutcomeDetermined(
  world: World,
  stack: Stack,
  request: CustomResourceRequest,
): boolean {
  const configured = findScenarioResponse(
    world,
    stack,
    getHandlerName(world, stack, request),
    request,
  );
  return configured !== undefined || isHandlerDeleted(world, stack, request);
}

export function findServiceTokenTarget(
  { engine }: World,
  stack: Stack,
  { ResourceProperties: { ServiceToken: token } }: CustomResourceRequest,
): StackResource | undefined {
  return [stack, ...Object.values(engine.stacks)]
    .flatMap(listPhysicalResources)
    .find(
      (resource) =>
        SERVICE_TOKEN_TYPES.has(resource.type) && matchesFunctionArn(resource, String(token)),
    );
}

/** Returns the logical ID, or the name in the token if no stack owns the handler. */
function getHandlerName(world: World, stack: Stack, request: CustomResourceRequest): string {
  const token = String(request.ResourceProperties['ServiceToken']);
  const parts = token.split(':');
  return (
    findServiceTokenTarget(world, stack, request)?.logicalId ?? parts[6] ?? parts.at(-1) ?? token
  );
}

function isHandlerDeleted(
  world: World,
  { place }: Stack,
  { ResourceProperties: { ServiceToken: token } }: CustomResourceRequest,
): boolean {
  const [, , , region, accountId, kind, name = ''] = String(token).split(':');
  const isSameEnv = region === place.region && accountId === place.accountId && kind === 'function';
  const { other } = ensureEnvironment(world, toEnvironmentKey(place));
  const exists = findResource(other, FUNCTION, name) !== undefined;
  return isSameEnv && !exists && wasDeleted(other, FUNCTION, (value) => value === name);
}

export function findScenarioResponse(
  world: World,
  stack: Stack,
  name: string,
  { RequestType: type }: CustomResourceRequest,
): ScenarioResponse | undefined {
  const functions = getStackSettings(world, stack)?.scenario?.world['functions'];
  return parseScenarioResponse(isObject(functions) ? functions[name] : undefined, type);
}

/** The handler keeps its logical ID, which is its key in a scenario. */
function describeAssumption(
  { model }: Stack,
  { LogicalResourceId: id }: CustomResourceRequest,
  name: string,
): string {
  const path = model.resources[id]?.constructPath?.replace(/(\/(Default|Resource))+$/, '');
  return `Custom resource ${path ?? id} succeeds (its function is not run, and no scenario defines ${name})`;
}
