import { type Path, parseObject } from '../../../base/common/index.ts';
import { getSecretString, readSecretKey } from '../../secretsmanager/index.ts';
import { getParameter } from '../../ssm/index.ts';
import type { ContainerDefinition } from '../../task-runtime/index.ts';
import type { AccountServices } from '../task-start/index.ts';

/** The parts of a container definition that can name an endpoint. */
export type ConfiguredContainer = Pick<
  ContainerDefinition,
  'name' | 'environment' | 'secrets' | 'entryPoint' | 'command' | 'settings'
>;

/** A value that a container receives. It may be secret, so `text` must never be reported. */
export interface ContainerSetting {
  readonly source: 'environment' | 'secret' | 'command';
  /** Null for the entry point and command. */
  readonly variable: string | null;
  /** Relative to the container definition, in CloudFormation's spelling. */
  readonly path: Path;
  readonly text: string;
  /** Whether it is a JSON secret with a host, which may be passed only for its credentials. */
  readonly isWholeSecret: boolean;
}

/** Resolves variables, secrets and the command as far as the stacks define their values. */
export function listContainerSettings(
  account: AccountServices,
  { environment, secrets, entryPoint, command }: ConfiguredContainer,
): readonly ContainerSetting[] {
  const toSetting = toContainerSetting.bind(undefined, account);
  return [
    ...environment.map(({ name, value }, index) => {
      // An application that receives the ARN of a secret reads the secret itself.
      const text = (isSecretArn(value) ? readValueFrom(account, value) : undefined) ?? value;
      return toSetting('environment', name, ['Environment', index, 'Value'], text);
    }),
    ...secrets.map(({ name, valueFrom }, index) =>
      toSetting(
        'secret',
        name,
        ['Secrets', index, 'ValueFrom'],
        readValueFrom(account, valueFrom) ?? '',
      ),
    ),
    toSetting('command', null, ['EntryPoint'], entryPoint.join(' ')),
    toSetting('command', null, ['Command'], command.join(' ')),
  ];
}

export function toContainerSetting(
  account: AccountServices,
  source: ContainerSetting['source'],
  variable: string | null,
  path: Path,
  value: string,
): ContainerSetting {
  const text = resolveSecretReferences(account, value);
  const isWholeSecret = text.startsWith('{') && parseObject(text)?.['host'] !== undefined;
  return { source, variable, path, text, isWholeSecret };
}

function isSecretArn(value: string): boolean {
  return /^arn:[^:]+:secretsmanager:/.test(value);
}

function readValueFrom(account: AccountServices, valueFrom: string): string | undefined {
  if (!isSecretArn(valueFrom)) {
    return getParameter(account.ssm, account.other, valueFrom.replace(/^arn:.*?:parameter/, ''))
      ?.value;
  }
  const parts = valueFrom.split(':');
  return readSecret(account, parts.slice(0, 7).join(':'), parts[7]);
}

function readSecret({ other }: AccountServices, id: string, key = ''): string | undefined {
  const text = getSecretString(other, id);
  return text === undefined || key === '' ? text : readSecretKey(text, key);
}

const SECRET_REFERENCE = /\{\{resolve:secretsmanager:([^{}]+)\}\}/g;

/** An unresolved reference becomes a space, so that its name is not taken for a host. */
function resolveSecretReferences(account: AccountServices, text: string): string {
  return text.replace(SECRET_REFERENCE, (_, body: string) => {
    const [id = '', selector = ''] = body.split(':SecretString');
    return readSecret(account, id, selector.split(':')[1]) ?? ' ';
  });
}
