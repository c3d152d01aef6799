import { posix } from 'node:path';
import { getProgramCatalog } from './catalog.ts';
import type { ProgramPresence } from './profile.ts';
import { type ShellScript, toProgramName, UNKNOWN } from './shell.ts';

/** The programs of a build stage, as its instructions change them. */
export interface StagePrograms {
  programs: ProgramPresence;
  /** The programs of each `apk add --virtual` group. */
  readonly groups: Map<string, readonly string[]>;
}

const PACKAGE_MANAGER = /^(apk|apt|apt-get|yum|dnf|microdnf|tdnf)$/;
const BINARY_DIRECTORY = /^\/((usr\/(local\/)?)?(s?bin\/)?)$/;

/** Programs that were known to be missing become unknown, or only `unlikely`. */
export function weakenAbsence(
  stage: StagePrograms,
  to: 'unknown' | 'unlikely',
  applies: (name: string) => boolean = () => true,
): void {
  const entries = Object.entries(stage.programs).flatMap(([name, presence]) => {
    if (presence === true || !applies(name)) return [[name, presence] as const];
    return to === 'unknown' ? [] : [[name, to] as const];
  });
  stage.programs = Object.fromEntries(entries);
}

/** Applies a `RUN` instruction. Returns false if it runs something that could change anything. */
export function applyRun(stage: StagePrograms, { commands }: ShellScript): boolean {
  const { buildTools, utilities } = getProgramCatalog();
  let isUnderstood = true;
  for (const { words } of commands) {
    const [path, ...args] = words[0] === 'sudo' ? words.slice(1) : words;
    const program = toProgramName(path);
    const runsFile = /^(node|python|php)$/.test(program) && /\.(c?js|py|php)$/.test(args[0] ?? '');
    if (PACKAGE_MANAGER.test(program)) applyPackageCommand(stage, args);
    else if (buildTools.includes(program) || utilities.includes(program)) {
      const names = args.map((arg) => toProgramName(arg));
      weakenAbsence(stage, 'unknown', (name) => names.includes(name) || names.includes('busybox'));
      const writesBinaries = /^(cp|mv|ln)$/.test(program) && isBinaryDirectory(args.at(-1) ?? '');
      if (runsFile || writesBinaries) weakenAbsence(stage, 'unlikely');
    } else {
      weakenAbsence(stage, 'unknown');
      isUnderstood = false;
    }
  }
  return isUnderstood;
}

function applyPackageCommand(stage: StagePrograms, args: readonly string[]): void {
  const { packages: aliases, plainPackages } = getProgramCatalog();
  const verb = args.findIndex((arg) =>
    /^(add|(group|re|local)?install|build-dep|swap|del|remove|purge|erase)$/.test(arg),
  );
  if (verb < 0) return;
  const group = /(?:--virtual[ =]|-t )(\S+)/.exec(args.join(' '))?.[1];
  const packages = args
    .slice(verb + 1)
    .filter((arg) => !arg.startsWith('-') && arg !== group)
    .map((arg) => arg.replace(/[=~<>@:].*|-\d[\d.].*/, ''));
  const names = packages.flatMap((name) =>
    Object.hasOwn(aliases, name) ? (aliases[name] ?? []) : (stage.groups.get(name) ?? name),
  );
  const set = (list: readonly string[], presence: true | 'unlikely') => {
    const tracked = list.filter((name) => /^(bash|curl|wget|nc|pgrep|ps)$/.test(name));
    stage.programs = {
      ...stage.programs,
      ...Object.fromEntries(tracked.map((name) => [name, presence])),
    };
  };
  if (/^(del|remove|purge|erase)$/.test(args[verb] ?? '')) {
    // BusyBox still provides the other programs after their packages are removed.
    const removed =
      args[verb] === 'del' ? names.filter((name) => /^(curl|bash)$/.test(name)) : names;
    return set(removed, 'unlikely');
  }
  const added = names.filter((name) => stage.programs[name] !== true);
  if (group !== undefined) stage.groups.set(group, added);
  else
    for (const [name, members] of stage.groups) {
      stage.groups.set(
        name,
        members.filter((member) => !names.includes(member)),
      );
    }
  const isOpaque =
    packages.length === 0 || packages.some((name) => /[\uFFFD/*]|^busybox/.test(name));
  const isPlain = packages.every((name) => new RegExp(`^(${plainPackages})$`).test(name));
  // A package can depend on others.
  weakenAbsence(
    stage,
    isOpaque ? 'unknown' : 'unlikely',
    (name) => !isPlain || !/^(curl|wget)$/.test(name),
  );
  set(names, true);
}

function isBinaryDirectory(path: string): boolean {
  return BINARY_DIRECTORY.test(posix.join(path, '/'));
}

/** Applies a `COPY` or `ADD` instruction, whose destination is absolute. */
export function applyCopy(
  stage: StagePrograms,
  sources: readonly string[],
  destination: string,
): void {
  const names = [...sources, destination].map((path) => posix.basename(path));
  weakenAbsence(stage, 'unknown', (name) => names.includes(name) || names.includes('busybox'));
  if (!isBinaryDirectory(destination) && !destination.includes(UNKNOWN)) return;
  for (const source of sources) {
    const name = posix.basename(source);
    const isTree =
      /\/$|[*\uFFFD]$|\.t(ar|gz)\b/.test(source) || /^(s?bin|usr|local|root(fs)?)$/.test(name);
    if (isTree && source !== './') weakenAbsence(stage, 'unknown');
    // A name without an extension can be a directory.
    else if (!/\w[*]?\.\w+$/.test(name)) weakenAbsence(stage, 'unlikely');
  }
}
