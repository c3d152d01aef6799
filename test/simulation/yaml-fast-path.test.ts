import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { nextInt, type RandomState, seedRandom } from '../../src/base/common/index.ts';
import { tryParseYamlFast } from '../../src/input/template/yaml-fast-path.ts';
import { YamlSyntaxError, type YamlTree } from '../../src/input/template/yaml-node.ts';
import { parseYamlTree } from '../../src/input/template/yaml-parser.ts';
import { ROOT } from '../support/root.ts';
import { forEachSeed, SEEDS } from '../support/seeds.ts';

/** Every YAML construct that `tryParseYamlFast` supports. */
const FORMS = `---
# A comment
Description: a text that goes on
  in deeper lines

  and ends here # with a comment
Parameters:
  Size: { Type: String, Default: '0755', AllowedValues: [yes, 0755, "a\\tb", 'it''s', -1,], X: {} }
  "Quoted" : 'Fn::Sub'
  Empty:
Resources:
  Web:
    Type: AWS::ECS::Service
    Properties:
      Names: !If [IsProd, !GetAtt A.B, [
        arn:aws:x, !Sub "\${A}" ]
        ]
      Zone: !Select
      - 0
      - !GetAZs
      Nested:
      - - a
        - b: 1
          c: ::/0
      -
        !Join
        - ','
        - [x y, z]
      Script: !Sub |

        line

          deeper
      Folded: >-
        a
        b

        c
          deeper
        d

  Last: |
    end
`;

const SAMPLES = readdirSync(join(ROOT, 'templates'))
  .filter((name) => name.endsWith('.yml') && !name.includes('scenario'))
  .map((name) => readFileSync(join(ROOT, 'templates', name), 'utf8'));

/** The tree from the full YAML parser, or undefined for a syntax error. */
function parseFully(text: string): YamlTree | undefined {
  try {
    return parseYamlTree(text, 'template');
  } catch (error) {
    if (error instanceof YamlSyntaxError) return undefined;
    throw error;
  }
}

test('the fast parser reads common templates and matches the full parser', () => {
  for (const text of [FORMS, FORMS.replaceAll('\n', '\r\n'), ...SAMPLES]) {
    const read = tryParseYamlFast(text);
    assert(read !== undefined);
    assert.deepEqual(read, parseFully(text));
  }
});

const PIECES = [
  ...[' ', '  ', '\n', '\n\n', '\n  ', '\r\n', '\r', '\t', '- ', '-\n', '- - ', '-', ': ', ':'],
  ...[', ', ',,', '#', ' #', ' # x\n', '"', "'", "''", '\\', '\\\n', '[', ']', '{', '}', '[a: b]'],
  ...['|\n', '|+\n', '|2\n', '| # |\n', '>\n', '>-\n', '---\n', '\n...\n', '%TAG ! a\n---\n', '@'],
  ...['!', '! ', '!Ref ', '!Sub\n', '!If [', '!!int ', '!No ', '&a ', '*a', '<<: ', '~', '=', '? '],
  ...['é', '\u0085', '\u00a0', '\u2028', '\ufeff', '\ud83d\ude00', '"\\x41"', '"a":b'],
];

/** For any input, the fast parser either matches the full parser or returns undefined. */
test('the fast parser never disagrees with the full parser on corrupted input', () => {
  forEachSeed(5 * SEEDS, (seed) => {
    const random = seedRandom(`common yaml ${seed}`);
    const text = corrupt(pickLines(random), random).replace(/\r(?!\n)/g, '\n'); // both parsers get normalized line endings
    const read = tryParseYamlFast(text);
    if (read !== undefined) assert.deepEqual(read, parseFully(text), JSON.stringify(text));
  });
});

/** Picks a random range of lines from a sample and removes their common indentation. */
function pickLines(random: RandomState): string {
  const documents = [FORMS, ...SAMPLES];
  const lines = (documents[nextInt(random, documents.length)] ?? '').split('\n');
  const start = nextInt(random, lines.length);
  const part = lines.slice(start, start + 3 + nextInt(random, 20));
  const indents = part.filter((line) => line.trim() !== '').map((line) => line.search(/\S/));
  return part.map((line) => line.slice(Math.min(...indents, 40))).join('\n');
}

function corrupt(text: string, random: RandomState): string {
  let result = text;
  for (let edits = nextInt(random, 4); edits > 0; edits -= 1) {
    const at = nextInt(random, result.length + 1);
    const piece = PIECES[nextInt(random, PIECES.length + 10)] ?? '';
    const removed = piece === '' ? 1 + nextInt(random, 3) : 0;
    result = result.slice(0, at) + piece + result.slice(at + removed);
  }
  return result;
}
