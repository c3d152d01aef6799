import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { getExitCode } from '../../../../src/cli/exit-codes.ts';
import {
  applyFailurePolicy,
  buildPrediction,
  buildUndeployedResult,
  type FailureOptions,
  type FindingResult,
  judgeResult,
  type ResultDocument,
  type StackResult,
  type Verdict,
} from '../../../../src/output/result/index.ts';

function stack(
  stackName: string,
  verdict: Verdict,
  fields: Partial<StackResult> = {},
): StackResult {
  return {
    ...buildUndeployedResult(stackName, null),
    stackId: `id/${stackName}`,
    operation: 'CREATE',
    verdict,
    ...fields,
  };
}

/** Reads `<stack> <severity> <code>`, and `old` if the base has the finding. */
function finding(text: string, fields: Partial<FindingResult> = {}): FindingResult {
  const [stackName, severity, code, age] = text.split(' ');
  return {
    stackName,
    severity,
    code,
    ...(age && { introduced: age !== 'old' }),
    ...fields,
  } as FindingResult;
}

const RUNTIME = { kind: 'simulation', timing: 'local', seed: 0, deterministic: true } as const;

function judge(
  stacks: StackResult[],
  findings: string[] = [],
  fields: Partial<ResultDocument> = {},
) {
  const diagnosis = findings.map((text) => finding(text));
  return judgeResult({
    schemaVersion: 1,
    runtime: RUNTIME,
    wallSeconds: 0,
    assumptions: [],
    inventions: [],
    stacks,
    diagnosis,
    ...fields,
  });
}

const listVerdicts = ({ stacks }: ResultDocument) => stacks.map(({ verdict }) => verdict).join(' ');
const onAws = (verdict: Verdict) => ({ onAws: buildPrediction(stack('a', verdict)) });
const suppress = (code: string) => ({ suppressed: [{ code, stackName: 'a', logicalId: null }] });

