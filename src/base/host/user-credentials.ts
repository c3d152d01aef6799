/** Recognizes the AWS credentials of the user, which neither a build nor a container may get. */
import { readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { ignoreUnreadable } from './files.ts';

interface UserCredentials {
  /** Keys and tokens. */
  readonly values: readonly string[];
  /** The existing files and directories that hold or cache them. */
  readonly paths: readonly string[];
}

const SECRET_VARIABLE =
  /^(AWS|AMAZON)_(ACCESS_KEY(_ID)?|SECRET_(ACCESS_)?KEY|(SESSION|SECURITY|CONTAINER_AUTHORIZATION)_TOKEN|BEARER_TOKEN_\w+|CONTAINER_CREDENTIALS_(RELATIVE|FULL)_URI)$/i;
const PROFILE_FILE_VARIABLES = ['AWS_SHARED_CREDENTIALS_FILE', 'AWS_CREDENTIAL_PROFILES_FILE'];
const TOKEN_FILE_VARIABLES = [
  'AWS_WEB_IDENTITY_TOKEN_FILE',
  'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE',
];
const PROFILE_SECRET =
  /^\s*aws_(?:access_key_id|secret_access_key|session_token|security_token)\s*=\s*(\S+)/gim;
/** A shorter value, such as `test`, is a dummy that can occur in any text. */
const MIN_LENGTH = 16;
const MAX_FILE_BYTES = 1024 * 1024;
const REPLACEMENT = 'not-a-real-key';

export function findUserCredentials(env: NodeJS.ProcessEnv): UserCredentials {
  const listNamed = (names: readonly string[]) => names.flatMap((name) => env[name] || []);
  const directory = join(env['HOME'] || homedir(), '.aws');
  const profiles = [join(directory, 'credentials'), ...listNamed(PROFILE_FILE_VARIABLES)];
  const settings = [join(directory, 'config'), ...listNamed(['AWS_CONFIG_FILE'])];
  const tokens = listNamed(TOKEN_FILE_VARIABLES);
  const values = [
    ...Object.entries(env).flatMap(([name, value = '']) =>
      SECRET_VARIABLE.test(name) ? value : [],
    ),
    ...[...profiles, ...settings].flatMap((path) =>
      [...readSmallFile(path).matchAll(PROFILE_SECRET)].map(([, value = '']) => value),
    ),
    ...tokens.map((path) => readSmallFile(path).trim()),
  ];
  return {
    values: values.filter(({ length }) => length >= MIN_LENGTH),
    paths: [directory, ...profiles, ...tokens].filter((path) => {
      const stats = statIfAccessible(path);
      return stats?.isFile() || stats?.isDirectory();
    }),
  };
}

export function replaceCredentials(text: string, { values }: UserCredentials): string {
  return values.reduce((rest, value) => rest.replaceAll(value, REPLACEMENT), text);
}

/** Returns empty text for anything but a small, readable file. */
export function readSmallFile(path: string): string {
  const stats = statIfAccessible(path);
  if (!stats?.isFile() || stats.size > MAX_FILE_BYTES) return '';
  return ignoreUnreadable(() => readFileSync(path, 'utf8')) ?? '';
}

/** What this process cannot read, the Docker client that it starts cannot pass on either. */
function statIfAccessible(path: string) {
  return ignoreUnreadable(() => statSync(path, { throwIfNoEntry: false }));
}
