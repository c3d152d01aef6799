import type { ChangeResult } from '../result/index.ts';
import type { Paint } from './paint.ts';
import type { RenderContext } from './render-context.ts';
import { fitsWidth, pluralize, sanitizeText, truncateText } from './text.ts';

type Detail = ChangeResult['ResourceChange']['Details'][number];

export const KNOWN_AFTER_APPLY_MARKER = '{{changeSet:KNOWN_AFTER_APPLY}}';

/** Limits for brief output. */
const MAX_LINES = 5;
const VALUE_WIDTH = 72;

/**
 * Renders each changed property once (`~ Cpu: 256 → 512`), starting with those that force
 * replacement.
 */
export function renderModifiedProperties(
  details: readonly Detail[],
  verbose: boolean,
  paint: Paint,
  width?: number,
): string[] {
  const byProperty = new Map<string, Detail>();
  for (const detail of details) {
    const name = formatPropertyName(detail);
    if (name !== undefined && !byProperty.has(name)) byProperty.set(name, detail);
  }
  const rank = ([, { Target }]: [string, Detail]) => Number(Target.RequiresRecreation === 'Never');
  const sorted = [...byProperty].sort((a, b) => rank(a) - rank(b));
  const shown = verbose ? sorted : sorted.slice(0, MAX_LINES);
  const omitted = sorted.length - shown.length;
  return [
    ...shown.flatMap(([name, detail]) => renderChange(name, detail, { verbose, paint, width })),
    ...(omitted === 0 ? [] : [paint.faint(`… ${pluralize(omitted, 'more change')} (--verbose)`)]),
  ];
}

/** For example, `ContainerDefinitions.0.Image`. */
function formatPropertyName({ Target: { Attribute, Path } }: Detail): string | undefined {
  if (Path === undefined) return Attribute === 'Tags' ? 'Stack tags' : undefined;
  const steps = Path.split('/').slice(1);
  const names = steps.map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
  return (names[0] === 'Properties' ? names.slice(1) : names).join('.');
}

/** A change that is too wide has its values on separate lines. */
function renderChange(
  name: string,
  { Target: { BeforeValue, AfterValue, AttributeChangeType: type, RequiresRecreation } }: Detail,
  { verbose, paint, width }: Pick<RenderContext, 'verbose' | 'paint' | 'width'>,
): string[] {
  const [before = '', after = ''] = [BeforeValue, AfterValue].map((value) =>
    formatValue(value, verbose, paint),
  );
  if (type !== 'Add' && type !== 'Remove' && type !== 'Modify') return [`~ ${sanitizeText(name)}`];
  const [mark, ...values] = {
    Add: ['+', after],
    Remove: ['-', before],
    Modify: ['~', before, `→ ${after}`],
  }[type];
  const label = `${mark} ${sanitizeText(name)}:`;
  const remarks = RequiresRecreation === 'Always' ? [paint.bad('(requires replacement)')] : [];
  const line = [[label, ...values].join(' '), ...remarks].join('  ');
  return fitsWidth(line, width)
    ? [line]
    : [label, ...[...values, ...remarks].map((text) => `  ${text}`)];
}

function formatValue(value: string | undefined, verbose: boolean, paint: Paint): string {
  if (value === KNOWN_AFTER_APPLY_MARKER) return paint.faint('(known after deploy)');
  if (value === undefined || value === '') return '""';
  const line = sanitizeText(value).replaceAll('\n', '⏎');
  return verbose ? line : truncateText(line, VALUE_WIDTH);
}
