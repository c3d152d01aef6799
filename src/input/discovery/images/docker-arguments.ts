// Finds the arguments of `docker build`, `tag` and `push` that the Docker CLI rejects.

import { UNKNOWN } from '../../images/index.ts';
import type { ProjectCommand } from '../commands/index.ts';
import type { CommandProblem } from '../deploy/cli-rules.ts';
import { parseOptions } from './build-commands.ts';

const OPERANDS: Record<string, readonly [count: number, hint: string]> = {
  build: [1, 'Pass exactly one build context, such as ".". Put -t before each image name.'],
  tag: [2, 'Pass the source and one target. Use a separate command for each further name.'],
  push: [1, 'Pass one image. Use a separate command for each further image.'],
};

/** Each holds whatever the unknown parts of the name are. */
const INVALID_NAMES = [
  [/:[\w.-]+:/, 'two tags'],
  [/^https?:\/\//, 'a URL scheme'],
  [/^([^:]*\/)?[a-z\d_.-]*[A-Z][\w.-]*(:[\w.-]+)?$/, 'an uppercase letter in its repository'],
  [/\/[\w.-]+:[\w.-]+\//, 'a slash in its tag'],
] as const;

/** @param written - The source line, which shows the variables that expanded to nothing */
export function checkDockerArguments(
  { words }: ProjectCommand,
  written: string,
): CommandProblem | undefined {
  const [start, verb = ''] =
    /^docker (?:buildx |image )?(build|tag|push)(?= )/.exec(words.join(' ')) ?? [];
  const [count, hint] = OPERANDS[verb] ?? [];
  if (start === undefined || count === undefined || hint === undefined) return undefined;
  const { operands, tags } = parseOptions(words.slice(start.split(' ').length));
  // A variable can be empty or hold options, and a pipeline can replace a token.
  const isOpen = (word: string) => /^-|[<{%$[#]/.test(word) || word.replaceAll(UNKNOWN, '') === '';
  const isCounted = !operands.some(isOpen);
  const lacksContext =
    verb === 'build' &&
    operands.length === 0 &&
    !isOpen(words.at(-1) ?? '') &&
    /\s(-[tf]|--tag|--file) [^\s\\]+\s*$/.test(written.replace(/\$\{\{.*?\}\}/g, 'x'));
  if (lacksContext || (isCounted && operands.length > count))
    return {
      key: `operands ${verb} ${operands.length}`,
      text: `passes ${operands.length} arguments to docker ${verb}, which takes ${count}`,
      hint,
    };
  const names = (verb === 'build' ? tags : operands).filter(
    (word) => !isOpen(word) && !/[A-Z]_?[A-Z]{2}/.test(word),
  );
  const [pattern, flaw] = INVALID_NAMES.find(([one]) => names.some((name) => one.test(name))) ?? [];
  return (
    flaw && {
      key: `name ${pattern}`,
      text: `names an image with ${flaw}`,
      hint: 'Docker rejects it as an invalid reference. Check the variables in the name, which must expand to <registry>/<repository>:<tag>.',
    }
  );
}
