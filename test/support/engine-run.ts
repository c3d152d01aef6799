import assert from 'node:assert/strict';
import {
  addMs,
  assertDefined,
  type EpochMs,
  type JsonObject,
  type LogicalId,
  SIMULATION_START_MS,
  type StackId,
  seedRandom,
} from '../../src/base/common/index.ts';
import {
  createRecord,
  type RecordedEvent,
  type ResourceEvent,
  type StackEvent,
} from '../../src/base/events/index.ts';
import {
  type CreateRequest,
  createEngineState,
  createStack,
  deleteStack,
  type EngineContext,
  getEngineDueMs,
  importResources,
  interrupt,
  type ResourceImports,
  rollBackUpdate,
  type Stack,
  stepEngine,
  type UpdateRequest,
  updateStack,
} from '../../src/cloudformation/engine/index.ts';
import type { Registry, TypeFacts } from '../../src/cloudformation/schemas/index.ts';
import type { OutputModel, ResourceModel, StackModel } from '../../src/input/language/index.ts';
import { createTestProvider, type HandlerCall, type HandlerScript } from './test-provider.ts';
import { TEST_ENV } from './world.ts';

/** A resource and the script for its handlers. */
export interface TestResource extends HandlerScript {
  readonly type?: string;
  readonly dependsOn?: readonly LogicalId[];
  readonly deletionPolicy?: ResourceModel['deletionPolicy'];
  readonly updateReplacePolicy?: ResourceModel['updateReplacePolicy'];
  readonly properties?: JsonObject;
}

export interface RunOptions {
  readonly resources: { readonly [logicalId: LogicalId]: TestResource };
  readonly outputs?: { readonly [name: string]: OutputModel };
  readonly facts?: (typeName: string) => TypeFacts | undefined;
  readonly handlerTimeoutMinutes?: number;
}

type CreateOverrides = Partial<
  Pick<CreateRequest, 'onFailure' | 'timeoutInMinutes' | 'preflightFailure' | 'disableValidation'>
>;

type UpdateOverrides = Partial<Omit<UpdateRequest, 'model'>>;

/** Runs only the engine, with scripted handlers in virtual time. */
export interface EngineRun {
  readonly calls: readonly HandlerCall[];
  readonly turn: EngineContext;
  /** The number of engine steps so far. */
  rounds(): number;
  create(
    overrides?: CreateOverrides,
    stackName?: string,
    resources?: RunOptions['resources'],
  ): Stack;
  /** Handlers keep the scripts that the run was created with. */
  update(stack: Stack, resources: RunOptions['resources'], overrides?: UpdateOverrides): void;
  /** Imports into a new or existing stack. `resources` is the complete resulting template. */
  importResources(
    stackName: string,
    imports: ResourceImports,
    resources: RunOptions['resources'],
  ): Stack;
  rollBack(stack: Stack, skip?: readonly LogicalId[]): void;
  delete(stack: Stack, retain?: readonly LogicalId[]): void;
  interrupt(): void;
  /** Runs until no operation is active, or for the given time. */
  run(seconds?: number): void;
  events(): readonly (StackEvent | ResourceEvent)[];
}

