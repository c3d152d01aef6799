// Reads the variables and rules of a Makefile as GNU Make does.

import { posix } from 'node:path';
import { runScript } from './run-shell.ts';
import {
  callOnce,
  descend,
  findDirectory,
  findFile,
  type Shell,
  type Source,
  spawnShell,
  spend,
  spendText,
  toAbsolutePath,
} from './shell-state.ts';
import { doubtVariables } from './unread-effects.ts';
import { isKnown, OTHER, ROOT } from './values.ts';

const ASSIGNMENT =
  /^((?:(?:export|override|private)\s+){0,2})([\w.-]+)\s*(:{1,3}=|[?+!]?=)\s*(.*)$/s;

interface Variable {
  readonly text: string;
  readonly isExpanded: boolean;
  /** Whether it hides the global variable, which `$(eval)` assigns. */
  readonly isScoped?: boolean;
  readonly isOverride?: boolean;
  /** Whether something unread may have replaced it. */
  readonly isDoubtful?: boolean;
}

export interface Rule {
  readonly prerequisites: string[];
  readonly assignments: string[];
  recipe: { readonly text: string; readonly source: Source }[];
}

export interface Makefile {
  /** The process of Make, with its environment. */
  readonly shell: Shell;
  readonly variables: Map<string, Variable>;
  /** The variables of the command line. */
  readonly overrides: ReadonlyMap<string, string>;
  readonly exported: Set<string>;
  readonly rules: Map<string, Rule>;
}

export function loadMakefile(
  file: string,
  shell: Shell,
  overrides: ReadonlyMap<string, string>,
): Makefile {
  const make: Makefile = {
    shell,
    variables: new Map(),
    overrides,
    exported: new Set(overrides.keys()),
    rules: new Map(),
  };
  includeFile(file, make);
  return make;
}

function doubtMakefile({ shell, variables }: Makefile): void {
  doubtVariables(shell);
  spend(shell.run, variables.size / 10);
  for (const [name, variable] of variables)
    if (/^(?!MAKEFILE_LIST)[a-z_]/i.test(name))
      variables.set(name, { ...variable, isDoubtful: true });
}

