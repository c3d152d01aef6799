import { getMember, type JsonObject, type JsonValue, UserError } from '../../base/common/index.ts';
import { readDataFile } from '../../base/data/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { createAjv } from '../../cloudformation/schemas/index.ts';
import { addStartWarnings } from '../../deploy/checks/next-tasks/running-services.ts';
import { buildResultDocument, summarizeRuns } from '../../deploy/documents/result-document.ts';
import { listStackAssumptions } from '../../deploy/outcomes/findings.ts';
import { toReportedStack } from '../../deploy/outcomes/stack-record.ts';
import { buildMemberOutcome, listRecordedMembers } from '../../deploy/outcomes/stack-results.ts';
import { completeFindings } from '../../deploy/pipeline/pipeline.ts';
import { buildReplayScenario } from '../../deploy/prediction/replay-scenario.ts';
import type { ExplainRequest, Outcome } from '../../deploy/requests/index.ts';
import { readData } from '../../deploy/targets/read-text.ts';
import {
  openReader,
  readLastRecord,
  type StateReader,
  selectStack,
} from '../../deploy/workspace/reader.ts';
import type { StoredResult } from '../../deploy/workspace/stored-results.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { serializeScenario } from '../../input/scenario/index.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { maskSavedOutput } from '../../runtime/backends/containers/saved-output.ts';
import { getLatestOperation, getStackSettings, listAllStacks } from '../../runtime/world/index.ts';

const RESULT_HINT = 'Specify a file written by --output json or --report json=<file>.';
const RESULT_NOT_SAVED =
  'The result of this operation was not saved, so it was rebuilt from its events, without an AWS prediction or verified fixes';

export async function runExplain(workspace: Workspace, request: ExplainRequest): Promise<Outcome> {
  const { resultFile } = request;
  const stored =
    resultFile === undefined
      ? await loadStackResult(workspace, request)
      : { result: readResultFile(resultFile) };
  return { ...stored, interrupted: false };
}

async function loadStackResult(
  workspace: Workspace,
  request: ExplainRequest,
): Promise<StoredResult> {
  const reader = openReader(workspace, request);
  const skipping = findSkippingResult(reader, request.stack);
  if (skipping !== undefined) return skipping;
  const stack = selectStack(reader, request.stack);
  return readStoredResult(reader, stack) ?? { result: await rebuildResult(reader, stack) };
}

function readStoredResult({ store }: StateReader, stack: Stack): StoredResult | undefined {
  const operation = getLatestOperation(stack);
  const stored = operation && store.readResult(operation.id);
  // Not validated, because only this tool writes the file.
  return getMember(stored as JsonValue, 'result') === undefined
    ? undefined
    : (stored as StoredResult);
}

/** A stack that was skipped before it ever existed is explained by the stack that blocked it. */
function findSkippingResult(
  reader: StateReader,
  name: string | undefined,
): StoredResult | undefined {
  const stacks = listAllStacks(reader.worlds);
  if (
    name === undefined ||
    stacks.some(({ stackName, stackId }) => stackName === name || stackId === name)
  )
    return undefined;
  return stacks
    .map((stack) => readStoredResult(reader, stack))
    .findLast((stored) =>
      stored?.result.skippedStacks?.some(({ stackName }) => stackName === name),
    );
}

async function rebuildResult(reader: StateReader, stack: Stack): Promise<ResultDocument> {
  const { world, record } = readLastRecord(reader, stack);
  const snapshot = { ...world, record };
  const operation = getLatestOperation(stack);
  const { seed = 0, timing = 'local' } = getStackSettings(world, stack) ?? {};
  const outcomes = listRecordedMembers(snapshot, toReportedStack(stack, stack.model, record)).map(
    (member) => {
      const isOwn = member.stack.stackId === stack.stackId && operation !== undefined;
      return buildMemberOutcome(snapshot, member, isOwn ? { operation } : undefined, undefined);
    },
  );
  if (outcomes[0]) outcomes[0] = await addStartWarnings(snapshot, stack, outcomes[0]);
  const options = { targets: [], worlds: [world], omit: ['earlier-scenario'] } as const;
  const summary = summarizeRuns([world], await completeFindings(outcomes, options));
  const assumptions = [
    ...(stack.operation === null ? [RESULT_NOT_SAVED] : []),
    ...listStackAssumptions(snapshot, stack),
    ...summary.assumptions,
  ];
  return buildResultDocument({ ...summary, seed, timing, assumptions });
}

function readResultFile(file: string): ResultDocument {
  const content = readData(file, RESULT_HINT, createResultFileError);
  const schema = readDataFile<JsonObject>('result.schema.json');
  const isValid = createAjv('function').compile<ResultDocument>(schema);
  if (isValid(content)) return content;
  const [first] = isValid.errors ?? [];
  const path = first?.instancePath || 'the document';
  throw createResultFileError(file, `${path} ${first?.message ?? 'does not match the schema'}`);
}

function createResultFileError(file: string, why: string): UserError {
  return new UserError('InvalidTarget', `Invalid result document ${file}: ${why}`, {
    hint: RESULT_HINT,
  });
}

export async function runPrintScenario(
  workspace: Workspace,
  request: ExplainRequest,
): Promise<string> {
  const reader = openReader(workspace, request);
  const stack = selectStack(reader, request.stack);
  const { world, record } = readLastRecord(reader, stack);
  // Earlier releases saved the output as it was printed.
  return serializeScenario(
    buildReplayScenario(maskSavedOutput({ ...world, record }, world), stack),
  );
}