export function createEngineRun(options: RunOptions): EngineRun {
  const { provider, calls } = createTestProvider(options.resources);
  const state = createEngineState();
  const clock = { nowMs: SIMULATION_START_MS };
  const record = createRecord();
  const turn: EngineContext = {
    state,
    record,
    random: seedRandom('engine'),
    registry: createTestRegistry(options),
    getProvider: () => provider,
    resolveReference: () => ({ type: 'kept' }),
    hasResource: () => false,
    formatImporters: (_, name) => (name === 'imported' ? 'other' : undefined),
    get nowMs() {
      return clock.nowMs;
    },
  };
  let rounds = 0;
  return {
    calls,
    turn,
    rounds: () => rounds,
    create: (overrides = {}, stackName = 'demo', resources = options.resources) =>
      createStack(turn, buildRequest({ ...options, resources }, stackName, overrides)),
    update: (stack, resources, overrides = {}) =>
      updateStack(turn, stack, {
        tags: {},
        onFailure: 'ROLLBACK',
        model: buildStackModel(resources, options.outputs ?? {}),
        ...overrides,
      }),
    importResources: (stackName, imports, resources) =>
      importResources(turn, { ...buildRequest({ ...options, resources }, stackName, {}), imports }),
    rollBack: (stack, skip = []) => rollBackUpdate(turn, stack, { skip }),
    delete: (stack, retain = []) => deleteStack(turn, stack, retain),
    interrupt: () => interrupt(state),
    run(seconds) {
      const until = seconds === undefined ? undefined : addMs(clock.nowMs, seconds * 1000);
      for (;;) {
        const due = getEngineDueMs(state, clock.nowMs);
        if (state.active.length === 0 || (until !== undefined && (due ?? until) > until)) break;
        clock.nowMs = assertDefined(due, 'an active operation has a due time');
        stepEngine(turn);
        rounds += 1;
        assert(rounds < 100_000, 'the run terminates');
      }
      if (until !== undefined) clock.nowMs = until;
    },
    events: () => record.entries.filter(isStackEvent),
  };
}

function isStackEvent(event: RecordedEvent): event is StackEvent | ResourceEvent {
  return event.type === 'stack' || event.type === 'stack-resource';
}

function buildRequest(
  { resources, outputs }: RunOptions,
  stackName: string,
  overrides: CreateOverrides,
) {
  const stackId = `arn:aws:cloudformation:us-east-1:000000000000:stack/${stackName}/1` as StackId;
  const model = buildStackModel(resources, outputs ?? {});
  return {
    stackId,
    stackName,
    place: TEST_ENV,
    tags: {},
    model,
    onFailure: 'ROLLBACK' as const,
    ...overrides,
  };
}

export function buildStackModel(
  resources: RunOptions['resources'],
  outputs: NonNullable<RunOptions['outputs']>,
): StackModel {
  const source = { file: 'template.yml', line: 1, column: 1, lineText: '' };
  const modelled = Object.entries(resources).map(
    ([logicalId, resource]): [string, ResourceModel] => [
      logicalId,
      {
        logicalId,
        source,
        type: resource.type ?? 'AWS::SNS::Topic',
        properties: resource.properties ?? {},
        dependsOn: resource.dependsOn ?? [],
        deletionPolicy: resource.deletionPolicy ?? 'Delete',
        updateReplacePolicy: resource.updateReplacePolicy ?? 'Delete',
      },
    ],
  );
  return {
    parameters: {},
    conditions: {},
    outputs,
    imports: [],
    capabilities: [],
    resources: Object.fromEntries(modelled),
  };
}

/**
 * Every type exists, accepts any property and is identified by `Id`. Changing `Fixed` replaces it.
 */
export function createTestRegistry({ facts, handlerTimeoutMinutes = 120 }: RunOptions): Registry {
  const known = new Map<string, TypeFacts>();
  return {
    facts(typeName) {
      const found = facts?.(typeName) ?? known.get(typeName) ?? createDefaultFacts(typeName);
      known.set(typeName, found);
      return found;
    },
    typeNames: () => [],
    typicalSeconds: () => 0,
    handlerTimeoutMinutes: () => handlerTimeoutMinutes,
  };
}

function createDefaultFacts(typeName: string): TypeFacts {
  return {
    typeName,
    schema: {},
    primaryIdentifier: ['Id'],
    ref: ['Id'],
    attributes: [],
    readOnly: [],
    createOnly: ['/Fixed'],
    conditionalCreateOnly: [],
  };
}

/** Formats each event as `<seconds> <status> <name> <reason>`. */
export function summarizeEvents(
  events: readonly (StackEvent | ResourceEvent)[],
): readonly string[] {
  return events.map((event) => {
    const seconds = (event.atMs - SIMULATION_START_MS) / 1000;
    const name = event.type === 'stack' ? event.stackName : event.logicalId;
    const reason = event.statusReason ?? '';
    return `${seconds} ${event.status} ${name} ${reason}`.trimEnd();
  });
}

/** Seconds since the start of simulated time. */
export function secondsAt(atMs: EpochMs): number {
  return (atMs - SIMULATION_START_MS) / 1000;
}
