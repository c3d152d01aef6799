/** Names and groups resources the way their author wrote them. */

interface NamedResource {
  readonly logicalId: string;
  readonly constructPath?: string | null | undefined;
}

export interface ResourceGroup<Resource> {
  /** A construct path or a resource type. */
  readonly name: string;
  readonly resources: readonly Resource[];
}

/** Up to this many resources are easier to read as a plain list. */
export const MAX_UNFOLDED_RESOURCES = 8;

/** Returns `Api/Service` for `Web/Api/Service/Service`, and the logical ID in a plain template. */
export function getResourceName(resource: NamedResource): string {
  return splitPath(resource).join('/') || resource.logicalId;
}

/** Returns the name of each resource of a CDK stack by logical ID. */
export function listConstructNames(
  resources: readonly NamedResource[],
): ReadonlyMap<string, string> {
  const constructs = resources.filter(({ constructPath }) => constructPath);
  return new Map(constructs.map((resource) => [resource.logicalId, getResourceName(resource)]));
}

/**
 * Returns a function that removes a stack's own path from the paths of its constructs in a text,
 * for use under the stack's heading. Other names that start like one are left alone.
 */
export function createPathShortener(
  stackName: string,
  paths: readonly (string | null | undefined)[],
): (text: string) => string {
  const prefixes = new Map<string, string>();
  for (const path of paths) {
    const steps = path?.split('/') ?? [];
    // The name of a stack in a stage joins the steps of its path.
    const depth =
      1 + steps.findIndex((_, at) => steps.slice(0, at + 1).join('-') === stackName) || 1;
    const child = steps[depth];
    if (child !== undefined) prefixes.set(steps.slice(0, depth + 1).join('/'), child);
  }
  if (prefixes.size === 0) return (text) => text;
  const choices = [...prefixes.keys()].map(RegExp.escape).join('|');
  const pattern = new RegExp(`(?<![\\w/:.'"-])(?:${choices})(?![\\w-]|\\.\\w)`, 'g');
  return (text) => text.replace(pattern, (prefix) => prefixes.get(prefix) ?? prefix);
}

/** Omits the last step if it only names the construct's own resource. */
export function omitResourceStep(path: string): string {
  const steps = path.split('/');
  const isOwn = steps.length > 1 && ['Resource', 'Default', steps.at(-2)].includes(steps.at(-1));
  return isOwn ? steps.slice(0, -1).join('/') : path;
}

/** Groups by the outermost construct that tells resources apart, or by type in a plain template. */
export function groupResources<Resource extends NamedResource & { readonly type: string }>(
  resources: readonly Resource[],
): readonly ResourceGroup<Resource>[] {
  const paths = resources.map(splitPath).filter((path) => path.length > 0);
  const [first = []] = paths;
  const depth = first.findIndex((step, index) => paths.some((path) => path[index] !== step));
  const groups = new Map<string, Resource[]>();
  for (const resource of resources) {
    const steps = splitPath(resource).slice(0, depth < 0 ? first.length : depth + 1);
    const name = steps.join('/') || resource.type;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [resource]);
    else group.push(resource);
  }
  return [...groups].map(([name, members]) => ({ name, resources: members }));
}

/** Omits the stack, and the last step if it only names the construct's own resource. */
function splitPath({ constructPath }: NamedResource): readonly string[] {
  const inStack = constructPath?.split('/').slice(1).join('/');
  return inStack ? omitResourceStep(inStack).split('/') : [];
}
