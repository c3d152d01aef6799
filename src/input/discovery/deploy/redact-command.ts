// Masks the parts of a deploy command's source line that can be secret.

import { MASK } from '../../../base/common/index.ts';

const PROGRAM = /\b(aws|sam|rain|docker) /;
/** What precedes a command in a pipeline, a Makefile or a package script. */
const PREFIX = /^[\s@-]*((run|script|command|"[\w:-]+"): *)?["']?/;
const WORD = /(?:\$\{\{.*?\}\}|\\".*?(?:\\"|$)|\\.|"(?:\\.|[^"\\])*"?|'[^']*'?|\S)+/g;
const KEYWORD =
  /^(aws|sam|rain|docker|buildx?|tag|push|-[tf]|\.|cloudformation|deploy|package|(create|update)-(stack|change-set)|uses:|(aws-actions|docker)\/[\w@.-]+|--[a-z][a-z3-]*|[\\`^|]|&&)$/;
const PUBLIC_OPTION = /^--(stack-name|template(-file)?|capabilities|region|config-(env|file))$/;
const REFERENCE = /^["']?(fileb?:\/\/[\w./\\${}()-]+|\$[{(]?[A-Z_]+[})]?)["']?,?$/;
const KEY = /^(ParameterKey=\w+,ParameterValue|[\w-]+)=(?=[^=])/;

/** Keeps the program, its options, its files and the names of parameters. */
export function redactCommand(line: string): string {
  const [prefix = ''] = (PROGRAM.test(line) ? PREFIX : /^[\s-]*\s/).exec(line) ?? [];
  let previous = '';
  const rest = line.slice(prefix.length).replace(WORD, (word) => {
    const isPublic =
      KEYWORD.test(word) ||
      REFERENCE.test(word) ||
      (PUBLIC_OPTION.test(previous) && !/[=:;]/.test(word));
    previous = word;
    return isPublic ? word : `${KEY.exec(word)?.[0] ?? ''}${MASK}`;
  });
  return `${prefix}${rest}`.trimEnd();
}
