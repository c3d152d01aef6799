import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import { findText } from '../../../analysis/lint/references.ts';
import type { LintContext, LintProblem, LintRule } from '../../../analysis/lint/rule.ts';
import { isDeferredValue } from '../../../aws/resources/index.ts';
import {
  containsPlaceholder,
  isObject,
  type JsonValue,
  type Path,
  STACK_TYPE,
} from '../../../base/common/index.ts';

/** Six-letter words that end secret names and are practically never a random suffix. */
const WORDS =
  'access|apikey|backup|client|config|docker|github|gitlab|google|master|oauth2|params|passwd|reader|secret|secure|sentry|server|shared|string|stripe|tokens|twilio|values|worker|writer';
const PARTIAL_ARN = `arn:[^:]*:secretsmanager:[^:]*:[^:]*:secret:([^:{}]+-(${WORDS}))`;
const TASK_SECRET = new RegExp(`^${PARTIAL_ARN}(:|$)`, 'i');
const DYNAMIC_REFERENCE = new RegExp(`\\{\\{resolve:secretsmanager:${PARTIAL_ARN}[:}]`, 'i');
const TASK_KEYS: readonly unknown[] = ['ValueFrom', 'CredentialsParameter'];

/** Reports secret ARNs that probably lack their suffix, although they appear to have one. */
export const partialArnRule: LintRule = {
  id: 'secretsmanager/partial-arn',
  code: 'TASK-LACKS',
  severity: 'warning',
  resourceTypes: 'any',
  expandsExpress: true,
  appliesOn: ['validate', 'plan'],
  source: 'https://github.com/aws/aws-cdk/issues/27530',
  check: (context) =>
    context.targets.flatMap((resource) => {
      const { logicalId, type, properties } = resource;
      const all = JSON.stringify([properties, context.findResolved?.(resource)]);
      if (!all.includes(':secretsmanager:')) return [];
      return listValuePaths(properties, []).flatMap((path): LintProblem | [] => {
        const text = findText(context, resource, path) ?? '';
        const isReadByTask = type === 'AWS::ECS::TaskDefinition' && TASK_KEYS.includes(path.at(-1));
        const reference = DYNAMIC_REFERENCE.exec(text);
        const [, name, word] = reference ?? ((isReadByTask && TASK_SECRET.exec(text)) || []);
        if (name === undefined || containsPlaceholder(name, context.model.invented ?? []))
          return [];
        if (reference && type !== STACK_TYPE && isPassedDown(reference[0], context)) return [];
        const effect = reference
          ? 'CloudFormation cannot resolve the dynamic reference. Use the complete ARN, or the name of the secret'
          : `tasks cannot find the secret. Set ${path.at(-1)} to the complete ARN`;
        return {
          ...(reference && { code: 'MAY-BE-REJECTED', key: name }),
          path: toPropertyPath(logicalId, ...path),
          symptom: { missing: 'secret' },
          title: `The ARN of secret ${name} is probably incomplete`,
          hint: `Secrets Manager takes "-${word}" for the ARN's random suffix, so ${effect}. In the CDK, use Secret.fromSecretCompleteArn.`,
        };
      });
    }),
};

/** A function counts as one value. */
function listValuePaths(value: JsonValue, path: Path): readonly Path[] {
  if (Array.isArray(value))
    return value.flatMap((item, index) => listValuePaths(item, [...path, index]));
  if (!isObject(value) || isDeferredValue(value)) return [path];
  return Object.entries(value).flatMap(([key, member]) => listValuePaths(member, [...path, key]));
}

/** The stack that passes a reference to a nested stack already has the warning. */
function isPassedDown(reference: string, { otherStacks = [] }: LintContext): boolean {
  return otherStacks
    .flatMap(({ sharesRoot, resources }) => (sharesRoot ? resources : []))
    .some(
      ({ type, properties }) =>
        type === STACK_TYPE && JSON.stringify(properties).includes(reference),
    );
}
