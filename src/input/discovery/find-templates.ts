import { posix } from 'node:path';
import {
  isContainerServiceType,
  isObject,
  NULL_LETTERS,
  type Path,
  UserError,
} from '../../base/common/index.ts';
import { mapInSteps, type Steps } from '../../base/host/index.ts';
import { viewTemplate } from '../language/index.ts';
import { SAVED_HEADER } from '../scenario/index.ts';
import { listNestedReferences, parseTemplate, type Template } from '../template/index.ts';
import { isAbsent } from './deploy/named-files.ts';
import type { ProjectFiles } from './model.ts';
import { readFileStart } from './read-file.ts';
import { isTestData } from './test-data.ts';
import { markUnread, readOrMark } from './unread.ts';

export interface FoundTemplate {
  readonly path: string;
  /** Undefined if the file is malformed. */
  readonly template: Template | undefined;
  /** Does not consider nested stacks. Also set if a fault hides what the template deploys. */
  readonly hasService: boolean;
  readonly hasTaskDefinition: boolean;
  /** Why the file is not something that the project deploys as it is. */
  readonly skipReason: string | undefined;
  /** Whether another tool generates a template from it. */
  readonly isSource?: boolean;
}

const RESOURCE_TYPE = /\bType["']?\s*:\s*["']?\w+::\w/;
const SERVICE_TYPE =
  /^[^#\n]*?\bType["']?\s*:\s*["']?AWS::(ECS::(Service|ExpressGatewayService|Daemon)|AppRunner::Service)\b/m;
export const NESTED_TYPE = /AWS::(CloudFormation::Stack|Serverless::Application)\b/;
const TOP_LEVEL_RESOURCES = /^["']?Resources["']?\s*:|^[ \t]*["']?AWSTemplateFormatVersion/m;
/** CodeDeploy's file also has `Resources` of the type `AWS::ECS::Service`. */
const APP_SPEC = /\bResources"?\s*:\s*(-|\[\s*\{)\s*"?TargetService\b/;
const APP_SPEC_TYPE = /\bTargetService\W+Type\W+AWS::ECS::Service\b/g;
const SYNTHESIZED = /AWS::CDK::Metadata|aws:cdk:path|\/cdk-bootstrap\//;
const SERVERLESS_VARIABLE = /\$\{(self:|opt:|sls:|file\()/;
const RAIN_DIRECTIVE = /^[^#\n]*!Rain::/m;
/** A statement or an unquoted expression of Jinja, Go templates, Handlebars or ERB. */
const ENGINE_SYNTAX = /(?:^|^[^#\n]*?[:-] )[ \t]*(\{%|\{#|<%|\{\{(?!resolve:))([^\n"'\\]*)/gm;
const ENGINE_EXTENSION = /\.(j2|jinja2?|erb)(\.|$)/i;

/**
 * Reads those of `paths` that are templates, or that define a container service in another way.
 *
 * @param deployed - those that count as templates, whatever they look like
 */
export function* findTemplates(
  files: ProjectFiles,
  paths: readonly string[],
  hasCdkApp: boolean,
  deployed: ReadonlySet<string> = new Set(),
): Steps<readonly FoundTemplate[]> {
  const read = yield* mapInSteps(paths, (path): FoundTemplate[] => {
    const text = readOrMark(files, path);
    if (isUndecodedTemplate(files, path))
      return [
        {
          path,
          template: undefined,
          hasService: true,
          hasTaskDefinition: false,
          skipReason: undefined,
        },
      ];
    const isDeployed = deployed.has(path) && !files.unread.has(path);
    if (!isDeployed && (!RESOURCE_TYPE.test(text) || isAppSpec(text, path))) return [];
    if (text.startsWith(SAVED_HEADER)) return []; // It quotes the deployed templates.
    const mentionsService =
      /::(ECS|AppRunner)::/.test(text) && SERVICE_TYPE.test(text.replace(APP_SPEC_TYPE, ''));
    const skip = (skipReason: string, isSource = false) => [
      {
        path,
        template: undefined,
        hasService: mentionsService,
        hasTaskDefinition: false,
        skipReason,
        isSource,
      },
    ];
    const isNamed = files.named?.includes(path) === true;
    if (!isNamed && hasCdkApp && SYNTHESIZED.test(text)) return skip('synthesized by the CDK');

    if (!isNamed && isTestData(path, files)) return skip('test data');
    const { template, error } = tryParse(text, path);
    const tool = isNamed ? undefined : findPreprocessor(path, text, template);
    if (tool !== undefined) return skip(`a source for ${tool}, not a finished template`, true);
    const isTemplate = template
      ? isObject(template.body['Resources'])
      : TOP_LEVEL_RESOURCES.test(text) || /^\s*\{[\s\S]*"Resources"\s*:/.test(text);
    if (!isTemplate && !deployed.has(path)) return skip('it has no top-level Resources section');
    if (error) {
      const reason = error.span ? `malformed at line ${error.span.line}` : 'it is malformed';
      markUnread(files, { path, reason });
    }
    const types = template
      ? viewTemplate(template)
          .listResources('all')
          .map(({ type }) => type)
      : [];
    // The text also reveals a service that is indented wrongly.
    const hasService =
      mentionsService ||
      types.some(isContainerServiceType) ||
      !isTemplate ||
      lacksChild(path, template, files);
    const hasTaskDefinition = types.includes('AWS::ECS::TaskDefinition');
    return [{ path, template, hasService, hasTaskDefinition, skipReason: undefined }];
  });
  const found = read.flat();
  const services = found.filter(({ hasService }) => hasService);
  const nestsService = (text = '') =>
    NESTED_TYPE.test(text) && services.some(({ path }) => text.includes(posix.basename(path)));
  return found.map((item) =>
    isMalformed(item) && nestsService(files.read(item.path)) ? { ...item, hasService: true } : item,
  );
}

/** Lists the nested templates that a parent names by a relative path, whether or not they exist. */
export function listLocalChildren(
  parent: string,
  template: Template | undefined,
): readonly { readonly location: string; readonly path: Path; readonly file: string }[] {
  return listNestedReferences(template?.body ?? {}).flatMap(({ location, path }) =>
    typeof location === 'string' && /^[\w.][\w./\\ -]*\.\w+$/.test(location)
      ? { location, path, file: posix.join(posix.dirname(parent), location) }
      : [],
  );
}

/** Whether the relative path of a nested template leads nowhere. */
function lacksChild(path: string, template: Template | undefined, files: ProjectFiles): boolean {
  return listLocalChildren(path, template).some(
    ({ file }) => !file.startsWith('../') && isAbsent(file, files),
  );
}

function isUndecodedTemplate(files: ProjectFiles, path: string): boolean {
  if (files.unread.get(path)?.reason !== NULL_LETTERS) return false;
  const start = readFileStart(files, path).replaceAll('\0', '');
  return RESOURCE_TYPE.test(start) || TOP_LEVEL_RESOURCES.test(start);
}

function isMalformed({ template, skipReason }: FoundTemplate): boolean {
  return template === undefined && skipReason === undefined;
}

/** A template can contain such a file, for example in a build spec. */
function isAppSpec(text: string, path: string): boolean {
  if (!APP_SPEC.test(text) || text.includes('AWSTemplateFormatVersion')) return false;
  return !isObject(tryParse(text, path).template?.body['Resources']);
}

/** The error is reported when the stack is checked. */
export function tryParse(text: string, path: string): { template?: Template; error?: UserError } {
  try {
    return { template: parseTemplate(text, path) };
  } catch (error) {
    if (error instanceof UserError) return { error };
    throw error;
  }
}

function findPreprocessor(path: string, text: string, template?: Template): string | undefined {
  if (SERVERLESS_VARIABLE.test(text) && SERVERLESS_VARIABLE.test(text.replace(/#.*/g, '')))
    return 'the Serverless Framework';
  if (text.includes('!Rain::') && RAIN_DIRECTIVE.test(text)) return 'Rain';
  if (/(^|\/)copilot\/.*\/(addons|overrides)\//.test(path)) return 'Copilot';
  if (ENGINE_EXTENSION.test(path)) return 'a template engine';
  if (!/\{[{%#]|<%/.test(text)) return undefined;
  // Scripts and documents inside a template may use the same syntax, but they stay strings.
  const strings = JSON.stringify(template?.body ?? '');
  const isSource = [...text.matchAll(ENGINE_SYNTAX)].some(
    ([, start, rest = '']) =>
      !strings.includes(`${start}${rest.split(/\s/, 2).join(' ').trimEnd()}`),
  );
  return isSource ? 'a template engine' : undefined;
}
