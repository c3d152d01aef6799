import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import type { LintRule } from '../../../analysis/lint/rule.ts';
import { getAtPath, toArray } from '../../../base/common/index.ts';

const ERROR = 'The parameter Headers contains Authorization that is not allowed';

const CONFIG = ['OriginRequestPolicyConfig', 'HeadersConfig'] as const;

/**
 * CloudFront was seen to reject the header in 2021, and the CDK refuses it in any list. No record
 * settles a list with other headers today, so this is a warning.
 */
export const listedAuthorizationRule: LintRule = {
  id: 'cloudfront/listed-authorization',
  code: 'MAY-BE-REJECTED',
  severity: 'warning',
  resourceTypes: ['AWS::CloudFront::OriginRequestPolicy'],
  appliesOn: ['template', 'plan'],
  source: 'https://github.com/aws/aws-cdk/issues/13408',
  check: ({ targets }) =>
    targets.flatMap(({ logicalId, properties }) => {
      const headers = toArray(getAtPath(properties, [...CONFIG, 'Headers']));
      const index = headers.findIndex((name) => String(name).toLowerCase() === 'authorization');
      if (index < 0 || getAtPath(properties, [...CONFIG, 'HeaderBehavior']) !== 'whitelist')
        return [];
      const doubt =
        headers.length > 1
          ? ' The CDK refuses it beside other headers too, but no recent deployment shows that CloudFront does.'
          : '';
      return {
        path: toPropertyPath(logicalId, ...CONFIG, 'Headers', index),
        title: `CloudFront can reject ${logicalId}, because it lists the Authorization header`,
        symptom: { error: ERROR },
        hint: `Its error is "${ERROR}".${doubt} Move the header to the cache policy. With caching disabled, use the managed policy AllViewerExceptHostHeader, or AllViewer for an origin that needs the viewer's Host.`,
      };
    }),
};
