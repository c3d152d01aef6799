// What the AWS CLI accepts. The sources are `data/cli.json`, `customizations/cloudformation/deploy.py`
// and the CloudFormation model of its versions 1.45.11 and 2.36.47.

import { isObject, type JsonValue, suggestName } from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import type { ProjectCommand } from '../commands/index.ts';
import { listArguments } from './arguments.ts';

export interface CliCall {
  readonly operation: string;
  /** The values of each option, by its full name without the dashes. */
  readonly options: ReadonlyMap<string, readonly string[]>;
  /** Whether something unknown can add options. */
  readonly isOpenEnded: boolean;
}

export interface CommandProblem {
  /** Identifies the problem within a command, and between versions. */
  readonly key: string;
  /** Continues "The deploy command". It never holds a parameter's value. */
  readonly text: string;
  readonly hint: string;
  /** Set if the command can succeed nevertheless. */
  readonly mayRun?: boolean;
}

const COMMON = `debug endpoint-url no-verify-ssl no-paginate output query profile region version color
  no-sign-request ca-bundle cli-read-timeout cli-connect-timeout cli-binary-format no-cli-pager
  cli-auto-prompt? cli-error-format v2-debug stack-name capabilities role-arn notification-arns tags`;
const API = `${COMMON} cli-input-json cli-input-yaml generate-cli-skeleton template-body template-url
  parameters rollback-configuration resource-types deployment-config disable-validation?`;
const STACK = `${API} disable-rollback? stack-policy-body stack-policy-url client-request-token
  retain-except-on-create?`;
/** An option with a question mark also has a form with `no-`. */
const OPTIONS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    deploy: `${COMMON} template-file s3-bucket force-upload s3-prefix kms-key-id parameter-overrides
      no-execute-changeset disable-rollback? fail-on-empty-changeset?`,
    'create-stack': `${STACK} timeout-in-minutes on-failure enable-termination-protection?`,
    'update-stack': `${STACK} use-previous-template? stack-policy-during-update-body
      stack-policy-during-update-url`,
    'create-change-set': `${API} use-previous-template? change-set-name client-token description
      change-set-type resources-to-import include-nested-stacks? on-stack-failure
      import-existing-resources? deployment-mode`,
  }).map(([name, text]) => [name, text.replace(/(\S+)\?/g, '$1 no-$1').split(/\s+/)]),
);
const REQUIRED = ['stack-name', 'template-file', 'change-set-name'];
const TAKES_ONE_VALUE = /^(region|profile|s3-.*|template-.*|.*-(name|arn|id|type|token))$/;
const MEMBER = /^(ParameterKey|ParameterValue|UsePreviousValue|ResolvedValue)$/;
const CAPABILITY = /^CAPABILITY_(IAM|NAMED_IAM|AUTO_EXPAND)$/;

