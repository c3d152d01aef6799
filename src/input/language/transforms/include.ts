import {
  isObject,
  type JsonObject,
  type JsonValue,
  UserError,
} from '../../../base/common/index.ts';
import { parseTemplate, type Template } from '../../template/index.ts';
import { toTemplateError, toUnsupportedError } from '../errors.ts';
import { parseIntrinsic } from '../intrinsics/functions.ts';
import { descend, flattenPath, type LinkedPath } from '../linked-path.ts';
import { INCLUDE, parseTransforms, type TransformDeclaration } from './declarations.ts';
import { createTransformError } from './failure.ts';
import { type NodeOrigin, type NodeOriginMap, replaceTemplateBody } from './origins.ts';
import {
  createStaticEvaluator,
  type StaticEvaluator,
  type TransformContext,
} from './static-evaluator.ts';

const FUNCTION = 'Fn::Transform';

interface IncludeState {
  readonly template: Template;
  readonly evaluator: StaticEvaluator;
  readonly origins: NodeOriginMap;
  readonly context: TransformContext;
}

export function callsTransform(value: JsonValue): boolean {
  if (Array.isArray(value)) return value.some(callsTransform);
  if (!isObject(value)) return false;
  return Object.hasOwn(value, FUNCTION) || Object.values(value).some(callsTransform);
}

/**
 * Expands `Fn::Transform` calls, innermost first (CloudFormation rules F36, F42). Included members
 * override siblings of the same name, as observed in a change set.
 *
 * @throws UserError (NotAvailable) for macros and for files whose content is unknown
 */
export function expandInlineIncludes(template: Template, context: TransformContext): Template {
  if (!callsTransform(template.body)) return template;
  const state = createState(template, context);
  const sections = Object.entries(template.body).map(([name, section]) => {
    const isSkipped = name === 'Parameters' || name === 'Transform';
    return [name, isSkipped ? section : expandValue(section, descend(undefined, name), state)];
  });
  return replaceTemplateBody(template, Object.fromEntries(sections), state.origins);
}

/** Expands an AWS::Include in the Transform section, merging sections that both files have. */
export function expandTopLevelInclude(
  template: Template,
  transform: TransformDeclaration,
  context: TransformContext,
): Template {
  const state = createState(template, context);
  const file = loadInclude(transform, state);
  const { origins } = state;
  const body = mergeMembers(template.body, file.body, { template: file, at: undefined }, origins);
  for (const [name, section] of Object.entries(file.body)) {
    const at = descend(undefined, name);
    if (name === 'Parameters') {
      const hint =
        'Parameters are resolved before files are included. Declare them in the main template.';
      throw toUnsupportedError(file, 'Parameters in an included file are not supported', at, hint);
    }
    const own = template.body[name];
    if (!isObject(own) || !isObject(section)) continue;
    body[name] = mergeMembers(own, section, { template: file, at }, origins);
  }
  return replaceTemplateBody(template, body, origins);
}

function createState(template: Template, context: TransformContext): IncludeState {
  const evaluator = createStaticEvaluator(template, new Map(), context);
  return { template, evaluator, context, origins: new WeakMap() };
}

function expandValue(value: JsonValue, at: LinkedPath, state: IncludeState): JsonValue {
  if (Array.isArray(value)) {
    return value.map((item, index) => expandValue(item, descend(at, index), state));
  }
  if (!isObject(value)) return value;
  const { [FUNCTION]: call, ...others } = value;
  const members = Object.entries(others).map(([key, member]) => [
    key,
    expandValue(member, descend(at, key), state),
  ]);
  let result: JsonObject = Object.fromEntries(members);
  if (call === undefined) return result;
  for (const transform of parseTransforms(state.template, call, descend(at, FUNCTION))) {
    const file = loadInclude(transform, state);
    const origin = { template: file, at: undefined };
    result = mergeMembers(result, file.body, origin, state.origins, 'added');
  }
  return result;
}

