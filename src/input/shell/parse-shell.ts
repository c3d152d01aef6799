// Parses shell scripts synchronously and in linear time. The unbash library is too slow for deeply
// nested substitutions.

import type { CaseClause, ParsedScript, Redirection, Statement, Word, WordPart } from './syntax.ts';

const DEPTH_MAX = 100;
const EMPTY: Statement = { kind: 'list', items: [] };
const OPAQUE: WordPart = { kind: 'opaque', isQuoted: false };
const UNREAD: Statement = {
  kind: 'command',
  words: [[{ kind: 'text', text: 'eval', isQuoted: false }], [OPAQUE]],
  line: 0,
};
const ALL_ARGUMENTS: Word = [{ kind: 'parameter', name: '@', isQuoted: true }];
const CLOSER = /(?:then|elif|else|fi|do|done|esac|\})(?![^\s;&|()<>])|\)|;;|;&/y;
const OPENER = /(?:if|while|until|for|select|case|function|\{|!|\[\[)(?=[\s(])|\(\(?/y;
const REDIRECTION = /\d?(?:<<<|<<-?|[<>]&|>>|>\||<>|[<>](?!\())|&>>?/y;
const PARAMETER =
  /([#!](?=[\w@]))?(\w+|[@*#?$!-])(?:\[([^\]\n]{0,80})\])?(:?[-=+?]|##?|%%?|\/\/?|\^\^|,,)?/y;
/** The characters without a special meaning, by what ends the word. */
const PLAIN = {
  word: /[^ \t\n;&|()<>'"\\$`]+/y,
  test: /[^ \t\n'"\\$`]+/y,
  brace: /[^}'"\\$`]+/y,
  quotedBrace: /[^}"\\$`]+/y,
  quote: /[^"\\$`]+/y,
  document: /[^\\$`]+/y,
};

/** Parses a POSIX or Bash script in one pass. Never throws. */
export function parseShell(text: string): ParsedScript {
  const parser = new ShellParser(text, 0, 0);
  return { body: parser.parseAll(), problem: parser.problem };
}

/** Splits text at unquoted white space. Operators are ordinary characters. Never throws. */
export function parseWords(text: string): readonly Word[] {
  return new ShellParser(text, 0, 0).parseAllWords();
}

class ShellParser {
  problem: string | undefined;
  readonly #text: string;
  #position = 0;
  #line: number;
  #depth: number;
  #documents: { end: string; isLiteral: boolean; target: WordPart[] }[] = [];

  constructor(text: string, line: number, depth: number) {
    this.#text = text;
    this.#line = line;
    this.#depth = depth;
  }

  parseAll(): Statement {
    const items = [this.#parseList()];
    while (this.#position < this.#text.length) {
      this.#report();
      this.#take(CLOSER) ?? this.#take(/./sy);
      items.push(this.#parseList());
    }
    return { kind: 'list', items };
  }

  parseAllWords(): readonly Word[] {
    return this.#parseWords(() => this.#take(/(?:\s|\\\n)+/y), 'test');
  }

  #report(): void {
    this.problem ??= 'it has shell syntax that is not understood';
  }

  #peek(pattern: RegExp): boolean {
    pattern.lastIndex = this.#position;
    return pattern.test(this.#text);
  }

  #match(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#position;
    const match = pattern.exec(this.#text);
    if (match === null) return undefined;
    for (; this.#position < pattern.lastIndex; this.#position++)
      if (this.#text[this.#position] === '\n') this.#line++;
    return match;
  }

  #take(pattern: RegExp): string | undefined {
    return this.#match(pattern)?.[0];
  }

  #expect(pattern: RegExp): void {
    if (this.#take(pattern) === undefined) this.#report();
  }

  #skipBlanks(): void {
    while (this.#take(/[ \t]+|\\\n|#[^\n]*/y));
  }

  #skipLines(): void {
    for (this.#skipBlanks(); this.#take(/\n/y); this.#skipBlanks()) this.#readDocuments();
  }

  #readDocuments(): void {
    for (const { end, isLiteral, target } of this.#documents.splice(0)) {
      const start = this.#line;
      let text = '';
      for (
        let line = this.#take(/[^\n]*\n?/y);
        line && line.trim() !== end;
        line = this.#take(/[^\n]*\n?/y)
      )
        text += line;
      const parts: Word = isLiteral
        ? [{ kind: 'text', text, isQuoted: true }]
        : new ShellParser(text, start, this.#depth + 1).#parseWord('document');
      for (const part of parts) target.push(part);
    }
  }

  #nest<T>(fallback: T, parse: () => T): T {
    if (this.#depth >= DEPTH_MAX) {
      this.problem ??= 'its commands are nested too deeply';
      this.#position = this.#text.length;
      return fallback;
    }
    this.#depth++;
    const result = parse();
    this.#depth--;
    return result;
  }

  #parseList(): Statement {
    const items: Statement[] = [];
    for (
      this.#skipLines();
      this.#position < this.#text.length && !this.#peek(CLOSER);
      this.#skipLines()
    ) {
      const start = this.#position;
      const body = this.#parseChain();
      items.push(
        this.#take(/&|;(?![;&])/y) === '&' ? { kind: 'subshell', body, isBackground: true } : body,
      );
      if (this.#position === start) break;
    }
    return { kind: 'list', items };
  }

  #parseChain(): Statement {
    const first = this.#parsePipeline();
    const items = [{ operator: '&&', body: first }];
    for (let operator = this.#take(/&&|\|\|/y); operator; operator = this.#take(/&&|\|\|/y)) {
      this.#skipLines();
      items.push({ operator, body: this.#parsePipeline() });
    }
    return items.length === 1 ? first : { kind: 'chain', items };
  }

  #parsePipeline(): Statement {
    const first = this.#parseCommand();
    const items = [first];
    while (this.#take(/\|(?!\|)&?/y)) {
      this.#skipLines();
      items.push(this.#parseCommand());
    }
    return items.length === 1 ? first : { kind: 'pipeline', items };
  }

  #parseCommand(): Statement {
    return this.#nest(EMPTY, () => {
      this.#skipBlanks();
      const line = this.#line;
      const name = this.#match(/([\w:.-]+)[ \t]*\([ \t]*\)/y)?.[1];
      if (name !== undefined) return this.#parseFunction(name);
      const opener = this.#take(OPENER);
      const compound = opener === undefined ? undefined : this.#parseCompound(opener);
      const words: Word[] = [];
      const redirections: Redirection[] = [];
      for (this.#skipBlanks(); ; this.#skipBlanks()) {
        const operator = this.#take(REDIRECTION);
        if (operator !== undefined) {
          redirections.push(this.#parseRedirection(operator));
          continue;
        }
        const word = compound ? [] : this.#parseWord('word');
        if (word.length === 0) break;
        words.push(word);
      }
      const body: Statement = compound ?? { kind: 'command', words, line };
      return redirections.length === 0 ? body : { kind: 'redirect', body, redirections };
    });
  }

  #parseRedirection(operator: string): Redirection {
    this.#skipBlanks();
    const word = this.#parseWord('word');
    if (!/^\d?<<-?$/.test(operator)) return { operator, target: word };
    const end = word.map((part) => (part.kind === 'text' ? part.text : '')).join('');
    const target: WordPart[] = [];
    this.#documents.push({ end, isLiteral: word.some((part) => part.isQuoted), target });
    return { operator: '<<', target };
  }

  #parseCompound(opener: string): Statement {
    this.#skipBlanks();
    switch (opener) {
      case 'if':
        return this.#parseIf();
      case 'while':
      case 'until':
        return { kind: 'while', test: this.#parseList(), body: this.#parseLoopBody() };
      case 'for':
      case 'select':
        return this.#parseFor(opener);
      case 'case':
        return this.#parseCase();
      case 'function':
        return this.#parseFunction(this.#match(/([^\s(){]*)[ \t]*(?:\(\s*\))?/y)?.[1] ?? '');
      case '!':
        return { kind: 'not', body: this.#parsePipeline() };
      case '[[':
        return this.#parseTest();
      case '((':
        return {
          kind: 'command',
          words: [[{ kind: 'text', text: 'test', isQuoted: false }], [this.#parseArithmetic()]],
          line: this.#line,
        };
      case '(':
        return { kind: 'subshell', body: this.#parseUntil(/\)/y) };
      default:
        return { kind: 'list', items: [this.#parseUntil(/\}/y)], isGroup: true };
    }
  }

  #parseUntil(end: RegExp): Statement {
    const body = this.#parseList();
    this.#expect(end);
    return body;
  }

  #parseFunction(name: string): Statement {
    this.#skipLines();
    return { kind: 'function', name, body: this.#parseCommand() };
  }

  #parseIf(): Statement {
    const test = this.#parseUntil(/then/y);
    const then = this.#parseList();
    if (this.#take(/elif/y))
      return { kind: 'if', test, then, otherwise: this.#nest(EMPTY, () => this.#parseIf()) };
    this.#take(/else/y);
    return { kind: 'if', test, then, otherwise: this.#parseUntil(/fi/y) };
  }

  #parseLoopBody(): Statement {
    this.#take(/;/y);
    this.#skipLines();
    this.#expect(/do/y);
    return this.#parseUntil(/done/y);
  }

  #parseFor(opener: string): Statement {
    const name = this.#take(/\w+/y);
    const unknown = this.#take(/\(\(/y) ? this.#parseArithmetic() : OPAQUE;
    this.#skipLines();
    const items = this.#take(/in\b/y)
      ? this.#parseWords(() => this.#skipBlanks())
      : [ALL_ARGUMENTS];
    const isKnown = name !== undefined && opener === 'for';
    return {
      kind: 'for',
      name: name ?? '',
      items: isKnown ? items : [[unknown]],
      body: this.#parseLoopBody(),
    };
  }

  #parseCase(): Statement {
    const subject = this.#parseWord('word');
    const clauses: CaseClause[] = [];
    this.#skipLines();
    this.#expect(/in/y);
    for (this.#skipLines(); !this.#peek(CLOSER); this.#skipLines()) {
      this.#take(/\(/y);
      const patterns = this.#parseWords(() => this.#take(/[ \t|]+/y));
      if (!this.#take(/\)/y)) break;
      const body = this.#parseList();
      const fallsThrough = this.#take(/;;&?|;&/y)?.endsWith('&');
      clauses.push({
        patterns,
        body: fallsThrough ? { kind: 'list', items: [body, UNREAD] } : body,
      });
    }
    this.#expect(/esac/y);
    return { kind: 'case', subject, clauses };
  }

  #parseTest(): Statement {
    const line = this.#line;
    const words: Word[] = [[{ kind: 'text', text: '[[', isQuoted: false }]];
    for (this.#skipLines(); !this.#peek(/\]\]|$/y); this.#skipLines())
      words.push(this.#parseWord('test'));
    this.#expect(/\]\]/y);
    return { kind: 'command', words, line };
  }

  #parseArithmetic(): WordPart {
    const start = this.#position;
    for (let count = 2; count > 0 && this.#position < this.#text.length;)
      count += this.#match(/[^()]*(.?)/y)?.[1] === '(' ? 1 : -1;
    return { kind: 'opaque', isQuoted: false, arithmetic: this.#text.slice(start, this.#position) };
  }

  #parseWords(skip: () => void, mode: keyof typeof PLAIN = 'word'): readonly Word[] {
    const words: Word[] = [];
    for (skip(); ; skip()) {
      const word = this.#parseWord(mode);
      if (word.length === 0) return words;
      words.push(word);
    }
  }

  #parseWord(mode: keyof typeof PLAIN): Word {
    const parts: WordPart[] = [];
    const isQuoted = mode === 'quote' || mode === 'quotedBrace' || mode === 'document';
    const addQuoted = (text: string) => parts.push({ kind: 'text', text, isQuoted: true });
    for (;;) {
      const text = this.#take(PLAIN[mode]);
      if (text !== undefined) parts.push({ kind: 'text', text, isQuoted });
      const next = this.#text[this.#position];
      if (next === '\\') {
        const escaped = this.#take(/\\.?/sy) ?? '';
        if (escaped !== '\\\n')
          addQuoted(isQuoted && !/[$`"\\]$/.test(escaped) ? escaped : escaped.slice(1));
      } else if (!isQuoted && this.#peek(/\$?'/y)) {
        const [, content = '', end] =
          this.#match(next === '$' ? /\$'((?:[^'\\]|\\.)*)('?)/sy : /'([^']*)('?)/y) ?? [];
        if (!end) this.#report();
        if (next === '$' && /\\[^nt]/.test(content)) parts.push(OPAQUE);
        else
          addQuoted(
            next === '$' ? content.replaceAll('\\n', '\n').replaceAll('\\t', '\t') : content,
          );
      } else if (mode !== 'quote' && this.#take(/"/y)) {
        const inner = this.#parseWord('quote');
        if (inner.length === 0) addQuoted('');
        for (const part of inner) parts.push(part);
        this.#expect(/"/y);
      } else if (next === '$' || next === '`') {
        parts.push(this.#nest(OPAQUE, () => this.#parseExpansion(isQuoted)));
      } else if (this.#take(/[<>]\(/y)) {
        this.#parseUntil(/\)/y);
        parts.push(OPAQUE);
      } else if (text?.endsWith('=') && this.#take(/\(/y)) {
        const items = this.#nest([], () => this.#parseWords(() => this.#skipLines()));
        parts.push({ kind: 'array', items, isQuoted });
        this.#expect(/\)/y);
      } else return parts;
    }
  }

  #parseExpansion(isQuoted: boolean): WordPart {
    const line = this.#line;
    const quoted = this.#match(/`((?:[^`\\]|\\.)*)`?/sy)?.[1];
    if (quoted !== undefined) {
      const parser = new ShellParser(quoted.replace(/\\([`$\\])/g, '$1'), line, this.#depth);
      return { kind: 'substitution', body: parser.parseAll(), isQuoted };
    }
    const arithmetic = this.#take(/\$\[[^\]\n]{0,200}\]/y);
    if (arithmetic !== undefined) return { kind: 'opaque', isQuoted, arithmetic };
    if (!isQuoted && this.#take(/\$(?=")/y)) return OPAQUE;
    const [, opener, name] = this.#match(/\$(?:(\(\(?|\{)|([A-Za-z_]\w*|[\d@*#?$!]))?/y) ?? [];
    if (name !== undefined) return { kind: 'parameter', name, isQuoted };
    if (opener === undefined) return { kind: 'text', text: '$', isQuoted };
    if (opener === '(') return { kind: 'substitution', body: this.#parseUntil(/\)/y), isQuoted };
    if (opener === '((') return this.#parseArithmetic();
    const [, prefix, variable, index, operator] = this.#match(PARAMETER) ?? [];
    const isPattern = /^[#%/]/.test(operator ?? '');
    const operand = this.#parseWord(isQuoted && !isPattern ? 'quotedBrace' : 'brace');
    this.#expect(/\}/y);
    if (variable === undefined || (operator === undefined && operand.length > 0)) return OPAQUE;
    return { kind: 'parameter', name: variable, prefix, index, operator, operand, isQuoted };
  }
}
