// Decides which values and which lines of a call's inputs are secret.

import { basename } from 'node:path';
import { isDistinctive, isLikelyPassword, UserError } from '../../base/common/index.ts';
import type { SeenInputs } from '../../base/host/index.ts';
import { parseData, parseTemplate, type Template } from '../../input/template/index.ts';
import { type FileSecrets, findAssignedSecrets, listLines, mergeSecrets } from './assignments.ts';
import {
  findTestValues,
  listPasswordParameters,
  listTemplatePasswords,
} from './literal-secrets.ts';
import {
  findDeclaredSecrets,
  findWrittenDefaults,
  guessDeclaredSecrets,
  guessNoEchoNames,
  hasSoundDeclarations,
  listNoEchoNames,
  NO_ECHO,
} from './template-secrets.ts';

export interface Secrets {
  /** The parameters that are NoEcho in any version of any template. */
  readonly names: readonly string[];
  /** Masked wherever they appear. */
  readonly distinctive: readonly string[];
  /** Includes the values that unrelated text can have, which are masked only by position. */
  readonly values: readonly string[];
  /** The texts of the secret lines of all files, by line number. */
  readonly lines: ReadonlyMap<number, ReadonlySet<string>>;
}

/** Parameter values that a request gives. */
export type GivenValues = readonly (readonly [name: string, value: string])[];

interface Input {
  readonly text: string;
  readonly file: string;
  readonly template: Template | undefined;
}

const DECLARATION = /\bType["']?\s*:/;
const NESTED_STACK = /::CloudFormation::Stack\b|::Serverless::Application\b/;
/** The values that a template passes to a nested stack, up to the next resource or section. */
const PASSED_VALUES = /(?<=[ \t,{]"?)Parameters\b.*?(?=\bType"?:|\n(?:Resources|Outputs):|$)/gs;
const DATA_FILE = /\.(json|ya?ml)$/i;
/** The key of the values in a configuration or a scenario, and the lines below it. */
const PARAMETERS_BLOCK = /^([ \t-]*)(?:.*[{,] *)?"?parameters"?:.*(?:\s*\n\1[ \t].*)*/gm;

const CONFIGURATION = /overcast-cfn\.ya?ml$/;

export const NO_SECRETS: Secrets = { names: [], distinctive: [], values: [], lines: new Map() };

/** @param config - The file of `--config` */
export function findSecrets(seen: SeenInputs, given: GivenValues, config?: string): Secrets {
  const inputs = [...seen.texts].map(([text, { file, template }]): Input => {
    const parsed = template as Template | undefined;
    return {
      text,
      file,
      template: parsed ?? (declaresNoEcho(text) ? parse(text, file) : undefined),
    };
  });
  const names = [...new Set(inputs.flatMap(listNames))];
  const hasTemplate = inputs.some(({ template }) => template);
  const values = new Set(given.flatMap(([name, value]) => (names.includes(name) ? value : [])));
  const lines = new Map<number, Set<string>>();
  for (const input of inputs) {
    const found = [findInInput(input, names), findPassedValues(input)];
    if (!hasTemplate) found.push(findAnyValues(input));
    if (CONFIGURATION.test(input.file) || (config && basename(input.file) === basename(config)))
      found.push(findTestValues(input.text));
    for (const value of found.flatMap((one) => one.values)) values.add(value);
    const numbers = found.flatMap((one) => one.lines);
    const texts = numbers.length > 0 ? input.text.split('\n') : [];
    for (const line of numbers)
      lines.set(line, (lines.get(line) ?? new Set<string>()).add(texts[line - 1] ?? ''));
  }
  const passwords = [...new Set([...seen.values, ...listPasswords(inputs, given)])];
  // A message can quote one line of a value, or one item of a list.
  const parts = [...values].flatMap((value) => [value, ...value.split(/[\n,]/)]);
  const all = [...new Set(parts.map((part) => part.trim()))].filter(Boolean);
  const distinctive = [...all.filter(isDistinctive), ...passwords].filter(
    (value) => !inputs.some(({ file }) => file.includes(value)),
  );
  return { names, distinctive, values: [...all, ...passwords], lines };
}

function listPasswords(inputs: readonly Input[], given: GivenValues): readonly string[] {
  const templates = inputs.flatMap(({ template }) => template ?? []);
  const names = [...new Set(templates.flatMap(listPasswordParameters))];
  const assigned = [
    ...given.flatMap(([name, value]) => (names.includes(name) ? value : [])),
    ...inputs
      .filter(({ template }) => template?.body['Resources'] === undefined)
      .flatMap(({ text }) => findAssignedSecrets(text, names).values),
  ];
  return [...templates.flatMap(listTemplatePasswords), ...assigned.filter(isLikelyPassword)];
}

function declaresNoEcho(text: string): boolean {
  return NO_ECHO.test(text) && DECLARATION.test(text);
}

function parse(text: string, file: string): Template | undefined {
  try {
    return parseTemplate(text, file);
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}

function listNames({ text, file, template }: Input): readonly string[] {
  if (!declaresNoEcho(text)) return [];
  const parsed = template ? listNoEchoNames(template) : [];
  const isComplete = template?.warnings.length === 0 && hasSoundDeclarations(template);
  return isComplete ? parsed : [...parsed, ...guessNoEchoNames(text, file)];
}

function findInInput({ text, file, template }: Input, all: readonly string[]): FileSecrets {
  const names = all.filter((name) => text.includes(name));
  if (names.length === 0 && !declaresNoEcho(text)) return mergeSecrets([]);
  const found = template ? [findDeclaredSecrets(template, names)] : [];
  if (template && hasSoundDeclarations(template) && 'Resources' in template.body) {
    if (template.warnings.length > 0) found.push(findWrittenDefaults(text, names));
    if (NESTED_STACK.test(text)) found.push(findAssignedSecrets(text, names));
    return mergeSecrets(found);
  }
  found.push(findAssignedSecrets(text, names));
  if (DECLARATION.test(text)) found.push(guessDeclaredSecrets(text, names));
  else if (isMalformed(text, file)) found.push(hideAllLines(text));
  return mergeSecrets(found);
}

/** A call that ends before it has read a template cannot know which parameters are NoEcho. */
function findAnyValues({ text, file }: Input): FileSecrets {
  if (/\bparameters\b/.test(text) && isMalformed(text, file)) return hideAllLines(text);
  return hideMatches(text, PARAMETERS_BLOCK);
}

/** The nested templates of a malformed parent are not read, so any value for them can be NoEcho. */
function findPassedValues({ text, template }: Input): FileSecrets {
  return !template && NESTED_STACK.test(text) ? hideMatches(text, PASSED_VALUES) : mergeSecrets([]);
}

function hideMatches(text: string, pattern: RegExp): FileSecrets {
  const matches = [...text.matchAll(pattern)];
  const lines = matches.flatMap(({ index, 0: part }) =>
    listLines(text, index, index + part.length),
  );
  return { values: [], lines };
}

function isMalformed(text: string, file: string): boolean {
  return DATA_FILE.test(file) && 'problem' in parseData(text);
}

function hideAllLines(text: string): FileSecrets {
  return { values: [], lines: listLines(text, 0, text.length) };
}
