import { findGroupInOtherVpc } from '../../../aws/ec2/index.ts';
import {
  containsUnresolved,
  isDeferredValue,
  listEntries,
  listResourcesOfType,
  type ResourceStore,
  toKnownNumber,
  toKnownString,
} from '../../../aws/resources/index.ts';
import {
  asString,
  defineFailure,
  type Environment,
  formatArn,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition, RoleProbe, RuleViolation } from '../definition.ts';
import { hasVpcSubnets, VPC_MISMATCH_HINT } from '../ec2/networking.ts';
import { ANY_ARN, defineArnFormat, SECURITY_GROUP_ID, SUBNET_ID } from '../generic/references.ts';
import { findByProperty, markRetired, readString, rejectIf } from '../generic/rules.ts';

/** Source: Lambda developer guide, "Defined runtime environment variables". */
const RESERVED =
  /^(_HANDLER|_X_AMZN_TRACE_ID|AWS_DEFAULT_REGION|AWS_REGION|AWS_EXECUTION_ENV|AWS_ACCESS_KEY(_ID)?|AWS_SECRET_ACCESS_KEY|AWS_SESSION_TOKEN|AWS_LAMBDA_(FUNCTION_(NAME|MEMORY_SIZE|VERSION)|INITIALIZATION_TYPE|LOG_(GROUP|STREAM)_NAME|RUNTIME_API)|LAMBDA_(TASK_ROOT|RUNTIME_DIR))$/;
/** Source: Lambda developer guide, "Deprecated runtimes": block function create. */
const RETIRED =
  /^(nodejs|nodejs(4\.3(-edge)?|6\.10|8\.10|10\.x|12\.x|14\.x)|python(2\.7|3\.6|3\.7)|ruby2\.[57]|java8|go1\.x|provided|dotnetcore[123]\.[01])$/;
/** Matches by format, so that future runtimes are accepted. */
const RUNTIME =
  /^(nodejs\d+\.x|python3\.\d+|java\d+(\.al\d+)?|dotnet\d+|ruby\d\.\d+|provided\.al\d+)$/;
const MAX_TIMEOUT_SECONDS = 900;
const VARIABLES_BYTES = 4096;
const VARIABLE_NAME = /^[a-zA-Z][a-zA-Z0-9_]*$/;

const ROLE_ARN = defineArnFormat(
  (text) =>
    `1 validation error detected: Value '${text}' at 'role' failed to satisfy constraint: Member must satisfy regular expression pattern: arn:(aws[a-zA-Z-]*)?:iam::\\d{12}:role/?[a-zA-Z_0-9+=,.@\\-_/]+`,
);

const VPC_MISMATCH = defineFailure(
  'vpc-mismatch',
  'Subnets and Security Groups must belong to the same VPC.',
  { hint: VPC_MISMATCH_HINT },
);
const FUNCTION_ROLE_UNTRUSTED = defineFailure(
  'function-role-untrusted',
  'The role defined for the function cannot be assumed by Lambda.',
  {
    path: ['Role'],
    hint: "Add lambda.amazonaws.com as a Service principal in the role's AssumeRolePolicyDocument.",
  },
);
export const CODE_BUCKET_NOT_FOUND = defineFailure(
  'code-bucket-not-found',
  'Error occurred while GetObject. S3 Error Code: NoSuchBucket. S3 Error Message: The specified bucket does not exist',
  {
    variants: /^Error occurred while GetObject\. S3 Error Code: NoSuchBucket/,
    hint: 'The code bucket does not exist in this account and region. Upload the code to an existing bucket and refer to that.',
  },
);
const FUNCTION_VPC_ACCESS_DENIED = defineFailure(
  'function-vpc-access-denied',
  'The provided execution role does not have permissions to call CreateNetworkInterface on EC2',
  {
    variants: /does not have permissions to call CreateNetworkInterface on EC2/,
    path: ['Role'],
    hint: "Attach arn:aws:iam::aws:policy/service-role/AWSLambdaVPCAccessExecutionRole to the function's role. If a separate policy grants the access, add it to DependsOn.",
  },
);