/** Returns undefined for another program, because a wrapper can take other arguments. */
export function readCliCall(command: ProjectCommand): CliCall | undefined {
  const [program = '', ...words] = listArguments(command).map(({ text }) => text);
  const operation = words.find((word) => OPTIONS.has(word));
  if (!/(^|\/)aws(\.exe)?$/.test(program) || operation === undefined) return undefined;
  const known = OPTIONS.get(operation) ?? [];
  const options = new Map<string, string[]>();
  let [name, values, isOpenEnded] = ['', [] as string[], false];
  for (const word of words) {
    if (/^--[\w-]+$/.test(word)) {
      // The CLI accepts the start of a name.
      name = known.find((one) => one.startsWith(word.slice(2))) ?? word.slice(2);
      values = [];
      options.set(name, values);
      isOpenEnded ||= /^(cli-input|cli-auto|generate-)/.test(name);
    } else {
      const isValue = values.length === 0 && TAKES_ONE_VALUE.test(name);
      const isUnread = word.replace(/^-[\w-]*/, '').startsWith(UNKNOWN) || /^[{<@%$#]/.test(word);
      isOpenEnded ||= isUnread && !isValue;
      if (isUnread && !isValue) values = [];
      values.push(word);
    }
  }
  return { operation, options, isOpenEnded };
}

/** Lists what is wrong with the arguments, whatever the template is. */
export function* checkArguments({
  operation,
  options,
  isOpenEnded,
}: CliCall): Iterable<CommandProblem> {
  const known = OPTIONS.get(operation) ?? [];
  const unknown = [...options.keys()].filter((name) => !known.includes(name));
  for (const name of unknown) {
    const closest = suggestName(name, known);
    yield {
      key: `option ${operation} ${name}`,
      text: `has the option --${name}, which "${operation}" does not accept`,
      hint: closest
        ? `Did you mean --${closest}?`
        : `Run "aws cloudformation ${operation} help" to list the options.`,
      // A later version of the CLI can add an option.
      mayRun: !closest && !/^(template|parameter)/.test(name),
    };
  }
  for (const name of isOpenEnded || unknown.length > 0 ? [] : REQUIRED) {
    if (known.includes(name) && !options.has(name))
      yield {
        key: `required ${name}`,
        text: `lacks the option --${name}`,
        hint: 'Add it. The AWS CLI requires it.',
      };
  }
  const has = (name: string, test: (word: string) => boolean) =>
    known.includes(name) && options.get(name)?.some(test);
  if (has('capabilities', (word) => /^[\w, ]+$/.test(word) && !CAPABILITY.test(word))) {
    const hint =
      'Use CAPABILITY_IAM, CAPABILITY_NAMED_IAM or CAPABILITY_AUTO_EXPAND, each as an argument of its own.';
    yield { key: 'syntax capabilities', text: 'has an invalid value for --capabilities', hint };
  }
  if (operation !== 'deploy' && /^[\w./-]+$/.test(options.get('template-body')?.[0] ?? ''))
    yield {
      key: 'syntax template-body',
      text: 'passes a path as the text of the template',
      hint: 'Put file:// before the path.',
    };
  const isOtherMember = (word: string) =>
    /^\w+=/.test(word) && !MEMBER.test(word.replace(/=.*/s, ''));
  if (has('parameters', isOtherMember)) {
    const hint = 'Write each parameter as ParameterKey=<name>,ParameterValue=<value>.';
    yield { key: 'syntax parameters', text: 'has the wrong syntax for --parameters', hint };
  }
  const hint = 'Write each parameter as <name>=<value>, and quote a value that has spaces.';
  if (has('parameter-overrides', (word) => /^[\w./][\w./-]*$/.test(word)))
    yield {
      key: 'syntax parameter-overrides',
      text: 'has the wrong syntax for --parameter-overrides',
      hint,
    };
  if (has('parameter-overrides', (word) => /^ParameterKey=\w+,ParameterValue=/.test(word)))
    yield {
      key: 'ignored parameter-overrides',
      text: 'passes a value with ParameterKey=, which "deploy" ignores',
      hint,
      mayRun: true,
    };
}

/** Checks the JSON of a file that is passed with `file://`. */
export function checkParameterFile({ operation }: CliCall, body: JsonValue): CommandProblem[] {
  const isDeploy = operation === 'deploy';
  const isEntry = (item: JsonValue) => {
    if (!isObject(item)) return isDeploy && String(item).includes('=');
    const keys = Object.keys(item).sort();
    return isDeploy
      ? keys.join() === 'ParameterKey,ParameterValue'
      : keys.every((key) => MEMBER.test(key));
  };
  const isValid = Array.isArray(body)
    ? body.every(isEntry)
    : !isObject(body) ||
      Object.keys(body).length === 0 ||
      (isDeploy ? 'Parameters' in body : isEntry(body));
  const text = `passes a parameter file in a format that "${operation}" does not accept`;
  const hint = 'Use a JSON list of objects that have only ParameterKey and ParameterValue.';
  return isValid ? [] : [{ key: `format ${operation}`, text, hint }];
}
