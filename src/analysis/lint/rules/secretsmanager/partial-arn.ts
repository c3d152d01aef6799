import { toKnownString } from '../../../../aws/resources/index.ts';
import { containsPlaceholder, filterObjects } from '../../../../base/common/index.ts';
import { toPropertyPath } from '../../problems.ts';
import type { LintRule } from '../../rule.ts';

/** Six-letter words that end secret names and are practically never a random suffix. */
const WORDS =
  'access|apikey|backup|client|config|docker|github|gitlab|google|master|oauth2|params|passwd|reader|secret|secure|sentry|server|shared|string|stripe|tokens|twilio|values|worker|writer';
const PARTIAL_ARN = new RegExp(
  `^arn:[^:]*:secretsmanager:[^:]*:[^:]*:secret:([^:]+-(${WORDS}))(:|$)`,
  'i',
);

/** Reports secret ARNs that probably lack their suffix, although they appear to have one. */
export const partialArnRule: LintRule = {
  id: 'secretsmanager/partial-arn',
  code: 'TASK-LACKS',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::TaskDefinition'],
  expandsExpress: true,
  appliesOn: ['validate', 'plan'],
  source: 'https://github.com/aws/aws-cdk/issues/27530',
  check: ({ targets, model }) =>
    targets.flatMap(({ logicalId, properties }) =>
      filterObjects(properties['ContainerDefinitions']).flatMap(({ Secrets }, container) =>
        filterObjects(Secrets).flatMap(({ ValueFrom }, index) => {
          const [, name, word] = PARTIAL_ARN.exec(toKnownString(ValueFrom) ?? '') ?? [];
          if (name === undefined || containsPlaceholder(name, model.invented ?? [])) return [];
          const path = ['ContainerDefinitions', container, 'Secrets', index, 'ValueFrom'];
          return {
            path: toPropertyPath(logicalId, ...path),
            title: `The ARN of secret ${name} is probably incomplete`,
            hint: `Secrets Manager takes "-${word}" for the ARN's random suffix, so tasks cannot find the secret. Set ValueFrom to the complete ARN. In the CDK, use Secret.fromSecretCompleteArn.`,
          };
        }),
      ),
    ),
};
