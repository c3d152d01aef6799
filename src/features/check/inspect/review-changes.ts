// Accounts for each changed input: a simulation covered it, or it is validated or at least named.

import { memoizeWeakly } from '../../../base/common/index.ts';
import { resolve } from '../../../base/host/index.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import {
  type ChangedInput,
  isForOtherEnvironment,
  listChangedInputs,
  listTemplateUses,
  mapNestedTree,
  type TemplateUse,
} from '../../../input/discovery/index.ts';
import type { FindingResult, ProjectSummary } from '../../../output/result/index.ts';
import type { BaseRevision } from '../load/base-revision.ts';
import type { CheckedDeployment } from '../simulate/check-deployment.ts';
import { type Coverage, findCoverage, isSimulated } from './change-coverage.ts';
import type { SimulatedProject } from './source.ts';

interface ChangeReview {
  readonly changes: readonly (ChangedInput & { readonly coverage: Coverage })[];
  /** The uses of templates that the simulation of the environments does not check. */
  readonly validated: ReadonlySet<TemplateUse>;
  explainSkip(use: TemplateUse): string | undefined;
}

const NO_EFFECT = 'the edit changes no simulated resource';
const NOT_STARTED = 'no container was started from it';
const UNUSED: { readonly [kind in ChangedInput['kind']]: string } = {
  template: 'no checked deployment uses it',
  settings: 'no checked deployment uses it',
  dockerfile: 'no checked container is known to use it',
  script: 'it is not run, and the edit changes no value that was read from it',
};

/** Returns undefined unless a complete check was compared with a revision. */
export const reviewChanges = memoizeWeakly(
  (project: SimulatedProject): ChangeReview | undefined => {
    const {
      all: checks,
      base,
      loaded: { files },
      request,
    } = project;
    if (!base || base.isGiven || project.interrupted) return undefined;
    const changes = listChangedInputs(base.files, files, listNamedInputs(checks)).map((change) => ({
      ...change,
      coverage: findCoverage(change, checks),
    }));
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
    const unused = changes.filter(
      ({ kind, coverage }) => kind === 'template' && coverage === 'unused',
    );
    for (const use of unused.length > 0 ? listTemplateUses(files) : []) {
      if (!use.isDeployed || explainSkip(use) || isSimulated(use.stack.template, checks)) continue;
      const tree = mapNestedTree([use.stack.template], files);
      if (unused.some(({ path }) => tree.has(path))) validated.add(use);
    }
    return { changes, validated, explainSkip };
  },
);

/**
 * @param errors - The new errors of stacks. A file that one points to was checked
 * @param updates - The simulations of stacks that no environment has
 */
export function listUncheckedChanges(
  project: SimulatedProject,
  errors: readonly FindingResult[],
  updates: readonly CheckedDeployment[],
): NonNullable<ProjectSummary['uncheckedChanges']> {
  const review = reviewChanges(project);
  if (review === undefined) return [];
  const { changes, validated, explainSkip } = review;
  const { files } = project.loaded;
  const explain = ({
    path,
    kind,
    status,
    uses,
    coverage,
  }: ChangedInput & { coverage: Coverage }) => {
    if (status === 'deleted') return 'it was deleted';
    if (uses.some((use) => validated.has(use) && !isSimulated(use.stack.template, updates)))
      return 'static checks only';
    if (coverage === 'blocked') return 'no update of its stack was completed';
    if (coverage === 'unchanged') return kind === 'dockerfile' ? NOT_STARTED : NO_EFFECT;
    return (uses[0] && explainSkip(uses[0])) ?? files.unread.get(path)?.reason ?? UNUSED[kind];
  };
  const blamed = new Set(errors.map(({ where }) => where && resolve(where.file)));
  return changes
    .map((one) =>
      one.coverage === 'unused' ? { ...one, coverage: findCoverage(one, updates) } : one,
    )
    .filter(
      ({ path, coverage }) => coverage !== 'covered' && !blamed.has(resolve(files.directory, path)),
    )
    .map((change) => ({ file: change.path, reason: explain(change) }));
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
  { environment, template: named }: CheckRequest,
): string | undefined {
  const { template } = use.stack;
  if (named !== undefined && head.stacks.every((one) => one.template !== template))
    return `${named} does not need it`;
  if (environment !== undefined && isForOtherEnvironment(use, environment))
    return `it is not for ${environment}`;
  // Discovery says why it leaves out a template that has a service.
  const omitted = head.choices.find(
    ({ kind, subject, chosen }) => kind === 'template' && subject === template && chosen === null,
  );
  const isUnused = head.unused?.some((stack) => stack.template === template);
  return use.skipReason ?? (isUnused ? omitted?.reason : undefined);
}
