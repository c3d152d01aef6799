import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { REPORTS, renderGithubAnnotations } from '../../../../src/output/render/index.ts';
import type { FindingResult, ResultDocument } from '../../../../src/output/result/index.ts';
import { FAILING, STABLE } from './documents.ts';

const ODD: FindingResult = {
  code: 'CAPABILITIES-MISSING',
  severity: 'warning',
  stackName: 'demo',
  logicalId: null,
  title: 'a <b> & "c", 100%: [d](e) `f`\u0007',
  where: null,
  evidence: [],
  hint: 'first\nsecond',
};
const RESULT: ResultDocument = { ...FAILING, diagnosis: [...FAILING.diagnosis, ODD] };
const CONTEXT = {
  version: '1.2.3',
  explanations: new Map([
    ['ECS-CONTAINER-EXITS', 'The process ends\nby itself: see `Command`. More follows.'],
  ]),
  file: 'stack.yml',
  folder: '',
};

interface SarifLog {
  readonly version: string;
  readonly runs: readonly {
    readonly tool: { readonly driver: { readonly rules: readonly Record<string, unknown>[] } };
    readonly results: readonly Record<string, unknown>[];
  }[];
}

function sarifOf(result: ResultDocument, context = CONTEXT) {
  const log = JSON.parse(REPORTS.sarif(result, context)) as SarifLog;
  const [run] = log.runs;
  assert(run !== undefined && log.version === '2.1.0');
  return { rules: run.tool.driver.rules, results: run.results };
}

test('sarif: each finding is a result with its rule, level and location', () => {
  const { rules, results } = sarifOf(RESULT);
  const [first, second] = results;
  assert.equal(results.length, 2);
  assert.deepEqual(
    results.map(({ ruleId, ruleIndex, level }) => [ruleId, ruleIndex, level]),
    [
      ['ECS-CONTAINER-EXITS', 1, 'error'],
      ['CAPABILITIES-MISSING', 0, 'warning'],
    ],
  );
  assert.deepEqual(first?.['locations'], [
    {
      physicalLocation: {
        artifactLocation: { uri: 'stack.yml', uriBaseId: '%SRCROOT%' },
        region: { startLine: 9, startColumn: 18 },
      },
      logicalLocations: [
        { fullyQualifiedName: 'Resources/Task/Properties/ContainerDefinitions/0/Image' },
      ],
    },
  ]);
  assert.match(JSON.stringify(second?.['locations']), /"uri":"stack.yml".*"startLine":1/);
  const { id, shortDescription, help } = rules[1] ?? {};
  assert.equal(id, 'ECS-CONTAINER-EXITS');
  assert.deepEqual(shortDescription, { text: 'The process ends by itself.' });
  assert.deepEqual(help, {
    text: 'The process ends by itself: see Command. More follows.',
    markdown: 'The process ends\nby itself: see `Command`. More follows.',
  });
});

test('sarif: a fingerprint is stable when lines move, and differs between identical findings', () => {
  const [finding] = FAILING.diagnosis;
  assert(finding?.where);
  const moved = { ...finding, where: { ...finding.where, line: 90 } };
  const prints = (diagnosis: readonly FindingResult[]) =>
    sarifOf({ ...FAILING, diagnosis }).results.map((one) =>
      JSON.stringify(one['partialFingerprints']),
    );
  assert.deepEqual(prints([finding]), prints([moved]));
  assert.equal(new Set(prints([finding, moved])).size, 2);
});

test('sarif: paths outside the working directory and special characters become valid URIs', () => {
  const [finding] = FAILING.diagnosis;
  assert(finding?.where);
  const uriOf = (file: string, folder = '') => {
    const where = { ...finding?.where, file } as FindingResult['where'];
    const result = { ...FAILING, diagnosis: [{ ...finding, where }] };
    const { results } = sarifOf(result, { ...CONTEXT, folder });
    return /"artifactLocation":({[^}]*})/.exec(JSON.stringify(results))?.[1];
  };
  assert.equal(uriOf('/tmp/a b.yml'), '{"uri":"file:///tmp/a%20b.yml"}');
  assert.equal(uriOf('C:\\a b.yml'), '{"uri":"file:///C:/a%20b.yml"}');
  assert.equal(uriOf('a#b/c.yml'), '{"uri":"a%23b/c.yml","uriBaseId":"%SRCROOT%"}');
  const fromRoot = '{"uri":"infra/web/c.yml","uriBaseId":"%SRCROOT%"}';
  assert.equal(uriOf('c.yml', 'infra/web'), fromRoot, 'code scanning counts from the checkout');
  assert.equal(uriOf('..\\web\\c.yml', 'infra\\app'), fromRoot);
});

test('junit: a suite for each stack, with the stack and its resources as tests', () => {
  assert.equal(
    REPORTS.junit(RESULT),
    `<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="overcast-cfn" tests="2" failures="2">
  <testsuite name="demo" tests="2" failures="2" time="41.5">
    <testcase classname="demo" name="Stack status">
      <failure type="failed" message="(service web) deployment failed: tasks failed to start.">ROLLBACK_COMPLETE after 41.5 s; 1 error; 1 warning; containers not run</failure>
      <system-out>CAPABILITIES-MISSING: a &lt;b&gt; &amp; &quot;c&quot;, 100%: [d](e) \`f\`
→ first
second</system-out>
    </testcase>
    <testcase classname="demo" name="Web (AWS::ECS::Service)">
      <failure type="ECS-CONTAINER-EXITS" message="Web: app (web:1) exits with code 1 after 2 s, in 3 tasks of 3">stack.yml:9:18
ECS-CONTAINER-EXITS: Web: app (web:1) exits with code 1 after 2 s, in 3 tasks of 3
  (service web) deployment failed: tasks failed to start.
  Error: no database
→ look at the last output above; the process ends by itself</failure>
    </testcase>
  </testsuite>
</testsuites>
`,
  );
  assert.match(REPORTS.junit(STABLE), /<testsuites name="overcast-cfn" tests="2" failures="0">/);
});

