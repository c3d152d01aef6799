import {
  type JsonObject,
  jsonEquals,
  type LogicalId,
  type SourceSpan,
  UserError,
} from '../../base/common/index.ts';
import { isCustomType, type StackModel } from '../../input/language/index.ts';
import type { Registry } from '../schemas/index.ts';
import { hasSameOutputs, isDefiniteChange, type StackTagMap } from './changes.ts';
import type { ResourceChange } from './resource-change.ts';

/** An entry of CreateChangeSet's `ResourcesToImport`. */
export interface ResourceToImport {
  readonly logicalId: LogicalId;
  readonly type: string;
  readonly identifier: JsonObject;
}

export interface ImportPlan {
  readonly resources: readonly ResourceToImport[];
  readonly model: StackModel;
  /** Resources with an explicit DeletionPolicy. */
  readonly withPolicy: ReadonlySet<LogicalId>;
  /** All changes that the template makes, regardless of the import. */
  readonly changes: readonly ResourceChange[];
  readonly tags: StackTagMap;
  /** Undefined for a new stack. */
  readonly before: { readonly model: StackModel; readonly tags: StackTagMap } | undefined;
  /** Returns the nested stack that declares a resource, if any. */
  findNestedStack(logicalId: LogicalId): string | undefined;
}

const IMPORT_FIRST_HINT =
  'Import the resources first, then make the other changes in a separate deployment.';

/** These exist only within CloudFormation, so there is no physical resource to import. */
const NON_IMPORTABLE_TYPES: ReadonlySet<string> = new Set([
  'AWS::CloudFormation::WaitCondition',
  'AWS::CloudFormation::WaitConditionHandle',
  'AWS::CloudFormation::Macro',
  'AWS::CDK::Metadata',
]);

/**
 * Runs CreateChangeSet's import checks in AWS's order (CloudFormation rule C11).
 *
 * @throws UserError with CloudFormation's message for the first failed check
 */
export function validateImportPlan(plan: ImportPlan, registry: Pick<Registry, 'facts'>): void {
  validateRequest(plan, registry);
  validateChanges(plan);
  const { resources, model, withPolicy, tags, before } = plan;
  const withoutPolicy = resources.filter(({ logicalId }) => !withPolicy.has(logicalId));
  if (withoutPolicy.length > 0) {
    throw createError(
      `The following resources to import ${formatIds(withoutPolicy)} must have DeletionPolicy attribute specified in the template.`,
      'Add DeletionPolicy: Retain to each imported resource. You can change it in a later deployment.',
      model.resources[withoutPolicy[0]?.logicalId ?? '']?.source,
    );
  }
  const empty = { ...model, outputs: {} };
  const modified = [
    ...(hasSameOutputs(before?.model ?? empty, model) ? [] : ['Outputs']),
    ...(jsonEquals({ ...before?.tags }, { ...tags }) ? [] : ['Tags']),
  ];
  if (modified.length === 0) return;
  throw createError(
    `As part of the import operation, you cannot modify or add [${modified.join(', ')}]`,
    IMPORT_FIRST_HINT,
  );
}

/** Runs the checks that do not depend on the deployed stack. */
function validateRequest(
  { resources, model, findNestedStack }: ImportPlan,
  registry: Pick<Registry, 'facts'>,
): void {
  if (resources.length === 0) {
    throw createError(
      'Must Provide at least one resource to import',
      'List the resources to import.',
    );
  }
  if (new Set(resources.map(({ logicalId }) => logicalId)).size < resources.length) {
    const hint = 'List each logical ID only once.';
    throw createError('Every resource to import must have unique LogicalResourceId', hint);
  }
  const unknown = resources.filter(({ logicalId }) => model.resources[logicalId] === undefined);
  const [missing] = unknown;
  if (missing !== undefined) {
    const nested = findNestedStack(missing.logicalId);
    throw createError(
      `The logical resource ids ${formatIds(unknown)} provided in ResourceToImport do not exist in the template.`,
      nested === undefined
        ? 'Add the resource to the template with its current configuration.'
        : `${missing.logicalId} is declared in nested stack ${nested}, and an import applies to only one stack. Deploy with --import-existing-resources instead.`,
    );
  }
  const excluded = resources.filter(
    ({ type }) => isCustomType(type) || NON_IMPORTABLE_TYPES.has(type),
  );
  if (excluded.length > 0) {
    throw createError(
      `The following resource types are not supported for resource import: ${excluded.map(({ type }) => type).join(',')}`,
      'Remove these resources from the import and create them in a later deployment.',
    );
  }
  for (const resource of resources) validateIdentifier(resource, model, registry);
}

function validateIdentifier(
  { logicalId, type, identifier }: ResourceToImport,
  model: StackModel,
  registry: Pick<Registry, 'facts'>,
): void {
  const expected = registry.facts(type)?.primaryIdentifier ?? [];
  const isComplete = expected.every((name) => Object.hasOwn(identifier, name));
  if (!isComplete || Object.keys(identifier).length > expected.length) {
    throw createError(
      `Invalid resource identifier for resource type ${type}. Expected [${expected.join(', ')}]`,
      `Specify "ResourceIdentifier": {${expected.map((name) => `"${name}": "…"`).join(', ')}} for ${logicalId}.`,
    );
  }
  const declared = model.resources[logicalId];
  if (declared === undefined || declared.type === type) return;
  throw createError(
    `Resource type of [${logicalId}] passed in ResourceToImport does not match with resource type defined in the template. Resource type in ResourceToImport: ${type}; Resource type in Template: ${declared.type}.`,
    'Use the type of the existing resource in both the template and the import list.',
    declared.source,
  );
}

/** An import may only add the imported resources. */
function validateChanges({ resources, model, changes }: ImportPlan): void {
  const imported = new Set(resources.map(({ logicalId }) => logicalId));
  const added = changes.filter(({ Action }) => Action === 'Add').map(getLogicalId);
  if (added.length === 0) {
    throw createError(
      'The template should contain at least one new resource to import.',
      'The stack already contains all of these resources. Deploy without --resources-to-import.',
    );
  }
  const existing = resources.filter(({ logicalId }) => !added.includes(logicalId));
  if (existing.length > 0) {
    throw createError(
      `Resources ${formatIds(existing)} passed in ResourceToImport are already in a stack and cannot be imported.`,
      'Remove these resources from the import list.',
    );
  }
  const unlisted = added.filter((id) => !imported.has(id));
  if (unlisted.length > 0) {
    throw createError(
      `Resources [${unlisted.join(', ')}] is missing from ResourceToImport list`,
      `An import cannot create resources. Add the ones that already exist to the import list. ${IMPORT_FIRST_HINT}`,
      model.resources[unlisted[0] ?? '']?.source,
    );
  }
  const modified = changes
    .filter((change) => change.Action !== 'Add' && isDefiniteChange(change))
    .map(getLogicalId);
  if (modified.length === 0) return;
  throw createError(
    `You have modified resources [${modified.join(', ')}] in your template that are not being imported. Update, create or delete operations cannot be executed during import operations.`,
    IMPORT_FIRST_HINT,
    model.resources[modified[0] ?? '']?.source,
  );
}

function getLogicalId({ LogicalResourceId: id }: ResourceChange): string {
  return id;
}

function formatIds(resources: readonly ResourceToImport[]): string {
  return `[${resources.map(({ logicalId }) => logicalId).join(', ')}]`;
}

function createError(message: string, hint: string, span?: SourceSpan): UserError {
  return new UserError('ValidationError', message, { hint, span });
}
