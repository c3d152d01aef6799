/**
 * Gives health checks the `Host` header that they have on AWS. There, one address is both the task's
 * own and in the VPC's range. A local task cannot have such an address without taking over routes of
 * this machine, so a check that fails with one of the two is repeated with the other.
 */

import { isDeepStrictEqual } from 'node:util';
import type { ProbeResponse } from '../../../aws/elbv2/index.ts';
import { matchesStatusCode, pickAddress } from '../../../base/common/index.ts';
import {
  HOST_VALIDATION_LOG,
  isHostRejection,
  type RejectedHost,
} from '../../../base/events/index.ts';
import {
  BackingError,
  type BackingService,
  type CheckOutcome,
  type CheckRequest,
  type UnavailableDependency,
} from '../../containers/index.ts';
import { createEcsContext } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { type CheckSender, describeCheckSender } from './check-sender.ts';
import {
  COMMON_ADDRESS,
  listConfiguredAddresses,
  listLikelyNames,
  listPrivateAddresses,
} from './host-candidates.ts';

const CONCURRENT_REQUESTS = 4;
const FORBIDDEN = 403;
const TOO_MANY_REQUESTS = 429;
/** The rank of a response that got past host validation. */
const ANSWERED = 3;

interface Target {
  readonly sender: CheckSender;
  /** The address in the tasks' network that stands for the sender's, if there is one. */
  readonly local: string | undefined;
  /** The addresses to send. The one that the container accepted last is first. */
  addresses: readonly string[];
  /** Whether the container validates the header and has accepted the only remaining address. */
  isAccepted?: true;
}

interface Attempt {
  readonly address: string;
  readonly answer: ProbeResponse;
}

export function createHealthCheckService({
  world,
  host,
}: Pick<BackingContext, 'world' | 'host'>): Required<Pick<BackingService, 'sendCheck'>> {
  const targets = new WeakMap<CheckRequest['task'], Map<string, Target>>();
  /** The tasks of a task definition share what a search has found. */
  const searches = new Map<string, Promise<string | undefined>>();

  const describeTarget = async ({ task, env, check }: CheckRequest): Promise<Target> => {
    const sender = describeCheckSender(world, env, task, check);
    const inVpc = sender.range ? pickAddress(sender.range, check.task) : COMMON_ADDRESS;
    if (sender.addressOf === 'instance') return { sender, local: undefined, addresses: [inVpc] };
    if (sender.addressOf === 'load-balancer') {
      // The gateway is a neighbor in the subnet that the task's metadata reports.
      const local = await host.findGateway().catch(ignoreBackingError);
      return { sender, local, addresses: local ? [inVpc, local] : [inVpc] };
    }
    const local =
      task.address?.ipv4 ??
      (await host.findAddress({ task: check.task }).catch(ignoreBackingError));
    return { sender, local, addresses: local ? [local, inVpc] : [inVpc] };
  };
  const getTarget = async (request: CheckRequest) => {
    const own = targets.get(request.task) ?? new Map<string, Target>();
    targets.set(request.task, own);
    const key = `${request.check.targetGroup} ${request.check.otherPort}`;
    const target = own.get(key) ?? (await describeTarget(request));
    own.set(key, target);
    return target;
  };
  const searchOnce = (
    request: CheckRequest,
    subject: string,
    find: () => Promise<string | undefined>,
  ) => {
    const { task, check, signal } = request;
    const key = JSON.stringify([
      task.spec.taskDefinition,
      check.targetGroup,
      check.request,
      subject,
    ]);
    const search =
      searches.get(key) ?? find().finally(() => signal.aborted && searches.delete(key));
    searches.set(key, search);
    return search;
  };

  return {
    async sendCheck(request) {
      const { task, check, send } = request;
      if (check.request.protocol === 'TCP') return { answer: await send() };
      if (host.cluster !== undefined) return sendThroughCluster(request);
      const target = await getTarget(request);
      const { sender } = target;
      let attempt = await sendToTarget(request, target);
      if (check.isExploratory || 'mismatch' in attempt.answer) return { answer: attempt.answer };
      if (sender.range === undefined && !target.isAccepted && isRejected(request, attempt.answer)) {
        const store = createEcsContext(world, request.env).account.other;
        const candidates = [
          ...listConfiguredAddresses(task.spec, store),
          ...listPrivateAddresses(),
        ];
        const found = await searchOnce(request, 'range', () =>
          findAcceptedHost(
            request,
            candidates,
            sender.port,
            (one) => rankAnswer(request, one) >= ANSWERED,
          ),
        );
        if (found !== undefined && !target.addresses.includes(found)) {
          target.addresses = [...target.addresses, found];
          attempt = await sendToTarget(request, target);
        }
      }
      const { answer } = attempt;
      if (passes(request, answer)) return { answer, ...describeAssumption(target, attempt) };
      if (target.isAccepted) return { answer };
      if (!isClientError(request, answer) && (answer.type !== 'refuses' || check.early))
        return { answer };
      const names = listLikelyNames(task.spec, sender.names);
      const accepted =
        answer.type === 'code'
          ? await searchOnce(request, `name ${answer.code}`, () => findAcceptedHost(request, names))
          : await findAcceptedHost(request, names);
      // A program that has just become ready accepts any name.
      const isConfirmed =
        accepted === undefined ||
        !passes(request, await send(toHeader(attempt.address, sender.port)));
      return isConfirmed ? describeFailure(request, target, attempt, accepted) : { answer };
    },
  };
}

