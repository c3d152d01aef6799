import { isObject, type JsonObject, type Path } from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import {
  asResolvedString,
  getMember,
  isSpecified,
  isUnresolvedIntrinsic,
  list,
} from './request-values.ts';
import { requiresFargate } from './task-size-rules.ts';

const FARGATE_DRIVERS = ['awslogs', 'splunk', 'awsfirelens'];
const ECR_IMAGE = /^\d{12}\.dkr[.-]ecr\./;
const EXECUTION_ROLE_HINT =
  'Set ExecutionRoleArn on the task definition to a role that ecs-tasks.amazonaws.com can assume.';

/** ECS needs the execution role to fetch secrets and images and to write logs (ECS rule 1.84). */
export function validateExecutionRole(
  request: JsonObject,
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  if (isSpecified(request['executionRoleArn'])) return [];
  const path = ['executionRoleArn'];
  const hasSecrets = containers.some(
    ({ secrets, logConfiguration }) =>
      list(secrets).length > 0 || list(getMember(logConfiguration, 'secretOptions')).length > 0,
  );
  const logs = containers.some((container) => getLogDriver(container) === 'awslogs');
  const usesEcr = ({ image }: JsonObject) => ECR_IMAGE.test(asResolvedString(image) ?? '');
  return [
    ...errorIf(
      hasSecrets,
      "When you are specifying container secrets, you must also specify a value for 'executionRoleArn'.",
      path,
      EXECUTION_ROLE_HINT,
    ),
    ...errorIf(
      containers.some(({ repositoryCredentials: credentials }) =>
        isSpecified(getMember(credentials, 'credentialsParameter')),
      ),
      'Private repository authentication requires that the task definition specify a value for executionRoleArn.',
      path,
      EXECUTION_ROLE_HINT,
    ),
    ...errorIf(
      logs && requiresFargate(request),
      'Fargate requires task definition to have execution role ARN to support log driver awslogs.',
      path,
      EXECUTION_ROLE_HINT,
    ),
    ...errorIf(
      containers.some(usesEcr) && requiresFargate(request),
      'Fargate requires task definition to have execution role ARN to support ECR images.',
      path,
      EXECUTION_ROLE_HINT,
    ),
  ];
}

/**
 * Checks log drivers and their required options (ECS rule 1.85). The wording is from third-party
 * quotations and may be partial.
 */
export function validateLogConfiguration(
  request: JsonObject,
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  const onFargate = requiresFargate(request);
  const hasRouter = containers.some((container) => isSpecified(container['firelensConfiguration']));
  const errors = containers.flatMap((container, index) => {
    const driver = getLogDriver(container);
    const path = ['containerDefinitions', index, 'logConfiguration'];
    if (driver === undefined) return [];
    if (onFargate && !FARGATE_DRIVERS.includes(driver)) {
      const message = `${driver} is not a valid log driver. Must be one of [${FARGATE_DRIVERS.join(', ')}]`;
      return [{ message, path: [...path, 'logDriver'] }];
    }
    if (driver === 'awslogs')
      return validateAwslogsOptions(container, onFargate, [...path, 'options']);
    return errorIf(
      driver === 'awsfirelens' && !hasRouter,
      'When awsfirelens log driver is specified in log configuration, a firelens configuration object must be configured in one of the containers.',
      [...path, 'logDriver'],
      'Add a log router container with a FirelensConfiguration, such as aws-for-fluent-bit.',
    );
  });
  return [...validateRouterIsUsed(containers), ...errors];
}

function validateRouterIsUsed(containers: readonly JsonObject[]): readonly EcsRequestError[] {
  const router = containers.findIndex((container) =>
    isSpecified(container['firelensConfiguration']),
  );
  const isUsed = containers.some(({ logConfiguration }) => {
    const driver = getMember(logConfiguration, 'logDriver');
    return isSpecified(driver) && (asResolvedString(driver) ?? 'awsfirelens') === 'awsfirelens';
  });
  return errorIf(
    router >= 0 && !isUsed,
    'When a firelensConfiguration object is specified, at least one container has to be configured with the awsfirelens log driver.',
    ['containerDefinitions', router, 'firelensConfiguration'],
    'Set LogDriver to awsfirelens on a container, or remove FirelensConfiguration from the log router.',
  );
}

function getLogDriver({ logConfiguration }: JsonObject): string | undefined {
  return asResolvedString(getMember(logConfiguration, 'logDriver'));
}

function validateAwslogsOptions(
  { name, logConfiguration }: JsonObject,
  onFargate: boolean,
  path: Path,
): readonly EcsRequestError[] {
  const options = getMember(logConfiguration, 'options') ?? {};
  if (!isObject(options) || isUnresolvedIntrinsic(options)) return []; // unresolved
  const isMissing = (option: string) => !isSpecified(options[option]);
  const missing = ['awslogs-region', 'awslogs-group'].filter(isMissing);
  return [
    ...errorIf(
      missing.length > 0,
      `Log driver awslogs requires options: ${missing.join(', ')}`,
      path,
      `Add ${missing.join(' and ')} to the log driver options.`,
    ),
    ...errorIf(
      onFargate && isMissing('awslogs-stream-prefix'),
      'Fargate requires log configuration options to include awslogs-stream-prefix',
      path,
      'Add awslogs-stream-prefix to the log driver options.',
      [[{ path: [...path, 'awslogs-stream-prefix'], value: name ?? 'ecs' }]],
    ),
  ];
}
