import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@cdktn/hcl2json';
import * as fc from 'fast-check';
import {
  block,
  Encoded,
  forgetBlock,
  formatHcl,
  importBlock,
  reference,
  resource,
} from '../../../../src/features/migrate/terraform/hcl.ts';

const SYNTAX = [
  '$',
  '%',
  '{',
  '}',
  '${',
  '%{',
  '$${',
  '%%{',
  '"',
  '\\',
  '\\u0041',
  '~',
  '#',
  'for',
];
const INVISIBLE = ['\n', '\r', '\t', '\0', '\x7f', '\x85', '\u2028', '\ufeff', 'e\u0301', '😀'];
const unit = fc.oneof(
  { arbitrary: fc.constantFrom(...SYNTAX, ...INVISIBLE, 'null', 'a'), weight: 4 },
  fc.string({ unit: 'binary', maxLength: 2 }),
);

/** The parser returns a template, in which a literal is escaped and an interpolation is not. */
const toTemplate = (text: string) => text.normalize().replace(/([$%])\{/g, '$1$&');

test('any string survives the HCL parser as a value and as a map key', async () => {
  const texts = await fc.sample(fc.string({ unit, maxLength: 6 }), { seed: 1, numRuns: 300 });
  texts.push(...SYNTAX, ...INVISIBLE, 'null', 'true', `$\{file("x")}`, '%{if true}x%{endif}');
  const blocks = texts.map((text) => block('item', { value: text, map: { [text]: 1 } }));
  const { item } = await parse('test.tf', formatHcl(blocks, 'one\r\ntwo\rthree'));
  for (const [index, text] of texts.entries()) {
    const expected = { value: toTemplate(text), map: { [toTemplate(text)]: 1 } };
    assert.deepEqual(item[index], expected, JSON.stringify(text));
  }
});

test('blocks have the layout of terraform fmt', () => {
  const role = resource(
    'aws_iam_role.web',
    {
      name: 'web',
      description: undefined,
      depends_on: [reference('aws_vpc', 'main')],
      policy: new Encoded({ Statement: [{ Effect: 'Allow', 'aws:Tag': null }] }),
      tags: {},
    },
    false,
    block('lifecycle', { prevent_destroy: true }),
  );
  assert.equal(
    formatHcl([importBlock('aws_iam_role.web', 'web'), role, forgetBlock('a.b')], 'Title'),
    `# Title

import {
  to = aws_iam_role.web
  id = "web"
}

resource "aws_iam_role" "web" {
  name       = "web"
  depends_on = [aws_vpc.main]
  policy = jsonencode({
    Statement = [
      {
        Effect    = "Allow"
        "aws:Tag" = null
      },
    ]
  })
  tags = {}

  lifecycle {
    prevent_destroy = true
  }
}

removed {
  from = a.b

  lifecycle {
    destroy = false
  }
}
`,
  );
});