test('markdown: shows the verdict and findings with location and hint, and escapes markup', () => {
  const text = REPORTS.markdown(RESULT);
  assert.match(
    text,
    /^# ❌ demo: failed\n\nROLLBACK\\_COMPLETE after 41.5 s; 1 error; 1 warning; containers not run\n/,
  );
  assert.match(
    text,
    /\*\*Web: app \(web:1\) exits .*\*\* `ECS-CONTAINER-EXITS` {2}\n {2}→ .*\n {2}`stack\.yml:9:18`/,
  );
  assert.match(text, /a \\<b\\> & "c", 100%: \\\[d\\\]\(e\) \\`f\\`\*\*/);
  const entity = { ...ODD, title: 'R&D &lt;b&gt; &#60;' };
  assert.match(
    REPORTS.markdown({ ...FAILING, diagnosis: [entity] }),
    /\*\*R&D \\&lt;b\\&gt; \\&\\#60;\*\*/,
  );
  assert.match(REPORTS.markdown(STABLE), /^# ✅ demo: stable\n/);
});

test('markdown: the lines to paste stay whole, in a block that their text cannot leave', async () => {
  const line = fc.stringMatching(/^ {0,4}[a-z#`<*-][ -~]{0,20}[!-~]$/);
  const property = fc.property(fc.array(line, { minLength: 1, maxLength: 4 }), (pasted) => {
    const hint = ['Add this:', ...pasted, 'Then run it again.'].join('\n');
    const text = REPORTS.markdown({
      ...FAILING,
      diagnosis: [{ ...ODD, hint }],
      base: { ...FAILING.base, target: 'main', unreproduced: [hint] },
    });
    for (const indent of ['  ', '> {3,5}']) {
      const block = new RegExp(
        `Add this:\\n(${indent})(\`{3,})text\\n(.*?)\\n\\1\\2\\n\\1Then`,
        's',
      );
      const [, prefix = '', fence = '', body = ''] = block.exec(text) ?? [];
      assert.deepEqual(
        body.split('\n'),
        pasted.map((one) => prefix + one),
        text,
      );
      assert.ok(!body.includes(fence), text);
    }
  });
  await fc.assert(property, { seed: 1 });
});

test('markdown: a stable stack with an error has no green mark', () => {
  const error = { ...ODD, severity: 'error', stackName: 'demo' } as const;
  assert.match(REPORTS.markdown({ ...STABLE, diagnosis: [error] }), /^# ⚠️ demo: stable\n/);
});

test('html: is a single page that escapes all external text', () => {
  const page = REPORTS.html(RESULT);
  assert.match(page, /^<!doctype html>/);
  assert.match(page, /a &lt;b&gt; &amp; &quot;c&quot;/);
  assert.doesNotMatch(page, /a <b>|<script|https?:|src=/);
  for (const tag of ['article', 'details', 'table', 'ul', 'pre', 'h1', 'dl', 'h3', 'p']) {
    const count = (pattern: string) => page.match(new RegExp(pattern, 'g'))?.length ?? 0;
    assert.equal(count(`<${tag}[ >]`), count(`</${tag}>`), tag);
  }
});

test('github: a workflow command for each finding, at its line', () => {
  const [error, warning] = renderGithubAnnotations(RESULT, CONTEXT).trimEnd().split('\n');
  assert.match(
    error ?? '',
    /^::error file=stack\.yml,line=9,col=18,title=ECS-CONTAINER-EXITS::Web: app \(web:1\) exits .*%0A→ look/,
  );
  assert.match(
    warning ?? '',
    /^::warning title=CAPABILITIES-MISSING::a <b> .* 100%25: .*%0A→ first%0Asecond$/,
  );
});

test('github, sarif: findings of a CDK app point to its source line, unless that is outside the checkout', () => {
  const [finding] = FAILING.diagnosis;
  assert.ok(finding);
  const told = (file: string) => {
    const appSource = { file, line: 14, column: 3 };
    const result = { ...FAILING, diagnosis: [{ ...finding, appSource }] };
    const sarif = JSON.stringify(JSON.parse(REPORTS.sarif(result, CONTEXT)));
    return [renderGithubAnnotations(result, CONTEXT), sarif] as const;
  };
  const [inside, sarifInside] = told('lib/shop.ts');
  assert.match(inside, /^::error file=lib\/shop\.ts,line=14,col=3,/);
  assert.match(sarifInside, /"uri":"lib\/shop\.ts".*"startLine":14/);
  const [outside, sarifOutside] = told('/home/other/lib/shop.ts');
  assert.match(outside, /^::error file=stack\.yml,line=9,/);
  assert.match(sarifOutside, /"uri":"stack\.yml"/);
});
