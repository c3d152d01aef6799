import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import type { OnFailure } from '../../../../src/cloudformation/engine/index.ts';
import type { ResourceModel } from '../../../../src/input/language/index.ts';
import { createEngineRun, type EngineRun, type TestResource } from '../../../support/engine-run.ts';
import {
  compareSequence,
  readSequences,
  type Sequence,
  type SequenceResource,
} from '../../../support/event-sequences.ts';
import { REGISTRY } from '../../../support/world.ts';

/** Covered in test/stories, because the engine alone cannot reproduce it. */
const COVERED_BY_STORIES = ['nested-create-failure'];

const OVERRIDES: { readonly [id: string]: { readonly [logicalId: string]: TestResource } } = {
  'create-success-ecs': { Service: { configurationComplete: true, createTakes: 10 } },
  'create-failure-rollback': {
    Service: { createTakes: 9, errorCode: 'NotStabilized', message: 'Exceeded attempts to wait' },
  },
  'create-failure-before-id': { MyParameter: { properties: { Value: 'v' } } },
  'create-failure-do-nothing': { A: { createTakes: 5 } },
  'update-failure-siblings-cancelled': { Mod: { updateTakes: 0 } }, // Rejected, with nothing to undo.
};

const PREFLIGHT_FAILURES: { readonly [id: string]: string } = {
  'create-preflight-failure':
    '[Error] /Outputs/InvalidOutput/Value/Fn::GetAtt: Resource type AWS::SSM::Parameter does not support attribute {Invalid}',
};

const RULES: { readonly [id: string]: string } = {
  'create-success-change-set': 'L9, L12, L14',
  'update-modify': 'L4, L12, L28',
  'update-ecs-service': 'L17, L29, L31',
  'update-replace': 'L29, L31',
  'update-cleanup-failure': 'L35',
  'update-failure-rollback': 'L36, L37',
  'update-failure-siblings-cancelled': 'L36, L37',
  'update-rollback-failed-continue': 'L38, L39',
  'update-failure-disable-rollback': 'L40',
  'update-cancel': 'L42',
  'delete-success': 'L44',
};

const sequences = readSequences();

test('every recorded sequence is replayed here or covered by a story', () => {
  const replayed = sequences.filter(isReplayed).map(({ id }) => id);
  assert.equal(replayed.length, 24);
  assert.deepEqual(
    new Set([...replayed, ...COVERED_BY_STORIES]),
    new Set(sequences.map(({ id }) => id)),
  );
});

for (const sequence of sequences.filter(isReplayed)) {
  const { id, evidence } = sequence;
  test(`${[RULES[id], id].filter(Boolean).join(': ')} (${evidence})`, () => {
    const run = replay(sequence);
    assert.deepEqual(compareSequence(run.events(), sequence), []);
    const stack = Object.values(run.turn.state.stacks)[0];
    assert.equal(stack?.status, sequence.finalStackStatus);
  });
}

function isReplayed({ id }: Sequence): boolean {
  return !COVERED_BY_STORIES.includes(id);
}

function replay(sequence: Sequence): EngineRun {
  return sequence.id.startsWith('update-')
    ? replayUpdate(sequence)
    : replayCreateOrDelete(sequence);
}

/** Starts from a complete stack. Changing `Fixed` causes a replacement. */
function replayUpdate({ id, request, resources }: Sequence): EngineRun {
  const pick = (changes: readonly string[], getProperties: (change?: string) => JsonObject) =>
    Object.fromEntries(
      Object.entries(resources)
        .filter(([, { change = '' }]) => changes.includes(change))
        .map(([logicalId, resource]): [string, TestResource] => [
          logicalId,
          {
            ...toTestResource(resource),
            ...OVERRIDES[id]?.[logicalId],
            properties: getProperties(resource.change),
          },
        ]),
    );
  const before = pick(['modify', 'replace', 'remove'], () => ({ Fixed: 1, Free: 1 }));
  const after = pick(['modify', 'replace', 'add'], (change) =>
    change === 'replace' ? { Fixed: 2, Free: 1 } : { Fixed: 1, Free: 2 },
  );
  const run = createEngineRun({ resources: { ...before, ...after } });
  const stack = run.create({}, undefined, before);
  run.run();
  run.turn.record.entries.length = 0; // the sequence begins at the stack's CREATE_COMPLETE
  run.update(stack, after, { onFailure: request.disableRollback ? 'DO_NOTHING' : 'ROLLBACK' });
  if (id === 'update-cancel') {
    run.run(30);
    run.interrupt();
  }
  run.run();
  if (id === 'update-rollback-failed-continue') {
    run.rollBack(stack, ['Mod']);
    run.run();
  }
  return run;
}

function replayCreateOrDelete(sequence: Sequence): EngineRun {
  const { id, request, resources } = sequence;
  const scripted = Object.entries(resources).map(([logicalId, resource]) => [
    logicalId,
    { ...toTestResource(resource), ...OVERRIDES[id]?.[logicalId] },
  ]);
  const facts = id === 'create-failure-before-id' ? REGISTRY.facts : () => undefined;
  const run = createEngineRun({ resources: Object.fromEntries(scripted), facts });
  const { timeoutInMinutes, onFailure = 'ROLLBACK' } = request;
  const preflightFailure = PREFLIGHT_FAILURES[id];
  const stack = run.create({
    onFailure: onFailure as OnFailure,
    disableValidation: true, // The recordings predate pre-deployment validation.
    ...(timeoutInMinutes === undefined ? {} : { timeoutInMinutes }),
    ...(preflightFailure === undefined ? {} : { preflightFailure }),
  });
  run.run();
  if (id.startsWith('delete-')) {
    run.turn.record.entries.length = 0; // the sequence begins at the stack's CREATE_COMPLETE
    run.delete(stack);
    run.run();
  }
  if (id === 'create-rollback-failed-delete-failed-retain') {
    for (const retain of [[], ['BrokenPolicy']]) {
      run.delete(stack, retain);
      run.run();
    }
  }
  return run;
}

function toTestResource(resource: SequenceResource): TestResource {
  const { type, dependsOn = [], fails = '', afterIdentifier, inFlight, change } = resource;
  const takes = inFlight === true ? 'never' : 1;
  const isModified = change === 'modify';
  return {
    type,
    dependsOn,
    deleteTakes: 1,
    createTakes: isModified ? 1 : takes,
    updateTakes: takes,
    ...(fails.includes('create') && {
      createFails: afterIdentifier === true ? ('after-id' as const) : ('before-id' as const),
    }),
    ...(fails.includes('delete') && { deleteFails: true as const }),
    ...(fails === 'update' && { updateFails: 'first' as const }),
    ...(fails === 'rollback-update' && { updateFails: 'later' as const }),
    ...getPolicies(resource),
  };
}

function getPolicies({ deletionPolicy, updateReplacePolicy }: SequenceResource) {
  return {
    ...(deletionPolicy !== undefined && { deletionPolicy }),
    ...(updateReplacePolicy !== undefined && { updateReplacePolicy }),
  } as Pick<ResourceModel, 'deletionPolicy' | 'updateReplacePolicy'>;
}
