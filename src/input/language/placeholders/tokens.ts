import {
  isImageReference,
  isObject,
  type JsonObject,
  type JsonValue,
  listPipelineTokens,
  type Path,
  replacePipelineTokens,
  suggestName,
} from '../../../base/common/index.ts';
import { descend } from '../linked-path.ts';
import { findToken } from '../parameters/no-echo.ts';
import { toParameterReferences } from '../parameters/references.ts';
import { isDeferred, type Scope } from '../scope.ts';
import { createTokenPlaceholder } from './generate.ts';
import { fillImageGaps, GAP, isImageProperty, markTokens } from './images.ts';

interface TokenOwner {
  readonly logicalId: string;
  readonly type: string;
}

const NAME_PROPERTY = /(Name|Identifier|^Family|^Cluster|^awslogs-group)$/;
/** Inside a name, a bare word is just text, and `${Stage}` or `{Stage}` more likely lacks Fn::Sub. */
const NAME_TOKEN = /^([<%@#_]|\$\(|\$?\{\{|[${][^a-z]*$)/;

/** Replaces, in evaluated properties, the tokens that a pipeline would replace before it deploys. */
export function replaceTokens(owner: TokenOwner, properties: JsonObject, scope: Scope): JsonObject {
  const { invent, substitutions, onChoice, deployed } = scope.inputs;
  // Other properties keep their tokens until one of them causes a failure.
  const checksAll = invent && (onChoice ?? substitutions?.choices ?? deployed) !== undefined;
  const checksImages = (invent || substitutions?.images) && /::(ECS|AppRunner)::/.test(owner.type);
  if (!checksAll && !checksImages) return properties;
  const visit = (value: JsonValue, property: Path): JsonValue => {
    if (typeof value === 'string') {
      if (findToken(value) !== undefined || value.includes('{{resolve:')) return value;
      if (isImageProperty(owner.type, property)) return replaceImage(value, owner, property, scope);
      if (!checksAll || lacksSub(value, scope)) return value;
      const path = ['Resources', owner.logicalId, 'Properties', ...property];
      if (isWholeToken(value)) return createTokenPlaceholder(value, path, scope);
      if (!NAME_PROPERTY.test(String(property.at(-1)))) return value;
      return replacePipelineTokens(value, (token) =>
        NAME_TOKEN.test(token) ? createTokenPlaceholder(token, path, scope, true) : token,
      );
    }
    if (Array.isArray(value))
      return keepDeferred(
        value,
        value.map((item, index) => visit(item, [...property, index])),
      );
    return isObject(value) ? visitMembers(value, property) : value;
  };
  const visitMembers = (value: JsonObject, property: Path): JsonObject => {
    if (Object.keys(value).some((key) => key === 'Ref' || key.startsWith('Fn::'))) return value;
    const members = Object.entries(value).map(([key, item]) => [
      key,
      visit(item, [...property, key]),
    ]);
    return keepDeferred(value, Object.fromEntries(members));
  };
  const keepDeferred = <T extends object>(original: JsonValue, copy: T): T => {
    if (isDeferred(original, scope)) scope.late.add(copy);
    return copy;
  };
  return visitMembers(properties, []);
}

/** An IAM policy variable, such as `${aws:username}`, is resolved by AWS. */
function isWholeToken(text: string): boolean {
  return listPipelineTokens(text)[0] === text && !/^\$\{[a-z\d]+:[a-z]/i.test(text);
}

/** A variable in the style of a logical ID, and long enough not to resemble one by chance. */
const LOGICAL_VARIABLE = /^\$\{[A-Z](?=.*[a-z])[A-Za-z\d]{5,}\}$/;

/** A token that names a parameter or a resource, or misspells a parameter, lacks a function. */
function lacksSub(text: string, { sections }: Scope): boolean {
  return listPipelineTokens(text).some((token) => {
    const name = /^(?:\$?\{|\$)([\w:]+)/.exec(token)?.[1] ?? token;
    if (LOGICAL_VARIABLE.test(token) && suggestName(name, [...sections.parameters.keys()]))
      return true;
    return (
      name.startsWith('AWS::') || sections.parameters.has(name) || sections.resources.has(name)
    );
  });
}

function replaceImage(written: string, owner: TokenOwner, property: Path, scope: Scope): string {
  const { inputs, report } = scope;
  const given = new Map(Object.entries(inputs.substitutions?.images ?? {}));
  const image =
    given.get(written) ?? replacePipelineTokens(written, (token) => given.get(token) ?? token);
  if (image !== written)
    report.assumptions.push(`Image ${written} is replaced with ${image} (--image)`);
  if (!inputs.invent || given.has(written) || lacksSub(image, scope)) return image;
  const marked = markGaps(image, () => hasEmptyDefault(owner, property, scope), scope);
  if (marked === image) return image;
  const name = image === '' ? `of ${owner.logicalId}` : image;
  const value = fillImageGaps(marked, image === '' ? owner.logicalId : image, inputs);
  if (value === undefined) return image;
  const at = descend(undefined, 'Resources', owner.logicalId, 'Properties', ...property);
  report.otherUses.push({ input: 'image', name, at });
  if (!report.inventions.some((entry) => entry.kind === 'image' && entry.name === name))
    report.inventions.push({ kind: 'image', name, value });
  return value;
}

/** Marks tokens and, if they make the reference invalid, generated values and empty defaults. */
function markGaps(image: string, mayBeEmpty: () => boolean, { inputs, report }: Scope): string {
  if (isImageReference(image)) return markTokens(image);
  const generated = [...(inputs.invented ?? []), ...report.inventions.map(({ value }) => value)];
  const unsuitable = generated.filter((value) => /[^a-z\d.-]/.test(value) && value.length > 1);
  const marked = markTokens(
    unsuitable
      .toSorted((a, b) => b.length - a.length)
      .reduce((text, value) => text.replaceAll(value, GAP), image),
  );
  return mayBeEmpty() ? marked.replace(/(?<=^|[/:@])(?=$|[/:@])/g, GAP) : marked;
}

function hasEmptyDefault({ logicalId }: TokenOwner, property: Path, scope: Scope): boolean {
  const path = ['Properties', ...property].join('/');
  return toParameterReferences(scope.report.parameterUses).some(
    (use) =>
      use.logicalId === logicalId &&
      use.path.join('/') === path &&
      scope.sections.parameters.get(use.parameter)?.defaultValue === '' &&
      !Object.hasOwn(scope.inputs.parameters, use.parameter),
  );
}
