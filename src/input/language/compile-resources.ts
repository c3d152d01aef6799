import { isObject, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import { runValidation, tryOrCollect } from './collect-errors.ts';
import type { ResourceDependencies } from './cycles.ts';
import { createUnresolvedErrors, formatUnresolvedInResources } from './inspect-template.ts';
import { evaluate } from './intrinsics/evaluate.ts';
import { NO_VALUE } from './intrinsics/no-value.ts';
import { recordDependency } from './intrinsics/references.ts';
import { resolveSsmReferences } from './intrinsics/ssm-references.ts';
import { descend, flattenPath, type LinkedPath } from './linked-path.ts';
import { packageLocalPaths } from './local-paths.ts';
import type { ResourceModel } from './model.ts';
import { replaceTokens } from './placeholders/tokens.ts';
import type { Scope } from './scope.ts';
import { createNotObjectError } from './sections/entries.ts';
import {
  getDefaultDeletionPolicy,
  parseDeletionPolicy,
  parseResourcePolicyName,
} from './sections/policies.ts';
import {
  type AttributeName,
  isModuleType,
  type ResourceDeclaration,
} from './sections/resources.ts';

/** Dependencies are ordered by source: DependsOn, properties, then attributes. */
interface CompiledResource extends ResourceDependencies {
  readonly model: ResourceModel;
}

/** Compiles enabled resources, rejecting references to disabled ones (CloudFormation rule T29). */
export function compileResources(scope: Scope): readonly CompiledResource[] {
  const enabled = [...scope.sections.resources.values()].filter((resource) =>
    isEnabled(resource, scope),
  );
  return runValidation((errors) => {
    const compiled = enabled.map((resource) =>
      tryOrCollect(errors, () => compileResource(resource, scope)),
    );
    const absent = createUnresolvedErrors(scope.template, scope.absent, {
      known: [],
      message: formatUnresolvedInResources,
      hint: (name) => formatExcludedHint(name, scope),
    });
    errors.push(...absent);
    return compiled.filter((resource) => resource !== undefined);
  });
}

export function formatExcludedHint(name: string, { sections, absent }: Scope): string {
  const condition = sections.resources.get(name)?.condition ?? '';
  const at = absent.get(name);
  const instruction =
    at !== undefined && flattenPath(at)[2] === 'DependsOn'
      ? 'Remove it from DependsOn, which does not support functions. If the order matters, reference it in Metadata with Fn::If.'
      : 'Guard the reference with Fn::If.';
  return `${name} is not created because condition ${condition} is false. ${instruction}`;
}

function isEnabled({ condition }: ResourceDeclaration, scope: Scope): boolean {
  return condition === undefined || scope.condition(condition);
}

function compileResource(declaration: ResourceDeclaration, shared: Scope): CompiledResource {
  const { logicalId, type, at } = declaration;
  const dependencies = collectDependsOn(declaration, shared);
  const explicitDependsOn = [...dependencies.keys()];
  const scope: Scope = { ...shared, dependencies };
  const evaluated = replaceTokens(declaration, evaluateProperties(declaration, scope), scope);
  const properties = resolveSsmReferences({ type, at, properties: evaluated }, scope);
  const selfReference = dependencies.get(logicalId);
  const attributes = evaluateAttributes(declaration, scope);
  dependencies.delete(logicalId);
  const {
    Metadata: metadata,
    CreationPolicy: creationPolicy,
    UpdatePolicy: updatePolicy,
  } = attributes;
  const constructPath = isObject(metadata) ? metadata['aws:cdk:path'] : undefined;
  const model: ResourceModel = {
    logicalId,
    type,
    properties,
    dependsOn: [...dependencies.keys()],
    ...(explicitDependsOn.length > 0 && { explicitDependsOn }),
    ...(metadata === undefined ? {} : { metadata }),
    ...evaluatePolicies(declaration, scope),
    ...(creationPolicy === undefined ? {} : { creationPolicy }),
    ...(updatePolicy === undefined ? {} : { updatePolicy }),
    source: scope.template.locate(flattenPath(at)),
    ...(typeof constructPath === 'string'
      ? { constructPath }
      : isCdkTemplate(scope) && { isFromCdk: true }),
    ...(scope.inputs.invent && isModuleType(type) ? { isAssumed: true } : {}),
  };
  return {
    logicalId,
    model,
    dependencies,
    ...(selfReference === undefined ? {} : { selfReference }),
  };
}

function evaluatePolicies(
  { logicalId, type, at, policies, properties }: ResourceDeclaration,
  scope: Scope,
): Pick<ResourceModel, 'deletionPolicy' | 'updateReplacePolicy'> {
  const owner = { template: scope.template, logicalId, at };
  const evaluatePolicy = (key: keyof typeof policies) => {
    const declared = policies[key];
    const value = declared === undefined ? NO_VALUE : evaluate(declared, descend(at, key), scope);
    return value === NO_VALUE ? undefined : value;
  };
  const deleted = evaluatePolicy('DeletionPolicy');
  const replaced = evaluatePolicy('UpdateReplacePolicy');
  return {
    deletionPolicy:
      deleted === undefined
        ? getDefaultDeletionPolicy(type, properties)
        : parseDeletionPolicy(deleted, type, owner),
    ...(replaced === undefined
      ? {}
      : { updateReplacePolicy: parseResourcePolicyName(replaced, 'UpdateReplacePolicy', owner) }),
  };
}

/** DependsOn cannot name a resource whose condition is false (CloudFormation rule T29). */
function collectDependsOn({ dependsOn }: ResourceDeclaration, shared: Scope) {
  const scope: Scope = { ...shared, dependencies: new Map<string, LinkedPath>() };
  for (const { name, at } of dependsOn) recordDependency(name, at, scope);
  return scope.dependencies;
}

function evaluateProperties(
  { logicalId, type, properties, at }: ResourceDeclaration,
  scope: Scope,
): JsonObject {
  const childPath = descend(at, 'Properties');
  const packaged = packageLocalPaths(type, properties);
  if (packaged !== properties) {
    scope.report.assumptions.push(
      `${logicalId}: there is no fault in the files that \`aws cloudformation package\` or \`sam package\` uploads`,
    );
  }
  const evaluated = evaluate(packaged, childPath, scope);
  if (evaluated === NO_VALUE) return {};
  if (isObject(evaluated)) return evaluated;
  throw createNotObjectError(scope.template, 'Properties', childPath);
}

function evaluateAttributes(
  { attributes, at }: ResourceDeclaration,
  scope: Scope,
): { readonly [Name in AttributeName]?: JsonValue } {
  const members = Object.entries(attributes).flatMap(([name, value]): [string, JsonValue][] => {
    const evaluated = evaluate(value, descend(at, name), scope);
    return evaluated === NO_VALUE ? [] : [[name, evaluated]];
  });
  return Object.fromEntries(members);
}

function isCdkTemplate({ sections }: Scope): boolean {
  return sections.parameters.has('BootstrapVersion') || sections.resources.has('CDKMetadata');
}

/** Whether the CDK wrote a resource. */
export function isSynthesized({
  constructPath,
  isFromCdk,
}: Pick<ResourceModel, 'constructPath' | 'isFromCdk'>): boolean {
  return constructPath !== undefined || isFromCdk === true;
}
