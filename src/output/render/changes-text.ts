import { isObject, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import {
  type ChangeResult,
  type ChangesDocument,
  type FindingResult,
  isUpdateCost,
  type StackChanges,
} from '../result/index.ts';
import { createPathShortener, omitResourceStep } from './constructs.ts';
import { renderFindings } from './finding-text.ts';
import { KNOWN_AFTER_APPLY_MARKER, renderModifiedProperties } from './modified-properties.ts';
import { createPaint, type Paint } from './paint.ts';
import { createRenderContext, type TextOptions } from './render-context.ts';
import { renderRollout } from './rollout-text.ts';
import { fitColumns, joinToWidth, pluralize, sanitizeText, type TableCell } from './text.ts';
import { summarizeWarnings } from './verdict-caveats.ts';

type ResourceChange = ChangeResult['ResourceChange'];

const KINDS = {
  add: { mark: '+', word: 'to add', color: 'good' },
  import: { mark: '=', word: 'to import', color: 'good' },
  change: { mark: '~', word: 'to change', color: 'warn' },
  replace: { mark: '-/+', word: 'to replace', color: 'bad' },
  remove: { mark: '-', word: 'to remove', color: 'bad' },
} as const;

/** Renders each stack's summary, its changed resources, and then its data loss and downtime. */
export function renderChanges(document: ChangesDocument, options: TextOptions): string {
  if (document.stacks.length === 0) return 'Nothing to deploy\n';
  const blocks = document.stacks.map((stack) => {
    const page = { ...createRenderContext(options, null), shortenPaths: createShortener(stack) };
    const costs = listStackFindings(stack, document).filter(isUpdateCost);
    return [
      ...joinToWidth(
        [page.paint.strong(stack.stackName), summarizeChanges(stack, document)],
        page.width,
      ),
      ...renderResourceChanges(stack, options),
      // Each cost needs a decision, so none is omitted.
      ...costs.flatMap((finding) => renderFindings([finding], page)),
    ];
  });
  return blocks.map((lines) => `${lines.join('\n')}\n`).join('\n');
}

function createShortener({
  stackName,
  constructPaths = {},
}: StackChanges): (text: string) => string {
  return createPathShortener(stackName, Object.values(constructPaths));
}

/** Includes the findings of nested stacks. */
export function listStackFindings(
  stack: StackChanges,
  { diagnosis }: ChangesDocument,
): readonly FindingResult[] {
  const names = listStackNames(stack);
  return diagnosis.filter(({ stackName }) => names.includes(stackName));
}

function listStackNames({ stackName, nestedStacks = [] }: StackChanges): readonly string[] {
  return [stackName, ...nestedStacks];
}

/** For example, `1 to change, 1 to replace; 1 warning (DATA-LOSS)`. */
export function summarizeChanges(stack: StackChanges, document: ChangesDocument): string {
  const { status, type, changes } = stack.changeSet;
  const counts = formatChangeCounts(changes.map(({ ResourceChange: change }) => change));
  const fails = listStackFindings(stack, document).some(({ severity }) => severity === 'error');
  return [
    status === 'FAILED' ? 'No changes' : `${type === 'CREATE' ? 'New stack, ' : ''}${counts}`,
    ...(fails ? ['would not complete'] : []),
    ...summarizeWarnings(listStackNames(stack), document),
  ].join('; ');
}

export function renderResourceChanges(stack: StackChanges, options: TextOptions): string[] {
  const { changeSet, rolloutPlans, constructPaths } = stack;
  const { statusReason, status } = changeSet;
  const paint = createPaint(options.color);
  if (status === 'FAILED') return [];
  const changes = changeSet.changes.map(({ ResourceChange: change }) => change);
  const marks = changes.map((change) => KINDS[classifyChange(change)].mark);
  const width = Math.max(...marks.map((mark) => mark.length));
  const shortenPaths = createShortener(stack);
  const paths = new Map(Object.entries(constructPaths ?? {}));
  const cells = changes.map((change) => {
    const path = paths.get(change.LogicalResourceId);
    return toCells(change, path && omitResourceStep(shortenPaths(path)), options, paint);
  });
  const rows = fitColumns(cells, options.width && options.width - width - 1);
  return [
    ...(statusReason === null ? [] : [paint.warn(sanitizeText(statusReason))]),
    ...changes.flatMap((change, index) => {
      const { mark, color } = KINDS[classifyChange(change)];
      const head = (rows[index] ?? []).map(
        (line, at) => `${at === 0 ? paint[color](mark.padEnd(width)) : ' '.repeat(width)} ${line}`,
      );
      const rollouts = rolloutPlans
        .filter(({ logicalId }) => logicalId.split('/')[0] === change.LogicalResourceId)
        .flatMap((plan) => renderRollout(plan, options.verbose, paint));
      const below = [...renderProperties(change, options, paint), ...rollouts];
      return [...head, ...below.map((line) => `    ${line}`)];
    }),
  ];
}

function classifyChange({ Action, Replacement }: ResourceChange): keyof typeof KINDS {
  if (Action === 'Add') return 'add';
  if (Action === 'Import') return 'import';
  if (Action === 'Remove') return 'remove';
  return Replacement === 'True' ? 'replace' : 'change';
}

/**
 * A change set without resources changes outputs, imports or stack tags (CloudFormation rule C3).
 */
function formatChangeCounts(changes: readonly ResourceChange[]): string {
  if (changes.length === 0) return 'Only outputs, imports or stack tags change';
  const counts = Object.entries(KINDS).map(([kind, { word }]) => {
    const count = changes.filter((change) => classifyChange(change) === kind).length;
    return count === 0 ? [] : [`${count} ${word}`];
  });
  return counts.flat().join(', ');
}

function toCells(
  change: ResourceChange,
  path: string | undefined,
  { verbose }: TextOptions,
  paint: Paint,
): TableCell[] {
  const { LogicalResourceId: id, ResourceType } = change;
  return [
    { text: path === undefined ? id : `${sanitizeText(path)}${verbose ? ` (${id})` : ''}` },
    { text: ResourceType, color: paint.faint },
    { text: describeSideEffect(change) },
  ];
}

function describeSideEffect({ Replacement, PolicyAction, Details }: ResourceChange): string {
  if (PolicyAction?.endsWith('Retain')) return 'the existing resource is retained';
  if (PolicyAction?.endsWith('Snapshot')) return 'a snapshot of the existing resource is kept';
  if (Replacement === 'Conditional') return 'may be replaced';
  const isDynamic =
    Details.length > 0 && Details.every(({ Evaluation }) => Evaluation === 'Dynamic');
  return isDynamic ? 'may change' : '';
}

function renderProperties(
  change: ResourceChange,
  { verbose, width }: TextOptions,
  paint: Paint,
): string[] {
  if (change.Action === 'Modify')
    return renderModifiedProperties(change.Details, verbose, paint, width && width - 4);
  const context = change.AfterContext;
  return verbose && context !== undefined ? renderAddedProperties(JSON.parse(context), paint) : [];
}

function renderAddedProperties(context: JsonValue, paint: Paint): string[] {
  const properties = isObject(context) ? (context['Properties'] ?? {}) : {};
  return renderValue(properties, paint);
}

/** Renders a value in YAML style. */
function renderValue(value: JsonValue, paint: Paint): string[] {
  if (!isNested(value)) return [formatScalar(value, paint)];
  if (Array.isArray(value)) {
    return value.flatMap((item) =>
      renderValue(item, paint).map((line, index) => `${index === 0 ? '-' : ' '} ${line}`),
    );
  }
  return Object.entries(value).flatMap(([name, member]) => {
    const [first = '', ...more] = renderValue(member, paint);
    if (!isNested(member)) return [`${sanitizeText(name)}: ${first}`];
    return [`${sanitizeText(name)}:`, ...[first, ...more].map((line) => `  ${line}`)];
  });
}

function isNested(value: JsonValue): value is JsonObject | JsonValue[] {
  return value !== null && typeof value === 'object' && Object.keys(value).length > 0;
}

function formatScalar(value: JsonValue, paint: Paint): string {
  if (value === KNOWN_AFTER_APPLY_MARKER) return paint.faint('(known after deploy)');
  if (value !== null && typeof value === 'object') return Array.isArray(value) ? '[]' : '{}';
  const [first = '', ...more] = sanitizeText(String(value)).split('\n');
  return more.length === 0 ? first : `${first} … (${pluralize(more.length, 'more line')})`;
}
