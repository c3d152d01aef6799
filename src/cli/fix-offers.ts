// Says how to apply the verified fixes of a result, and reads the option that does so.

import { formatCommandLine, quoteShellWord, UserError } from '../base/common/index.ts';
import { lacksParameterValues } from '../output/render/index.ts';
import type { FindingResult, ResultDocument } from '../output/result/index.ts';
import { localizeCommands } from './invocation.ts';
import type { Terminal } from './terminal.ts';

/** The commands that run again to find the fix. */
const APPLYING_COMMANDS = ['check', 'deploy'];
/** An assignment, a URL with a user, or text that a terminal cannot show. */
const UNPRINTABLE = /^(--[\w-]+=)?(?!--)[^=]*=|:\/\/[^/]*@|\p{C}/u;

/** Returns a line for each code with a fix that `--apply` can write. */
export function listFixOffers(
  result: ResultDocument,
  argv: readonly string[],
  terminal: Terminal,
): string[] {
  const readsFiles = !argv.some((arg) => arg === '-' || /^--(assembly|change-set)(=|$)/.test(arg));
  if (!APPLYING_COMMANDS.includes(argv[0] ?? '') || !readsFiles) return [];
  if (argv.some((arg) => /^--apply(=|$)/.test(arg))) return [];
  const fixes = listWritableFixes(result);
  const codes = listCodes(fixes);
  if (codes.length === 0) return listPlaceholderOffers(result, argv, terminal);
  // With --apply, the check of a change searches longer, and can find the fixes of other codes.
  const mayFindMore = result.project !== undefined && result.base !== undefined;
  return codes.map((code) => {
    const { size } = new Set(
      fixes
        .filter((one) => one.code === code)
        .map(({ fix, where }) => `${where?.file} ${fix?.summary}`),
    );
    const isUndo = fixes.every((one) => one.code !== code || one.fix?.dropsChange);
    const [singular, plural] = isUndo ? ['undo', 'undos'] : ['fix', 'fixes'];
    const lead = `${size} ${size === 1 ? singular : plural} available`;
    const option = codes.length === 1 && !mayFindMore ? ['--apply'] : ['--apply', code];
    return `${lead}: ${repeatCommand(argv, option, terminal)}`;
  });
}

/** Returns the command that gets past a rejection for missing parameters. */
function listPlaceholderOffers(
  { stacks }: ResultDocument,
  argv: readonly string[],
  terminal: Terminal,
): string[] {
  const isMissing = stacks.some(lacksParameterValues);
  return isMissing && argv[0] === 'deploy' && !argv.includes('--invent')
    ? ['', `To use placeholders: ${repeatCommand(argv, ['--invent'], terminal)}`]
    : [];
}

/** The value of a parameter or of the context can be a secret, so such a command is not repeated. */
function repeatCommand(
  argv: readonly string[],
  option: readonly string[],
  terminal: Terminal,
): string {
  const words = argv.filter((arg) => arg !== '--watch' && arg !== '--in-place');
  if (words.some((word) => UNPRINTABLE.test(word))) return `add ${option.join(' ')} to the command`;
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const command = ['overcast-cfn', ...words.toSpliced(end, 0, ...option).map(quoteShellWord)];
  return formatCommandLine(localizeCommands(command.join(' '), terminal));
}

/**
 * Returns the code of `--apply [code]`. Each fix is verified alone, so two codes are never applied together.
 *
 * @throws UserError if the code is omitted, unless exactly one has a fix
 */
export function resolveFixCode(option: string | true, result: ResultDocument): string {
  if (option !== true) return option;
  const writable = listWritableFixes(result);
  const codes = listCodes(
    writable.length > 0 ? writable : result.diagnosis.filter(({ fix }) => fix),
  );
  const [code, ...others] = codes;
  if (code !== undefined && others.length === 0) return code;
  if (code === undefined) {
    throw new UserError('InvalidOption', 'Cannot use --apply: no finding has a verified fix', {
      hint: 'Nothing was written. Run the command without --apply to see the findings.',
    });
  }
  throw new UserError('InvalidOption', `--apply needs one of the codes ${codes.join(', ')}`, {
    hint: `Each fix was verified alone. Start with --apply ${code}.`,
  });
}

/** A CDK app generates its templates, and a fix can consist of parameter values only. */
function listWritableFixes({ diagnosis }: ResultDocument): readonly FindingResult[] {
  return diagnosis.filter(({ fix, constructPath }) => {
    if (fix?.textEdits && fix.file) return true;
    const edits = fix && (fix.withheld || fix.textEdits || fix.patch.length > 0);
    return Boolean(edits) && constructPath === undefined;
  });
}

function listCodes(findings: readonly FindingResult[]): string[] {
  return [...new Set(findings.map(({ code }) => code))];
}
