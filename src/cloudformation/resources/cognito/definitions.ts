import { defineFailure, nextUuid } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { randomLowercase } from '../generic/random-values.ts';
import { uniqueBy } from '../generic/rules.ts';

const DOMAIN_TAKEN = defineFailure(
  'domain-taken',
  'Domain already associated with another user pool.',
);

export const cognitoDefinitions: readonly ResourceDefinition[] = [
  {
    type: 'AWS::Cognito::IdentityPool',
    generateId: (random, { region }) => `${region}:${nextUuid(random)}`,
  },
  {
    type: 'AWS::Cognito::UserPoolDomain',
    attributes: ({ random }) => ({
      CloudFrontDistribution: `d${randomLowercase(random, 13)}.cloudfront.net`,
    }),
    unique: { ...uniqueBy('region', 'Domain'), failure: () => DOMAIN_TAKEN.create() },
    failures: [DOMAIN_TAKEN],
  },
];
