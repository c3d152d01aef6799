// Finds what a malformed template would offer to other stacks, so that linking can select it.

import { getMember, type JsonValue, toObject } from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import { tryParse } from './find-templates.ts';

const EXPORT = /^([^#\n]*?)["']?\bExport["']?[ \t]*:/gm;
const SSM_NAME = /AWS::SSM::Parameter(?![:\w])[\s\S]{0,1000}?^([^#\n]*?)["']?\bName["']?[ \t]*:/gm;
const SECTION = /^( {0,4})["']?(Parameters|Mappings)["']?[ \t]*:/gm;
const NAMES_MAX = 400;

/** Returns a template with only the exports and SSM parameters whose names can still be parsed. */
export function recoverExports(text: string, path: string): Template | undefined {
  const listValues = (key: RegExp) =>
    [...text.matchAll(key)].slice(0, NAMES_MAX).map((match) => readValue(text, match));
  const exports = listValues(EXPORT).flatMap((value) => getMember(value, 'Name') ?? []);
  const names = listValues(SSM_NAME).flatMap((value) => value ?? []);
  if (exports.length + names.length === 0) return undefined;
  const readSection = (name: string) => {
    const match = [...text.matchAll(SECTION)]
      .filter(([, , section]) => section === name)
      .sort((a, b) => a[0].length - b[0].length)[0];
    return match && readValue(text, match);
  };
  const used = JSON.stringify([exports, names]).matchAll(/(?:\$\{|"Ref":")(\w+)["}]/g);
  const index = (items: readonly JsonValue[]) =>
    Object.fromEntries(items.map((item, at) => [`Recovered${at}`, item]));
  const body = {
    Parameters: {
      ...Object.fromEntries([...used].map(([, name]) => [name, { Type: 'String' }])),
      ...toObject(readSection('Parameters')),
    },
    Mappings: toObject(readSection('Mappings')),
    Resources: index(names.map((Name) => ({ Type: 'AWS::SSM::Parameter', Properties: { Name } }))),
    Outputs: index(exports.map((Name) => ({ Value: '', Export: { Name } }))),
  };
  return tryParse(JSON.stringify(body), path).template;
}

/** Parses the value of a key on its own. The first group of the match is the text before the key. */
function readValue(text: string, match: RegExpExecArray): JsonValue | undefined {
  const [first = '', ...lines] = text.slice(match.index + match[0].length).split('\n', 2000);
  const end = lines.findIndex((line) => {
    const indentation = line.search(/\S/);
    return indentation >= 0 && indentation <= (match[1] ?? '').length && !/^\s*#/.test(line);
  });
  const own = end < 0 ? lines : lines.slice(0, end);
  const parse = (value: string) => tryParse(`Value: ${value}`, '').template?.body['Value'];
  const block = [first, ...own.map((line) => ` ${line.replaceAll('\t', ' ')}`)].join('\n');
  // In JSON, the closing brace is not indented. On one line, those of the enclosing maps follow.
  const closed = [...first.matchAll(/[},]/g)]
    .slice(0, 20)
    .map(({ 0: mark, index }) => first.slice(0, mark === '}' ? index + 1 : index));
  for (const candidate of [block, `${block}\n }`, ...closed]) {
    const value = parse(candidate);
    if (value !== undefined) return value;
  }
  return undefined;
}
