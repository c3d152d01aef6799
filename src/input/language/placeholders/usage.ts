import {
  getAtPath,
  isObject,
  type JsonValue,
  type Path,
  toArray,
} from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { isForEachKey } from '../intrinsics/functions.ts';
import { parseListIndex } from '../intrinsics/pure-functions.ts';

/** An Fn::Split, and the index that Fn::Select reads from its result. */
export interface Selection {
  readonly delimiter: string;
  readonly index: number;
}

/** How a template uses a placeholder, and the resulting requirements. */
export interface PlaceholderUsage {
  /** Name of the parameter, export, output or SSM parameter. */
  readonly name: string;
  /** The property that receives the entire value, such as `Subnets` or `Cpu`. */
  readonly property?: string;
  /** Type of the resource that has the property. */
  readonly type?: string;
  /** For each use that takes the value apart, its selections from the innermost outward. */
  readonly selections: readonly (readonly Selection[])[];
  /** The minimum list length, or the minimum value of a count. */
  readonly items: number;
  /** The valid keys, if the value selects from a mapping. */
  readonly keys: readonly string[];
}

/** Property names that do not indicate a format. */
const GENERIC_NAMES: ReadonlySet<string | number> = new Set(['Value', 'Values', 'Default']);

/** Pseudo property names for the arguments of Fn::Cidr. */
const CIDR_ARGUMENTS: readonly string[] = ['CidrNetwork', 'CidrCount', 'CidrHostBits'];

export function inferUsage(template: Template, name: string, path: Path): PlaceholderUsage {
  let usage: PlaceholderUsage = { name, selections: [], items: 0, keys: [] };
  for (let index = path.length - 1; index >= 2; index -= 1) {
    const step = path[index];
    // Items of a loop's collection (its second argument) become part of logical IDs.
    if (step === 1 && isForEachKey(String(path[index - 1])))
      return assignProperty(usage, 'Fn::ForEach');
    if (step === undefined || typeof step === 'number') continue;
    const args = (): JsonValue[] => toArray(getAtPath(template.body, path.slice(0, index + 1)));
    switch (step) {
      case 'Ref':
      case 'Fn::GetAtt':
      case 'Fn::GetStackOutput':
      case 'Fn::If':
      case 'Fn::ImportValue':
        break;
      case 'DeletionPolicy':
      case 'UpdateReplacePolicy':
        return { ...usage, keys: ['Delete'] };
      case 'Fn::Split': {
        const [steps = []] = usage.selections;
        usage = { ...usage, selections: [[...steps, { delimiter: String(args()[0]), index: 0 }]] };
        break;
      }
      case 'Fn::Sub':
        if (getAtPath(template.body, path.slice(0, index + 1)) !== `\${${name}}`) return usage;
        break;
      case 'Fn::Select':
        if (path[index + 1] === 0) return assignProperty(usage, 'Fn::Select');
        usage = requireIndex(usage, parseListIndex(args()[0] ?? null) ?? 0);
        break;
      case 'Fn::FindInMap':
        return { ...usage, keys: getMappingKeys(template, args(), Number(path[index + 1])) };
      case 'Fn::Cidr':
        return assignProperty(
          { ...usage, items: countRequiredBlocks(template, path.slice(0, index)) },
          CIDR_ARGUMENTS[Number(path[index + 1])],
        );
      default:
        if (step.startsWith('Fn::') || GENERIC_NAMES.has(step) || index < 3) return usage;
        return assignProperty({ ...usage, ...getResourceType(template, path) }, step);
    }
  }
  return usage;
}

/**
 * Combines the first known property with the strictest requirements. Use in a VPC takes precedence,
 * because its CIDR block size is restricted.
 */
export function mergeUsages(name: string, usages: readonly PlaceholderUsage[]): PlaceholderUsage {
  const vpcUsage = usages.find(
    ({ type, property }) =>
      property === 'CidrBlock' && /^AWS::EC2::VPC(CidrBlock)?$/.test(type ?? ''),
  );
  const primary = vpcUsage ?? usages.find(({ property }) => property !== undefined);
  return {
    ...primary,
    name,
    selections: usages.flatMap(({ selections }) => selections),
    items: Math.max(0, ...usages.map(({ items }) => items)),
    keys: usages.find(({ keys }) => keys.length > 0)?.keys ?? [],
  };
}

function assignProperty(usage: PlaceholderUsage, property: string | undefined): PlaceholderUsage {
  return property === undefined ? usage : { ...usage, property };
}

/** Ensures that an Fn::Select index exists in the split string or list. */
function requireIndex(usage: PlaceholderUsage, index: number): PlaceholderUsage {
  const [steps = []] = usage.selections;
  const last = steps.at(-1);
  if (last === undefined) return { ...usage, items: index + 1 };
  return { ...usage, selections: [steps.with(-1, { ...last, index })] };
}

/** Lists the paths at which the resources and outputs repeat the function call at `at`. */
export function listRepeatedCalls({ body }: Template, at: Path): readonly Path[] {
  const call = JSON.stringify(getAtPath(body, at));
  const visit = (value: JsonValue | undefined, path: Path): readonly Path[] => {
    if (typeof value !== 'object' || value === null) return [];
    return Object.entries(value).flatMap(([key, item]) => {
      const next = [...path, Array.isArray(value) ? Number(key) : key];
      if (key !== at.at(-1)) return visit(item, next);
      return JSON.stringify(item) === call ? [next] : [];
    });
  };
  return ['Resources', 'Outputs'].flatMap((section) => visit(body[section], [section]));
}

/** Returns how many blocks Fn::Cidr must produce for an enclosing Fn::Select. */
function countRequiredBlocks(template: Template, path: Path): number {
  if (path.at(-1) !== 1 || path.at(-2) !== 'Fn::Select') return 0;
  const [index = null] = toArray(getAtPath(template.body, path.slice(0, -1)));
  return (parseListIndex(index) ?? 0) + 1;
}

function getResourceType(
  template: Template,
  [section, logicalId]: Path,
): { readonly type?: string } {
  if (section !== 'Resources') return {};
  const resource = getAtPath(template.body, ['Resources', String(logicalId)]);
  const type = isObject(resource) ? resource['Type'] : undefined;
  return typeof type === 'string' ? { type } : {};
}

/** Lists the first-level or second-level keys of a mapping. */
function getMappingKeys(template: Template, args: readonly JsonValue[], level: number): string[] {
  const mapping = getAtPath(template.body, ['Mappings', String(args[0])]);
  if (!isObject(mapping)) return [];
  if (level === 1) return Object.keys(mapping);
  const key = args[1];
  const entries = Object.entries(mapping).filter(
    ([name]) => typeof key !== 'string' || name === key,
  );
  return level === 2
    ? entries.flatMap(([, entry]) => (isObject(entry) ? Object.keys(entry) : []))
    : [];
}
