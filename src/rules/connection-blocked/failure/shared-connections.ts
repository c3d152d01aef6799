import { isDeepStrictEqual } from 'node:util';
import type { DiagnosisContext } from '../../../analysis/diagnosis/context.ts';
import { replacePhysicalIds } from '../../../analysis/diagnosis/logical-names.ts';
import type { BlockedConnection } from '../../../base/events/index.ts';
import type { RawFinding } from '../../../base/findings/index.ts';
import { diagnoseBlockedConnection } from './ecs-connections.ts';

interface BlockedClient {
  /** The ARN of the service. */
  readonly service: string;
  readonly connection: BlockedConnection;
}

/** Whether two clients use the same wrong port of a destination, or lack the same rules. */
export function hasSameCause(a: BlockedConnection, b: BlockedConnection): boolean {
  if (a.resource.id !== b.resource.id || a.port !== b.port) return false;
  if (a.problem.type === 'port') return b.problem.type === 'port';
  return (
    a.problem.type === 'rules' &&
    b.problem.type === 'rules' &&
    isDeepStrictEqual(a.problem.rules, b.problem.rules)
  );
}

/** Warns once about all clients that one cause blocks, with a fix that covers them all. */
export function diagnoseSharedCause(
  context: DiagnosisContext,
  first: BlockedClient,
  others: readonly BlockedClient[],
): RawFinding {
  const diagnose = ({ service, connection }: BlockedClient) =>
    diagnoseBlockedConnection(context, service, connection);
  const finding = diagnose(first);
  if (others.length === 0) return finding;
  const name = (id: string) => replacePhysicalIds(context.names, id);
  const { resource, port, problem } = first.connection;
  const rest = others.length === 1 ? '1 other service' : `${others.length} other services`;
  const shared = {
    ...finding,
    merged: others.map(diagnose),
    symptom: { port },
    title: `${name(first.service)} and ${rest} cannot connect to ${name(resource.id)} on port ${port}`,
    evidence: [first, ...others].flatMap((client) =>
      diagnose(client).evidence.map((one) => ({
        ...one,
        text: `${name(client.service)}: ${one.text}`,
      })),
    ),
  };
  if (problem.type !== 'port') return shared;
  // Each client has its own copy of the port.
  const edits = others.flatMap((client) => diagnose(client).remedies?.[0]?.edits ?? []);
  const remedies = (finding.remedies ?? []).map((fix) => ({
    ...fix,
    edits: [...fix.edits, ...edits],
  }));
  return { ...shared, remedies };
}
