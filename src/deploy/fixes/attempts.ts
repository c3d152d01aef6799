import { getAtPath, type JsonValue, type Path, toPointer } from '../../base/common/index.ts';
import type { Finding, FixCandidate } from '../../base/findings/index.ts';
import { findSpelling } from '../../base/findings/index.ts';
import {
  applyTextEdits,
  editTemplate,
  parseTemplate,
  type Template,
} from '../../input/template/index.ts';
import { findNestedTemplate, findTemplateOf } from '../targets/nested-template.ts';
import { type StackTarget, toDisplayPath } from '../targets/targets.ts';
import { describeRiskyEdit } from './caveats.ts';
import { suggestNatRoutes } from './nat-routes.ts';
import { describeUnportableEdit, inheritCondition } from './portability.ts';
import { describeExposure, describeSharedRule, identifyChoice } from './review.ts';
import { type Correction, findCorrection, summarizeCorrections } from './spelling.ts';
import {
  type FixChange,
  getCurrentValue,
  listChangeVariants,
  type TemplateScope,
} from './value-sources.ts';

/** One way to apply a fix candidate. */
export interface Attempt extends FixChange {
  readonly finding: Finding;
  /** The findings of earlier trials that the change also addresses. */
  readonly revealed: readonly Finding[];
  readonly summary: string;
  /** The misspelled words, which are replaced before the edits are made. */
  readonly corrections?: readonly Correction[];
  /** The logical IDs of the resources that are meant to change. */
  readonly changed: readonly string[];
  /** Why a successful trial does not verify the change. */
  readonly caveat: string | undefined;
  /** Equal for attempts that select different things for the same properties. Empty if it selects nothing. */
  readonly choice: string;
}

export function listAttempts(
  finding: Finding,
  target: StackTarget,
  parameters: StackTarget['parameters'],
  targets: readonly StackTarget[],
): readonly Attempt[] {
  const { severity, remedies = [] } = finding;
  if (severity === 'note') return [];
  if (remedies.length === 0) return listSpellingAttempts(finding, target);
  const scope = createScope(findTemplateOf(finding, target), target, parameters);
  const own = toAttempts(finding, scope, remedies);
  const routes = suggestNatRoutes(finding, target, targets);
  if (routes === undefined) return own;
  const { template, owner, candidates } = routes;
  return [
    ...toAttempts(finding, createScope(template, owner, owner.parameters), candidates),
    ...own,
  ];
}

function listSpellingAttempts(finding: Finding, target: StackTarget): readonly Attempt[] {
  if (findSpelling(finding) === undefined) return [];
  const template = findTemplateOf(finding, target);
  const correction = template.file === finding.where?.file && findCorrection(finding, template);
  if (!correction) return [];
  const [corrections, changed] = [[correction], [finding.logicalId ?? []].flat()];
  const summary = summarizeCorrections(corrections);
  const { caveat } = correction;
  return [
    {
      template,
      edits: [],
      parameters: {},
      corrections,
      finding,
      revealed: [],
      summary,
      changed,
      choice: '',
      caveat,
    },
  ];
}

/** One trial corrects all misspellings of a template, because any of them can fail it. */
export function joinSpellings(attempts: readonly Attempt[]): readonly Attempt[] {
  const file = attempts.find(({ corrections }) => corrections)?.template.file;
  const alike = attempts.filter((one) => one.corrections && one.template.file === file);
  if (alike.length < 2) return attempts;
  const joint = alike.reduce(combineAttempts);
  const summary = summarizeCorrections(joint.corrections ?? []);
  return [{ ...joint, summary }, ...attempts.filter((one) => !alike.includes(one))];
}

function toAttempts(
  finding: Finding,
  scope: TemplateScope,
  remedies: readonly FixCandidate[],
): readonly Attempt[] {
  const getValue = (path: Path) => getCurrentValue(scope, path);
  return remedies.flatMap(({ summary, edits: all, caveat }: FixCandidate) => {
    const edits = all
      .filter(({ path, value }) => !isSameValue(getValue(path), value))
      .map((edit) => inheritCondition(scope.template.body, edit));
    const overwritesResource = edits.some(({ path }) => path.length === 2 && getValue(path));
    if (edits.length === 0 || overwritesResource) return [];
    const changed = edits.map(({ path }) => String(path[1]));
    const risk =
      caveat ??
      describeRiskyEdit(edits, getValue) ??
      describeSharedRule(scope.template.body, edits) ??
      describeExposure(scope.template.body, edits, getValue);
    const choice = identifyChoice(edits);
    return listChangeVariants(scope, edits).map((change) => {
      const others = (change.users ?? []).filter((id) => !changed.includes(id));
      const shared = others.length === 0 ? undefined : `it also affects ${others.join(', ')}`;
      const reason = risk ?? shared ?? describeUnportableEdit(change.template.body, change.edits);
      return { ...change, finding, revealed: [], summary, changed, choice, caveat: reason };
    });
  });
}

