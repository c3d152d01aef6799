import { type DiagnosisContext, replacePhysicalIds } from '../../../analysis/diagnosis/index.ts';
import type { NetworkBlocker } from '../../../aws/ec2/index.ts';
import { getEgressHint } from '../../../aws/ecs/index.ts';
import { type RawFinding, toFindingTarget } from '../../../base/findings/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { missingEndpoint } from '../../resource-unreachable/finding.ts';
import { missingGrants } from '../finding.ts';
import type { ApiClient } from './clients.ts';
import type { MisappliedActions } from './misapplied-actions.ts';
import type { NamedResource, ResourceReference } from './references.ts';

/** A service of a stack, and the resources that it cannot use for one reason. */
export interface AccessProblem {
  readonly stack: Stack;
  readonly diagnosis: DiagnosisContext;
  readonly client: ApiClient;
  readonly references: readonly [ResourceReference, ...ResourceReference[]];
}

const MAX_NAMED = 3;
const GATEWAY_SERVICES = ['s3', 'dynamodb'];

export function describeMissingPermission(problem: AccessProblem): RawFinding {
  const { stack, diagnosis, client, references } = problem;
  const { logicalId, role, isAppRunner } = client;
  const roleName = role ? replacePhysicalIds(diagnosis.names, role) : undefined;
  const roleKind = isAppRunner ? 'instance role' : 'task role';
  const resources = references.map(({ resource }) => resource);
  const kinds = [...new Set(resources.map(({ kind }) => kind))];
  const examples = kinds.map(({ noun, service, actions, grants }) =>
    diagnosis.isCdk
      ? grants.map((method) => `${noun.split(' ').at(-1)}.${method}()`).join(' or ')
      : actions.map((action) => `${service}:${action}`).join(' or '),
  );
  const property = isAppRunner ? 'InstanceConfiguration.InstanceRoleArn' : 'TaskRoleArn';
  const grant = `${roleName === undefined ? `Set ${property} to a role with` : `Grant ${roleName}`} the actions that the application needs, such as ${examples.join(', and ')}.`;
  const reminder = isAppRunner ? '' : " The execution role's permissions do not apply to it.";
  return {
    ...describeReferences(problem),
    code: 'RESOURCE-NOT-GRANTED',
    key: resources.map((one) => toName(stack, one)),
    title:
      roleName === undefined
        ? `${logicalId} is configured with ${listNames(problem)}, but has no ${roleKind}`
        : `The ${roleKind} of ${logicalId} has no permission on ${listNames(problem)}`,
    hint: `If the application calls AWS with ${references.length === 1 ? 'this value' : 'these values'}, it ${roleName === undefined ? 'finds no credentials' : 'gets AccessDenied'}.${reminder} ${grant}`,
    ...missingGrants.attach({
      ...(roleName !== undefined && { role: roleName }),
      grants: resources.map((resource) => ({
        resource: toName(stack, resource),
        methods: resource.kind.grants,
      })),
    }),
  };
}

export function describeMisappliedActions(
  problem: AccessProblem,
  { actions, needsObjects, isSerious }: MisappliedActions,
): RawFinding {
  const { stack, diagnosis, client, references } = problem;
  const [{ resource }] = references;
  const { relation, ...common } = describeReferences(problem);
  const role = replacePhysicalIds(diagnosis.names, client.role ?? '');
  const { noun } = resource.kind;
  const [subject, verb] = actions.length === 1 ? ['action', 'applies'] : ['actions', 'apply'];
  const advice = needsObjects
    ? `The ${subject} ${verb} to objects, but ${role} names only the bucket. Add the bucket's ARN followed by /*`
    : `The ${subject} ${verb} to the ${noun} itself, but ${role} names only ARNs below it. Add the ${noun}'s ARN, without a suffix,`;
  return {
    ...common,
    code: 'RESOURCE-NOT-GRANTED',
    severity: isSerious ? 'warning' : 'note',
    relation: `${relation} ${toName(stack, resource)}`,
    key: actions,
    title: `The ${client.isAppRunner ? 'instance' : 'task'} role of ${client.logicalId} allows ${actions.join(', ')} on the wrong ARN of ${listNames(problem)}`,
    hint: `If the application needs the ${subject}, it gets AccessDenied. ${advice} to the statement's Resource.`,
  };
}

/** @param endpoint - the suffix of the VPC endpoint's service name */
export function describeMissingRoute(
  problem: AccessProblem,
  endpoint: string,
  blocker: NetworkBlocker,
  vpc: string | undefined,
): RawFinding {
  const { diagnosis, client } = problem;
  const name = (text: string) => replacePhysicalIds(diagnosis.names, text);
  const { evidence, relation, ...common } = describeReferences(problem);
  const isGateway = GATEWAY_SERVICES.includes(endpoint);
  const lacksPublicIp = blocker.property === 'AssignPublicIp';
  const needsEndpoint = blocker.property === null || lacksPublicIp;
  const advice = needsEndpoint
    ? `Add ${isGateway ? `a gateway VPC endpoint for ${endpoint} to the route tables of its subnets` : `an interface VPC endpoint for ${endpoint} with private DNS`}, or ${lacksPublicIp && client.onFargate ? 'assign a public IP address' : 'use subnets with a route to a NAT gateway'}.`
    : getEgressHint(blocker, { onFargate: client.onFargate, interface: null });
  const outcome = blocker.property === 'PolicyDocument' ? 'is denied' : 'times out';
  const text = name(`The connection fails because ${blocker.text}`);
  return {
    ...common,
    code: 'RESOURCE-UNREACHABLE',
    relation: `${relation} ${endpoint}`,
    symptom: { names: [...common.symptom.names, endpoint] },
    ...(blocker.resource && { blockedBy: name(blocker.resource.id) }),
    title: `${client.logicalId} is configured with ${listNames(problem)}, but cannot reach ${endpoint}`,
    evidence: [...evidence, { source: 'template', atMs: null, text }],
    hint: `If the application calls this service, the call ${outcome}. ${advice}`,
    ...(needsEndpoint &&
      vpc !== undefined &&
      missingEndpoint.attach({ vpc: name(vpc), service: endpoint, isGateway })),
  };
}

function describeReferences({ stack, diagnosis, client, references }: AccessProblem) {
  const [{ container, path }] = references;
  const at = container.locate(path);
  const source = diagnosis.findSource(at.logicalId);
  return {
    severity: 'warning',
    relation: client.logicalId,
    logicalId: client.logicalId,
    symptom: { names: references.map(({ resource }) => toName(stack, resource)) },
    where: toFindingTarget(source, ['Resources', at.logicalId, 'Properties', ...at.path]).where,
    evidence: references.map(({ resource, variable, container: { name } }) => ({
      source: 'template' as const,
      atMs: null,
      text: `${variable ?? 'The command'} of ${client.isAppRunner ? '' : 'container '}${name} names ${resource.kind.noun} ${toName(stack, resource)}`,
    })),
  } as const;
}

function listNames({ stack, references }: AccessProblem): string {
  const names = references.map(
    ({ resource }) => `${resource.kind.noun} ${toName(stack, resource)}`,
  );
  const shown =
    names.length > MAX_NAMED
      ? [...names.slice(0, MAX_NAMED - 1), `${names.length - MAX_NAMED + 1} more resources`]
      : names;
  return [shown.slice(0, -1).join(', '), shown.at(-1)].filter(Boolean).join(' and ');
}

function toName(stack: Stack, { owner, name }: NamedResource): string {
  if (owner === undefined) return name;
  return owner.stack === stack ? owner.logicalId : `${owner.stack.stackName}/${owner.logicalId}`;
}
