/** In a wording, stands for a name or a number. */
export const NAME_GAP = '\ue000';
/** Stands for a value that can contain spaces. */
const VALUE_GAP = '\ue001';
/** Stands for any text, including the spaces around it. */
export const TEXT_GAP = '\ue002';
export const GAPS = /([\ue000-\ue002]+)/;

/** A run of plain characters is one token, except for a last one that has a quantifier. */
const TOKEN =
  /[\w ,:;'"=-]+(?![?*+{])|\\.|\[(?:\\.|[^\]])*\]|\((?:\?(?:<?[=!]|<\w+>|:))?|(?:[?*+]|\{[\d,]+\})\??|./g;
const QUANTIFIER = /^(?:[?*+]|\{\d)/;

/** Lists the texts that a pattern or a message template matches, with a gap for each variable part. */
export function listWordings(message: RegExp | string): readonly string[] {
  if (typeof message === 'string') return [message.replace(/\{\w+\}/g, VALUE_GAP)];
  return [...new Set(readGroup(message.source.match(TOKEN) ?? []))];
}

/** Consumes the tokens up to the end of a group. */
function readGroup(tokens: string[]): string[] {
  let wordings = [''];
  for (let token = tokens.shift(); token !== undefined && token !== ')'; token = tokens.shift()) {
    if (token === '|') return [...wordings, ...readGroup(tokens)];
    const forms = token.startsWith('(') ? readGroup(tokens) : readAtom(token, tokens[0] ?? '');
    const quantifier = QUANTIFIER.test(tokens[0] ?? '') ? tokens.shift() : '';
    if (/^\(\?<?!/.test(token)) continue;
    if (quantifier === '?') forms.push('');
    wordings = wordings.flatMap((start) => forms.map((form) => start + form));
  }
  return wordings;
}

function readAtom(token: string, next: string): string[] {
  if (['^', '$', '\\b'].includes(token)) return [''];
  if (token === '\\s') return [' '];
  if (/^\[[^\\^]{2}\]$/.test(token) && !/^[*+{]/.test(next)) return [...token.slice(1, -1)];
  if (/^[.[]|^\\[a-zA-Z]/.test(token)) return [new RegExp(token).test(' ') ? TEXT_GAP : NAME_GAP];
  return [token.replace(/^\\/, '')];
}