/** The check itself then shows whether the task is still there. */
function ignoreBackingError(error: unknown): undefined {
  if (error instanceof BackingError) return undefined;
  throw error;
}

function toHeader(host: string, port: number | undefined): string {
  return port === undefined ? host : `${host}:${port}`;
}

function passes({ check }: CheckRequest, answer: ProbeResponse): boolean {
  if (answer.type !== 'code') return answer.type === 'answers';
  return matchesStatusCode(check.request.codes, answer.code);
}

function isClientError(request: CheckRequest, answer: ProbeResponse): boolean {
  const isInRange = answer.type === 'code' && answer.code >= 400 && answer.code < 500;
  return isInRange && !passes(request, answer);
}

function isRejected(request: CheckRequest, answer: ProbeResponse): boolean {
  return answer.type === 'code' && isHostRejection(answer.code) && !passes(request, answer);
}

/** Ranks a response by how far the request got. A 403 can also come from authentication. */
function rankAnswer(request: CheckRequest, answer: ProbeResponse): number {
  if (passes(request, answer)) return ANSWERED + 1;
  if (answer.type !== 'code' || answer.code === TOO_MANY_REQUESTS) return 0;
  if (!isHostRejection(answer.code)) return ANSWERED;
  return answer.code === FORBIDDEN ? 2 : 1;
}

/** Returns the best response to the target's addresses. */
async function sendToTarget(request: CheckRequest, target: Target): Promise<Attempt> {
  const ask = async (address: string): Promise<Attempt> => ({
    address,
    answer: await request.send(toHeader(address, target.sender.port)),
  });
  const [first = COMMON_ADDRESS, ...others] = target.addresses;
  let best = await ask(first);
  for (const address of others) {
    const { answer } = best;
    const isUnrelated = answer.type === 'timeout' || (answer.type === 'code' && answer.code >= 500);
    if (isUnrelated || passes(request, answer)) break;
    const other = await ask(address);
    // After a refused connection, a response more likely means that the program has started.
    if (answer.type === 'refuses' && other.answer.type === 'code') best = await ask(first);
    const isBetter = rankAnswer(request, other.answer) > rankAnswer(request, best.answer);
    const loser = isBetter ? best : other;
    if (isBetter) best = other;
    // Further rejections would only fill the log, and hide why the check fails.
    if (
      isRejected(request, loser.answer) &&
      isClientError(request, best.answer) &&
      !isDeepStrictEqual(loser.answer, best.answer)
    ) {
      target.isAccepted = true;
      target.addresses = [best.address];
      break;
    }
  }
  target.addresses = [...new Set([best.address, ...target.addresses])];
  return best;
}

