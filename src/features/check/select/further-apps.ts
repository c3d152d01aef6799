// Decides what the apps of a further environment add to a check.

import { isDeepStrictEqual } from 'node:util';
import type { StackGroup } from '../../../deploy/project/stack-groups.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { isSelectorName, type Project, type ProjectApp } from '../../../input/discovery/index.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import type { BaseRevision } from '../load/base-revision.ts';
import type { OpenedPart } from '../open/open-app.ts';
import { probeBaseApp } from '../open/open-base.ts';
import type { PartialResult } from '../open/unchecked.ts';

/** Omits the apps that the first environment has with the same inputs. */
export function listFurtherApps(
  project: Project,
  first: Project,
  groups: readonly StackGroup[],
): readonly ProjectApp[] {
  const listInputs = (app: ProjectApp, { account, region, scenario, images }: Project) => [
    { ...app, commands: app.commands?.[0] },
    [account, region, scenario, images],
  ];
  // A selector that only a run revealed gets the name of the environment.
  const settled = first.apps.filter(
    (app) =>
      app.selector ||
      !groups.some(
        (one) => one.app === app && one.supplied?.values.some(({ name }) => isSelectorName(name)),
      ),
  );
  return project.apps.filter(
    (app) =>
      app.stage ||
      !settled.some((one) => isDeepStrictEqual(listInputs(one, first), listInputs(app, project))),
  );
}

/** Omits an app that fails in the base too, and the existing assembly of any app that fails. */
export async function omitFailedApps(
  opened: OpenedPart,
  base: BaseRevision | undefined,
  request: CheckRequest,
  scenario: Scenario | undefined,
): Promise<OpenedPart> {
  const failed = opened.unchecked.filter(isUnsynthesized).flatMap(({ app }) => app ?? []);
  const old = new Set<ProjectApp | undefined>();
  if (base && (request.onlyNew || !request.allEnvironments)) {
    for (const app of failed) {
      const earlier = await probeBaseApp(base, app, request, scenario, true);
      if (earlier?.unchecked.some(isUnsynthesized)) old.add(app);
    }
  }
  return {
    ...opened,
    groups: opened.groups.filter(({ app }) => !(app && failed.includes(app))),
    unchecked: opened.unchecked.filter(({ app }) => !old.has(app)),
  };
}

/** Says why `omitFailedApps` left an app out, if it did. */
export function describeOmission(all: OpenedPart, kept: OpenedPart): string | undefined {
  const omitted = all.unchecked.filter((one) => !kept.unchecked.includes(one));
  if (omitted.length === 0) return undefined;
  return omitted.some(({ access }) => access?.isCause)
    ? 'its CDK app needs AWS credentials, which it gets with --allow-app-credentials'
    : 'its CDK app cannot be synthesized, as in the base';
}

function isUnsynthesized({ result }: PartialResult): boolean {
  return result.diagnosis.some(({ code }) => code === 'APP-NOT-SYNTHESIZED');
}
