import {
  filterObjects,
  type JsonObject,
  mapPairs,
  pickMembers,
  toStrings,
} from '../../../base/common/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { createPendingOutputs } from '../../../deploy/planning/pending-outputs.ts';
import type { StackPlan } from '../../../deploy/planning/plan-deploy.ts';
import {
  type DeployContext,
  listPlannedTree,
  planTarget,
  resolveSettings,
} from '../../../deploy/planning/plan-stacks.ts';
import { buildChangeSet } from '../../../deploy/planning/store-change-set.ts';
import { assertWithinTaskLimit } from '../../../deploy/planning/task-limit.ts';
import { DEFAULTS, type ResolvedDeploy } from '../../../deploy/requests/index.ts';
import { getS3Files } from '../../../deploy/targets/nested-template.ts';
import { toResourcesToImport } from '../../../deploy/targets/resources-to-import.ts';
import { type StackTarget, validateStackName } from '../../../deploy/targets/targets.ts';
import { describeMissingCapabilities } from '../../../input/language/index.ts';
import type { ChangeSet } from '../../../runtime/world/index.ts';
import { ApiError } from '../protocol/index.ts';
import { EXPRESS_ASSUMPTION, isExpressMode } from './express-mode.ts';
import { createValidationError, getString } from './input.ts';
import { validateResourceTypes, validateStackRequest } from './request-rules.ts';
import type { CallScope } from './scope.ts';
import { readPreviousTemplate, readTemplate } from './templates.ts';

export const AUTO_EXPAND = 'CAPABILITY_AUTO_EXPAND';

type RequestOptions = Partial<
  Pick<ResolvedDeploy, 'onFailure' | 'timeoutInMinutes' | 'changeSet' | 'execute'>
>;

export interface PlannedRequest {
  readonly context: DeployContext;
  readonly planned: StackPlan;
  readonly changeSet: ChangeSet;
}

/**
 * Plans the template, parameters and tags of CreateStack, UpdateStack or CreateChangeSet.
 *
 * @throws UserError or ApiError if CloudFormation would reject the request
 */
export function planRequest(
  scope: CallScope,
  stackName: string,
  existing: Stack | undefined,
  options: RequestOptions,
): PlannedRequest {
  const { input, account, session, tx, env } = scope;
  validateStackName(stackName);
  validateStackRequest(input);
  const { kind } = (tx.findSession(env, stackName) ?? session).world;
  if (kind !== account.runtime) {
    throw createValidationError(`Stack [${stackName}] already exists in the ${kind} runtime`);
  }
  const request: ResolvedDeploy = {
    ...DEFAULTS.deploy,
    ...options,
    ...(account.allowPrivileged && { allowPrivileged: true }),
    target: stackName,
    capabilities: toStrings(input['Capabilities']),
    importExistingResources: input['ImportExistingResources'] === true,
  };
  const { scenario, known, runtime: defaultRuntime } = account;
  const context: DeployContext = { tx, request, scenario, known, defaultRuntime };
  const target = toTarget(scope, stackName, existing);
  const planned = planTarget(context, target);
  const tree = listPlannedTree(context, planned, createPendingOutputs());
  assertWithinTaskLimit(tree);
  validateCapabilities(input, planned, tree, request);
  // AWS does not apply ResourceTypes to the change set of a new stack.
  if (request.execute || existing !== undefined) {
    validateResourceTypes(
      input,
      planned.changeSet.map(({ ResourceType }) => ResourceType),
    );
  }
  const built = buildChangeSet(session, planned, resolveSettings(context, target), request);
  const assumptions = [...built.assumptions, ...(isExpressMode(input) ? [EXPRESS_ASSUMPTION] : [])];
  const validation = input['DisableValidation'] === true && ({ disableValidation: true } as const);
  return { context, planned, changeSet: { ...built, assumptions, ...validation } };
}

/**
 * Checks the capabilities of the stack and of the nested stacks that the request includes. Every
 * transform needs CAPABILITY_AUTO_EXPAND, except in a change set (CloudFormation rule T44).
 */
function validateCapabilities(
  input: JsonObject,
  root: StackPlan,
  tree: readonly Pick<StackPlan, 'compiled'>[],
  { capabilities, execute }: ResolvedDeploy,
): void {
  const included = execute || input['IncludeNestedStacks'] === true ? tree : [root];
  const required = included.flatMap(({ compiled }) => compiled.model.capabilities);
  if (root.target.template.body['Transform'] !== undefined) required.push(AUTO_EXPAND);
  const message = describeMissingCapabilities(
    required,
    execute ? capabilities : [...capabilities, AUTO_EXPAND],
  );
  if (message !== undefined) throw new ApiError('InsufficientCapabilitiesException', message);
}

function toTarget(scope: CallScope, stackName: string, existing: Stack | undefined): StackTarget {
  const { input, world, env } = scope;
  const usesPrevious = input['UsePreviousTemplate'] === true;
  const template = usesPrevious ? readPrevious(input, existing) : readTemplate(scope);
  const given = filterObjects(input['Parameters']);
  const kept = given.filter(({ UsePreviousValue }) => UsePreviousValue === true);
  for (const parameter of kept) validatePreviousValue(parameter, existing);
  // The saved template lacks the defaults of NoEcho parameters.
  const secrets = Object.entries(usesPrevious ? (existing?.model.parameters ?? {}) : {})
    .filter(([, { noEcho }]) => noEcho)
    .map(([name]) => name);
  const imports = filterObjects(input['ResourcesToImport']);
  return {
    stackName,
    place: env,
    template,
    files: getS3Files(world),
    parameters: mapPairs(
      given.filter((parameter) => !kept.includes(parameter)),
      'ParameterKey',
      'ParameterValue',
    ),
    previousParameters: [...kept.map(({ ParameterKey }) => String(ParameterKey)), ...secrets],
    tags: mapPairs(filterObjects(input['Tags']), 'Key', 'Value'),
    ...(input['Tags'] === undefined && { keepsTags: true }),
    ...(imports.length > 0 && { resourcesToImport: toResourcesToImport(imports, 'request') }),
    fromAssembly: true, // `validateCapabilities` replaces the warning about them.
  };
}

function readPrevious(input: JsonObject, existing: Stack | undefined) {
  if (getString(input, 'TemplateBody') ?? getString(input, 'TemplateURL')) {
    throw createValidationError(
      'You cannot specify both usePreviousTemplate and Template Body/Template URL',
    );
  }
  if (existing !== undefined) return readPreviousTemplate(existing);
  throw createValidationError('UsePreviousTemplate cannot be specified for a new stack');
}

function validatePreviousValue(parameter: JsonObject, existing: Stack | undefined): void {
  const key = String(parameter['ParameterKey']);
  const prefix = `Invalid input for parameter key ${key}. Cannot specify usePreviousValue as true`;
  if (getString(parameter, 'ParameterValue') !== undefined) {
    throw createValidationError(`${prefix} and non empty value for a parameter`);
  }
  if (!Object.hasOwn(existing?.model.parameters ?? {}, key)) {
    throw createValidationError(`${prefix} for a parameter key not in the previous template`);
  }
}

/** Returns the members that the stack's description repeats. */
export function pickStackOptions(input: JsonObject): JsonObject {
  const members = [
    'Capabilities',
    'RoleARN',
    'NotificationARNs',
    'TimeoutInMinutes',
    'RollbackConfiguration',
  ];
  return pickMembers(input, members);
}
