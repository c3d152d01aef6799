import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  isDistinctive,
  isPrivateWord,
  listPrintedForms,
  maskValues,
  maskWords,
} from '../../../../src/base/common/index.ts';
import { namesEmptyVariable } from '../../../../src/runtime/containers/index.ts';
import { createChooser } from '../../../support/generated-project.ts';
import { forEachSeed } from '../../../support/seeds.ts';

const PIECES = ['sword', 'Fish9', 'ä', '秘', '"', "'", '\\', '/', '&', '%', '4711'];
const HOLDERS = [
  (secret: string) => secret,
  (secret: string) => `"${secret}"`,
  (secret: string) => `postgres://shop:${encodeURIComponent(secret)}@db/shop`,
  (secret: string) => JSON.stringify({ login: { key: secret } }),
];
const PRINTERS = [
  (secret: string) => secret,
  encodeURIComponent,
  (secret: string) => JSON.stringify(secret).slice(1, -1),
  (secret: string) =>
    JSON.stringify(secret)
      .slice(1, -1)
      .replaceAll('ä', String.raw`\u00e4`)
      .replaceAll('秘', String.raw`\u79d8`),
  (secret: string) => secret.replaceAll('\\', '\\\\').replaceAll("'", "\\'"),
];

function mask(line: string, value: string): string {
  const forms = listPrintedForms(value);
  const words = forms.filter((one) => isPrivateWord(one, ''));
  return maskWords(maskValues(line, forms.filter(isDistinctive)), words);
}

test('a value of an environment file is masked, however it is held and printed', () => {
  forEachSeed(300, (seed) => {
    const { one } = createChooser(seed);
    const secret = `sw${one(PIECES)}${one(['', ...PIECES])}x`;
    const line = `Error: <${one(PRINTERS)(secret)}> is wrong`;
    assert.match(mask(line, one(HOLDERS)(secret)), /^Error: <\*+> is wrong$/, secret);
  });
});

test('a common setting and a word of the template stay readable', () => {
  assert.equal(mask('debug is true', 'true'), 'debug is true');
  assert.equal(isPrivateWord('8080', '{"ContainerPort":8080}'), false);
});

test('an error about an empty text points to the argument that its trace quotes', () => {
  const argument = { name: '', reason: '', hint: '', emptyVariables: ['WORKERS'] };
  const source = ['Traceback (most recent call last):', '    int(os.environ["WORKERS"]) / size'];
  const names = (error: string) => namesEmptyVariable(argument, [...source, error]);
  assert.equal(names("ValueError: invalid literal for int() with base 10: ''"), true);
  assert.equal(names('ZeroDivisionError: division by zero'), false);
});
