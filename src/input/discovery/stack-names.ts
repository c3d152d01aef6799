import { getStem, listFolders, listOwnWords } from './path-words.ts';

const STACK_NAME = /^[a-zA-Z][-a-zA-Z0-9]{0,127}$/;
/** Leaves half of the 32 characters of a load balancer's or target group's name to the template. */
const DERIVED_LENGTH_MAX = 16;
/** Names of capacity providers, SSM parameters and other resources cannot start with these. */
const RESERVED_START = /^(aws|amazon|ecs|fargate|ssm|internal$|sg$|\d)/;

/** Gives each template a unique stack name. Earlier templates and configured names come first. */
export function nameStacks(
  stacks: readonly { readonly path: string; readonly stackName?: string | undefined }[],
): readonly string[] {
  const taken = new Set<string>();
  const take = (name: string | undefined) => {
    if (name === undefined || !STACK_NAME.test(name) || taken.has(name)) return undefined;
    taken.add(name);
    return name;
  };
  const configured = stacks.map(({ stackName }) => take(stackName));
  return stacks.map(({ path }, index) => {
    const [own = []] = listCandidates(path);
    let name = configured[index];
    for (const derived of listDerivedNames(path)) name ??= take(derived);
    for (let count = 2; name === undefined; count++) {
      name = take(`${joinWords(own, DERIVED_LENGTH_MAX - `-${count}`.length)}-${count}`);
    }
    return name;
  });
}

/** Lists the names that a path suggests, the preferred one first. */
export function listDerivedNames(path: string): readonly string[] {
  return listCandidates(path).map((words) => joinWords(words, DERIVED_LENGTH_MAX));
}

function listCandidates(path: string): readonly (readonly string[])[] {
  const [own = [], ...folders] = [getStem(path), ...listFolders(path).toReversed()]
    .map(listOwnWords)
    .filter((words) => words.length > 0);
  return [own, ...folders.map((words) => [...words, ...own])];
}

/** Shortens each name that exceeds its room, and leaves the others as they are. */
export function fitStackNames(
  names: readonly string[],
  rooms: readonly number[],
): readonly string[] {
  const taken = new Set(names);
  return names.map((name, index) => {
    const room = rooms[index] ?? name.length;
    if (name.length <= room) return name;
    for (let count = 1; ; count++) {
      const suffix = count > 1 ? `-${count}` : '';
      if (suffix.length >= room) return name;
      const short = joinWords(name.split('-'), room - suffix.length) + suffix;
      if (taken.has(short)) continue;
      taken.add(short);
      return short;
    }
  });
}

function joinWords(words: readonly string[], lengthMax: number): string {
  const start = words.findIndex((word) => !RESERVED_START.test(word));
  const name = (start < 0 ? ['app', ...words] : words.slice(start)).join('-');
  if (name.length <= lengthMax) return name;
  const end = name.lastIndexOf('-', lengthMax);
  return name.slice(0, end > 0 ? end : lengthMax);
}
