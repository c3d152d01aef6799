// Reads a pasted `aws cloudformation deploy` line.

/** The options that concern only the upload or the call, and whether each takes values. */
const WITHOUT_EFFECT: { readonly [option: string]: 'none' | 'one' | 'arns' } = {
  '--s3-bucket': 'one',
  '--s3-prefix': 'one',
  '--kms-key-id': 'one',
  '--force-upload': 'none',
  '--notification-arns': 'arns',
  '--fail-on-empty-changeset': 'none',
  '--no-fail-on-empty-changeset': 'none',
  '--no-cli-pager': 'none',
};

/** The global options of the AWS CLI, which can also precede the command. Only `--region` applies here. */
const GLOBAL_OPTIONS: { readonly [option: string]: 'none' | 'one' } = {
  '--debug': 'none',
  '--no-verify-ssl': 'none',
  '--no-paginate': 'none',
  '--no-sign-request': 'none',
  '--no-cli-pager': 'none',
  '--cli-auto-prompt': 'none',
  '--no-cli-auto-prompt': 'none',
  '--region': 'one',
  '--profile': 'one',
  '--endpoint-url': 'one',
  '--output': 'one',
  '--query': 'one',
  '--color': 'one',
  '--ca-bundle': 'one',
  '--cli-read-timeout': 'one',
  '--cli-connect-timeout': 'one',
  '--cli-binary-format': 'one',
  '--cli-error-format': 'one',
};
const AWS_ONLY_FORMAT = /(?:^| )--output[= ](table|yaml|yaml-stream|off)(?: |$)/;

/** Removes the name of the AWS CLI, and the options that change nothing locally. */
export function translateAwsDeploy(
  typed: readonly string[],
  note: (text: string) => void,
): readonly string[] {
  const rest = moveCommandFirst(typed);
  if (rest === undefined) return typed;
  const isPasted = typed[0] !== 'deploy' || rest.some((word) => /^--template-file(=|$)/.test(word));
  const ignored = new Map(Object.entries({ ...WITHOUT_EFFECT, ...(isPasted && GLOBAL_OPTIONS) }));
  ignored.delete('--region');
  if (!AWS_ONLY_FORMAT.test(rest.join(' '))) ignored.delete('--output');
  if (rest.includes('--from-aws'))
    for (const option of ['--profile', '--endpoint-url']) ignored.delete(option);
  const [kept, removed]: [string[], string[]] = [[], []];
  while (rest.length > 0 && rest[0] !== '--') {
    const word = rest.shift() ?? '';
    const [option = ''] = word.split('=');
    const values = ignored.get(option);
    if (values !== undefined) removed.push(option);
    else if (word === '--parameter-overrides' && rest[0]?.startsWith('file://'))
      kept.push('--parameters-file', (rest.shift() ?? '').slice('file://'.length));
    else kept.push(word === '--no-execute-changeset' ? '--no-execute' : word);
    if (values === 'one' && option === word) rest.shift();
    while (values === 'arns' && rest[0]?.startsWith('arn:')) rest.shift();
  }
  if (removed.length > 0)
    note(
      `${removed.join(', ')} ${removed.length === 1 ? 'has' : 'have'} no effect on a local deployment`,
    );
  const hasOverrides = kept.some((word) => /^--parameter(-overrides|s-file)/.test(word));
  return [...kept, ...(isPasted && hasOverrides ? ['--ignore-undeclared'] : []), ...rest];
}

/** Returns `deploy` with all its options, or undefined for another command. */
function moveCommandFirst(typed: readonly string[]): string[] | undefined {
  const rest = [...typed];
  const [names, options]: [string[], string[]] = [[], []];
  while (rest.length > 0 && names.at(-1) !== 'deploy') {
    const word = rest.shift() ?? '';
    const isOption = Object.hasOwn(GLOBAL_OPTIONS, word.split('=')[0] ?? '');
    (isOption ? options : names).push(word);
    if (GLOBAL_OPTIONS[word] === 'one') options.push(...rest.splice(0, 1));
  }
  const isDeploy = typed[0] === 'deploy' || /^(aws )?cloudformation deploy$/.test(names.join(' '));
  return isDeploy ? ['deploy', ...options, ...rest] : undefined;
}
