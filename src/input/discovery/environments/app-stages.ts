// Lists the stages of a CDK app, without running it.

import { type FoundCommand, orderAppCommands } from '../app-commands.ts';
import { createAppHints, isSelectorName, readAppSource } from '../app-hints.ts';
import type { AppStage, ProjectApp, ProjectFiles, StageSelector } from '../model.ts';
import {
  findEnvironmentName,
  findEnvironmentWord,
  getStem,
  isSameName,
  keepBest,
  listOwnWords,
  listSpellings,
  orderEnvironment,
} from '../path-words.ts';
import { listJobEnvironments } from './jobs.ts';
import { isEnvironmentKey, nameValue } from './selectors.ts';

interface Mention {
  readonly value: string;
  readonly file: string | undefined;
  readonly isDeployed?: boolean;
}

type Stages = Pick<ProjectApp, 'selector' | 'stages' | 'defaultStage' | 'selectorDefault'>;

/** Matches the name of an input, also in a Zod schema. */
const READ =
  /(?:(get_?context)\((?:jsii\.String\()?["']|process\.env(?:\.|\[["'])|(?:environ(?:\.get)?|getenv|GetEnvironmentVariable)[[(]["']|\s(?=\w+_\w+: z\.))([\w:-]*\w)(?=(.{0,120}))/gi;
const DEFAULT_VALUE = /(?:^["'],|\.default|^[^;,]*?(?:\|\||\?\?|\bor\b))[\s(]*["']([\w-]+)["']/;
/** A default that no other input precedes. */
const DIRECT_DEFAULT = /^(?:["'][\])]?)?\s*(?:\|\||\?\?|or\b|,)\s*["']([\w-]+)["']/;
/** A word that the source compares, lists, or uses as the key of some settings. */
const CASE = /(?:==|\btype \w+ =|\bcase|[|[]|["'],) ?["'](\w+)["']|\b(\w+)["']?: \{/g;
const STAGE_KEY = /(env|environment|stage|tier)[-_]?(name|type)?$/i;
const TOOL_VARIABLE = /^(NODE|VIRTUAL|GITHUB|RAILS|FLASK|BASH)_ENV$/;

/** @param written - The app of `cdk.json` */
export function findStages(
  files: ProjectFiles,
  directory: string,
  commands: readonly FoundCommand[],
  written: string | undefined,
): Stages {
  const source = readAppSource(files, directory);
  const reads = [...source.matchAll(READ)].map(([, context, name = '', rest = '']) => ({
    kind: context ? ('context' as const) : ('variable' as const),
    name,
    fallback: DEFAULT_VALUE.exec(rest)?.[1],
    direct: DIRECT_DEFAULT.exec(rest)?.[1],
  }));
  const selector = findSelector(commands, reads);
  const labeled = listLabeledStages(commands, written);
  const isPassed = (one: FoundCommand) =>
    selector && (getValue(one, selector) !== undefined || one.computed.includes(selector.name));
  if (!selector || (labeled.length > 0 && !commands.some(isPassed)))
    return labeled[0] ? { stages: labeled, defaultStage: labeled[0].name } : {};

  const fallback = reads.find((one) => one.name === selector.name && one.fallback)?.fallback;
  const stated = [
    ...listPassedValues(files, commands.filter(isPassed), selector, source),
    ...listDocumentedValues(files, directory, selector),
  ];
  const cases = [...source.matchAll(CASE)]
    .map(([, quoted, key = '']) => quoted ?? key)
    .filter((word) => findEnvironmentWord(word) === word && !/^(stage|test|live)$/.test(word));
  const isListed = stated.some(({ value }) => value !== stated[0]?.value);
  const implied = isListed ? [] : [fallback ?? [], cases].flat();
  const mentions = [...stated, ...implied.map((value): Mention => ({ value, file: undefined }))]
    .filter(
      ({ value, isDeployed }) => nameValue(value) && (isDeployed || !/^(local|ci$)/.test(value)),
    )
    .filter((one, _, all) => one === all.find(({ value }) => isSameName(value, one.value)))
    .sort((a, b) => orderEnvironment(a.value) - orderEnvironment(b.value));
  const stages = mentions.flatMap(({ value, file }) => {
    const exact = commands.filter((one) => getValue(one, selector) === value);
    const open = commands.filter(
      (one) => getValue(one, selector) === undefined && isSameName(findLabel(one) ?? value, value),
    );
    open.sort((a, b) => Number(!findLabel(a)) - Number(!findLabel(b)));
    const own = exact.some(({ deploys }) => deploys) ? exact : [...exact, ...open];
    return splitByRegion({ name: nameValue(value) ?? value, value, file }, own, written);
  });
  const preferred =
    mentions.find(({ isDeployed }) => isDeployed) ?? mentions.find(({ file }) => file);
  const isPlain = commands.some((one) => one.deploys && !isPassed(one));
  const first =
    preferred && (!isPlain || orderEnvironment(preferred.value) === 0) ? preferred.value : fallback;
  const defaultStage = stages.find(({ value }) => value === first)?.name;
  // A file of variables can replace the default.
  const isCertain =
    !(selector.kind === 'variable' && /dotenv|env-?file/i.test(`${source} ${written}`)) &&
    reads.every(({ name, direct }) => name !== selector.name || direct === fallback);
  return {
    selector,
    stages,
    defaultStage,
    ...(isCertain && fallback && { selectorDefault: fallback }),
  };
}

function getValue(command: FoundCommand, { kind, name }: StageSelector): string | undefined {
  return (kind === 'context' ? command.context : command.variables)[name];
}

/** Prefers the input to which the commands give the most values. */
function findSelector(
  commands: readonly FoundCommand[],
  reads: readonly StageSelector[],
): StageSelector | undefined {
  const passed = commands.flatMap(({ contextKeys, variables }) => [
    ...contextKeys.map((name) => ({ kind: 'context', name }) as const),
    ...Object.keys(variables).map((name) => ({ kind: 'variable', name }) as const),
  ]);
  const listValues = (input: StageSelector) => [
    ...new Set(commands.flatMap((one) => getValue(one, input) ?? [])),
  ];
  const candidates = [...passed, ...reads].filter(
    (one) =>
      (isSelectorName(one.name) && STAGE_KEY.test(one.name) && !TOOL_VARIABLE.test(one.name)) ||
      listValues(one).filter((value) => findEnvironmentWord(value) === value).length > 1,
  );
  const [best] = keepBest(
    candidates,
    (one) =>
      4 * listValues(one).filter(nameValue).length +
      4 * Number(commands.some(({ computed }) => computed.includes(one.name))) +
      2 * Number(isEnvironmentKey(one.name)) +
      Number(one.kind === 'context'),
  );
  return best && { kind: best.kind, name: best.name };
}

/** A computed value comes from the job's choices, or from the name of the job or script. */
function listPassedValues(
  files: ProjectFiles,
  commands: readonly FoundCommand[],
  selector: StageSelector,
  source: string,
): readonly Mention[] {
  const lists = source.match(/("\w+"|'\w+')(\s*[,|]\s*("\w+"|'\w+'))+/g) ?? [];
  const listed = lists.filter(findEnvironmentWord).flatMap((text) => text.match(/\w+/g) ?? []);
  const jobs = listJobEnvironments(commands, files);
  const mentions = commands.flatMap((one, index) => {
    const { file } = one.command.entry;
    const known = getValue(one, selector);
    const label =
      findLabel(one) ?? listOwnWords(getStem(file)).find((word) => listed.includes(word));
    const options = [...(jobs[index]?.options ?? []), ...(known || !label ? [] : [label])];
    const isDeployed = one.deploys;
    const isHidden = one.sourced?.includes(known ?? '') && !findEnvironmentName(known ?? '');
    return [
      ...(known && !isHidden ? [{ value: known, file: one.file, isDeployed, rank: 0 }] : []),
      ...options.map((name) => ({ value: respell(name, source), file, isDeployed, rank: 1 })),
    ];
  });
  return mentions.sort((a, b) => Number(b.isDeployed) - Number(a.isDeployed) || a.rank - b.rank);
}

function listDocumentedValues(
  files: ProjectFiles,
  directory: string,
  { kind, name }: StageSelector,
): readonly Mention[] {
  const hints = createAppHints(files, { directory }, undefined);
  return hints.suggest(kind, name).flatMap(({ value, file }) => {
    if (file === undefined || !findEnvironmentName(value)) return [];
    return { value: /\.(ts|js|py)$/.test(file) ? respell(value, hints.source) : value, file };
  });
}

/** The module `prod.ts` can hold the settings for the value `production`. */
function respell(name: string, source: string): string {
  const isUsed = (word: string) => new RegExp(`["']${word}["']|[\\s{]${word}[:,]`).test(source);
  const isCase = (word: string) =>
    new RegExp(`(=|case|[|[,]) ?["']${word}["']|\\s${word}:`).test(source);
  if (isUsed(name)) return name;
  return listSpellings(name).find((word) => !/^(stage|live)$/.test(word) && isCase(word)) ?? name;
}

function findLabel({ command: { entry } }: FoundCommand): string | undefined {
  const name = findEnvironmentName(entry.name) ?? findEnvironmentName(getStem(entry.file));
  return name === 'test' ? undefined : name; // Such a job usually runs tests.
}

/** Without a selector, scripts such as `deploy-dev.sh` are stages if they pass different values. */
function listLabeledStages(
  commands: readonly FoundCommand[],
  written: string | undefined,
): readonly AppStage[] {
  const labeled = commands.filter((one) => one.deploys && findLabel(one));
  const stages = labeled.flatMap((one) => {
    const name = findLabel(one) ?? '';
    const own = labeled.filter((other) => isSameName(findLabel(other), name));
    return one === own[0] ? splitByRegion({ name, file: one.file }, own, written) : [];
  });
  const inputs = labeled.map(({ app, context, variables }) =>
    JSON.stringify([app, context, variables]),
  );
  if (stages.length < 2 || new Set(inputs).size < 2) return [];
  return stages.sort((a, b) => orderEnvironment(a.name) - orderEnvironment(b.name));
}

function splitByRegion(
  stage: Omit<AppStage, 'commands'>,
  found: readonly FoundCommand[],
  written: string | undefined,
): readonly AppStage[] {
  const commands = orderAppCommands(found, written);
  const regions = commands.map(({ deploys, context, variables }) =>
    Object.values({ ...context, ...variables }).find(
      (one) => deploys && /^[a-z]{2}(-[a-z]+)+-\d$/.test(one),
    ),
  );
  const distinct = [...new Set(regions)].filter(Boolean);
  if (distinct.length < 2) return [{ ...stage, commands }];
  return distinct.map((region) => ({
    ...stage,
    name: `${stage.name}-${region}`,
    commands: commands.filter((_, index) => regions[index] === region),
  }));
}
