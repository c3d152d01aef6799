// Finds the stacks that read a changed file. The checklist says whether they were checked.

import { posix } from 'node:path';
import { CONFIG_FILES } from '../../../base/common/index.ts';
import { resolve } from '../../../base/host/index.ts';
import { expandTarget } from '../../../deploy/targets/expand-target.ts';
import { readsFiles } from '../../../deploy/targets/nested-template.ts';
import type { ChangedInput } from '../../../input/discovery/index.ts';
import { viewStack, walkStack } from '../../../input/language/index.ts';
import type { ResultDocument, StackResult } from '../../../output/result/index.ts';
import { findRootStack } from '../../../output/result/index.ts';
import { listNestedPath } from '../../stacks/index.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';
import type { CheckedService } from '../simulate/starts/checked-service.ts';

/** A stack that has a changed file among its inputs. */
export type ChangeReader =
  /** `onlyAffected` left the stack out. */
  | { readonly kind: 'omitted' }
  | {
      /** A `task` has read the file itself, so its stack need not change. */
      readonly kind: 'stack' | 'task';
      readonly stack: StackResult;
      readonly result: ResultDocument;
    };

type CheckedStack = Pick<StackResult, 'stackName'> & Partial<Pick<StackResult, 'resources'>>;

export function listReaders(
  change: ChangedInput,
  checks: readonly CheckedEnvironment[],
): readonly ChangeReader[] {
  return checks.flatMap((check) => {
    const reads = (stack: CheckedStack, app: { readonly directory: string } | undefined) =>
      app ? feedsApp(change, app.directory) : feeds(change, stack, check);
    const file = resolve(check.project.directory, change.path);
    const registering = check.groups
      .flatMap(({ stacks }) => stacks)
      .filter((stack) => stack.pipelineDefinitions?.some((one) => resolve(one.file) === file));
    const simulated = check.parts.flatMap(({ result, app, services = [] }) =>
      result.stacks.flatMap((stack): ChangeReader | [] => {
        const isRead = reads(stack, app);
        const started = services.filter((one) => hasRun(one, stack));
        const isTried =
          registering.some(({ stackName }) => stackName === stack.stackName) ||
          (change.kind === 'dockerfile' && isRead && started.length > 0) ||
          (change.kind === 'script' && started.some((one) => isInHealthyImage(file, one)));
        if (isTried) return { kind: 'task', stack, result };
        return isRead ? { kind: 'stack', stack, result } : [];
      }),
    );
    if (simulated.length === 0 && change.kind === 'template')
      simulated.push(...listNestedReaders(file, check));
    const isOmitted = check.groups.some(({ stacks, app }) =>
      stacks.some((stack) => check.unaffected.includes(stack) && reads(stack, app)),
    );
    return isOmitted ? [...simulated, { kind: 'omitted' } as const] : simulated;
  });
}

/** The result of a nested stack has no resources if only its outputs changed. */
function listNestedReaders(file: string, { parts }: CheckedEnvironment): readonly ChangeReader[] {
  return parts.flatMap(({ group, app, result }) =>
    (app ? [] : (group?.stacks ?? [])).flatMap((target) => {
      const root = result.stacks.find(({ stackName }) => stackName === target.stackName);
      if (root === undefined || !readsFiles(target.template.text)) return [];
      return walkStack(viewStack(expandTarget(target)))
        .filter(({ written }) => resolve(written.file) === file)
        .flatMap(({ path }): ChangeReader | [] => {
          const stack = result.stacks.find(
            (one) =>
              findRootStack(one, result.stacks) === root &&
              listNestedPath(one.stackName, result.stacks).join() === path.join(),
          );
          return stack?.verdict === 'stable' ? { kind: 'stack', stack, result } : [];
        });
    }),
  );
}

/** A script that looks like one of the pipeline can be the entry point of an image. */
function isInHealthyImage(file: string, { tried }: CheckedService): boolean {
  return (
    tried?.judgment.kind === 'healthy' &&
    tried.affected.containers.some(({ change }) =>
      change?.files.some((one) => resolve(one.file) === file),
    )
  );
}

function hasRun({ service, tried }: CheckedService, { stackName }: StackResult): boolean {
  return service.stackName === stackName && !!tried && tried.start.outcome !== 'not-started';
}

export function isSimulated(template: string, checks: readonly CheckedEnvironment[]): boolean {
  return checks.some((check) =>
    [...check.unaffected, ...check.parts.flatMap(({ result }) => result.stacks)].some((stack) =>
      runs(stack, template, check),
    ),
  );
}

function runs(stack: CheckedStack, template: string, { project }: CheckedEnvironment): boolean {
  const file = resolve(project.directory, template);
  return (
    project.stacks.some((one) => one.name === stack.stackName && one.template === template) ||
    (stack.resources ?? []).some(({ source }) => source && resolve(source.file) === file)
  );
}

function feeds(
  { path, kind, uses }: ChangedInput,
  stack: CheckedStack,
  check: CheckedEnvironment,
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
      ({ settings }) =>
        settings?.template === own.template &&
        (sources.includes(settings.source) || settings.stackName === own.name),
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
