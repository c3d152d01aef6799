import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compiled } from '../../../../input/language/compiled.ts';
import { lintWith } from '../../lint-with.ts';

const TEMPLATE = 'Resources: { Topic: { Type: AWS::SNS::Topic } } #';

const CASES = [
  { bytes: 51_200, uploaded: false, says: undefined },
  {
    bytes: 51_201,
    uploaded: false,
    says: 'note: A template of 51201 bytes must be uploaded to S3',
  },
  { bytes: 1_000_000, uploaded: true, says: undefined },
  {
    bytes: 1_000_001,
    uploaded: true,
    says: 'warning: AWS would reject this request: Template may not exceed 1000000 bytes in size.',
  },
];

for (const { bytes, uploaded, says } of CASES) {
  test(`T4: a template of ${bytes} bytes${uploaded ? ' that is uploaded' : ''}`, () => {
    const [finding] = lintWith('cloudformation/template-size', {
      ...compiled(TEMPLATE.padEnd(bytes, 'x')),
      fromAssembly: uploaded,
    });
    assert.equal(finding && `${finding.severity}: ${finding.title}`, says);
  });
}

test('T4: 60 dynamic references are accepted, and 61 are reported', () => {
  const lint = (count: number) =>
    lintWith(
      'cloudformation/dynamic-reference-count',
      compiled(TEMPLATE + '{{resolve:ssm:/a:1}}'.repeat(count)),
    );
  assert.equal(lint(60)[0], undefined);
  assert.match(lint(61)[0]?.title ?? '', /has 61 dynamic references/);
});
