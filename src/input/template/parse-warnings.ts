import type { SourceSpan } from '../../base/common/index.ts';
import { formatCodePoint, type LookAlike } from './look-alikes.ts';

/** Syntax that CloudFormation interprets in an unexpected way. */
export type ParseWarning =
  /** The later occurrence of a key, which takes precedence. */
  | { readonly kind: 'duplicate-key'; readonly key: string; readonly span: SourceSpan }
  /** `yes`, `no`, `on` or `off`, parsed as a boolean. */
  | { readonly kind: 'word'; readonly span: SourceSpan }
  /** A number in a notation such as `0755`, `1:30`, `0x1F` or `1_000`. */
  | { readonly kind: 'notation'; readonly span: SourceSpan }
  | { readonly kind: 'alias'; readonly span: SourceSpan }
  /** The file is not valid UTF-8. */
  | { readonly kind: 'encoding'; readonly span: SourceSpan }
  | {
      readonly kind: 'look-alike';
      readonly character: string;
      readonly resembles: LookAlike['resembles'];
      readonly span: SourceSpan;
    };

/** The messages never include values, which may be secret. */
export function formatParseWarnings(warnings: readonly ParseWarning[]): readonly string[] {
  const words = formatLines(warnings, 'word');
  const notations = formatLines(warnings, 'notation');
  const messages = [...formatDuplicates(warnings), ...formatLookAlikes(warnings)];
  if (words !== '') {
    messages.push(
      `CloudFormation parses unquoted yes, no, on and off as booleans (${words}); quote them if they are strings`,
    );
  }
  if (notations !== '') {
    messages.push(
      `CloudFormation parses a number with a leading 0 as octal and 1:30 as 90 (${notations}); quote such values if they are strings`,
    );
  }
  const aliases = formatLines(warnings, 'alias');
  if (aliases !== '') {
    messages.push(
      `YAML aliases are expanded (${aliases}), as \`aws cloudformation package\` and \`sam\` do; other commands fail with "YAML aliases are not allowed in CloudFormation templates"`,
    );
  }
  const undecodable = formatLines(warnings, 'encoding');
  if (undecodable !== '') {
    messages.push(`Some characters could not be decoded (${undecodable}); save the file as UTF-8`);
  }
  return messages;
}

const MAX_LISTED = 5;

function formatDuplicates(warnings: readonly ParseWarning[]): string[] {
  const messages = warnings.flatMap((warning) =>
    warning.kind === 'duplicate-key'
      ? [`Duplicate key ${warning.key}: CloudFormation uses the value on line ${warning.span.line}`]
      : [],
  );
  const more = messages.length - MAX_LISTED;
  if (more <= 0) return messages;
  return [
    ...messages.slice(0, MAX_LISTED),
    `Duplicate keys not listed: ${more}; CloudFormation uses the last value of each`,
  ];
}

const CHARACTER_NAMES = {
  space: 'a space or is invisible',
  quote: 'a quotation mark',
  hyphen: 'a hyphen',
};

/** Reports each distinct character once. */
function formatLookAlikes(warnings: readonly ParseWarning[]): readonly string[] {
  const found = warnings.filter((warning) => warning.kind === 'look-alike');
  const characters = new Map(found.map(({ character, resembles }) => [character, resembles]));
  return [...characters].map(([character, resembles]) => {
    const lines = formatLines(
      found.filter((item) => item.character === character),
      'look-alike',
    );
    return `Character ${formatCodePoint(character)} looks like ${CHARACTER_NAMES[resembles]}, but CloudFormation treats it as part of the string (${lines})`;
  });
}

/** For example, `line 3, line 7 and 12 more`. */
function formatLines(warnings: readonly ParseWarning[], kind: ParseWarning['kind']): string {
  const lines = new Set(warnings.filter((item) => item.kind === kind).map(({ span }) => span.line));
  const shown = [...lines].slice(0, MAX_LISTED).map((line) => `line ${line}`);
  const more = lines.size - shown.length;
  return more > 0 ? `${shown.join(', ')} and ${more} more` : shown.join(', ');
}
