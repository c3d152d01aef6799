import { asString, formatArn } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { getNextVersion, useNameAsId } from '../generic/attributes.ts';
import { randomLowercase } from '../generic/random-values.ts';
import { ANY_ARN } from '../generic/references.ts';
import { CODE_BUCKET_NOT_FOUND, toFunctionArn } from './function.ts';

export const lambdaDefinitions: readonly ResourceDefinition[] = [
  {
    type: 'AWS::Lambda::Alias',
    attributes: ({ desired, env, name }) => ({
      AliasArn: `${toFunctionArn(desired['FunctionName'], env)}:${name}`,
    }),
  },
  {
    type: 'AWS::Lambda::CodeSigningConfig',
    attributes: ({ env, random }) => {
      const id = `csc-${randomLowercase(random, 17)}`;
      return {
        CodeSigningConfigId: id,
        CodeSigningConfigArn: formatArn('lambda', env, `code-signing-config:${id}`),
      };
    },
  },
  {
    type: 'AWS::Lambda::LayerVersion',
    attributes: (context) => {
      const layer = asString(context.desired['LayerName']) ?? context.name;
      const owner = formatArn('lambda', context.env, `layer:${layer}`);
      return { LayerVersionArn: `${owner}:${getNextVersion(context, owner)}` };
    },
    codeProperty: 'Content',
    failures: [CODE_BUCKET_NOT_FOUND],
  },
  { type: 'AWS::Lambda::Permission', attributes: useNameAsId, references: { SourceArn: ANY_ARN } },
];
