/** Checks the roles, image and secrets of a service against the account. */
import type { JsonObject, Path, ServiceArn, TaskId } from '../../base/common/index.ts';
import { wasCreatedInOperation } from '../../base/events/index.ts';
import { getNetworkTopology } from '../ec2/index.ts';
import {
  checkContainerSecrets,
  checkImageRegistries,
  type TaskStartContext,
  type TaskStartFailure,
} from '../ecs/index.ts';
import { authorizeAssumeRole, getIamSnapshot } from '../iam/index.ts';
import { getUsableResources } from '../resources/index.ts';
import { type AppRunnerContext, recordAssumption } from './context.ts';
import { invalidRequest } from './exception.ts';
import { apprunnerFailures } from './failures.ts';
import { TYPES } from './model.ts';
import {
  ACCESS_ROLE,
  IMAGE_CONFIGURATION,
  IMAGE_REPOSITORY,
  INSTANCE_ROLE,
  listVariables,
  readImage,
  readString,
} from './settings.ts';
import { CONTAINER_NAME, findInstance } from './workload.ts';

const ROLES = [
  { use: 'access', path: ACCESS_ROLE, principal: 'build.apprunner.amazonaws.com' },
  { use: 'instance', path: INSTANCE_ROLE, principal: 'tasks.apprunner.amazonaws.com' },
] as const;

/** App Runner assumes both roles before it accepts a request. */
export function requireTrustedRoles(context: AppRunnerContext, settings: JsonObject): void {
  const { account, env } = context;
  for (const { use, path, principal } of ROLES) {
    const role = readString(settings, path);
    if (role === undefined) continue;
    const decision = authorizeAssumeRole(getIamSnapshot(account, env), role, principal, {
      'aws:SourceAccount': env.accountId,
    });
    if (decision.allowed) {
      // Only a role of the account proves that the value is a name rather than a placeholder.
      if (decision.assumed === undefined && !role.startsWith('arn:')) {
        const hint = `${path.at(-1)} needs the ARN of the role, and Ref returns its name. Use Fn::GetAtt with the Arn attribute.`;
        throw invalidRequest(`${role} is not a role ARN.`, { kind: 'invalid-request', path, hint });
      }
      if (decision.assumed !== undefined)
        recordAssumption(context, decision.assumed, 'permissions');
      continue;
    }
    const { text, policy } = decision.denial;
    const instruction =
      policy === null
        ? 'Specify an existing role.'
        : `Allow sts:AssumeRole for ${principal} in the role's AssumeRolePolicyDocument.`;
    const { message, detail } = apprunnerFailures.distrusted.create({ use, role });
    throw invalidRequest(message, {
      ...detail,
      path,
      values: { ...detail.values, principal },
      hint: `App Runner assumes the ${use} role as ${principal}, but ${text}. ${instruction}`,
    });
  }
}

/**
 * Finds what prevents instances from starting. App Runner pulls the image with the access role and
 * reads secrets with the instance role, both over its own network and not the VPC connector.
 */
export function checkInstanceStart(
  context: AppRunnerContext,
  service: ServiceArn,
  settings: JsonObject,
): readonly TaskStartFailure[] {
  const { env, record, nowMs } = context;
  const { other, listPlanned } = context.account;
  const account = {
    ...context.account,
    other: getUsableResources(other, nowMs, listPlanned?.() ?? []),
  };
  const secrets = listVariables(settings, 'RuntimeEnvironmentSecrets').map(([name, valueFrom]) => ({
    name,
    valueFrom,
  }));
  const container = { name: CONTAINER_NAME, image: readImage(settings) ?? null, secrets };
  const asRole = (path: Path, label: string, managedPolicy: string | null): TaskStartContext => {
    const role = readString(settings, path);
    return {
      account,
      env,
      network: getNetworkTopology(account.other, account.ec2),
      onFargate: false,
      platformVersion: 'LATEST',
      interface: null,
      instanceProfile: null,
      service,
      volumes: undefined,
      managedInstances: undefined,
      definition: { containerDefinitions: [container] },
      definitionArn: service,
      ...(role !== undefined && { caller: { role, label, managedPolicy } }),
      locate: (inDefinition) => ({
        type: TYPES.service,
        id: service,
        path: toServicePath(inDefinition),
      }),
      isNew: (type, id) => wasCreatedInOperation(record, type, id),
      assume: (text, kind = 'dependency') => recordAssumption(context, text, kind),
    };
  };
  const describe = (problem: string) => (failure: TaskStartFailure) => {
    const text = failure.text.replace(` in container ${CONTAINER_NAME}`, '');
    return { ...failure, text, reason: `${problem}. ${text}` };
  };
  const puller = asRole(
    ACCESS_ROLE,
    'access role',
    'service-role/AWSAppRunnerServicePolicyForECRAccess',
  );
  return [
    ...checkImageRegistries(puller).map(describe('Failed to pull your application image')),
    ...checkContainerSecrets(asRole(INSTANCE_ROLE, 'instance role', null)).map(
      describe('Failed to retrieve a secret'),
    ),
  ];
}

/** Maps `ContainerDefinitions.0.Image` or `ContainerDefinitions.0.Secrets.N.ValueFrom`. */
function toServicePath([, , member, index = 0]: Path): Path {
  return member === 'Image'
    ? [...IMAGE_REPOSITORY, 'ImageIdentifier']
    : [...IMAGE_CONFIGURATION, 'RuntimeEnvironmentSecrets', index, 'Value'];
}

/** Returns null if nothing prevents the start, or if the task is not an App Runner instance. */
export function findInstanceStartFailure(
  context: AppRunnerContext,
  id: TaskId,
): TaskStartFailure | null {
  const found = findInstance(context.state, id);
  if (found === undefined) return null;
  return (
    checkInstanceStart(context, found.service.arn, found.instance.revision.settings)[0] ?? null
  );
}
