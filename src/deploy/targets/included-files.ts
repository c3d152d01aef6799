import {
  decodeText,
  isObject,
  type JsonObject,
  reportInput,
  UserError,
} from '../../base/common/index.ts';
import { existsSync, join, readFileSync, relative, requireInside } from '../../base/host/index.ts';
import type { EnclosingStack, IncludedFile, Substitutions } from '../../input/language/index.ts';
import { listClosestFiles } from '../../input/template/index.ts';
import type { StackSettings } from '../../runtime/world/index.ts';

/** Sources of the files that a template refers to. */
export interface TemplateFiles {
  /** Replacements in the values of every template of the stack. */
  readonly substitutions?: Substitutions;
  /** Set for a nested stack. */
  readonly enclosing?: readonly EnclosingStack[];
  /** The template's directory, relative to the working directory. */
  readonly folder: string;
  /** Files that the assembly would upload. */
  readonly assets: NonNullable<StackSettings['assets']>;
  /** The scenario's `world`, for `artifacts` and `buckets`. */
  readonly world: JsonObject;
  /** The project's other templates, which a TemplateURL or an included location may stand for. */
  readonly projectTemplates?: StackSettings['projectTemplates'];
  /** Whether `--invent` allows using one of them. */
  readonly invents?: true;
  /** Replacement text for nested templates while a fix is tried, by file. */
  readonly changed?: StackSettings['changedTemplates'];
  /** Reads an object of the account. If it is set, no other source is used. */
  readonly readObject?: (bucket: string, key: string) => string | undefined;
}

/**
 * Resolves an AWS::Include location to an S3 object of the scenario or assembly, or to a relative
 * path, as `aws cloudformation package` does.
 *
 * @throws UserError `InvalidScenario` if the file cannot be read
 */
export function readIncludedFile(location: string, files: TemplateFiles): IncludedFile {
  const [, bucket, key] = /^s3:\/\/([^/]+)\/(.+)$/.exec(location) ?? [];
  if (bucket !== undefined && key !== undefined) return readS3Object(bucket, key, files);
  if (files.readObject !== undefined) return 'no-address';
  const file = join(files.folder, location);
  const isPath = location !== '' && !/^[a-z0-9]+:/i.test(location);
  if (isPath) reportInput(file);
  return isPath && existsSync(file) ? read(file) : 'no-address';
}

/** A list in the scenario is exhaustive. Without one, the object may or may not exist. */
function readS3Object(bucket: string, key: string, files: TemplateFiles): IncludedFile {
  const { assets, world, readObject } = files;
  if (readObject !== undefined) {
    const text = readObject(bucket, key);
    return text === undefined ? 'no-object' : { text, file: `s3://${bucket}/${key}` };
  }
  const artifacts = isObject(world['artifacts']) ? world['artifacts'] : undefined;
  const file = artifacts?.[`s3://${bucket}/${key}`] ?? assets[key]?.path;
  if (typeof file === 'string') return read(file);
  const { buckets } = world;
  const isUsed = Object.keys(artifacts ?? {}).some((url) => url.startsWith(`s3://${bucket}/`));
  if (Array.isArray(buckets) && !buckets.includes(bucket) && !isUsed) return 'no-bucket';
  return artifacts === undefined ? assumeProjectFile(key, files) : 'no-object';
}

/** With `--invent`, an unknown object is the project's file that fits its key, if only one does. */
function assumeProjectFile(
  key: string,
  { invents, projectTemplates = [] }: TemplateFiles,
): IncludedFile {
  const [file, ...others] = invents ? listClosestFiles([key], projectTemplates) : [];
  return file === undefined || others.length > 0 ? 'unknown' : { ...read(file), isAssumed: true };
}

function read(path: string): Exclude<IncludedFile, string> {
  reportInput(path);
  requireInside(path);
  const shown = relative('.', path);
  const file = shown.startsWith('..') ? path : shown;
  try {
    return { text: decodeText(readFileSync(path)), file };
  } catch (cause) {
    throw new UserError('InvalidScenario', `Cannot read included file ${file}`, {
      hint: 'Correct its path under world.artifacts in the scenario.',
      cause,
    });
  }
}
