// Finds the context keys and environment variables that the error of a CDK app asks for.

const NO_CREDENTIALS =
  /Credentials(Provider)?Error|NoCredentialProviders|(Could not|Unable to) (load|locate) (AWS )?credentials|Missing credentials in config|failed to refresh cached credentials|Unable to get IAM security credentials/;
const NO_PROFILE =
  /ProfileNotFound|config profile \(.*\) could not be found|NoRegionError|Region is missing|Missing region in config|must specify a region/;

const CONTEXT_PATTERNS = [
  /No context value present for ([\w:.@/-]+) key/g,
  /(?:--context|\s-c) ["']?([\w:.-]+)=/g,
  /\bcontext(?: (?:key|value|variable|parameter))?:? [`'"]([\w:.-]+)[`'"]/gi,
  /[`'"]([\w:.-]+)[`'"] (?:CDK )?context\b/gi,
  /\b(?:missing|required) (?:CDK )?context(?: (?:key|value|variable|parameter))?: ([\w.-]*\w)$/gim,
];
const VARIABLE_PATTERNS = [
  /^KeyError: '([A-Z][A-Z0-9_]+)'/gm,
  /\b([A-Z][A-Z0-9]*_[A-Z0-9_]+)[`'"]? (?:is|must be) (?:required|not set|set|missing|not defined in)\b/g,
];
const VARIABLE_SENTENCE = /^.*\b(?:env|environment)[ _-]?var.*$/im;
const VARIABLE_IN_SENTENCE =
  /\b([A-Z][A-Z0-9]*_[A-Z0-9_]+|(?<=[`'"])[A-Z]{2,}(?=[`'"])|(?<=variable:? )[A-Z]{2,}|(?<=: )[A-Z]{2,}(?= env))\b/g;

/** Lists the names that the wording of an error marks as context keys or variables. */
export function listRequestedNames(output: string) {
  const sentence = VARIABLE_SENTENCE.exec(output)?.[0] ?? '';
  const named = findNames(sentence, [VARIABLE_IN_SENTENCE]);
  const variables = named.length > 0 ? named : findNames(output, VARIABLE_PATTERNS);
  return { keys: findNames(output, CONTEXT_PATTERNS), variables };
}

export function suggestInput(output: string): string | undefined {
  const { keys, variables } = listRequestedNames(output);
  if (keys.length > 0) {
    return `Pass the context value with ${keys.map((key) => `-c ${key}=<value>`).join(' ')}.`;
  }
  if (variables.length > 0) {
    return `Set the environment variable${variables.length > 1 ? 's' : ''} ${variables.join(', ')}.`;
  }
  return suggestCredentials(output);
}

/** Whether the output has an error that an AWS SDK reports without credentials or profiles. */
export function lacksCredentials(output: string): boolean {
  return NO_CREDENTIALS.test(output) || NO_PROFILE.test(output);
}

export function suggestCredentials(output: string): string | undefined {
  if (NO_CREDENTIALS.test(output) || output.includes('ExpiredToken')) {
    return 'The app calls AWS itself. Provide credentials, as for `cdk synth`.';
  }
  return undefined;
}

function findNames(text: string, patterns: readonly RegExp[]): readonly string[] {
  const matches = patterns.flatMap((pattern) => [...text.matchAll(pattern)]);
  return [...new Set(matches.flatMap(([, name]) => name ?? []))];
}
