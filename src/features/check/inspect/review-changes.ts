// Accounts for each changed input: a simulation covered it, or it is validated or at least named.

import { receiveAbort, resolve } from '../../../base/host/index.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import {
  type ChangedInput,
  isForOtherEnvironment,
  listChangedInputs,
  listTemplateUses,
  type ProjectFiles,
  type TemplateUse,
} from '../../../input/discovery/index.ts';
import type { FindingResult, ProjectSummary } from '../../../output/result/index.ts';
import type { BaseRevision } from '../load/base-revision.ts';
import { type PartialResult, reportUnchanged } from '../open/unchecked.ts';
import type { CheckedDeployment } from '../simulate/check-deployment.ts';
import { type Coverage, findCoverage, isSimulated } from './change-coverage.ts';
import { validateChange } from './validate-changes.ts';

interface ChangeReview {
  /** The results to merge with those of the deployments. */
  readonly parts: readonly PartialResult[];
  readonly summary: Pick<ProjectSummary, 'uncheckedChanges'>;
}

const NO_EFFECT = 'the edit has no effect on what was simulated';
const UNUSED: { readonly [kind in ChangedInput['kind']]: string } = {
  template: 'no checked deployment uses it',
  settings: 'no checked deployment uses it',
  dockerfile: 'no checked container is known to use it',
  script: 'it is not run, and the edit changes no value that was read from it',
};

export async function reviewChanges(
  checks: readonly CheckedDeployment[],
  base: BaseRevision,
  files: ProjectFiles,
  request: CheckRequest,
): Promise<ChangeReview> {
  const changes = listChangedInputs(base.files, files, listNamedInputs(checks)).map((change) => ({
    ...change,
    coverage: findCoverage(change, checks),
  }));
  const simulated = checks.flatMap(({ parts }) => parts);
  const errors = simulated.flatMap(({ result }) => result.diagnosis).filter(isNewError);
  const compared = { base: { target: base.revision.name, deployed: true } };
  const parts: PartialResult[] = [];
  const explainSkip = (use: TemplateUse) => findSkipReason(use, base, request);
  // A simulation reports no error that rests on the values of these files.
  const guessed = checks
    .flatMap(({ project }) => project.stacks.flatMap(({ origins = [] }) => origins))
    .flatMap(({ kind, source }) => (kind === 'assumed' ? source : []));
  const validated = new Set(
    changes.flatMap(({ path, kind, uses, coverage }) =>
      coverage === 'unused' || kind !== 'template'
        ? uses.filter(
            (use) =>
              !explainSkip(use) &&
              (!isSimulated(use.stack.template, checks) ||
                (kind === 'settings' &&
                  use.isOwnFile &&
                  (coverage === 'unused' || guessed.includes(path)))),
          )
        : [],
    ),
  );
  for (const use of validated) {
    await receiveAbort();
    const result = await validateChange(use, base, files, request);
    const diagnosis = result.diagnosis.filter((one) => !errors.some((to) => isSame(one, to)));
    errors.push(...diagnosis);
    const origin = use.settings?.source ?? use.stack.template;
    if (diagnosis.length > 0) parts.push({ origin, result: { ...result, ...compared, diagnosis } });
  }
  const isEmpty = simulated.length + parts.length === 0 && base.head.apps.length === 0;
  if (isEmpty && listTemplateUses(files).some(({ skipReason }) => skipReason === undefined))
    parts.push(reportUnchanged(base.head, base.revision.name));
  const explain = ({
    path,
    kind,
    status,
    uses,
    coverage,
  }: ChangedInput & { coverage: Coverage }) => {
    if (status === 'deleted') return 'it was deleted';
    if (uses.some((use) => validated.has(use))) return 'static checks only';
    if (coverage === 'blocked') return 'no update of its stack was completed';
    if (coverage === 'unchanged') return NO_EFFECT;
    return (uses[0] && explainSkip(uses[0])) ?? files.unread.get(path)?.reason ?? UNUSED[kind];
  };
  const blamed = new Set(errors.map(({ where }) => where && resolve(where.file)));
  const uncheckedChanges = changes
    .filter(
      ({ path, coverage }) => coverage !== 'covered' && !blamed.has(resolve(files.directory, path)),
    )
    .map((change) => ({ file: change.path, reason: explain(change) }));
  return { parts, summary: uncheckedChanges.length === 0 ? {} : { uncheckedChanges } };
}

export function listNamedInputs(checks: readonly CheckedDeployment[]): readonly string[] {
  return checks.flatMap(({ project: { stacks, images, scenario } }) => [
    ...stacks.flatMap(({ template, parametersFile }) => [template, parametersFile ?? []].flat()),
    ...images.map(({ dockerfile }) => dockerfile),
    ...(scenario === undefined ? [] : [scenario]),
  ]);
}

function findSkipReason(
  use: TemplateUse,
  { head }: BaseRevision,
  { environment }: CheckRequest,
): string | undefined {
  const { template } = use.stack;
  if (environment !== undefined && isForOtherEnvironment(use, environment))
    return `it is not for ${environment}`;
  // Discovery says why it leaves out a template that has a service.
  const omitted = head.choices.find(
    ({ kind, subject, chosen }) => kind === 'template' && subject === template && chosen === null,
  );
  const isUnused = head.unused?.some((stack) => stack.template === template);
  return use.skipReason ?? (isUnused ? omitted?.reason : undefined);
}

function isNewError({ severity, introduced }: FindingResult): boolean {
  return severity === 'error' && introduced !== false;
}

function isSame(a: FindingResult, b: FindingResult): boolean {
  return a.title === b.title && a.where?.file === b.where?.file && a.where?.line === b.where?.line;
}