describe('the verdict of a stack', () => {
  const ROWS: [Verdict, string[], Verdict][] = [
    ['stable', ['a warning DATA-LOSS'], 'stable'],
    ['stable', ['a warning VALUE-INVENTED'], 'stable'],
    ['stable', ['a warning CODE-OF-A-LATER-RELEASE'], 'stable'],
    ['stable', ['a warning NOT-SIMULATED'], 'undetermined'],
    ['stable', ['a note NOT-SIMULATED'], 'stable'],
    ['stable', ['b warning NOT-SIMULATED'], 'stable'],
    ['stable', ['b warning FACTS-UNREAD'], 'undetermined'],
    ['stable', ['a error ENGINE-LOST'], 'undetermined'],
    ['failed', [], 'failed'],
    ['failed', ['a warning NOT-SIMULATED'], 'failed'],
    ['failed', ['a warning VALUE-INVENTED', 'a warning DATA-LOSS'], 'undetermined'],
    ['failed', ['a warning VALUE-INVENTED', 'a error ECS-PORT'], 'failed'],
    ['failed', ['a warning VALUE-INVENTED', 'b error ECS-PORT'], 'undetermined'],
    ['failed', ['a error IMAGE-BUILD-UNAVAILABLE'], 'undetermined'],
    ['invalid', ['a error APP-NOT-SYNTHESIZED'], 'undetermined'],
  ];
  for (const [observed, findings, expected] of ROWS) {
    test(`is ${expected} after a run that is ${observed}, with [${findings}]`, () => {
      const result = judge([stack('a', observed, onAws(observed))], findings);
      assert.deepEqual(
        [result.localVerdict, result.stacks[0]?.onAws?.verdict],
        [expected, expected],
      );
      assert.deepEqual(judgeResult(result), result);
    });
  }

  test('changes with a suppression only if the user can accept the gap', () => {
    const stable = [stack('a', 'stable')];
    assert.equal(judge(stable, ['a warning IMAGE-PLACEHOLDER']).verdict, 'undetermined');
    assert.equal(judge(stable, [], suppress('IMAGE-PLACEHOLDER')).verdict, 'stable');
    assert.equal(judge(stable, [], suppress('NOT-SIMULATED')).verdict, 'undetermined');
    assert.equal(
      judge([stack('a', 'failed')], [], suppress('VALUE-INVENTED')).verdict,
      'undetermined',
    );
  });

  test('needs no simulation of a resource if it was only validated, or ran on AWS', () => {
    const validated = [stack('a', 'stable', { operation: null })];
    assert.equal(judge(validated, ['a warning NOT-SIMULATED']).verdict, 'stable');
    assert.equal(judge(validated, ['a error ENGINE-LOST']).verdict, 'undetermined');
    const runtime = { ...RUNTIME, kind: 'aws' } as const;
    assert.equal(
      judge([stack('a', 'stable')], ['a warning NOT-SIMULATED'], { runtime }).verdict,
      'stable',
    );
  });

  test('is undetermined for a base that did not deploy', () => {
    const base = stack('a', 'failed', { baseVerdict: 'failed' });
    assert.equal(judge([base], ['a error ECS-PORT']).verdict, 'undetermined');
  });

  test('follows its nested stacks, and a canceled nested stack follows its parent', () => {
    const judgeFamily = (verdict: Verdict, ...findings: string[]) => {
      const parents = { a: null, b: 'id/a', c: 'id/b', d: 'id/a', e: null };
      return listVerdicts(
        judge(
          Object.entries(parents).map(([name, parent]) => stack(name, verdict, { parent })),
          findings,
        ),
      );
    };
    const open = (count: number) => 'undetermined '.repeat(count);
    assert.equal(judgeFamily('stable', 'c warning NOT-SIMULATED'), `${open(3)}stable stable`);
    assert.equal(judgeFamily('failed', 'c warning VALUE-INVENTED'), `${open(4)}failed`);
    assert.equal(
      judgeFamily('failed', 'c warning VALUE-INVENTED', 'd error ECS-PORT'),
      `failed ${open(2)}failed failed`,
    );
  });

  test('ignores the nested stacks of a stack with the same ID in another account', () => {
    const stacks = [
      stack('a', 'stable'),
      stack('b', 'stable', { parent: 'id/a' }),
      stack('c', 'stable', { stackId: 'id/a' }),
    ];
    assert.equal(
      listVerdicts(judge(stacks, ['b warning NOT-SIMULATED'])),
      'undetermined undetermined stable',
    );
  });
});

describe('the verdict of a result', () => {
  const stable = [stack('a', 'stable')];

  test('includes the AWS prediction, and only a stable result has a proof', () => {
    const proof = { areas: [], assumptionKinds: {} };
    const result = judge([...stable, stack('b', 'stable', onAws('would-hang'))], [], { proof });
    assert.deepEqual(
      [result.verdict, result.localVerdict, result.proof],
      ['would-hang', 'stable', undefined],
    );
    assert.equal(judge(stable, [], { proof }).proof, proof);
  });

  test('is undetermined after an interrupt, and locally too unless every stack was reached', () => {
    const skippedStacks = [{ stackName: 'b', reason: 'aborted' }] as const;
    const results = [{}, { skippedStacks }, { stacks: [] }].map((fields) =>
      judge(stable, [], { interrupted: true, ...fields }),
    );
    assert(results.every(({ verdict }) => verdict === 'undetermined'));
    assert.deepEqual(
      results.map((one) => one.localVerdict),
      ['stable', 'undetermined', 'undetermined'],
    );
  });
});

