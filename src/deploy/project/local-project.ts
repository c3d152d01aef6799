import type { Project } from '../../input/discovery/index.ts';
import type { LocalProject } from '../targets/open-app.ts';
import { openTemplates } from './open-templates.ts';

/** Returns undefined if the configuration gives containers nothing beside their test values. */
export function toLocalProject(project: Project): LocalProject | undefined {
  if (project.local === undefined) return undefined;
  const { settings, providers, stacks } = project.local;
  return {
    settings,
    providers,
    hasOtherApps: project.apps.length > (project.stacks.length > 0 ? 0 : 1),
    async openStacks() {
      const { groups } = await openTemplates({ ...project, stacks }, {}, undefined);
      const opened = groups.flatMap((group) => group.stacks);
      return stacks.flatMap(({ name }) => opened.find((one) => one.stackName === name) ?? []);
    },
  };
}
