// Seeded properties of invented values. Each seed changes the template of one story.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deriveSeed, getAtPath, isGuess, isObject } from '../../src/base/common/index.ts';
import { parseTemplate } from '../../src/input/template/index.ts';
import type { FindingResult, ResultDocument } from '../../src/output/result/index.ts';
import { parseArchive } from '../support/archive.ts';
import { ROOT } from '../support/root.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';
import { createStackFolder } from '../support/stack-folder.ts';

const FOLDER = join(ROOT, 'test/stories');
const NAMES = ['Port', 'Stage', 'Environment', 'Image', 'Cpu', 'InstanceType', 'Name', 'Count'];

const STORIES = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.txtar'))
  .sort()
  .map((name) => ({
    name,
    files: new Map(parseArchive(readFileSync(join(FOLDER, name), 'utf8')).files),
  }))
  .filter(({ files }) => !/Transform|TemplateURL/.test(files.get('template.yml') ?? ''));

type Path = (string | number)[];

function listLiterals(value: unknown, path: Path): Path[] {
  if (Array.isArray(value))
    return value.flatMap((item, index) => listLiterals(item, [...path, index]));
  if (typeof value !== 'object') return path[2] === 'Properties' ? [path] : [];
  return Object.entries(value ?? {}).flatMap(([key, item]) =>
    key === 'Ref' || key.startsWith('Fn::') ? [] : listLiterals(item, [...path, key]),
  );
}

function openStory(t: TestContext, seed: number) {
  const pick = <Item>(items: readonly Item[], what: string) =>
    items[deriveSeed(`${seed} ${what}`) % items.length] as Item;
  const { name, files } = pick(STORIES, 'story');
  const { Parameters: declared = {}, ...body } = parseTemplate(
    files.get('template.yml') ?? '',
    name,
  ).body;
  const path = pick(listLiterals(body['Resources'], ['Resources']), 'literal');
  const deploy = (parameters: object, template: object = body, parameterOverrides = {}) => {
    const folder = createStackFolder(t);
    const scenario = files.get('scenario.yml');
    return folder.deploy(
      // With the parameters at the end, the resources keep their lines.
      { ...template, Parameters: { ...(isObject(declared) && declared), ...parameters } },
      {
        invent: true,
        ephemeral: true,
        predict: false,
        parameterOverrides,
        capabilities: ['CAPABILITY_NAMED_IAM'],
        ...(scenario && { scenario: folder.write('scenario.yml', scenario) }),
      },
    );
  };
  return { label: `SEED=${seed} ${name} ${path.join('/')}`, pick, body, path, deploy };
}

const describeFinding = ({ severity, code, title, where }: FindingResult) =>
  `${severity} ${code} ${where?.path} ${title}`;

const summarize = ({ verdict, stacks, diagnosis }: ResultDocument) => ({
  verdict,
  stacks: stacks.map(({ status, failure }) => [status, failure?.reason]),
  findings: diagnosis.map(describeFinding),
});

test('an unused parameter changes no result, even if its value occurs in the template', async (t) => {
  for (const seed of listSeeds(SEEDS / 10)) {
    const { label, pick, body, path, deploy } = openStory(t, seed);
    const literal = String(getAtPath(body, path));
    const constraint = pick(
      [{}, { AllowedValues: [literal] }, { AllowedPattern: '80|web' }],
      'constraint',
    );
    const result = await deploy({
      [`Unused${pick(NAMES, 'name')}`]: { Type: 'String', ...constraint },
    });
    assert(
      result.inventions.some(({ name }) => name.startsWith('Unused')),
      label,
    );
    assert.deepEqual(summarize(result), summarize(await deploy({})), label);
  }
});

test('passing the invented value changes only the findings that rest on it', async (t) => {
  for (const seed of listSeeds(SEEDS / 10)) {
    const { label, pick, body, path, deploy } = openStory(t, seed);
    const name = `Lifted${pick(NAMES, 'name')}`;
    const template = structuredClone(body);
    Object.assign(getAtPath(template, path.slice(0, -1)) as object, {
      [String(path.at(-1))]: { Ref: name },
    });
    const parameters = { [name]: { Type: 'String' } };
    const invented = await deploy(parameters, template);
    const value = invented.inventions.find((one) => one.name === name)?.value;
    const given = await deploy(parameters, template, { [name]: value });
    const errors = invented.diagnosis.filter(({ severity }) => severity === 'error');
    assert.deepEqual(
      errors.filter(({ restsOn }) => restsOn?.some(isGuess)),
      [],
      label,
    );
    const listIndependent = ({ diagnosis }: ResultDocument) =>
      diagnosis
        .filter(({ restsOn }) => !restsOn?.some((one) => one.name === name))
        .map(describeFinding);
    const isDependent = [invented, given].some(
      (one) => listIndependent(one).length < one.diagnosis.length,
    );
    if (!isDependent) assert.deepEqual(summarize(given), summarize(invented), label);
    // The given value can fail earlier, but it cannot reveal a fault that does not rest on it.
    assert.deepEqual(
      listIndependent(given).filter(
        (text) => !invented.diagnosis.map(describeFinding).includes(text),
      ),
      [],
      label,
    );
  }
});
