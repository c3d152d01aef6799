// Builds the commands that `explain` suggests.

import { formatCommandLine, quoteShellWord } from '../../../base/common/index.ts';
import type { NextStep } from '../../../output/result/index.ts';

export function suggestAccount(
  stackName: string | undefined,
  region: string | undefined,
  template?: string,
): NextStep & { readonly command: string } {
  const options = [
    '--from-aws',
    ...(region ? ['--region', region] : []),
    ...(template ? ['--template', template] : []),
  ];
  return toStep(
    'read the events, stopped tasks and logs from your AWS account (read-only)',
    ['explain', stackName ?? '<stack-name>'],
    options,
  );
}

export function toStep(
  purpose: string,
  words: readonly string[],
  options: readonly string[],
): NextStep & { readonly command: string } {
  const quoted = [...words, ...options].map((word) =>
    /^<[\w.-]+>$/.test(word) ? word : quoteShellWord(word),
  );
  return { purpose, options, command: formatCommandLine(`overcast-cfn ${quoted.join(' ')}`) };
}
