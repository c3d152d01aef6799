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
  '--no-disable-rollback': 'none',
  '--no-cli-pager': 'none',
};

/** Removes the name of the AWS CLI, and the options that change nothing locally. */
export function translateAwsDeploy(
  typed: readonly string[],
  note: (text: string) => void,
): readonly string[] {
  const prefix = /^(aws )?cloudformation (?=deploy\b)/.exec(typed.join(' '))?.[0] ?? '';
  const rest = typed.slice(prefix.split(' ').length - 1);
  if (rest.at(0) !== 'deploy') return typed;
  const isPasted =
    rest.some((word) => /^--template-file(=|$)/.test(word)) && !rest.includes('--from-aws');
  const ignored = new Map(
    Object.entries({ ...WITHOUT_EFFECT, ...(isPasted && { '--profile': 'one' }) }),
  );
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
  return [...kept, ...rest];
}