describe('the exit code', () => {
  const STRICT = { onlyNew: true, failOn: 'warning' } as const;
  const OLD = 'a error ECS-PORT old';
  const ROWS: [Verdict, Verdict, string[], FailureOptions, number][] = [
    ['stable', 'stable', ['a warning DOWNTIME'], {}, 0],
    ['stable', 'stable', ['a warning DOWNTIME', 'a note DOWNTIME'], STRICT, 6],
    ['stable', 'stable', ['a warning DOWNTIME old', 'a note DOWNTIME new'], STRICT, 0],
    ['stable', 'stable', ['a warning DOWNTIME old'], { failOn: 'warning' }, 6],
    ['failed', 'stable', [OLD], STRICT, 0],
    ['failed', 'stable', [OLD], {}, 1],
    ['failed', 'stable', [], STRICT, 1],
    ['failed', 'stable', [OLD, 'b warning DATA-LOSS new'], STRICT, 6],
    ['failed', 'stable', [OLD, 'a error NO-ROOM new', 'b warning DATA-LOSS new'], STRICT, 1],
    ['failed', 'stable', [OLD, 'skipped error NO-ROOM new'], STRICT, 1],
    ['failed', 'stable', [OLD, 'a warning VALUE-INVENTED new'], { onlyNew: true }, 1],
    ['failed', 'stable', [OLD, 'b warning NOT-SIMULATED new'], { onlyNew: true }, 1],
    ['failed', 'stable', [OLD, 'b warning NOT-SIMULATED old'], STRICT, 0],
    ['failed', 'failed', [OLD], STRICT, 1],
    ['failed', 'stable', [OLD, 'a error ENGINE-LOST old'], STRICT, 1],
    ['failed', 'stable', ['a error CODE-OF-A-LATER-RELEASE old'], STRICT, 0],
    ['stable', 'stable', ['a warning NOT-SIMULATED old'], {}, 5],
    ['invalid', 'stable', ['a error INPUT-UNUSABLE old'], STRICT, 0],
    ['invalid', 'stable', ['a error IMAGE-BUILD-UNAVAILABLE old'], STRICT, 5],
  ];
  for (const [a, b, findings, options, expected] of ROWS) {
    test(`is ${expected} for ${a} and ${b} with [${findings}] and [${Object.keys(options)}]`, () => {
      const base = { target: 'main', deployed: true };
      const result = applyFailurePolicy(
        judge([stack('a', a), stack('b', b)], findings, { base }),
        options,
      );
      assert.equal(getExitCode(result), expected);
      assert.deepEqual(result.base, options.onlyNew ? { ...base, onlyNew: true } : base);
      if (result.verdict === 'stable') assert.equal(result.failsLikeBase, undefined);
    });
  }

  test('is not excused after an interrupt, or for a failure that only AWS would have', () => {
    const interrupted = applyFailurePolicy(
      judge([stack('a', 'failed')], [OLD], { interrupted: true }),
      STRICT,
    );
    assert.deepEqual([getExitCode(interrupted), interrupted.base], [1, undefined]);
    const predicted = judge([stack('a', 'stable', onAws('would-hang'))]);
    assert.equal(getExitCode(applyFailurePolicy(predicted, STRICT)), 3);
  });
});

describe('the judgment of a service', () => {
  const run = (judgment: string, fields: Partial<ResultDocument> = {}, options = {}) => {
    const services = [{ logicalId: 'Web', judgment }];
    const result = judge([stack('a', 'stable', { services })], [], fields);
    return getExitCode(applyFailurePolicy(result, options));
  };

  test('decides the exit code if no finding is left', () => {
    assert.deepEqual(
      ['working', 'idle', 'undetermined', 'failing'].map((one) => run(one)),
      [0, 0, 5, 6],
    );
  });

  test('does not overrule what the user has waived', () => {
    const outage = {
      code: 'CONTAINER-EXITED',
      stackName: 'a',
      logicalId: 'Web',
      keepsFailing: true,
    };
    assert.equal(run('failing', { suppressed: [outage] }), 0);
    assert.equal(run('failing', suppress('DATA-LOSS')), 6);
    assert.equal(run('failing', {}, { failOn: 'error' }), 0);
    assert.equal(run('undetermined', suppress('START-NOT-CHECKED')), 0);
  });
});
