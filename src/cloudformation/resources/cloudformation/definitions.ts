import {
  ALPHANUMERIC,
  asString,
  DIGITS,
  formatArn,
  getUrlSuffix,
  type JsonObject,
  nextString,
} from '../../../base/common/index.ts';
import type { AttributeContext } from '../context.ts';
import type { AttributeGenerator, ResourceDefinition } from '../definition.ts';
import { randomLowercase, randomUppercase } from '../generic/random-values.ts';
import { getHandleTimeoutSeconds, SIGNALS_MISSING, withSignalWait } from '../generic/signals.ts';
import { validateServiceTimeout } from './service-timeout.ts';

/** Generates the ARNs of a registry type version: `…:type/resource/Example-Web-Site/00000172`. */
function createVersionGenerator(kind: string): AttributeGenerator {
  return ({ desired, env, random }) => {
    const version = nextString(random, 3, DIGITS).padStart(8, '0'); // A type has many versions.
    const typeName = asString(desired['TypeName'] ?? desired['ModuleName']) ?? kind;
    const path = `type/${kind}/${typeName.replaceAll('::', '-')}`;
    return {
      Arn: formatArn('cloudformation', env, `${path}/${version}`),
      TypeArn: formatArn('cloudformation', env, path),
      TypeVersionArn: formatArn('cloudformation', env, `${path}/${version}`),
      VersionId: version,
    };
  };
}

function generateHandleUrl(context: AttributeContext): JsonObject {
  const { env, stackId, stackName, logicalId, random } = context;
  const host = `cloudformation-waitcondition-${env.region}.s3.${getUrlSuffix(env.region)}`;
  const path = `${encodeURIComponent(stackId)}/${stackName}/${logicalId}`;
  const signature = nextString(random, 28, ALPHANUMERIC);
  const credential = `AKIA${randomUppercase(random, 16)}`;
  const query = `X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=${credential}&X-Amz-Signature=${signature}`;
  return { Id: `https://${host}/${path}?${query}` };
}

export const cloudformationDefinitions: readonly ResourceDefinition[] = [
  { type: 'AWS::CloudFormation::CustomResource', requestRules: [validateServiceTimeout] },
  { type: 'AWS::CloudFormation::HookVersion', attributes: createVersionGenerator('hook') },
  { type: 'AWS::CloudFormation::ModuleVersion', attributes: createVersionGenerator('module') },
  { type: 'AWS::CloudFormation::ResourceVersion', attributes: createVersionGenerator('resource') },
  { type: 'AWS::CloudFormation::StackSet', notSimulated: 'the stacks of a stack set are not run' },
  {
    type: 'AWS::CloudFormation::WaitCondition',
    attributes: ({ name, random }) => ({
      Id: name,
      Data: JSON.stringify({ [randomLowercase(random, 12)]: 'signalled' }),
    }),
    // Signals that arrive at all arrive before the timeout.
    maxCreateSeconds: getHandleTimeoutSeconds,
    outerProvider: (base, { signals }) => withSignalWait(base, signals),
    failures: [SIGNALS_MISSING],
  },
  { type: 'AWS::CloudFormation::WaitConditionHandle', attributes: generateHandleUrl },
];
