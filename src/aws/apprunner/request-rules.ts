/** Rules for a service's request or template properties. Unresolved values are assumed valid. */
import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../base/common/index.ts';
import { isDeferredValue } from '../resources/index.ts';
import { invalidRequest } from './exception.ts';
import {
  ACCESS_ROLE,
  EGRESS,
  IMAGE_CONFIGURATION,
  IMAGE_REPOSITORY,
  INSTANCE_ROLE,
  listVariables,
  parseSize,
  readString,
  VARIABLE_LISTS,
} from './settings.ts';

interface Violation {
  readonly message: string;
  readonly path: Path;
  readonly hint: string;
  /** The failure kind, if diagnosis tells this violation from others. */
  readonly kind?: string;
  /** A corrected value for `path`. */
  readonly right?: JsonValue;
}

/** Memory sizes in MB by CPU units. */
const SIZES: { readonly [cpu: number]: readonly number[] } = {
  256: [512, 1024],
  512: [1024],
  1024: [2048, 3072, 4096],
  2048: [4096, 6144],
  4096: [8192, 10240, 12288],
};

export function validateServiceRequest(request: JsonObject): readonly Violation[] {
  return [checkSource, checkSize, checkVariables].flatMap((rule) => rule(request));
}

/** Whether the value is certainly absent, rather than inside an unresolved parent. */
function isAbsent(request: JsonObject, path: Path): boolean {
  const parents = path.map((_, length) => getAtPath(request, path.slice(0, length)));
  return (getAtPath(request, path) ?? '') === '' && !parents.some(isDeferredValue);
}

function checkSource(request: JsonObject): readonly Violation[] {
  const code = ['SourceConfiguration', 'CodeRepository'];
  const isSet = (path: Path) => {
    const value = getAtPath(request, path);
    return isObject(value) && !isDeferredValue(value);
  };
  const sources = [IMAGE_REPOSITORY, code];
  if (sources.every(isSet) || sources.every((path) => isAbsent(request, path))) {
    return [
      {
        message: 'SourceConfiguration must have either an ImageRepository or a CodeRepository.',
        path: ['SourceConfiguration'],
        hint: 'Specify exactly one of ImageRepository and CodeRepository.',
      },
    ];
  }
  const type = readString(request, [...IMAGE_REPOSITORY, 'ImageRepositoryType']);
  const message = 'Authentication configuration is invalid.';
  if (type === 'ECR' && isAbsent(request, ACCESS_ROLE)) {
    const hint =
      'A private ECR image needs an access role. Set AuthenticationConfiguration.AccessRoleArn to a role that trusts build.apprunner.amazonaws.com and has the policy AWSAppRunnerServicePolicyForECRAccess.';
    return [{ message, path: ACCESS_ROLE, hint }];
  }
  if (type === 'ECR_PUBLIC' && readString(request, ACCESS_ROLE) !== undefined) {
    const hint =
      'An ECR_PUBLIC image is pulled without an access role. Remove AuthenticationConfiguration.';
    return [{ message, path: ACCESS_ROLE.slice(0, -1), hint }];
  }
  const image = readString(request, [...IMAGE_REPOSITORY, 'ImageIdentifier']) ?? '';
  if (type === 'ECR_PUBLIC' && /^\d{12}\.dkr\.ecr\./.test(image)) {
    return [
      {
        message: 'The image is in a private ECR repository, but ImageRepositoryType is ECR_PUBLIC.',
        path: [...IMAGE_REPOSITORY, 'ImageRepositoryType'],
        hint: 'Set ImageRepositoryType to ECR, and specify AuthenticationConfiguration.AccessRoleArn.',
      },
    ];
  }
  const automatic = ['SourceConfiguration', 'AutoDeploymentsEnabled'];
  if (type === 'ECR_PUBLIC' && String(getAtPath(request, automatic)) === 'true') {
    return [
      {
        message:
          "App Runner doesn't support automatic deployments for an image in an ECR Public repository.",
        path: automatic,
        hint: 'Set AutoDeploymentsEnabled to false, or copy the image to a private ECR repository.',
        right: false,
      },
    ];
  }
  return [];
}

/** An omitted value is not checked, because an update keeps the current one. */
function checkSize(request: JsonObject): readonly Violation[] {
  const path = ['InstanceConfiguration', 'Memory'];
  const cpu = parseSize(getAtPath(request, ['InstanceConfiguration', 'Cpu']));
  const memory = parseSize(getAtPath(request, path));
  if (cpu === undefined || memory === undefined) return [];
  const sizes = SIZES[cpu] ?? [];
  if (sizes.includes(memory)) return [];
  const message = `The combination of ${cpu / 1024} vCPU and ${memory / 1024} GB of memory is not supported.`;
  const nearest = sizes.find((size) => size > memory) ?? sizes.at(-1);
  if (nearest === undefined) {
    const hint = 'Set Cpu to 0.25, 0.5, 1, 2 or 4 vCPU.';
    return [{ message, path: ['InstanceConfiguration', 'Cpu'], hint }];
  }
  const choices = sizes.map((size) => `${size / 1024} GB`).join(' or ');
  const right = readString(request, path)?.endsWith('GB') ? `${nearest / 1024} GB` : `${nearest}`;
  return [{ message, path, hint: `With ${cpu / 1024} vCPU, set Memory to ${choices}.`, right }];
}

function checkVariables(request: JsonObject): readonly Violation[] {
  return VARIABLE_LISTS.flatMap((list) =>
    listVariables(request, list)
      .filter(([name]) => name.startsWith('AWSAPPRUNNER'))
      .map(([name]) => ({
        message: `The environment variable name ${name} is reserved.`,
        path: [...IMAGE_CONFIGURATION, list],
        hint: `Rename ${name}. App Runner reserves names that start with AWSAPPRUNNER.`,
      })),
  );
}

/** No source says how App Runner responds to this, so it is only a warning. */
export function findMissingConnector(request: JsonObject): readonly Violation[] {
  const path = [...EGRESS, 'VpcConnectorArn'];
  if (readString(request, [...EGRESS, 'EgressType']) !== 'VPC' || !isAbsent(request, path))
    return [];
  return [
    {
      message: 'EgressType is VPC, but there is no VpcConnectorArn.',
      path,
      hint: 'App Runner is likely to reject this. Set VpcConnectorArn, or set EgressType to DEFAULT.',
    },
  ];
}

/** Rules for the complete settings, in which defaults and earlier values fill the omissions. */
export function validateSettings(settings: JsonObject): readonly Violation[] {
  const hasSecrets = listVariables(settings, 'RuntimeEnvironmentSecrets').length > 0;
  const missingRole = {
    kind: 'apprunner-no-instance-role',
    message: 'Instance Role have to be provided if passing in RuntimeEnvironmentSecrets.',
    path: INSTANCE_ROLE,
    hint: 'Set InstanceRoleArn to a role that trusts tasks.apprunner.amazonaws.com and may read the secrets.',
  };
  const lacksRole = hasSecrets && isAbsent(settings, INSTANCE_ROLE);
  return [...checkSize(settings), ...(lacksRole ? [missingRole] : [])];
}

export function throwIfInvalid([violation]: readonly Violation[]): void {
  if (violation === undefined) return;
  const { message, path, hint, kind = 'invalid-request' } = violation;
  throw invalidRequest(message, { kind, path, hint });
}
