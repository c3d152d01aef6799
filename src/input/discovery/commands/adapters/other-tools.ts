// Names the files that deploy in a way that no reader follows.

import { isTestData } from '../../test-data.ts';
import { markUnread } from '../../unread.ts';
import type { ProjectCommand } from '../model.ts';
import type { ProjectReader } from '../shell-state.ts';
import { isShellScript } from '../sources.ts';

const TASK_FILE = /(?:jenkins|just|rake|earth)file[^/]*$|\.(?:groovy|gradle|rake|just|psm1)$/i;
const PROGRAM = /\.(?:py|rb|[cm]?[jt]s|go|tf|toml)$/;
const LIKELY_PATH =
  /^[^/]+$|deploy|release|provision|cloud-?formation|cfn|(^|\/)(bin|ci|infra\w*|ops|scripts?|tasks|tools)\//i;
const COMMAND =
  /\b(cloudformation|sam|rain)["',\s]+(deploy|(create|update)-stack|create-change-set)\b/;
const OTHER_CALL =
  /\.(create|update)_?(stack|change_?set)\(|(Create|Update)(Stack|ChangeSet)Command\(|\bcfn(Update|CreateChangeSet)\b|(New|Update)-CFN(Stack|ChangeSet)|CloudFormationCreateOrUpdateStack|aws-(cloudformation|sam)-deploy|(cloudformation|sam-serverless|sam)\/deploy:|"aws_cloudformation_stack"|[ .]cloudformation:\s+(stack_name|template|state|region)/i;
const PROGRAMS_MAX = 200;

/** Searches the files that were already opened, and the likeliest programs. Returns those that deploy. */
export function markOtherDeployments(
  opened: readonly string[],
  commands: readonly ProjectCommand[],
  { files, read }: ProjectReader,
): readonly string[] {
  const followed = new Set(
    commands.filter(({ words }) => COMMAND.test(words.join(' '))).map(({ file }) => file),
  );
  const programs = files.paths
    .filter((path) => TASK_FILE.test(path) || (PROGRAM.test(path) && LIKELY_PATH.test(path)))
    .map((path) => ({ path, rank: path.split('/').length + (/deploy|file$/i.test(path) ? 0 : 3) }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, PROGRAMS_MAX)
    .map(({ path }) => path);
  const found = new Set<string>();
  const search = (path: string, text: string): void => {
    if (!/cloudformation|cfn|\b(sam|rain)\b/i.test(text) || /^\s{0,4}"?Resources"?:/m.test(text))
      return;
    const code = text.replace(/^[ \t]*(#|\/\/|\*|rem\b|::).*/gim, '');
    const deploys = OTHER_CALL.test(code) || (!followed.has(path) && COMMAND.test(code));
    if (deploys && !isTestData(path, files)) found.add(path);
  };
  for (const path of opened) if (!isShellScript(path, read(path))) search(path, read(path));
  for (const path of programs) search(path, files.read(path) ?? '');
  for (const path of found)
    markUnread(files, { path, reason: 'it deploys a stack in a way that is not followed' });
  return [...found];
}
