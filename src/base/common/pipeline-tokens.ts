/** `${X}`, `$(X)`, `$X`, `{{x}}`, `#{x}#`, `{x}`, `<x>`, `__X__`, `%X%` and `@X@`. */
const DELIMITED =
  /\$?\{\{[^{}:]+\}\}|#\{[\w.-]+\}#?|\$?(?<!\{)\{\w[^{}"]*\}|\$\([\w.-]+\)|\$[A-Za-z_]\w*|<+\w[^<>]*>+|(?<![a-z\d])__[A-Za-z][\w-]*?__|%+\w[\w.-]*%+|@+[A-Z][\w.-]*@+/;
const WORD = /[A-Za-z][A-Za-z\d_-]*/;
const CANDIDATE = new RegExp(`(${DELIMITED.source})|${WORD.source}`, 'g');

const REQUEST =
  /^(placeholder|(replace|change)[-_]?(me|this)|(to|will)[-_]?be[-_]?replaced)$|[-_]placeholder$/i;
/** Capitals alone can be a mistyped name, so a token must also say what it stands for. */
const SUBJECT =
  /(^|[-_])(IMAGE|IMG|UR[IL]|ARN|ID|TAG|VERSION|REPO|REPOSITORY|REGISTRY|ECR|ACCOUNT|REGION|DIGEST|SHA|COMMIT|PLACEHOLDER|REPLACED?|PIPELINE|HERE|TODO|TBD)\d?([-_]|$)/;
const NEGATION = /(^|[-_])(NO|NOT|INVALID|BAD)[-_]/;

/** Replaces the parts of a string that a pipeline would replace before it deploys the template. */
export function replacePipelineTokens(text: string, replace: (token: string) => string): string {
  return text.replace(CANDIDATE, (match, delimited: string | undefined) =>
    delimited !== undefined || isTokenWord(match) ? replace(match) : match,
  );
}

export function listPipelineTokens(text: string): readonly string[] {
  return [...text.matchAll(CANDIDATE)].flatMap(([match, delimited]) =>
    delimited !== undefined || isTokenWord(match) ? [match] : [],
  );
}

function isTokenWord(word: string): boolean {
  if (REQUEST.test(word)) return true;
  return !/[a-z]|\d\d|[-_]\d/.test(word) && SUBJECT.test(word) && !NEGATION.test(word);
}
