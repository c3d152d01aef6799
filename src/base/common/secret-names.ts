// Says which names mark a secret. The strict rule decides what is masked, and the cautious one what is not copied.

/** The last word of a name whose value is a secret, as the source of a case-insensitive pattern. */
export const SECRET_WORD =
  '(?:pass(?:word|wd|phrase)|(?<![a-z])pass|pwd|secret(?:string)?|(?<!request|client|next|task|service)token|(?:api|access|private|secret)[_-]?key(?:_base)?)';

const SECRET_NAME = new RegExp(`${SECRET_WORD}$`, 'i');
const POSSIBLE_SECRET =
  /secret|token|pass|pwd|credential|webhook|authorization|(?<!parameter ?)keys?(?![a-z])|(?<![a-z])(?:pat|dsn|salt|o?auth)(?![a-z])|:[^\s:]*@/;
const REFERENCE_NAME = /(?<![a-z])(?:arn|name|path)$/;

/** The strict rule: the value of `DB_PASSWORD` is a secret, but that of `PASSWORD_LENGTH` is not. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name);
}

/** The cautious rule, for a line or a command: any word of it may belong to a secret. */
export function mayHoldSecret(text: string): boolean {
  return POSSIBLE_SECRET.test(separateWords(text));
}

/** The cautious rule, for a name. `SECRET_ARN` only says where a secret is. */
export function mayNameSecret(name: string): boolean {
  return mayHoldSecret(name) && !REFERENCE_NAME.test(separateWords(name));
}

/** Whether the next argument of a command can be the rest of this secret, as in `Token= value`. */
export function mayBeCutShort(name: string, value: string): boolean {
  return value === '' || isSecretName(name);
}

function separateWords(text: string): string {
  return text.replace(/([a-z\d])([A-Z])/g, '$1 $2').toLowerCase();
}
