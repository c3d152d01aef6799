import { type DiagnosisContext, locateResource } from '../../../analysis/diagnosis/context.ts';
import { nameNetworkPath, toConnectionPath } from '../../../analysis/diagnosis/ecs/network-path.ts';
import {
  createPropertyFix,
  type FailedServiceSnapshot,
  hasPhysicalId,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import { suggestWaiting } from '../../../analysis/diagnosis/fixes/waiting.ts';
import { replacePhysicalIds } from '../../../analysis/diagnosis/logical-names.ts';
import { assertNever, type EpochMs, type LogicalId } from '../../../base/common/index.ts';
import type { BlockedConnection, MissingRule } from '../../../base/events/index.ts';
import type { FixCandidate, RawFinding } from '../../../base/findings/index.ts';
import type { RemoteRule } from '../finding.ts';
import { remoteRule } from '../finding.ts';
import { suggestRuleFixes } from './fixes-connections.ts';

/** The problems of a name that does not resolve. */
const UNRESOLVED: readonly BlockedConnection['problem']['type'][] = [
  'service-connect',
  'late-endpoint',
  'private-dns',
];

/**
 * Warns about a connection that fails, although the service is stable.
 *
 * @param context - of the stack in which to make the change
 * @param service - the ARN of the service, which may be in another stack
 */
export function diagnoseBlockedConnection(
  context: DiagnosisContext,
  service: string,
  connection: BlockedConnection,
): RawFinding {
  const { container, variable, kind, resource, port, problem } = connection;
  const name = (id: string) => replacePhysicalIds(context.names, id);
  const { hint, remedies = [] } = explainProblem(context, service, connection);
  const [logicalId, path] = locateProblem(context, service, connection);
  const source = connection.storedIn ?? variable ?? 'its command';
  const text = `Container ${container} gets the address of ${kind.replace('-', ' ')} ${name(resource.id)} from ${source}`;
  const ports = UNRESOLVED.includes(problem.type) ? '' : ` on port ${port}`;
  const hops = toConnectionPath(connection);
  const rule = findRemoteRule(context, connection);
  return {
    code: 'CONNECTION-BLOCKED',
    severity: 'warning',
    logicalId,
    relation: `${name(service)} ${name(resource.id)}${ports && ` ${port}`}`,
    symptom: { names: [name(resource.id)], ...(ports && { port }) },
    title: `${name(service)} cannot connect to ${name(resource.id)}${ports}`,
    where:
      logicalId === null ? null : locateResource(context.findSource(logicalId), logicalId, path),
    evidence: [{ source: 'template', atMs: null, text }],
    hint: name(hint),
    ...(hops && { networkPath: nameNetworkPath(context, service, hops) }),
    remedies: remedies.map((candidate) => ({ ...candidate, succeedsIf: 'fewer-findings' })),
    ...(rule && remoteRule.attach(rule)),
  };
}

/** Returns the security groups of a connection if they belong to different stacks. */
function findRemoteRule(
  { names }: DiagnosisContext,
  { problem }: BlockedConnection,
): RemoteRule | undefined {
  if (problem.type !== 'rules') return undefined;
  const [{ direction, group, peerGroup, port }] = problem.rules;
  const pair = [names.get(group), names.get(peerGroup ?? '')];
  const [server, client] = direction === 'in' ? pair : pair.toReversed();
  if (server === undefined || client === undefined) return undefined;
  const getStack = (name: string) => name.slice(0, name.indexOf('/') + 1);
  return getStack(server) === getStack(client) ? undefined : { client, server, port };
}

/** Explains tasks that fail without a connection, as observed or as a scenario says. */
export function diagnoseNeededConnections(
  context: DiagnosisContext,
  { service, view, getBehavior, findFailingClients }: FailedServiceSnapshot,
  atMs: EpochMs,
): readonly RawFinding[] {
  const failed = view.tasks.flatMap(({ containers }) => containers).filter((c) => c.exitCode === 1);
  const observed = findFailingClients?.();
  const needed = context.listBlockedConnections(service.logicalId, atMs).filter((connection) => {
    if (observed !== undefined) return observed.includes(connection.container);
    const { image = '' } = failed.find(({ name }) => name === connection.container) ?? {};
    const needs = image === '' ? [] : (getBehavior(image, connection.container)?.needs ?? []);
    return needs.some((need) => need === connection.variable || need === connection.kind);
  });
  return mergeConnections(needed).map((connection) => {
    const finding = diagnoseBlockedConnection(context, view.serviceArn, connection);
    if (observed !== undefined) {
      const assumption = `Container ${connection.container} is assumed to work once it can connect.`;
      return { ...finding, severity: 'error', hint: `${finding.hint} ${assumption}` };
    }
    const text = `The scenario says that container ${connection.container} needs this connection to start`;
    const evidence = [...finding.evidence, { source: 'inference', atMs: null, text } as const];
    return { ...finding, severity: 'error', evidence };
  });
}

/** Several containers and variables can name one resource. */
export function mergeConnections(all: readonly BlockedConnection[]): readonly BlockedConnection[] {
  const isSame = (a: BlockedConnection, b: BlockedConnection) =>
    a.resource.id === b.resource.id && a.port === b.port && a.problem.type === b.problem.type;
  return all.filter((one, index) => all.findIndex((other) => isSame(one, other)) === index);
}

/** Points to the resource that blocks, or else to the variable, or else to the service. */
function locateProblem(
  { resources }: DiagnosisContext,
  service: string,
  { problem, definition, path }: BlockedConnection,
): readonly [LogicalId | null, BlockedConnection['path']?] {
  const find = (id: string | undefined) =>
    resources.find((one) => hasPhysicalId(one, id))?.logicalId;
  const rules = problem.type === 'rules' ? problem.rules : [];
  const blockers = [
    ...rules.map(({ group }) => group),
    ...(problem.type === 'network' ? [problem.at?.id] : []),
  ];
  const [blocker] = blockers.flatMap((id) => find(id) ?? []);
  if (blocker !== undefined) return [blocker];
  const owner = find(definition);
  if (owner === undefined) return [find(service) ?? null];
  return [owner, (problem.type === 'port' && problem.path) || path];
}

function explainProblem(
  context: DiagnosisContext,
  service: string,
  connection: BlockedConnection,
): { readonly hint: string; readonly remedies?: readonly FixCandidate[] } {
  const { problem, resource, host, port, definition } = connection;
  const find = (id: string) => context.resources.find((one) => hasPhysicalId(one, id));
  const waitFor = (id: string, cause: string, advice: string, otherwise: string) => {
    const [waiter, awaited] = [find(service)?.logicalId, find(id)?.logicalId];
    if (waiter && awaited && context.dependsOn(awaited, waiter))
      return {
        hint: `${cause} ${id} depends on ${service}, so ${service} cannot wait for it. ${otherwise}`,
      };
    const remedies = waiter && awaited ? [suggestWaiting(waiter, [awaited])] : [];
    return { hint: `${cause} ${advice}`, remedies };
  };
  switch (problem.type) {
    case 'rules': {
      const causes = problem.rules.map(describeRule).join(' ');
      const instruction = `Add ${problem.rules.length === 1 ? 'this rule' : 'these rules'}`;
      const call = context.isCdk ? `: in the CDK, call ${formatCdkCall(context, connection)}` : '';
      const remedies = suggestRuleFixes(context, problem.rules);
      return { hint: `${causes} ${instruction}${call}.`, remedies };
    }
    case 'network':
      return {
        hint: `Connections time out because ${problem.text}. Allow this traffic in both directions, or run the tasks in the subnets of ${resource.id}.`,
      };
    case 'port': {
      const [right] = problem.ports;
      const owner = find(definition);
      const source =
        connection.storedIn ??
        `${connection.variable ?? 'the command'} of container ${connection.container}`;
      const summary = `Use port ${right}`;
      return {
        hint: `${resource.id} accepts connections on port ${problem.ports.join(' or ')}, not ${port}. Use that port in ${source}. If ${port} is the intended port, change it on ${resource.id} instead.`,
        remedies:
          owner && problem.path
            ? [createPropertyFix(owner, problem.path, `${right}`, summary)]
            : [],
      };
    }
    case 'service-connect':
      return {
        hint: `The name ${host} resolves only in services that use Service Connect. Enable ServiceConnectConfiguration on ${service}, with the namespace of ${resource.id}.`,
      };
    case 'late-endpoint':
      return waitFor(
        resource.id,
        `Tasks resolve only the Service Connect names that existed when their deployment began, and ${host} was added later.`,
        `Make ${service} depend on ${resource.id}, and redeploy it if it already exists.`,
        `Redeploy ${service} once both exist, for example with "aws ecs update-service --force-new-deployment".`,
      );
    case 'private-dns':
      return {
        hint: `The name ${host} resolves only in ${problem.vpc}, the VPC of its namespace. Run ${service} in that VPC, or associate the namespace's hosted zone with the VPC of ${service}.`,
      };
    case 'outside-vpc':
      return {
        hint: `${resource.id} has only a private address, and an App Runner service with the DEFAULT egress type runs outside your VPC. Add an AWS::AppRunner::VpcConnector in that VPC, then set EgressType to VPC and VpcConnectorArn to the connector.`,
      };
    case 'creating':
      return waitFor(
        problem.resource.id,
        `${problem.resource.id} was still being created.`,
        `Make ${service} depend on it.`,
        'Reverse that dependency, or let the application retry the connection.',
      );
    default:
      return assertNever(problem);
  }
}

function describeRule({ direction, group, port, peerGroup, peerBlocks }: MissingRule): string {
  const peer = peerGroup ?? (peerBlocks.join(' and ') || 'the load balancer');
  const traffic = direction === 'in' ? `inbound TCP ${port} from` : `outbound TCP ${port} to`;
  return `Security group ${group} does not allow ${traffic} ${peer}.`;
}

/** ElastiCache has no construct with `connections`, and a service has no default port. */
function formatCdkCall(context: DiagnosisContext, connection: BlockedConnection): string {
  const { kind, problem } = connection;
  if (kind === 'database') {
    // The rule goes into the stack of the construct that is called, so one form would be a cycle.
    return findRemoteRule(context, connection) === undefined
      ? 'database.connections.allowDefaultPortFrom(service)'
      : 'service.connections.allowToDefaultPort(database)';
  }
  const peer = {
    cache: 'cacheSecurityGroup',
    service: 'otherService',
    'load-balancer': 'loadBalancer',
  };
  const port = problem.type === 'rules' ? problem.rules[0].port : 0;
  return `service.connections.allowTo(${peer[kind]}, ec2.Port.tcp(${port}))`;
}
