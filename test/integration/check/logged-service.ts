// A sound service that needs its execution role and a route, and the edits that break it.

import { buildProject, CASES, TEMPLATE } from '../finding-samples/cases.ts';

export type Template = ReturnType<typeof JSON.parse>;
export type Edit = (template: Template) => unknown;

export const GATE = ['check', '--base', 'HEAD', '--only-new'];

export function writeService(...edits: readonly (Edit | undefined)[]): string {
  const template = JSON.parse(buildProject(CASES['TASK-LACKS'] ?? {}, 'corrected')[TEMPLATE] ?? '');
  for (const edit of edits) edit?.(template);
  return JSON.stringify(template, null, 2);
}

export const add =
  (section: string, members: object): Edit =>
  (template) =>
    Object.assign(template, { [section]: { ...template[section], ...members } });
export const set =
  (logicalId: string, properties: object): Edit =>
  ({ Resources }) =>
    Object.assign(Resources[logicalId].Properties, properties);
export const setContainer =
  (properties: object): Edit =>
  ({ Resources }) =>
    Object.assign(Resources.Task.Properties.ContainerDefinitions[0], properties);

/** A harmless edit that replaces the tasks. */
export const RESTART = setContainer({ DockerLabels: { team: 'shop' } });
export const NO_POLICY = set('ExecutionRole', { ManagedPolicyArns: [] });