/** CloudFormation does not distinguish `80` from `"80"`. */
function isSameValue(a: JsonValue | undefined, b: JsonValue): boolean {
  const toText = (value: JsonValue | undefined) =>
    typeof value === 'object' ? JSON.stringify(value) : String(value);
  return a !== undefined && toText(a) === toText(b);
}

function createScope(
  template: Template,
  target: StackTarget,
  parameters: StackTarget['parameters'],
): TemplateScope {
  const { place } = target;
  const own = { 'AWS::Region': place.region, 'AWS::AccountId': place.accountId, ...parameters };
  const root: TemplateScope = { template: target.template, parameters: own };
  if (template === target.template) return root;
  const resources = Object.entries(getAtPath(target.template.body, ['Resources']) ?? {});
  const [parent, ...others] = resources.filter(([, resource]) => {
    const url = getAtPath(resource, ['Properties', 'TemplateURL']);
    const file = typeof url === 'string' ? findNestedTemplate(url, target.files) : undefined;
    return file !== undefined && toDisplayPath(file) === template.file;
  });
  const nested: TemplateScope = { template, parameters: {} };
  if (parent === undefined || others.length > 0) return nested;
  const path = ['Resources', parent[0], 'Properties', 'Parameters'];
  return { ...nested, parent: { scope: root, path } };
}

export function revealsNewFailure({ finding, ...first }: Attempt, next: Attempt): boolean {
  if (next.template.file !== first.template.file) return false;
  const { code, logicalId, where } = next.finding;
  const isSame =
    code === finding.code &&
    logicalId === finding.logicalId &&
    `${where?.path}` === `${finding.where?.path}`;
  const known = listChangedPaths(first);
  return !isSame && listChangedPaths(next).every((path) => !known.includes(path));
}

function listChangedPaths({ edits, parameters }: FixChange): readonly string[] {
  return [...edits.map(({ path }) => toPointer(path)), ...Object.keys(parameters)];
}

export function combineAttempts(first: Attempt, next: Attempt): Attempt {
  return {
    ...first,
    summary: `${first.summary}, and ${next.summary.charAt(0).toLowerCase()}${next.summary.slice(1)}`,
    edits: [...first.edits, ...next.edits],
    ...(next.corrections && { corrections: [...(first.corrections ?? []), ...next.corrections] }),
    revealed: [...first.revealed, next.finding],
    changed: [...first.changed, ...next.changed],
    choice: first.choice + next.choice,
    caveat: first.caveat ?? next.caveat,
    parameters: { ...first.parameters, ...next.parameters },
  };
}

/** Whether two single candidates make the same change in different resources. */
export function isAlike(a: Attempt, b: Attempt): boolean {
  const identify = ({ finding, template, edits }: Attempt): string =>
    JSON.stringify([
      finding.code,
      template.file,
      edits.map(({ path, value }) => [path.slice(2), value]),
    ]);
  return (
    [a, b].every(({ revealed, edits }) => revealed.length === 0 && edits.length > 0) &&
    a.changed.every((id) => !b.changed.includes(id)) &&
    identify(a) === identify(b)
  );
}

/** Makes one attempt of a change that three or more resources need. Pairs would use up the trials. */
export function combineAlike(first: Attempt, next: readonly Attempt[]): Attempt | undefined {
  const alike = next.filter((one) => isAlike(first, one));
  const others = [...new Map(alike.map((one) => [`${listChangedPaths(one)}`, one])).values()];
  if (others.length < 2) return undefined;
  const count = new Set(others.flatMap(({ changed }) => changed)).size;
  return {
    ...others.reduce(combineAttempts, first),
    summary: `${first.summary}, and make the same change in ${count} more resources`,
    revealed: alike.map(({ finding }) => finding),
  };
}

export async function applyEdits({
  template: written,
  edits,
  corrections,
}: Attempt): Promise<Template | undefined> {
  const corrected = corrections && applyTextEdits(written.text, corrections);
  const template = corrected === undefined ? written : parseTemplate(corrected, written.file);
  if (edits.length === 0) return template;
  const text = await editTemplate(template, edits);
  return text === undefined ? undefined : parseTemplate(text, template.file);
}
