import type { JsonObject } from '../../../base/common/index.ts';

/** Builds an `Fn::Sub` in which a marker such as `<Region>` becomes that pseudo parameter. */
export function subPseudoParameters(text: string): JsonObject {
  return { 'Fn::Sub': text.replaceAll(/<(\w+)>/g, (_, name) => `\${AWS::${name}}`) };
}

/** The statement of the default key policy, which delegates access control to IAM policies. */
export function createDefaultKeyStatement(): JsonObject {
  const AWS = subPseudoParameters('arn:<Partition>:iam::<AccountId>:root');
  return { Effect: 'Allow', Principal: { AWS }, Action: 'kms:*', Resource: '*' };
}
