import { execFileSync } from 'node:child_process';
import { devNull } from 'node:os';
import { join } from 'node:path';
import {
  getOwnMember,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../src/base/common/index.ts';
import type { StackModel } from '../../src/input/language/index.ts';
import { ROOT } from '../support/root.ts';

/** Runs aws-sam-translator, which makes no requests and has no usable credentials. */
export function translate(
  templates: readonly JsonObject[],
): readonly { template?: JsonObject; error?: string }[] {
  const env = {
    PATH: process.env['PATH'],
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_DEFAULT_REGION: 'us-east-1',
    AWS_ENDPOINT_URL: 'http://127.0.0.1:9',
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
  };
  const options = { env, input: JSON.stringify(templates), maxBuffer: 2 ** 28 };
  return JSON.parse(
    String(execFileSync('python3', [join(ROOT, 'test/sam/translate.py')], options)),
  );
}

/** Properties that are not generated in full. Their references still count as dependencies. */
const UNCHECKED: Readonly<Record<string, readonly string[]>> = {
  'AWS::ApiGateway::RestApi': ['Body'],
  'AWS::ApiGatewayV2::Api': ['Body'],
  'AWS::ApiGateway::Deployment': ['Description'],
  'AWS::StepFunctions::StateMachine': ['DefinitionString', 'DefinitionSubstitutions'],
  'AWS::AppSync::Resolver': ['Code'],
  'AWS::Lambda::CapacityProvider': [
    'InstanceRequirements',
    'CapacityProviderScalingConfig',
    'TelemetryConfig',
    'PropagateTags',
  ],
};

/** Reduces a compiled template to what must match. A deployment's hash covers the OpenAPI body. */
export function summarize({ resources, outputs }: StackModel): JsonObject {
  const entries = Object.values(resources).map((resource) => {
    const { logicalId, type, dependsOn, deletionPolicy, updateReplacePolicy, updatePolicy } =
      resource;
    const properties = Object.fromEntries(
      Object.entries(resource.properties).filter(
        ([name]) => name !== 'Tags' && !UNCHECKED[type]?.includes(name),
      ),
    );
    const policies = { deletionPolicy, updateReplacePolicy, updatePolicy };
    return [logicalId, { type, dependsOn: [...dependsOn].sort(), ...policies, properties }];
  });
  const values = Object.entries(outputs).map(([name, { value }]) => [`Outputs.${name}`, value]);
  const text = JSON.stringify(Object.fromEntries([...entries, ...values]));
  return JSON.parse(text.replace(/Deployment[0-9a-f]{10}\b/g, 'Deployment'), normalize);
}

/** Removes differences without meaning: variable names, and the form of IAM policies. */
function normalize(key: string, value: JsonValue): JsonValue | undefined {
  if (key === 'Fn::Sub') {
    const [text, variables] = [value].flat();
    return String(text).replace(/\$\{([\w.]+)\}/g, (_, name) =>
      JSON.stringify(getOwnMember(variables, name) ?? name),
    );
  }
  if (key === 'Version' && value === '2012-10-17') return undefined;
  if (key === 'Action' || key === 'Service')
    return [value].flat().map((name) => String(name).toLowerCase());
  if (key !== 'ManagedPolicyArns' && key !== 'Policies') return value;
  const name = (item: JsonValue) =>
    JSON.stringify(isObject(item) ? (item['PolicyName'] ?? item) : item);
  const items = [value].flat().sort((a, b) => (name(a) < name(b) ? -1 : 1));
  return items.length === 0 ? undefined : items;
}
