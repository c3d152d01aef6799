import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listInstructions } from '../../../../src/input/images/dockerfile.ts';
import {
  listEmptyArguments,
  listSourceImages,
  replaceSourceImages,
  traceArguments,
} from '../../../../src/input/images/index.ts';
import { createChooser } from '../../../support/generated-project.ts';
import { listSeeds } from '../../../support/seeds.ts';

for (const seed of listSeeds(40)) {
  test(`SEED=${seed}: a base image is found and replaced however the Dockerfile is written`, () => {
    const { one } = createChooser(seed);
    const name = one(['common:1', '$BASE', `\${BASE}`, `common:\${TAG}`, `\${OTHER:-common}:1`]);
    const use = one([
      `FROM ${name}`,
      `from  ${name} as common`,
      `  FROM --platform=linux/arm64 ${name}`,
      `FROM \\\n  ${name}`,
      `COPY --link --from=${name} /a /a`,
    ]);
    const text =
      `${one(['', '\uFEFF'])}ARG BASE="common:1"\nFROM node AS tools\n${use}\nCOPY --from=tools /b /b\n`.replaceAll(
        '\n',
        one(['\n', '\r\n']),
      );
    const list = (dockerfile: string) =>
      listSourceImages(listInstructions(dockerfile), { TAG: '1' }, '?');
    assert.deepEqual(
      list(text).map(({ image }) => image),
      ['node', 'common:1'],
      text,
    );
    const replaced = replaceSourceImages(text, new Map([[name, 'own:2']]));
    assert.deepEqual(
      list(replaced).map(({ image }) => image),
      ['node', 'own:2'],
      text,
    );
    assert.equal(replaced.split('\n').length, text.split('\n').length);
  });
}

test('an omitted argument is traced to the variables that get its value', () => {
  const text = `FROM node\nARG SHA\nENV MODE=live RELEASE="v-\${SHA}"\nENV COMMIT $SHA\n`;
  assert.deepEqual(traceArguments(listInstructions(text), ['SHA', 'UNUSED']), {
    SHA: ['RELEASE', 'COMMIT'],
  });
});

test('an argument is empty if it has no default and is the whole value of a variable', () => {
  const text = `ARG GLOBAL=1
FROM node
ARG PLAIN
ARG BRACED SPACED
ARG GLOBAL
ARG SET=1
ARG FALLBACK
ARG UNUSED
ARG TARGETARCH
ENV PLAIN=$PLAIN B="\${BRACED}" G=$GLOBAL S=$SET F=\${FALLBACK:-x} T=$TARGETARCH P=$UNUSED_TOO
ENV OLD $SPACED`;
  assert.deepEqual(listEmptyArguments(listInstructions(text)), ['PLAIN', 'BRACED', 'SPACED']);
});
