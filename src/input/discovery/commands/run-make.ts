import {
  assignForTarget,
  expandMake,
  loadMakefile,
  lookUp,
  type Makefile,
  type Rule,
  withVariables,
} from './makefile.ts';
import { runScript } from './run-shell.ts';
import {
  callOnce,
  exportVariables,
  findDirectory,
  findFile,
  type Shell,
  spawnShell,
  spend,
} from './shell-state.ts';
import { isKnown } from './values.ts';

/** Make passes the variables of its command line on to the Make processes that it starts. */
const OVERRIDES = new WeakMap<Shell['channels'], ReadonlyMap<string, string>>();

/** Follows `make` with these arguments. Returns false if the project has no such Makefile. */
export function followMake(args: readonly string[], caller: Shell): boolean {
  const shell = spawnShell(caller);
  const overrides = new Map(OVERRIDES.get(caller.channels));
  const goals: string[] = [];
  let names = ['GNUmakefile', 'makefile', 'Makefile'];
  const words = args.flatMap(
    (word) => /^(--(?:directory|file)(?==)|-[Cf])=?(.+)$/s.exec(word)?.slice(1) ?? word,
  );
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? '';
    const [, name, value = ''] = /^(\w+):?=(.*)$/s.exec(word) ?? [];
    if (/^(-n|--dry-run)$/.test(word)) return false;
    if (/^(-e|--environment-overrides)$/.test(word))
      for (const [key, text] of shell.variables)
        overrides.set(key, overrides.get(key) ?? String(text));
    if (name !== undefined) overrides.set(name, value);
    else if (/^(-C|--directory)$/.test(word))
      shell.place = findDirectory(shell, words[++index] ?? '');
    else if (/^(-f|--file)$/.test(word)) names = [words[++index] ?? ''];
    else if (!/^(-|\d+$)/.test(word)) goals.push(shell.run.reader.origins.reveal(word));
  }
  const [file] = names.flatMap((name) => findFile(shell, name) ?? []);
  if (file === undefined || !goals.every(isKnown)) return false;
  shell.channels = new Map(shell.channels);
  OVERRIDES.set(shell.channels, overrides);
  callOnce(shell.run, [file, ...args].join(' '), () => {
    const make = loadMakefile(file, shell, overrides);
    const first =
      make.variables.get('.DEFAULT_GOAL')?.text ??
      listTargets(make).find((name) => !name.includes('%'));
    const done = new Set<string>();
    for (const goal of goals.length > 0 ? goals : [first ?? '']) runTarget(goal, file, make, done);
  });
  return true;
}

export function listTargets({ rules }: Makefile): readonly string[] {
  return [...rules.keys()].filter((name) => !name.startsWith('.') && isKnown(name));
}

function findRule(target: string, make: Makefile): { rule: Rule; stem: string } | undefined {
  const { rules, shell } = make;
  const rule = rules.get(target);
  const own = rule && { rule, stem: shell.run.reader.origins.markVariable('*') };
  if (rule?.recipe.length || (rule && rules.get('.PHONY')?.prerequisites.includes(target)))
    return own;
  const found = listPatternRules(target, make).findLast((one) => one.rule.recipe.length > 0);
  if (found === undefined || rule === undefined) return found ?? own;
  return {
    ...found,
    rule: { ...found.rule, prerequisites: [...found.rule.prerequisites, ...rule.prerequisites] },
  };
}

/** The most specific pattern comes last. */
function listPatternRules(
  target: string,
  { rules, shell }: Makefile,
): readonly { rule: Rule; stem: string }[] {
  spend(shell.run, rules.size / 20);
  return [...rules.keys()]
    .filter((name) => name.includes('%'))
    .flatMap((pattern) => {
      const [start = '', end = ''] = pattern.split('%');
      const rule = rules.get(pattern);
      return rule !== undefined &&
        pattern !== target &&
        target.startsWith(start) &&
        target.endsWith(end)
        ? { rule, stem: target.slice(start.length, target.length - end.length) }
        : [];
    })
    .sort((a, b) => b.stem.length - a.stem.length);
}

/** Reads a target after its prerequisites. Each line of a recipe runs in a shell of its own. */
export function runTarget(target: string, file: string, outer: Makefile, done: Set<string>): void {
  const { rule, stem = '' } = findRule(target, outer) ?? {};
  if (rule === undefined || done.has(target)) return;
  done.add(target);
  const { run } = outer.shell;
  if (run.entry.file !== file || run.entry.name !== target)
    run.reader.called.add(`${file} ${target}`);
  const needed = rule.prerequisites.map((name) => name.replace('%', () => stem));
  const make = withVariables(outer, [
    ['@', target.replace('%', () => stem)],
    ['*', stem],
    ['<', needed[0] ?? ''],
    ['^', needed.join(' ')],
  ]);
  for (const one of [
    ...listPatternRules(target, outer).map((found) => found.rule),
    outer.rules.get(target),
  ])
    for (const line of one?.assignments ?? []) assignForTarget(line, make);
  const inherited = new Map(make.variables);
  callOnce(run, rule, () => {
    for (const name of needed) runTarget(name, file, make, done);
  });
  let shared: Shell | undefined;
  for (const { text, source } of rule.recipe) {
    make.shell.source = source;
    const lines = expandMake(text, make)
      .split(/(?<!\\)\n/)
      .map((line) => line.replace(/^[\s@+-]+/, ''));
    if (make.rules.has('.ONESHELL')) {
      shared = Object.assign(shared ?? spawnRecipeShell(make), { source });
      runScript(lines.join('\n'), shared);
    } else for (const line of lines) runScript(line, spawnRecipeShell(make));
  }
  // `$(eval)` in a recipe sets a variable for later targets too.
  for (const [name, variable] of make.variables)
    if (inherited.get(name) !== variable) outer.variables.set(name, variable);
}

function spawnRecipeShell(make: Makefile): Shell {
  const shell = spawnShell(make.shell);
  const exportsAll = make.exported.has('*') || make.rules.has('.EXPORT_ALL_VARIABLES');
  const names = new Set([
    ...make.exported,
    ...shell.exported,
    ...(exportsAll ? make.variables.keys() : []),
  ]);
  const exported = [...names].filter((name) => /^(?!MAKEFILE_LIST)\w+$/.test(name));
  exportVariables(
    shell,
    exported.map((name) => [name, lookUp(name, make)]),
  );
  return shell;
}