/** Stops early if the container is overwhelmed. */
async function findAcceptedHost(
  request: CheckRequest,
  hosts: readonly string[],
  port?: number,
  isAccepted = (answer: ProbeResponse) => passes(request, answer),
): Promise<string | undefined> {
  for (let from = 0; from < hosts.length; from += CONCURRENT_REQUESTS) {
    const batch = hosts.slice(from, from + CONCURRENT_REQUESTS);
    const answers = await Promise.all(batch.map((host) => request.send(toHeader(host, port))));
    const accepted = batch[answers.findIndex(isAccepted)];
    const isOverwhelmed = answers.some(
      (one) => one.type === 'timeout' || (one.type === 'code' && one.code === TOO_MANY_REQUESTS),
    );
    if (accepted !== undefined || isOverwhelmed) return accepted;
  }
  return undefined;
}

function describeAssumption(
  { sender, local }: Target,
  { address }: Attempt,
): Pick<CheckOutcome, 'assumed'> {
  if (sender.addressOf === 'unknown') {
    return {
      assumed:
        'Containers accept the Host header and user agent of App Runner and VPC Lattice health checks (AWS does not document them)',
    };
  }
  // Without the task's own address, any check has a stand-in, which few containers look at.
  const isFirstChoice = sender.addressOf !== 'task' && address === COMMON_ADDRESS;
  if (address === local || sender.range !== undefined || isFirstChoice) return {};
  return {
    assumed: `The VPC's range is one that containers accept in the Host header of health checks (the range is unknown, and ${address} passed)`,
  };
}

function describeFailure(
  request: CheckRequest,
  { sender: { addressOf, port, range } }: Target,
  { address, answer }: Attempt,
  accepted: string | undefined,
): CheckOutcome {
  if (accepted === undefined && !isRejected(request, answer)) return { answer };
  const isCertain = accepted !== undefined;
  if (addressOf === 'instance') {
    const unavailable = toUnavailable(request, answer, isCertain, {
      name: "its container instance's address",
      reason: `health checks have that address as their Host header, and the container rejects ${address}`,
    });
    return { answer, unavailable };
  }
  if (addressOf === 'unknown') {
    const unavailable = toUnavailable(request, answer, isCertain, {
      name: 'the Host header of its health checks',
      reason: "AWS does not document it, and the container rejects the task's address",
    });
    return { answer, unavailable };
  }
  const rejectedHost: RejectedHost = {
    host: toHeader(address, port),
    addressOf,
    ...(accepted !== undefined && { accepted }),
    ...(range === undefined && { isRangeUnknown: true }),
  };
  return { answer, rejectedHost };
}

/** The API server's pod proxy sets the `Host` header itself. */
async function sendThroughCluster(request: CheckRequest): Promise<CheckOutcome> {
  const answer = await request.send();
  if (request.check.request.isGrpc) return { answer };
  if (!isRejected(request, answer)) {
    const assumed =
      "Containers accept the load balancer's Host header and user agent (the pod proxy of Kubernetes sends others)";
    return { answer, ...(passes(request, answer) && { assumed }) };
  }
  const unavailable = toUnavailable(request, answer, false, {
    name: "the load balancer's Host header",
    reason: 'the pod proxy of Kubernetes sends another, which the container may reject',
  });
  return { answer, unavailable: { ...unavailable, hint: 'Run the stack with --runtime docker.' } };
}

/** A 403 usually comes from authentication, so it needs further evidence. */
function toUnavailable(
  { check }: CheckRequest,
  answer: ProbeResponse,
  isCertain: boolean,
  text: Pick<UnavailableDependency, 'name' | 'reason'>,
): UnavailableDependency {
  const needsEvidence = !isCertain && answer.type === 'code' && answer.code === FORBIDDEN;
  return {
    ...text,
    container: check.container,
    hint: 'If the container validates the Host header, answer the health check path before that validation. This works with any header, here and on AWS.',
    explainsAnyCheck: true,
    ...(needsEvidence && { symptom: HOST_VALIDATION_LOG.source }),
  };
}
