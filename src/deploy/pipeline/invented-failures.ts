import { getAtPath, isObject, type JsonValue, type LogicalId } from '../../base/common/index.ts';
import { type Finding, getPolicy, PORTS } from '../../base/findings/index.ts';
import {
  type GeneratedPlaceholder,
  listReferencedNames,
  selectBranches,
} from '../../input/language/index.ts';
import type { StackReport } from '../documents/result-document.ts';
import { markUndetermined } from '../outcomes/stack-outcome.ts';
import { isRetainedConflict } from '../planning/placeholder-suspects.ts';
import { nameInventedImports } from './invented-imports.ts';

type CompiledStack = NonNullable<StackReport['compiled']>;

/** Makes a stack `undetermined` if each of its errors depends on a value from `--invent`. */
export function excuseInventedFailures(report: StackReport): StackReport {
  const { compiled, result, findings } = report;
  if (compiled === undefined || compiled.inventions.length === 0) return report;
  const errors = findings.filter(
    ({ stackName, severity }) => stackName === result.stackName && severity === 'error',
  );
  const causes = new Map(errors.map((error) => [error, findInventedCauses(error, compiled)]));
  if (errors.length === 0 || [...causes.values()].some(({ length }) => length === 0)) return report;
  return {
    ...report,
    result: markUndetermined(result, ['failed', 'would-hang']),
    findings: findings.map((finding) => {
      const values = causes.get(finding);
      return values === undefined ? finding : toInventedFinding(finding, values);
    }),
  };
}

function toInventedFinding(
  { fix, suggestedFix, ...finding }: Finding,
  values: readonly GeneratedPlaceholder[],
): Finding {
  const named = values.map(({ kind, name, value }) => `${kind} ${name} = ${value}`).join(', ');
  const isParameter = values.every(({ kind }) => kind === 'parameter');
  return {
    ...finding,
    code: 'VALUE-INVENTED',
    severity: 'warning',
    title: `The outcome depends on the invented ${named}`,
    evidence: [{ source: 'inference', atMs: null, text: finding.title }, ...finding.evidence],
    hint: isParameter
      ? `Pass the real value with --parameter-overrides ${values.map(({ name }) => `${name}=<value>`).join(' ')}.`
      : values.some(({ kind }) => kind === 'token')
        ? 'Deploy the template after the pipeline has replaced its tokens.'
        : 'Deploy the stack that provides the real value first.',
  };
}

export function findInventedCauses(
  finding: Finding,
  compiled: CompiledStack,
): readonly GeneratedPlaceholder[] {
  const { values } = getPolicy(finding);
  if (values === 'none' || isRetainedConflict(finding)) return [];
  // A wrong reference or type stays wrong, whichever placeholders share its expression.
  const { source, detail } = finding.cause ?? {};
  if (source === 'engine' && (detail?.path ?? detail?.templatePath)) return [];
  const written = getAtPath(compiled.template.body, finding.where?.path ?? []);
  const pattern = values instanceof RegExp ? values : undefined;
  const deciding = values === 'port-rules' ? findPortRules(finding) : pattern;
  const expressions = [
    // The other kinds point to a value even if every value would fail, for example for lack of a route.
    ...((pattern || values === 'located') && isValue(written) ? [written ?? null] : []),
    ...(deciding === undefined
      ? []
      : listRelatedResources(finding, compiled).flatMap((resource) =>
          findValues(resource, deciding),
        )),
  ];
  const named = nameInventedImports(expressions, compiled.inventions);
  const selected = selectBranches(named, compiled.model.conditions);
  const [all, text] = [JSON.stringify(named), JSON.stringify(selected)];
  // If only the other branch has a placeholder, the condition decides.
  const hasPlaceholder = (json: string) => compiled.inventions.some((item) => refersTo(json, item));
  const conditional =
    hasPlaceholder(all) && !hasPlaceholder(text)
      ? listReferencedNames(selected, compiled.template.body)
      : undefined;
  return compiled.inventions.filter(
    (invention) =>
      refersTo(text, invention) ||
      (invention.kind === 'parameter' && conditional?.has(invention.name)) ||
      (values === 'policy' && missesPolicy(finding, invention)),
  );
}

/** A finding that points to a security group is about its ports, not about a missing route. */
function findPortRules({ where }: Finding): RegExp | undefined {
  return where?.path.some((step) => `${step}`.includes('SecurityGroup')) ? PORTS : undefined;
}

/** Whether a statement has the right action, but its resources do not cover the placeholder. */
function missesPolicy(
  { where, evidence }: Finding,
  { kind, value }: GeneratedPlaceholder,
): boolean {
  const isStatement = kind !== 'image' && where?.path.slice(0, -1).includes('Statement') === true;
  return isStatement && /[-/:]/.test(value) && evidence.some(({ text }) => text.includes(value));
}

/** A function call or a list of values, as opposed to a structure with properties of its own. */
function isValue(value: JsonValue | undefined): boolean {
  if (Array.isArray(value)) return value.every(isValue);
  return (
    !isObject(value) || Object.keys(value).every((key) => key === 'Ref' || key.startsWith('Fn::'))
  );
}

/** The resource, the ECS resources next to it, and everything that launches or admits its tasks. */
function listRelatedResources({ logicalId, code }: Finding, { template, model }: CompiledStack) {
  const subject = model.resources[logicalId as LogicalId];
  const isNeighbor = (id: LogicalId) =>
    id === logicalId ||
    subject?.dependsOn.includes(id) ||
    model.resources[id]?.dependsOn.includes(logicalId as LogicalId);
  return Object.values(model.resources)
    .filter(({ logicalId: id, type }) =>
      code.startsWith('ECS-')
        ? type.startsWith('AWS::ECS::') && isNeighbor(id)
        : /^AWS::(ECS|EC2|AutoScaling|ElasticLoadBalancingV2)::/.test(type),
    )
    .flatMap(
      ({ logicalId: id }) => getAtPath(template.body, ['Resources', id, 'Properties']) ?? [],
    );
}

/** Skips environment variables and other lists of names that decide nothing. */
function findValues(value: JsonValue, keys: RegExp): readonly JsonValue[] {
  if (Array.isArray(value)) return value.flatMap((item) => findValues(item, keys));
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => {
    if (key === 'Environment' || key === 'Secrets') return [];
    return keys.test(key) ? [item] : findValues(item, keys);
  });
}

/** @param json - serialized template expressions */
function refersTo(json: string, { kind, name }: GeneratedPlaceholder): boolean {
  const quoted = JSON.stringify(name);
  if (kind === 'token') return json.includes(quoted);
  if (kind === 'export') return json.includes(`{"Fn::ImportValue":${quoted}}`);
  return (
    kind === 'parameter' && (json.includes(`{"Ref":${quoted}}`) || json.includes(`\${${name}}`))
  );
}
