import {
  type CustomResourceRequest,
  type FunctionRuntime,
  type InvocationResult,
  parseCustomResourceResponse,
} from '../../aws/lambda/index.ts';
import { isObject, type JsonObject } from '../../base/common/index.ts';
import { findPackageRoot } from '../../base/data/index.ts';
import { join, resolve, statSync } from '../../base/host/index.ts';
import type { Stack, StackResource } from '../../cloudformation/engine/index.ts';
import type { FileAsset } from '../../input/assembly/index.ts';
import {
  type FunctionRequest,
  type FunctionResult,
  runFunction,
} from '../../runtime/functions/index.ts';
import { recordAssumptionOnce } from '../../runtime/loop/assumptions.ts';
import type { Inbox } from '../../runtime/loop/inbox.ts';
import type { Controller } from '../../runtime/loop/loop.ts';
import type { World } from '../../runtime/world/index.ts';
import {
  createScenarioFunctions,
  findScenarioResponse,
  findServiceTokenTarget,
} from './functions.ts';
import { classifyHandler } from './handler-kinds.ts';

/** Assembly assets by S3 object key. */
export type FunctionFiles = { readonly [objectKey: string]: FileAsset };

/** Runs custom resource functions for one command (`--run-functions`). */
export interface FunctionRunner {
  createController(world: World): Controller;
  readonly files: FunctionFiles;
  /** Returns the result if there is one. A new invocation starts when the round ends. */
  poll(invocation: FunctionRequest): FunctionResult | undefined;
  /** Returns a runner for predictions that replays results and runs nothing. */
  replay(): FunctionRunner;
  /** Aborts running functions. */
  close(): void;
}

export function openFunctions(files: FunctionFiles, inbox: Inbox): FunctionRunner {
  const program = join(findPackageRoot(), 'dist/functions/child.js');
  const stopping = new AbortController();
  const results = new Map<string, FunctionResult | undefined>(); // Undefined while pending.
  const invocations: FunctionRequest[] = [];
  let queued: FunctionRequest[] = [];
  const run = (invocation: FunctionRequest) => {
    const { requestId } = invocation;
    runFunction(program, invocation, stopping.signal).then(
      (end) => inbox.write({ type: 'function', requestId, end }),
      (error: unknown) => inbox.write({ type: 'defect', error }),
    );
  };
  return {
    files,
    createController: (world) => ({
      step(events) {
        for (const event of events) {
          if (event.type === 'defect') throw event.error;
          if (event.type === 'function') results.set(event.requestId, event.end);
        }
      },
      nextDueMs: () => undefined,
      act() {
        const batch = queued;
        queued = [];
        for (const invocation of batch) run(invocation);
      },
      hasExternalWork() {
        const running = [...results].flatMap(([id, end]) => (end === undefined ? [id] : []));
        return running.some((id) => isAwaited(world, id));
      },
    }),
    poll(invocation) {
      if (!results.has(invocation.requestId)) {
        results.set(invocation.requestId, undefined);
        queued.push(invocation);
        invocations.push(invocation);
      }
      return results.get(invocation.requestId);
    },
    replay: () =>
      createReplay(files, (invocation) => {
        const same = invocations.filter(
          (earlier) => toReplayKey(earlier) === toReplayKey(invocation),
        );
        return same.flatMap(({ requestId }) => results.get(requestId) ?? []);
      }),
    close: () => stopping.abort(),
  };
}

/** Replays the results of matching requests in their original order. */
function createReplay(
  files: FunctionFiles,
  findResults: (invocation: FunctionRequest) => readonly FunctionResult[],
): FunctionRunner {
  const replayed = new Map<string, FunctionResult>();
  const counts = new Map<string, number>();
  const functions: FunctionRunner = {
    files,
    createController: () => ({ step: () => undefined, nextDueMs: () => undefined }),
    poll(invocation) {
      const known = replayed.get(invocation.requestId);
      if (known !== undefined) return known;
      const count = counts.get(toReplayKey(invocation)) ?? 0;
      counts.set(toReplayKey(invocation), count + 1);
      const recorded = findResults(invocation);
      const end =
        recorded[count] ?? recorded.at(-1) ?? toUnusable('the local deployment did not invoke it');
      replayed.set(invocation.requestId, end);
      return end;
    },
    replay: () => createReplay(files, findResults),
    close: () => undefined,
  };
  return functions;
}

