// Finds the template of a nested stack among the project's files.

import { posix } from 'node:path';
import {
  getAtPath,
  getMember,
  isObject,
  type JsonValue,
  UserError,
} from '../../../base/common/index.ts';
import { listNestedCandidates, parseTemplate, type Template } from '../../template/index.ts';
import { toListedPath } from '../deploy/named-files.ts';
import { isInstalled } from '../installed-templates.ts';
import type { ProjectFiles } from '../model.ts';
import type { InterfaceContext } from './stack-interface.ts';

const LOCATIONS: ReadonlyMap<JsonValue | undefined, string> = new Map([
  ['AWS::CloudFormation::Stack', 'TemplateURL'],
  ['AWS::Serverless::Application', 'Location'],
]);

/** A location means the file at that relative path, or else the only one that `deploy` would match. */
export function createNestedOpener(files: ProjectFiles): InterfaceContext['openNested'] {
  const templates = new Map<string, Template | undefined>();
  return (parent, resource) => {
    const key = LOCATIONS.get(getMember(resource, 'Type'));
    const location = key && getEnding(getAtPath(resource, ['Properties', key]));
    if (!location) return undefined;
    const relative = toListedPath(posix.join(posix.dirname(parent.file), location), files);
    const others = files.paths.filter(
      (path) =>
        path !== parent.file &&
        (/\.(ya?ml|json|template)$/.test(path) || location.endsWith(posix.basename(path))),
    );
    const [path, rival] =
      isInstalled(relative) || others.includes(relative)
        ? [relative]
        : listNestedCandidates([location.replaceAll('}', '}/')], others, parent.file);
    if (path === undefined || rival !== undefined) return undefined;
    if (!templates.has(path)) templates.set(path, readTemplate(files, path));
    return templates.get(path);
  };
}

function getEnding(value: JsonValue | undefined): string | undefined {
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return getEnding(value.at(-1));
  return isObject(value) ? getEnding([value['Fn::Sub']].flat()[0] ?? value['Fn::Join']) : undefined;
}

/** Deploying the parent reports a template that cannot be parsed. */
function readTemplate(files: ProjectFiles, path: string): Template | undefined {
  try {
    return parseTemplate(files.read(path) ?? '', path);
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}