/** Source: Lambda API, CreateFunction: Runtime, Handler, PackageType; messages observed on AWS. */
function validateFunction(properties: JsonObject): readonly RuleViolation[] {
  const { Runtime, Handler, PackageType, Code } = properties;
  const runtime = toKnownString(Runtime) ?? '';
  const isImage = PackageType === 'Image' || getMember(Code, 'ImageUri') !== undefined;
  const missing = Runtime === undefined ? 'Runtime' : 'Handler';
  return [
    ...markRetired(
      rejectIf(
        RETIRED.test(runtime),
        `The runtime parameter of ${runtime} is no longer supported for creating or updating AWS Lambda functions.`,
        ['Runtime'],
        'Use a supported Lambda runtime, and check that the code runs on it.',
      ),
    ),
    ...rejectIf(
      runtime !== '' && !RETIRED.test(runtime) && !RUNTIME.test(runtime),
      `1 validation error detected: Value '${runtime}' at 'runtime' failed to satisfy constraint: Member must satisfy enum value set`,
      ['Runtime'],
      RUNTIME.test(`${runtime}.x`)
        ? `Use ${runtime}.x.`
        : 'Use a runtime identifier such as nodejs22.x or python3.13.',
      RUNTIME.test(`${runtime}.x`) ? `${runtime}.x` : undefined,
    ),
    ...rejectIf(
      !isImage && !isDeferredValue(PackageType) && (Runtime === undefined || Handler === undefined),
      'Runtime and Handler are mandatory parameters for functions created with deployment packages.',
      [missing],
      `Add ${missing}.`,
    ),
    ...rejectIf(
      isImage && (Runtime !== undefined || Handler !== undefined),
      "Please don't provide Handler or Runtime or Layer when the intended function PackageType is Image.",
      [Handler === undefined ? 'Runtime' : 'Handler'],
      'The image provides Handler and Runtime. Remove both, and use ImageConfig to override the command.',
    ),
    ...rejectIf(
      getMember(Code, 'ZipFile') !== undefined &&
        runtime !== '' &&
        !/^(nodejs|python)/.test(runtime),
      'ZipFile can only be used when Runtime is set to either of nodejs or python.',
      ['Code', 'ZipFile'],
      'Upload the package to a bucket, and set S3Bucket and S3Key.',
    ),
    ...rejectIf(
      (toKnownNumber(properties['Timeout']) ?? 0) > MAX_TIMEOUT_SECONDS &&
        properties['CapacityProviderConfig'] === undefined,
      `1 validation error detected: Value '${properties['Timeout']}' at 'timeout' failed to satisfy constraint: Member must have value less than or equal to ${MAX_TIMEOUT_SECONDS}`,
      ['Timeout'],
      'A function can run for at most 15 minutes. Lower Timeout, and use an ECS task for longer work.',
      MAX_TIMEOUT_SECONDS,
    ),
    ...validateVariables(properties),
  ];
}

function validateVariables({ Environment }: JsonObject): readonly RuleViolation[] {
  const variables = getMember(Environment, 'Variables');
  const reserved = Object.keys(toObject(variables)).filter((name) => RESERVED.test(name));
  const message = `Lambda was unable to configure your environment variables because the environment variables you have provided contains reserved keys that are currently not supported for modification. Reserved keys used in this request: ${reserved.join(', ')}`;
  const hint = `Lambda reserves ${reserved.join(' and ')}. Remove or rename each reserved variable.`;
  const path = ['Environment', 'Variables'];
  return [
    ...rejectIf(reserved.length > 0, message, path, hint),
    ...rejectIf(
      !containsUnresolved(variables) &&
        Buffer.byteLength(JSON.stringify(variables ?? {})) > VARIABLES_BYTES,
      'Lambda was unable to configure your environment variables because the environment variables you have provided exceeded the 4KB limit.',
      path,
      'Store long values in a parameter or secret, and pass its name in a variable.',
    ),
  ];
}

/** Source: observed response of CreateFunction. */
const checkSecurityGroups: Precondition = ({ VpcConfig: config }, store) => {
  const { SecurityGroupIds, SubnetIds } = toObject(config);
  return findGroupInOtherVpc(store, SecurityGroupIds, SubnetIds) && VPC_MISMATCH.create();
};

/** External functions are assumed to grant the permission. */
export function canServiceInvoke(store: ResourceStore, target: string, service: string): boolean {
  const expected = findLambdaFunction(store, target);
  if (expected === undefined) return true;
  return listResourcesOfType(store, 'AWS::Lambda::Permission').some(([, permission]) => {
    const { FunctionName: reference, Principal: principal } = permission;
    const matchesService = toKnownString(principal)?.startsWith(`${service}.`) ?? true;
    return matchesService && findLambdaFunction(store, toKnownString(reference) ?? '') === expected;
  });
}

