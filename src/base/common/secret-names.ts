// Says which names mark a secret. The strict rule decides what is masked, and the cautious one what is not copied.

/** The last word of a name whose value is a secret, as the source of a case-insensitive pattern. */
export const SECRET_WORD =
  '(?:pass(?:word|wd|phrase)|(?<![a-z])pass|pwd|secret(?:string)?|(?<!request|client|next|task|service)token|(?:api|access|private|secret)[_-]?key(?:_base)?)';

const SECRET_NAME = new RegExp(`${SECRET_WORD}$`, 'i');
/** This and the following patterns are for words in capitals, joined by underscores. */
const POSSIBLE_SECRET =
  /SECRET|TOKEN(?!IZ)|(?<!BY|COM|SUR)PASS(?!ENGER|IVE|PORT|THROUGH)|PWD|CREDENTIAL|WEBHOOK|AUTHORIZATION|(?<!PARAMETER_?)KEYS?(?![A-Z])|(?<![A-Z])(PAT|DSN|SALT|O?AUTH)(?![A-Z])/;
/** A template or a script has these in other senses, as in `PrivateSubnets` or `docker login`. */
const ONLY_IN_VARIABLES =
  /KEY(?!CLOAK|WORD|SPACE|BOARD)|MNEMONIC|(^|_)(PW|PINS?|PEPPER|SEED|OTP|BEARER|JWT|HMAC|(?<!^NEXT_)PRIVATE|SIGNING|SIGNATURE|CREDS|LICEN[CS]E|LOGIN|COOKIE)(_|$)/;
/** These say something about a secret, as in `TOKEN_TTL` or `REQUIRE_PASSWORD`. */
const SETTING_WORD =
  /(^|_)(TTL|LENGTH|LEN|SIZE|LIMIT|COUNT|ROUNDS|EXPIR[A-Z]*(_[A-Z]+)?|LIFETIME|AGE|TIMEOUT|DURATION|INTERVAL|MS|SECONDS|MINUTES|HOURS|DAYS|(EN|DIS)ABLED?|REQUIRED|SECURE|SAMESITE|MODE|TYPE|METHOD|PROVIDER|STRATEGY|DRIVER|BACKEND|ALGO?(RITHM)?|ISSUER|AUDIENCE|SCOPES?|REALM|PREFIX|NAME|ARN|PATH|FILE|DIR|DB|DATABASE|DOMAIN|HOST|PORT|REGION|VERSION|URL|URI|ENDPOINT|SOURCE|TRANSPORT|LABEL|BUCKET|USERNAME|PUBLIC_KEY)$|^(USE|ENABLE|DISABLE|REQUIRE|SKIP|ALLOW|MAX|MIN)_/;
const REFERENCE_NAME = /(?<![A-Z])(?:ARN|NAME|PATH)$/;
const LOGIN = /:[^\s:]*@/;

/** The strict rule: the value of `DB_PASSWORD` is a secret, but that of `PASSWORD_LENGTH` is not. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name);
}

/** The cautious rule, for a line or a command: any word of it may belong to a secret. */
export function mayHoldSecret(text: string): boolean {
  return POSSIBLE_SECRET.test(toWords(text)) || LOGIN.test(text);
}

/** The cautious rule, for a name. `SECRET_ARN` only says where a secret is. */
export function mayNameSecret(name: string): boolean {
  return mayHoldSecret(name) && !REFERENCE_NAME.test(toWords(name));
}

/** The cautious rule, for a variable of an application or a field in its value. */
export function namesSecretVariable(name: string): boolean {
  const words = toWords(name);
  return (POSSIBLE_SECRET.test(words) || ONLY_IN_VARIABLES.test(words)) && !isSettingName(name);
}

export function isSettingName(name: string): boolean {
  return SETTING_WORD.test(toWords(name));
}

/** Whether the next argument of a command can be the rest of this secret, as in `Token= value`. */
export function mayBeCutShort(name: string, value: string): boolean {
  return value === '' || isSecretName(name);
}

/** Writes the words of a name in capitals, joined by underscores. */
export function toWords(name: string): string {
  return name
    .replace(/([a-z\d])([A-Z])|([A-Z])([A-Z][a-z])/g, '$1$3_$2$4')
    .replace(/[^A-Za-z\d]+/g, '_')
    .toUpperCase();
}
