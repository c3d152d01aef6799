// Finds the NoEcho parameters of a template and their values, also if the template is malformed.

import {
  getAtPath,
  isObject,
  type JsonValue,
  type Path,
  toObject,
} from '../../base/common/index.ts';
import { listValueLines, type Template } from '../../input/template/index.ts';
import { type FileSecrets, findAssignedSecrets, listLines, mergeSecrets } from './assignments.ts';

export const NO_ECHO = /no[-_]?echo(?!["']?\s*:\s*["']?false)/i;

const EXACT_NO_ECHO = /\bNoEcho\\?["']?\s*:\s*\\?["']?true/i;
const TEMPLATE_FILE = /\.(json|ya?ml|template)$/i;
const TEMPLATE_TEXT = /^\s*["{]|(^|\n)(Parameters|Resources):/;
const ATTRIBUTE =
  /^(Type|Default|Description|NoEcho|Allowed(Values|Pattern)|(Min|Max)(Length|Value)|ConstraintDescription)$/;
const SECTION =
  /^(AWSTemplateFormatVersion|Description|Metadata|Parameters|Rules|Mappings|Conditions|Transform|Resources|Outputs|Globals|Hooks|Constants)$/;
const SECTION_START =
  /^(?=Parameters:|(?:[ \t]{0,4}"|)(?:Resources|Outputs|Conditions|Mappings)"?:)/m;
/** A key whose value is a mapping. */
const MAPPING_START = /(?<!\w)(\w+)["']?[ \t]*:[ \t]*(?:\{|(?:#.*)?$)/gm;

/** Whether the parsed declarations are all that the text says. A slip can move a default elsewhere. */
export function hasSoundDeclarations({ body, wrapper }: Template): boolean {
  const { Parameters: declarations = {} } = body;
  const isSound = (declaration: JsonValue | undefined) =>
    isObject(declaration) &&
    Object.keys(declaration).every((key) => ATTRIBUTE.test(key)) &&
    /^(true|false)$/i.test(String(declaration['NoEcho'] ?? false));
  return (
    wrapper !== 'string' &&
    Object.keys(body).every((key) => SECTION.test(key)) &&
    isObject(declarations) &&
    Object.values(declarations).every(isSound)
  );
}

export function listNoEchoNames({ body }: Template): readonly string[] {
  return Object.entries(toObject(body['Parameters']))
    .filter(([, declaration]) => /^true$/i.test(String(toObject(declaration)['NoEcho'])))
    .map(([name]) => name);
}

/** Finds the defaults and the allowed values of the parameters. */
export function findDeclaredSecrets(template: Template, names: readonly string[]): FileSecrets {
  const { body } = template;
  const paths = names.flatMap((name): Path[] => {
    const allowed = getAtPath(body, ['Parameters', name, 'AllowedValues']);
    return [
      ['Parameters', name, 'Default'],
      ...(Array.isArray(allowed) ? allowed : []).map(
        (_, index): Path => ['Parameters', name, 'AllowedValues', index],
      ),
    ];
  });
  const literals = paths.filter((path) => {
    const value = getAtPath(body, path);
    return value !== undefined && value !== '' && !isObject(value);
  });
  return {
    values: literals.flatMap((path) => [getAtPath(body, path)].flat().map(String)),
    lines: listValueLines(template, literals),
  };
}

/** Like `listNoEchoNames`, for a text that cannot be parsed. */
export function guessNoEchoNames(text: string, file: string): readonly string[] {
  // A script or a log can hold a declaration, but it can also just use the word.
  const mark = TEMPLATE_FILE.test(file) || TEMPLATE_TEXT.test(text) ? NO_ECHO : EXACT_NO_ECHO;
  return splitDeclarations(text).flatMap(({ name, part }) => (mark.test(part) ? name : []));
}

/** Without a parser, a value cannot be traced to its parameter, so the whole section is secret. */
export function guessDeclaredSecrets(text: string, names: readonly string[]): FileSecrets {
  const { values } = findWrittenDefaults(text, names);
  let end = 0;
  const lines = text.split(SECTION_START).flatMap((section) => {
    end += section.length;
    const isSecret = NO_ECHO.test(section) || /\b(Default|AllowedValues)["']?\s*:/.test(section);
    return isSecret ? listLines(text, end - section.length, end - 1) : [];
  });
  return { values, lines };
}

/** Finds the defaults of the parameters in the text, including those that a duplicate key overrides. */
export function findWrittenDefaults(text: string, names: readonly string[]): FileSecrets {
  const declarations = splitDeclarations(text).filter(({ name }) => names.includes(name));
  return mergeSecrets(
    declarations.map(({ part, index }) => {
      const { values, lines } = findAssignedSecrets(part, ['Default']);
      const [first = 1] = listLines(text, index, index);
      return { values, lines: lines.map((line) => first + line - 1) };
    }),
  );
}

function splitDeclarations(text: string) {
  const starts = [...text.matchAll(MAPPING_START)].filter(([, key = '']) => !ATTRIBUTE.test(key));
  return starts.map(({ index, 1: name = '' }, at) => ({
    name,
    index,
    part: text.slice(index, starts[at + 1]?.index),
  }));
}