/** Accepts a name or an ARN, optionally with a version or alias. */
export function findLambdaFunction(store: ResourceStore, text: string): JsonObject | undefined {
  const [name] = text.split(':function:').at(-1)?.split(':') ?? [];
  return findByProperty(store, 'AWS::Lambda::Function', 'FunctionName', name);
}

/** Source: Lambda API, CreateFunction: ImageUri, VpcConfig, Variables; messages observed on AWS. */
function validateSettings(properties: JsonObject): readonly RuleViolation[] {
  const { Code: code, Environment: environment } = properties;
  const { FileSystemConfigs: files, VpcConfig: vpc } = properties;
  const image = readString(code, 'ImageUri');
  const [, file] = listEntries(files)[0] ?? [];
  const variables = getMember(environment, 'Variables');
  const names = isObject(variables) && !isDeferredValue(variables) ? Object.keys(variables) : [];
  const misnamed = names.find((name) => !VARIABLE_NAME.test(name));
  return [
    ...rejectIf(
      image !== undefined && !/^\d{12}\.dkr[.-]ecr/.test(image),
      `Source image ${image} is not valid. Provide a valid source image.`,
      ['Code', 'ImageUri'],
      'Lambda accepts images only from private ECR repositories. Push the image to one in this region.',
    ),
    ...rejectIf(
      file !== undefined && vpc === undefined,
      `Function must be configured to execute in a VPC to reference access point ${readString(file, 'Arn')}. Please update the function configuration to include VPC subnets and security groups.`,
      ['FileSystemConfigs'],
      'Add VpcConfig with subnets in which the file system has a mount target.',
    ),
    ...rejectIf(
      hasItems(getMember(vpc, 'SubnetIds')) !== hasItems(getMember(vpc, 'SecurityGroupIds')) &&
        !isDeferredValue(vpc),
      'SubnetIds and SecurityIds must coexist or be both empty list.',
      ['VpcConfig'],
      'Specify both subnets and security groups, or remove VpcConfig.',
    ),
    ...rejectIf(
      misnamed !== undefined,
      `Value at 'environment.variables' failed to satisfy constraint: Map keys must satisfy constraint: [Member must satisfy regular expression pattern: [a-zA-Z]([a-zA-Z0-9_])+]`,
      ['Environment', 'Variables', misnamed ?? ''],
      'Start the name with a letter, and use only letters, digits and underscores.',
    ),
  ];
}

/** An unresolved list is assumed to have items. */
function hasItems(list: JsonValue | undefined): boolean {
  return list !== undefined && !(Array.isArray(list) && list.length === 0);
}

/** Converts a function name or a qualified ARN to the unqualified ARN. */
export function toFunctionArn(name: JsonValue | undefined, env: Environment): string {
  const value = asString(name) ?? '';
  if (!value.startsWith('arn:')) return formatArn('lambda', env, `function:${value}`);
  return value.split(':').slice(0, 7).join(':');
}

const probeFunctionVpc: RoleProbe = (request, _store, env) => {
  if (!hasVpcSubnets(request)) return undefined;
  return {
    role: request.desired['Role'],
    action: 'ec2:CreateNetworkInterface',
    resource: formatArn('ec2', env, '*'), // A policy may name the interface, subnet and groups.
    failure: FUNCTION_VPC_ACCESS_DENIED.create(),
  };
};

export const lambdaFunction: ResourceDefinition = {
  type: 'AWS::Lambda::Function',
  maxNameLength: 64,
  requestRules: [validateFunction, validateSettings],
  references: {
    Role: ROLE_ARN,
    'DeadLetterConfig.TargetArn': ANY_ARN,
    'VpcConfig.SubnetIds': SUBNET_ID,
    'VpcConfig.SecurityGroupIds': SECURITY_GROUP_ID,
  },
  preconditions: [checkSecurityGroups],
  serviceRole: {
    paths: ['Role'],
    service: 'lambda',
    failure: () => FUNCTION_ROLE_UNTRUSTED.create(),
  },
  roleProbe: probeFunctionVpc,
  codeProperty: 'Code',
  failures: [
    VPC_MISMATCH,
    FUNCTION_ROLE_UNTRUSTED,
    FUNCTION_VPC_ACCESS_DENIED,
    CODE_BUCKET_NOT_FOUND,
  ],
};