function includeFile(file: string, make: Makefile, isOptional = false): void {
  const { shell, variables } = make;
  const content = spendText(shell.run, shell.run.reader.read(file));
  shell.hasUnreadVariables ||= content === '';
  if (content === '') doubtMakefile(make);
  const list = `${variables.get('MAKEFILE_LIST')?.text ?? ''} ${ROOT}/${file}`;
  variables.set('MAKEFILE_LIST', { text: list.trim(), isExpanded: true });
  const lines = content.split('\n');
  // For each open conditional, the result of each of its branches so far.
  const conditions: (boolean | undefined)[][] = [];
  let current: readonly Rule[] = [];
  let recipe: Rule['recipe'] = [];
  for (let index = 0; index < lines.length; index++) {
    spend(shell.run, 3 + conditions.length);
    const source = { file, line: index + 1, stepId: shell.source.stepId };
    let raw = lines[index] ?? '';
    while (lines[index]?.endsWith('\\')) raw += `\n${lines[++index]?.replace(/^\t/, '') ?? ''}`;
    const isActive = conditions.every(
      (results) => results.at(-1) !== false && !results.slice(0, -1).includes(true),
    );
    const isUncertain = isOptional || conditions.some((results) => results.includes(undefined));
    const addRecipe = (text: string) => {
      recipe.push({ text, source });
      for (const rule of current) rule.recipe = recipe;
    };
    if (raw.startsWith(variables.get('.RECIPEPREFIX')?.text[0] ?? '\t') && current.length > 0) {
      if (isActive) addRecipe(raw.slice(1));
      continue;
    }
    shell.source = source;
    const line = raw
      .split('\\\n')
      .map((part) => part.trim())
      .join(' ')
      .replace(/(?<!\\)#.*/s, '')
      .trim();
    const [, word = '', rest = ''] =
      /^(?:(?:override|export)\s+(?=(?:un)?define\s))?(\S*)\s*(.*)$/s.exec(line) ?? [];
    if (/^ifn?(eq|def)\b/.test(word)) conditions.push([evaluateCondition(line, make)]);
    else if (word === 'else') conditions.at(-1)?.push(rest === '' || evaluateCondition(rest, make));
    else if (word === 'endif') conditions.pop();
    else if (word === 'define') {
      const body: string[] = [];
      while (++index < lines.length && lines[index]?.trim() !== 'endef')
        body.push(lines[index] ?? '');
      const head = line.replace(/define\s+/, '');
      if (isActive)
        assign(`${head}${head.endsWith('=') ? '' : '='}${body.join('\n')}`, make, isUncertain);
    } else if (!isActive || line === '') continue;
    else if (ASSIGNMENT.test(line)) assign(line, make, isUncertain);
    else if (word === 'undefine') assign(`${expandMake(rest, make)} =`, make, true);
    else if (/^[^:=]*:*=/.test(line) && !/^\$[({][a-z]+\s/.test(line))
      assign(
        line.replace(/^[^:=]*/, (name) => expandMake(name, make)),
        make,
        isUncertain,
      );
    else if (word === 'export')
      for (const name of splitWords(expandMake(rest || '*', make))) make.exported.add(name);
    else if (/^[-s]?include$/.test(word)) {
      for (const path of splitWords(expandMake(rest, make))) {
        const included = findFile(shell, path);
        if (included !== undefined) shell.run.reader.called.add(included);
        if (included !== undefined)
          callOnce(shell.run, included, () => includeFile(included, make, isUncertain));
        else doubtMakefile(make);
      }
    } else if (/^\$[({](eval|foreach|call|if)\s[^:]*(:=.*)?$/s.test(line)) {
      const before = new Map(variables);
      expandMake(line, make);
      for (const [name, one] of variables)
        if (isUncertain && one !== before.get(name))
          variables.set(name, { ...one, isDoubtful: true });
    } else {
      const [, targets = '', colon, after = ''] = /^([^:]*)(::?)(.*)$/s.exec(line) ?? [];
      const [needed = '', inline] = after.split(/;(.*)/s);
      current = splitWords(expandMake(targets, make)).map((name) =>
        addRule(
          name,
          isUncertain ? needed.trim().replace(/=.*/s, `=${OTHER}`) : needed.trim(),
          make,
        ),
      );
      recipe = colon === '::' ? [...(current[0]?.recipe ?? [])] : [];
      if (inline !== undefined) addRecipe(inline);
    }
  }
}

function addRule(name: string, needed: string, make: Makefile): Rule {
  const rule = make.rules.get(name) ?? { prerequisites: [], assignments: [], recipe: [] };
  make.rules.set(name, rule);
  // Make expands `:=` where it is written, and not when the target runs.
  if (ASSIGNMENT.test(needed))
    rule.assignments.push(
      needed.replace(
        /^([^=]*:=)(.*)/s,
        (_, start, text) =>
          start +
          (rule.assignments.some((one) => text.includes(ASSIGNMENT.exec(one)?.[2]))
            ? text
            : expandMake(text, make).replaceAll('$', '$$$$')),
      ),
    );
  else for (const word of splitWords(expandMake(needed, make))) rule.prerequisites.push(word);
  return rule;
}

function splitWords(text: string): string[] {
  return text.match(/\S+/g) ?? [];
}

function evaluateCondition(line: string, make: Makefile): boolean | undefined {
  const [, not, kind, rest = ''] = /^if(n?)(eq|def)\s*(.*)$/s.exec(line) ?? [];
  if (kind === 'def') {
    const value = lookUp(expandMake(rest, make), make);
    if (isUnset(value, make)) return not !== '';
    return isKnown(value) ? (value !== '') !== (not !== '') : undefined;
  }
  const sides = rest.startsWith('(')
    ? splitArguments(rest.slice(1, -1))
    : splitWords(rest).map((side) => side.slice(1, -1));
  const [a = OTHER, b = OTHER] = sides.map((side) => expandMake(side.trim(), make));
  return isKnown(a + b) ? (a === b) !== (not !== '') : undefined;
}

function isUnset(value: string, { shell }: Makefile): boolean {
  return (
    !shell.hasUnreadVariables &&
    !shell.doubtsDefaults &&
    shell.run.reader.origins.findUnsetName(value) !== undefined
  );
}

export function assign(line: string, make: Makefile, isUncertain = false): void {
  const [, modifiers = '', name = '', operator = '', text = ''] = ASSIGNMENT.exec(line) ?? [];
  const { variables, shell } = make;
  const given =
    make.overrides.get(name) ?? (variables.has(name) ? undefined : shell.variables.get(name));
  const own = variables.get(name);
  const before: Variable | undefined =
    typeof given === 'string' && !own?.isOverride ? { text: given, isExpanded: false } : own;
  const isOverride = modifiers.includes('override');
  if (name === '') doubtMakefile(make);
  if (modifiers.includes('export')) make.exported.add(name);
  if (name === '' || (before?.isOverride && !isOverride)) return;
  if (
    operator === '?=' &&
    (before || shell.variables.has(name) || shell.hasUnreadVariables || text === '')
  )
    return;
  if (operator === '?=') shell.run.defaults.add(text);
  const isExpanded = operator === '+=' ? before?.isExpanded === true : /^[:!]/.test(operator);
  const written = operator === '!=' ? `$(shell ${text})` : text;
  const added = isUncertain ? OTHER : isExpanded ? expandMake(written, make) : written;
  variables.set(name, {
    text: operator === '+=' && before?.text ? `${before.text} ${added}` : added,
    isExpanded,
    isOverride,
    isScoped: own?.isScoped === true,
    isDoubtful:
      modifiers.includes('private') ||
      (/^[?+]/.test(operator) && (before?.isDoubtful ?? shell.doubtsDefaults)),
  });
}

/** How a target's own value combines with `override` is not followed. */
export function assignForTarget(line: string, make: Makefile): void {
  const name = ASSIGNMENT.exec(line)?.[2] ?? '';
  const isOverride = make.variables.get(name)?.isOverride;
  assign(isOverride ? `override ${line}` : line, make, isOverride);
  const variable = make.variables.get(name);
  if (variable !== undefined) make.variables.set(name, { ...variable, isScoped: true });
}

export function lookUp(name: string, make: Makefile): string {
  const { shell } = make;
  const variable = make.variables.get(name);
  const override = make.overrides.get(name);
  if (override !== undefined && !variable?.isOverride) return override;
  if (variable !== undefined) {
    let text = variable.isExpanded ? variable.text : OTHER;
    if (!variable.isExpanded)
      callOnce(shell.run, variable, () => {
        text = expandMake(variable.text, make);
      });
    if (!variable.isDoubtful) return text;
    // The shell has yet to parse the text, so its syntax has to stay visible.
    const withhold = (part: string) => shell.run.reader.origins.withhold(name, part, 'doubtful');
    return text.replace(
      /[$;|&`\n]/.test(text) ? /(?<==)[\w.:/-]+(?![^\s"'])/g : /[^"'\\<>@]+|^$/g,
      withhold,
    );
  }
  if (name === 'MAKE') return 'make';
  if (name === 'CURDIR' || name === 'PWD') return toAbsolutePath(shell.place);
  const inherited = shell.variables.get(name);
  return typeof inherited === 'string' ? inherited : shell.run.reader.origins.markVariable(name);
}

/** Expands with temporary variables. What `$(eval)` assigns meanwhile stays. */
function expandWith(
  text: string,
  make: Makefile,
  entries: readonly (readonly [string, string])[],
): string {
  const inner = withVariables(make, entries);
  const result = expandMake(text, inner);
  for (const [name, variable] of inner.variables)
    if (entries.every(([own]) => own !== name)) make.variables.set(name, variable);
  return result;
}

export function withVariables(
  make: Makefile,
  entries: readonly (readonly [string, string])[],
): Makefile {
  spend(make.shell.run, 1 + make.variables.size / 30);
  const added = entries.map(([name, text]) => [name, { text, isExpanded: true }] as const);
  return { ...make, variables: new Map([...make.variables, ...added]) };
}

export function expandMake(text: string, make: Makefile): string {
  const { run } = make.shell;
  spendText(run, text);
  let result = '';
  let start = 0;
  for (let at = text.indexOf('$'); at >= 0; at = text.indexOf('$', start)) {
    const open = text[at + 1] ?? '';
    const close = open === '(' ? ')' : '}';
    let end = at + 1;
    for (let depth = /[({]/.test(open) ? 1 : 0; depth > 0 && ++end < text.length;)
      depth += Number(text[end] === open) - Number(text[end] === close);
    const reference = end === at + 1 ? open : text.slice(at + 2, end);
    result += text.slice(start, at);
    result +=
      open === '$'
        ? '$'
        : spendText(
            run,
            descend(run, () => expandReference(reference, make)),
          );
    start = end + 1;
  }
  return result + text.slice(start);
}

function splitArguments(text: string): readonly string[] {
  const items = [''];
  let depth = 0;
  for (const character of text) {
    depth += Number('({'.includes(character)) - Number(')}'.includes(character));
    if (character === ',' && depth === 0) items.push('');
    else items[items.length - 1] += character;
  }
  return items;
}

function expandReference(reference: string, make: Makefile): string {
  const [, name, rest = ''] = /^([a-z-]+)\s+(.*)$/s.exec(reference) ?? [];
  if (name === undefined)
    return reference.includes(':') ? OTHER : lookUp(expandMake(reference, make), make);
  const { shell } = make;
  const args = splitArguments(rest);
  const expand = (index: number) => expandMake(args[index] ?? '', make);
  const mapWords = (edit: (word: string) => string) => splitWords(expand(0)).map(edit).join(' ');
  switch (name) {
    case 'shell': {
      const child = { ...spawnShell(shell), output: [] };
      runScript(expandMake(rest, make), child);
      return child.output.join('').trimEnd().replaceAll('\n', ' ');
    }
    case 'call':
      return expandWith(
        '$($(strip $0))',
        make,
        args.map((_, index) => [String(index), expand(index)]),
      );
    case 'foreach':
      return splitWords(expand(1))
        .map((word) => expandWith(args.slice(2).join(), make, [[expand(0).trim(), word]]))
        .join(' ');
    case 'eval':
      for (const line of expandMake(rest, make).split('\n'))
        if (
          !line.startsWith('\t') &&
          (/=|include\s/.test(line) || (!isKnown(line) && !line.includes(':')))
        )
          assign(
            line.trim(),
            make,
            !ASSIGNMENT.test(rest) ||
              make.variables.get(ASSIGNMENT.exec(line.trim())?.[2] ?? '')?.isScoped,
          );
      return '';
    case 'if':
    case 'or': {
      const first = expand(0).trim();
      if (first === '' || isUnset(first, make))
        return name === 'or' && args.length > 2
          ? expandReference(`or ${args.slice(1).join()}`, make)
          : expandMake(args.slice(name === 'if' ? 2 : 1).join(), make);
      if (!isKnown(first) && /[({]eval\s/.test(rest)) doubtMakefile(make);
      return name === 'or' ? first : isKnown(first) ? expand(1) : OTHER;
    }
    case 'subst': {
      const [from, to, text] = [expand(0), expand(1), expandMake(args.slice(2).join(), make)];
      return isKnown(from + text) ? text.replaceAll(from, () => spendText(shell.run, to)) : OTHER;
    }
    case 'strip':
      return mapWords((word) => word);
    case 'firstword':
    case 'lastword':
      return splitWords(expand(0)).at(name === 'firstword' ? 0 : -1) ?? '';
    case 'dir':
      return mapWords((word) =>
        isKnown(word.replace(ROOT, '')) ? `${posix.dirname(`${word}.`)}/` : OTHER,
      );
    case 'abspath':
    case 'realpath':
      return mapWords((word) => toAbsolutePath(findDirectory(shell, word)));
    default:
      return /^(info|warning|error)$/.test(name) ? '' : OTHER;
  }
}
