// Lists what a new configuration asks its reader to confirm: one question for each kind of guess.

import type { ParsedStack, Project, ProjectFiles, ProjectStack } from './model.ts';
import { isReadByCondition } from './parameter-values.ts';

interface Subject {
  readonly stack: ProjectStack;
  readonly found: ParsedStack | undefined;
  readonly files: ProjectFiles;
}

interface Question {
  /** Lists the guesses of a stack on which a result depends. */
  list(subject: Subject): readonly string[];
  ask(names: string): string;
}

const NAMES_SHOWN_MAX = 8;

const QUESTIONS: readonly Question[] = [
  {
    list: ({ stack, found }) =>
      found?.isNameDerived && found.template.text.includes('AWS::StackName') ? [stack.name] : [],
    ask: (names) =>
      `these stack names are guesses, and their templates use them. Rename the entries: ${names}.`,
  },
  {
    list: ({ stack, found }) =>
      !found?.deployment && found?.template.body['Parameters'] !== undefined ? [stack.name] : [],
    ask: (names) =>
      `no deploy command was found for ${names}. If a parameter file or a script has the values, name it under "valuesFrom".`,
  },
  {
    list: listDecisiveParameters,
    ask: (names) =>
      `a deployment can pass other values for these parameters. Set them under "parameters": ${names}.`,
  },
  {
    list: ({ stack }) => listGuessedLinks(stack).map((other) => `${stack.name} on ${other}`),
    ask: (names) => `these dependencies are guesses. Add the right ones to "dependsOn": ${names}.`,
  },
  {
    list: ({ stack }) => (stack.isOptional ? [stack.name] : []),
    ask: (names) => `if these stacks are deployed, remove their "match": ${names}.`,
  },
];

export function listQuestions(
  projects: readonly Project[],
  files: ProjectFiles,
): readonly string[] {
  const subjects = projects.flatMap(({ stacks, candidates = [] }) =>
    stacks.map((stack): Subject => {
      const own = candidates.filter((one) => one.stack.template === stack.template);
      return { stack, found: own.find((one) => one.stack.name === stack.name) ?? own[0], files };
    }),
  );
  const dockerfiles = projects
    .flatMap(({ images }) => images)
    .flatMap(({ match, dockerfile }) => (match === 'guessed' ? dockerfile : []));
  return [
    ...QUESTIONS.flatMap(({ list, ask }) => askAbout(subjects.flatMap(list), ask)),
    ...askAbout(
      dockerfiles,
      (names) => `if these are the right Dockerfiles, remove their "match": ${names}.`,
    ),
  ];
}

function askAbout(guesses: readonly string[], ask: Question['ask']): readonly string[] {
  const names = [...new Set(guesses)];
  const more = names.length - NAMES_SHOWN_MAX;
  const shown = names.slice(0, NAMES_SHOWN_MAX).join(', ');
  return names.length === 0 ? [] : [ask(more > 0 ? `${shown} and ${more} more` : shown)];
}

/** A guessed value matters if it decides a condition, or if the file that deploys names its parameter. */
function listDecisiveParameters({ stack, found, files }: Subject): readonly string[] {
  return (stack.origins ?? []).flatMap(({ kind, input, name, source }) => {
    if (kind !== 'assumed' || input !== 'parameter') return [];
    const text = [source, found?.deployment?.file].map((path) => path && files.read(path)).join();
    const isNamed = text.match(/\w+/g)?.includes(name);
    return isNamed || isReadByCondition(found?.template.body ?? {}, name) ? name : [];
  });
}

export function listGuessedLinks({
  origins = [],
  parameterSources = {},
}: ProjectStack): readonly string[] {
  return [
    ...origins.flatMap((one) => (one.kind === 'assumed' && one.input === 'link' ? one.name : [])),
    ...Object.values(parameterSources).flatMap((one) => (one.isGuess ? one.stack : [])),
  ];
}
