// An update runs without guessed links, because a guess that differs in the base would look like a change.

import { UserError } from '../../../../base/common/index.ts';
import { omitProgress } from '../../../../deploy/requests/index.ts';
import type { Project, ProjectStack } from '../../../../input/discovery/index.ts';
import type { FindingResult, ResultDocument } from '../../../../output/result/index.ts';
import type { BaseRevision } from '../../load/base-revision.ts';
import { type LoadedProject, loadDeployment } from '../../load/load-project.ts';
import { checkDeployment } from '../../simulate/check-deployment.ts';
import type { FindingSource, SimulatedProject } from '../source.ts';

const CODES: readonly string[] = ['TASK-CANNOT-REACH', 'TASK-NOT-ALLOWED'];
const USES_LINK = /PublicIp|Subnet|SecurityGroup|Role|ValueFrom/;

/** Repeats the update with the links that both versions suggest, and warns about tasks that then cannot start. */
export const tryGuessedUpdate: FindingSource = async (project) => {
  const { base, first, interrupted } = project;
  if (!base || base.isGiven || interrupted) return [];
  return [{ subject: first, findings: await tryGuessedLinks(project, base) }];
};

async function tryGuessedLinks(
  { workspace, loaded, request, outdir, first }: SimulatedProject,
  base: BaseRevision,
): Promise<readonly FindingResult[]> {
  const result = { stacks: first.parts.flatMap((one) => one.result.stacks) };
  const hasProblem = first.parts
    .flatMap((one) => one.result.diagnosis)
    .some((one) => one.introduced && one.severity !== 'note');
  const changed = (loaded.project.candidates ?? []).flatMap(
    ({ stack: { template }, hasService }) => {
      const lines = listChangedLines(template, base, loaded);
      return lines.some((line) => !hasService || USES_LINK.test(line)) ? template : [];
    },
  );
  if (hasProblem || changed.length === 0) return [];
  const { base: _name, ...quiet } = omitProgress(request, 'interruptible');
  const head = await loadDeployment(loaded, request.environment, quiet);
  const { stacks } = head.project;
  const users = stacks.filter((user) =>
    listGuessed(user).some((name) =>
      stacks.some((one) => (one === user || one.name === name) && changed.includes(one.template)),
    ),
  );
  if (users.length === 0) return [];
  const old = await loadDeployment(base, request.environment, quiet).catch((error: unknown) => {
    // The main run reports unusable settings of the base.
    if (!(error instanceof UserError)) throw error;
  });
  if (!old || describeLinks(old.project) !== describeLinks(head.project)) return [];
  const linked = { ...base, project: confirmLinks(old.project), head: confirmLinks(head.project) };
  const scope = { names: users.map(({ name }) => name), includesUnchanged: false };
  const { parts } = await checkDeployment(
    workspace,
    head,
    linked,
    { ...quiet, runtime: 'simulation' },
    outdir,
    scope,
  );
  return parts.flatMap(({ result: trial }) => {
    const has = ({ stacks: all }: Pick<ResultDocument, 'stacks'>, name: string) =>
      all.some(({ stackName }) => stackName === name);
    const user = users.find(
      ({ name }) => has(trial, name) && (request.onlyAffected || has(result, name)),
    );
    if (!user || !trial.base?.deployed) return [];
    const providers = listGuessed(user).join(', ');
    return trial.diagnosis
      .filter(
        ({ code, introduced, severity }) =>
          introduced && severity !== 'note' && CODES.includes(code),
      )
      .map(
        ({ fix, suggestedFix, ...finding }): FindingResult => ({
          ...finding,
          severity: 'warning',
          stackName: has(result, finding.stackName) ? finding.stackName : user.name,
          title: `If ${user.name} uses the outputs of ${providers}: ${finding.title}`,
        }),
      );
  });
}

function listChangedLines(path: string, ...versions: readonly LoadedProject[]): readonly string[] {
  const [before, after] = versions.map(({ files }) => files.read(path));
  if (before === undefined || after === undefined || before === after) return [];
  const counts = new Map<string, number>();
  for (const [text, step] of [
    [before, -1],
    [after, 1],
  ] as const)
    for (const line of text.split(/\r?\n/)) counts.set(line, (counts.get(line) ?? 0) + step);
  return [...counts].flatMap(([line, count]) => (count === 0 ? [] : line));
}

function listGuessed({ parameterSources = {} }: ProjectStack): readonly string[] {
  return [
    ...new Set(Object.values(parameterSources).flatMap((one) => (one.isGuess ? one.stack : []))),
  ];
}

function describeLinks({ environment, stacks }: Project): string {
  return JSON.stringify([
    environment,
    stacks.map((one) => [one.name, one.template, one.parameterSources]),
  ]);
}

function confirmLinks(project: Project): Project {
  const stacks = project.stacks.map(({ isOptional, parameterSources = {}, ...stack }) => ({
    ...stack,
    parameterSources: Object.fromEntries(
      Object.entries(parameterSources).map(([name, { isGuess, ...source }]) => [name, source]),
    ),
  }));
  return { ...project, stacks, apps: [], unused: [] };
}