/** Merges two objects and records the origin of each added member. */
function mergeMembers(
  own: JsonObject,
  added: JsonObject,
  { template, at }: NodeOrigin,
  origins: NodeOriginMap,
  precedence: 'own' | 'added' = 'own',
): JsonObject {
  const memberOrigins = new Map(origins.get(own));
  const result = { ...own };
  for (const [key, member] of Object.entries(added)) {
    if (precedence === 'own' && Object.hasOwn(own, key)) continue;
    result[key] = member;
    memberOrigins.set(key, { template, at: descend(at, key) });
  }
  origins.set(result, memberOrigins);
  return result;
}

function loadInclude(
  transform: TransformDeclaration,
  { template, evaluator, context }: IncludeState,
): Template {
  const { name, parameters, at } = transform;
  if (name !== INCLUDE) {
    const message = `Transform ${name} can only be applied to an entire template`;
    throw toTemplateError(template, message, at, 'Move it to the Transform section.');
  }
  const childPath = descend(at, 'Parameters', 'Location');
  const location = evaluator.text(parameters['Location'] ?? null, childPath);
  const found = location === undefined ? 'no-address' : context.lookups.includedFile(location);
  if (typeof found === 'object') {
    if (found.isAssumed) {
      context.report.assumptions.push(
        `The included file ${found.file} is the one uploaded to ${location}`,
      );
    }
    return parseInclude(found, childPath, { template, context });
  }
  throw createNotFoundError(found, location ?? '', { template, at: childPath });
}

function createNotFoundError(
  reason: 'no-address' | 'no-bucket' | 'no-object' | 'unknown',
  location: string,
  origin: { readonly template: Template; readonly at: LinkedPath },
): UserError {
  const [bucket = '', ...key] = location.replace(/^s3:\/\//, '').split('/');
  const scenarioHint = `Map the location to a local file in the scenario, as in world.artifacts: {'${location}': file}.`;
  switch (reason) {
    case 'no-address': {
      const hint = 'Specify s3://bucket/key or a path relative to the template.';
      const message = 'The location parameter is not a valid S3 uri.';
      return createTransformError(INCLUDE, origin, message, hint);
    }
    case 'no-bucket':
      return createTransformError(
        INCLUDE,
        origin,
        `S3 bucket [${bucket}] does not exist.`,
        scenarioHint,
      );
    case 'no-object': {
      const message = `S3 key [${key.join('/')}] does not exist.`;
      return createTransformError(INCLUDE, origin, message, scenarioHint);
    }
    case 'unknown':
      return toUnsupportedError(
        origin.template,
        `The content of ${location} is unknown`,
        origin.at,
        scenarioHint,
      );
  }
}

const INVALID_CONTENT = "The specified S3 object's content should be valid Yaml/JSON";

function parseInclude(
  { text, file }: { readonly text: string; readonly file: string },
  at: LinkedPath,
  { template, context }: Pick<IncludeState, 'template' | 'context'>,
): Template {
  let parsed: Template;
  try {
    parsed = parseTemplate(text, file);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const { message, span } = error;
    const hint = `${file}: ${message}`;
    const failure = createTransformError(INCLUDE, { template, at }, INVALID_CONTENT, hint);
    throw new UserError('ValidationError', failure.message, { hint, span });
  }
  if (callsTransform(parsed.body)) {
    const hint = `${file} includes another file, but includes cannot be nested. Inline the inner file.`;
    throw createTransformError(INCLUDE, { template, at }, INVALID_CONTENT, hint);
  }
  if (hasShortForm(parsed)) {
    context.report.assumptions.push(
      `AWS::Include accepts the short forms in ${file} (AWS documents them as unsupported; use Ref: and Fn::Sub: instead of !Ref and !Sub)`,
    );
  }
  return parsed;
}

/** A function written in short form is located at its `!`. */
function hasShortForm({ body, format, locate }: Template): boolean {
  const isShort = (value: JsonValue, at: LinkedPath): boolean => {
    if (Array.isArray(value)) return value.some((item, index) => isShort(item, descend(at, index)));
    if (!isObject(value)) return false;
    const name = parseIntrinsic(value)?.name;
    if (name !== undefined) {
      const { lineText, column } = locate(flattenPath(descend(at, name)));
      if (lineText[column - 1] === '!') return true;
    }
    return Object.entries(value).some(([key, member]) => isShort(member, descend(at, key)));
  };
  return format === 'yaml' && isShort(body, undefined);
}