/** Excludes request IDs and nested stack names, which differ between runs. */
function toReplayKey({ event }: FunctionRequest): string {
  return `${event['RequestType']} ${event['LogicalResourceId']}`;
}

/** An interrupted operation no longer waits for responses. */
function isAwaited({ engine }: World, requestId: string): boolean {
  return Object.values(engine.stacks).some(({ operation }) =>
    Object.values(operation?.inFlight ?? {}).some(({ token }) => token === requestId),
  );
}

/**
 * Runs functions locally. Falls back to simulation for those that the scenario defines or that
 * cannot run, and records why.
 */
export function createLocalFunctions(
  world: World,
  stack: Stack,
  functions: FunctionRunner,
): FunctionRuntime {
  const fallback = createScenarioFunctions(world, stack, true);
  return {
    invoke(request) {
      const resource = findServiceTokenTarget(world, stack, request);
      if (resource === undefined) return fallback.invoke(request);
      if (findScenarioResponse(world, stack, resource.logicalId, request) !== undefined) {
        return fallback.invoke(request);
      }
      const invocation = buildInvocation(stack, resource, request, functions.files);
      const end =
        typeof invocation === 'string' ? toUnusable(invocation) : functions.poll(invocation);
      if (end?.type !== 'unusable') return toResponse(resource, end);
      recordAssumptionOnce(
        world,
        `Function ${resource.logicalId} is not run: ${end.why}`,
        classifyHandler(request, resource, true),
      );
      return fallback.invoke(request);
    },
  };
}

function toUnusable(why: string): FunctionResult {
  return { type: 'unusable', why };
}

function toResponse(
  { logicalId }: StackResource,
  end: Exclude<FunctionResult, { type: 'unusable' }> | undefined,
): InvocationResult {
  if (end === undefined) return { type: 'running' };
  if (end.type === 'responded') return parseCustomResourceResponse(end.body, end.afterMs);
  return { type: 'never', because: `${logicalId} ${end.why}` };
}

/** Lambda's default. */
const TIMEOUT_SECONDS = 3;

/** Returns the reason as a string if the function cannot run. */
function buildInvocation(
  { place: { region } }: Stack,
  { type, properties, physicalId, model }: StackResource,
  request: CustomResourceRequest,
  files: FunctionFiles,
): FunctionRequest | string {
  if (type !== 'AWS::Lambda::Function') return 'it is an SNS topic';
  const { Runtime: runtime, Handler: handler, Timeout: timeout, Environment } = properties;
  if (typeof runtime !== 'string' || !runtime.startsWith('nodejs')) {
    return `only Node.js is supported, not ${runtime ?? 'a container image'}`;
  }
  const code = findCode(properties['Code'], files);
  if (code === undefined) return 'its code is neither inline nor in a directory of the assembly';
  const variables = isObject(Environment) ? Environment['Variables'] : undefined;
  const environment = Object.entries(isObject(variables) ? variables : {});
  return {
    name: physicalId ?? '',
    arn: String(model['Arn']),
    region,
    code,
    handler: String(handler),
    environment: Object.fromEntries(environment.map(([name, value]) => [name, String(value)])),
    timeoutSeconds: Number(timeout ?? TIMEOUT_SECONDS),
    requestId: request.RequestId,
    event: { ...request } as JsonObject,
  };
}

function findCode(code: unknown, files: FunctionFiles): FunctionRequest['code'] | undefined {
  const { ZipFile: text, S3Key: key } = isObject(code) ? code : {};
  if (typeof text === 'string') return { text };
  const folder = typeof key === 'string' ? files[key]?.path : undefined;
  if (folder === undefined) return undefined;
  return statSync(folder, { throwIfNoEntry: false })?.isDirectory()
    ? { folder: resolve(folder) }
    : undefined;
}
