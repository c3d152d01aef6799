// Decides how far the simulations cover a changed file.

import { posix } from 'node:path';
import { CONFIG_FILES } from '../../../base/common/index.ts';
import { resolve } from '../../../base/host/index.ts';
import { isDeployed } from '../../../deploy/outcomes/stack-outcome.ts';
import type { ChangedInput } from '../../../input/discovery/index.ts';
import {
  findRecordedStatus,
  type ResultDocument,
  type StackResult,
} from '../../../output/result/index.ts';
import type { CheckedDeployment } from '../simulate/check-deployment.ts';
import type { CheckedService } from '../simulate/checked-service.ts';

/** From the best to the worst. `blocked` means that no update of a stack was completed. */
const COVERAGES = ['covered', 'blocked', 'unchanged', 'unused'] as const;

export type Coverage = (typeof COVERAGES)[number];

type CheckedStack = Pick<StackResult, 'stackName'> & Partial<Pick<StackResult, 'resources'>>;

export function findCoverage(change: ChangedInput, checks: readonly CheckedDeployment[]): Coverage {
  const all = checks.flatMap((check) =>
    check.parts.flatMap(({ result, app, services = [] }) =>
      result.stacks
        .filter((stack) => (app ? feedsApp(change, app.directory) : feeds(change, stack, check)))
        .map((stack) =>
          change.kind === 'dockerfile' && services.some((one) => hasRun(one, stack))
            ? 'covered'
            : rateStack(stack, result, change),
        ),
    ),
  );
  all.push(...checks.flatMap((check) => rateDefinitions(change, check)));
  if (change.kind === 'script' && checks.some((check) => isInStartedImage(change, check)))
    all.push('covered');
  const feedsUnaffected = (check: CheckedDeployment) =>
    check.groups.some(({ stacks, app }) =>
      stacks
        .filter((stack) => check.unaffected.includes(stack))
        .some((stack) => (app ? feedsApp(change, app.directory) : feeds(change, stack, check))),
    );
  if (checks.some(feedsUnaffected)) all.push('unchanged');
  return COVERAGES.find((coverage) => all.includes(coverage)) ?? 'unused';
}

/** A task definition file is tried once its stack is deployed, with or without changes. */
function rateDefinitions({ path }: ChangedInput, check: CheckedDeployment): readonly Coverage[] {
  const file = resolve(check.project.directory, path);
  const results = check.parts.flatMap(({ result }) => result.stacks);
  return check.groups
    .flatMap(({ stacks }) => stacks)
    .filter(({ pipelineDefinitions = [] }) =>
      pipelineDefinitions.some((one) => resolve(one.file) === file),
    )
    .flatMap(({ stackName }) => results.filter((one) => one.stackName === stackName))
    .map((result) => (isDeployed(result) ? 'covered' : 'blocked'));
}

/** A script that looks like one of the pipeline can be the entry point of an image. */
function isInStartedImage({ path }: ChangedInput, { parts, project }: CheckedDeployment): boolean {
  return parts
    .flatMap(({ services = [] }) => services)
    .flatMap(({ tried }) => (tried?.judgment.kind === 'healthy' ? tried.affected.containers : []))
    .flatMap(({ change }) => change?.files ?? [])
    .some(({ file }) => resolve(file) === resolve(project.directory, path));
}

function hasRun({ service, tried }: CheckedService, { stackName }: StackResult): boolean {
  return service.stackName === stackName && !!tried && tried.start.outcome !== 'not-started';
}

export function isSimulated(template: string, checks: readonly CheckedDeployment[]): boolean {
  return checks.some((check) =>
    [...check.unaffected, ...check.parts.flatMap(({ result }) => result.stacks)].some((stack) =>
      runs(stack, template, check),
    ),
  );
}

function runs(stack: CheckedStack, template: string, { project }: CheckedDeployment): boolean {
  const file = resolve(project.directory, template);
  return (
    project.stacks.some((one) => one.name === stack.stackName && one.template === template) ||
    (stack.resources ?? []).some(({ source }) => source && resolve(source.file) === file)
  );
}

function feeds(
  { path, kind, uses }: ChangedInput,
  stack: CheckedStack,
  check: CheckedDeployment,
): boolean {
  const { project, choices } = check;
  if (kind === 'dockerfile')
    return (
      project.images.some(({ dockerfile }) => dockerfile === path) ||
      choices.some((one) => one.kind === kind && one.chosen?.replace(/ \(stage .*/, '') === path)
    );
  if (CONFIG_FILES.some((name) => name === path) || project.scenario === path) return true;
  if (runs(stack, path, check)) return true;
  const own = project.stacks.find(({ name }) => name === stack.stackName);
  if (own === undefined || kind === 'template') return false;
  const sources = (own.origins ?? []).flatMap(({ source }) => source ?? []);
  return (
    [own.parametersFile, own.unread?.path, ...(kind === 'script' ? [] : sources)].includes(path) ||
    uses.some(
      ({ settings }) => settings?.template === own.template && sources.includes(settings.source),
    )
  );
}

/** Which files an app reads is not known, so its settings, its assembly and all Dockerfiles count. */
function feedsApp({ path, kind, uses }: ChangedInput, directory: string): boolean {
  const isInside = !posix.relative(directory, path).startsWith('..');
  const isOutput =
    path.endsWith('.template.json') && uses.every(({ sources }) => sources.length === 0);
  return (
    kind === 'dockerfile' ||
    (isInside && (isOutput || /(^|\/)(cdk\.|overcast-cfn\.|manifest\.json|tree\.json)/.test(path)))
  );
}

function rateStack(stack: StackResult, result: ResultDocument, { status }: ChangedInput): Coverage {
  const { stackName, operation, verdict, duration, parent, changes } = stack;
  const hasNewProblem = result.diagnosis.some(
    (one) => one.stackName === stackName && one.severity !== 'note' && one.introduced !== false,
  );
  if (hasNewProblem) return 'covered';
  if (operation === 'UPDATE' && (parent === null ? duration === null : changes === 0))
    return 'unchanged';
  // The update of a stack that refuses updates for now was simulated nevertheless.
  if (operation === null && findRecordedStatus(result, stackName).status === 'checked')
    return 'covered';
  const isComplete = verdict === 'stable' || stack.status === `${operation}_COMPLETE`;
  return isComplete && (operation === 'UPDATE' || status === 'added') ? 'covered' : 'blocked';
}
