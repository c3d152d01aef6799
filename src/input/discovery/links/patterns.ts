// Names with unknown parts, and how to make two of them equal.

/** ASCII text in which each character above ASCII stands for a variable. */
export type Pattern = string;

/** The value of each variable that has one. A value can contain other variables. */
export type Bindings = ReadonlyMap<string, Pattern>;

const FIRST_VARIABLE = 0x100;
const LAST_VARIABLE = 0xd7ff;
const VARIABLES = /[\u0080-\uffff]/g;

/** Limits the search, which is exponential in the number of variables. */
const MAX_STEPS = 2_000;
const MAX_LENGTH = 512;

/** Returns undefined if there are too many variables. */
export function toVariable(index: number): string | undefined {
  const code = FIRST_VARIABLE + index;
  return code > LAST_VARIABLE ? undefined : String.fromCharCode(code);
}

/** Returns undefined for text that cannot be part of a name. */
export function toPattern(text: string): Pattern | undefined {
  return listVariables(text).length === 0 ? text : undefined;
}

export function listVariables(pattern: Pattern): readonly string[] {
  return pattern.match(VARIABLES) ?? [];
}

/** Replaces variables until none with a value is left. */
export function substitute(
  pattern: Pattern,
  getValue: (variable: string) => Pattern | undefined,
): Pattern {
  return pattern.replace(VARIABLES, (variable) => {
    const value = getValue(variable);
    return value === undefined ? variable : substitute(value, getValue);
  });
}

/** Compares only the text before the first and after the last variable. */
export function mayUnify(a: Pattern, b: Pattern): boolean {
  return agreesFrom(a, b, -1, -1) && agreesFrom(a, b, 0, 1);
}

function agreesFrom(a: Pattern, b: Pattern, start: number, step: number): boolean {
  for (let index = start; ; index += step) {
    const left = a.at(index);
    const right = b.at(index);
    if (isVariable(left) || isVariable(right)) return true;
    if (left !== right) return false;
    if (left === undefined) return true;
  }
}

/** Finds the shortest values that make two patterns equal. No value is empty. */
export function unify(
  a: Pattern,
  b: Pattern,
  isAcceptable: (bindings: Bindings) => boolean,
): Bindings | undefined {
  let steps = 0;
  const search = (bindings: Bindings): Bindings | undefined => {
    const left = substitute(a, (variable) => bindings.get(variable));
    const right = substitute(b, (variable) => bindings.get(variable));
    if (left === right) return isAcceptable(bindings) ? bindings : undefined;
    if (Math.max(left.length, right.length) > MAX_LENGTH || !mayUnify(left, right))
      return undefined;
    let at = 0;
    while (left[at] === right[at]) at++;
    for (const [variable, value] of listOptions(left.slice(at), right.slice(at))) {
      if (++steps > MAX_STEPS) return undefined;
      const found = search(new Map(bindings).set(variable, value));
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return search(new Map());
}

/** A variable at the start of one side can stand for any start of the other. */
function* listOptions(left: Pattern, right: Pattern): Generator<readonly [string, Pattern]> {
  for (let length = 1; length <= Math.max(left.length, right.length); length++) {
    for (const [[variable], other] of [[left, right] as const, [right, left] as const]) {
      if (!isVariable(variable) || length > other.length) continue;
      const value = other.slice(0, length);
      if (!value.includes(variable)) yield [variable, value];
    }
  }
}

function isVariable(character: string | undefined): character is string {
  return character !== undefined && character >= '\u0080';
}
