// Decides whether a run of a CDK app gets AWS credentials. An app can write to AWS while it runs.

import { devNull } from 'node:os';
import { type RequestedEnvironment, readProfileRegion } from './environment.ts';
import { AppError } from './failure.ts';
import { lacksCredentials } from './missing-input.ts';

/** Without one of the two, the app gets no credentials. */
export interface CredentialOptions {
  /** The user allows credentials in every run. */
  readonly allowAppCredentials?: boolean | undefined;
  /** Set only for the user's own code and stage, with no input that was chosen for it. */
  readonly ownRun?: OwnRun | undefined;
}

export interface OwnRun {
  readSource(): string;
  /** What the user named. @default - the account and the Region of the run */
  readonly place?: RequestedEnvironment | undefined;
}

/** How to start one process. */
export interface AppStart {
  readonly hasCredentials: boolean;
  /** The variables to leave unset. */
  readonly omitted: readonly string[];
  /** If set, the process stops when it reads one of these variables, or needs an empty asset. */
  readonly stopsAt?: readonly string[];
}

/** These are set to empty text, which the SDKs ignore, and which a `.env` file does not replace by default. */
const KEYS = [
  'AWS_ACCESS_KEY_ID',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
  'AWS_WEB_IDENTITY_TOKEN_FILE',
];
/** Some SDKs use these even if they are empty, so they are removed. */
const FURTHER_SOURCE =
  /^(AWS|AMAZON)_(CONTAINER|ACCESS|SECRET_(?=(ACCESS_)?KEY)|SESSION|SECURITY|CREDENTIAL|BEARER|WEB_IDENTITY)/i;
const COMMENT_LINE = /^[ \t]*(\/\/|#|\/?\*).*/gm;
/** The `env` of a stack, in TypeScript and in Python. The CDK accepts it without values. */
const STACK_ENVIRONMENT =
  /env(?:: [\w.]+)?\s*[:=]\s*\{[^{}]{0,400}\}|Environment\((?:[^()]|\([^()]*\)){0,400}\)/gi;

/** Returns the variables with which the AWS SDKs and the AWS CLI find no credentials. */
export function hideCredentials(variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return {
    ...Object.fromEntries(Object.entries(variables).filter(([name]) => !FURTHER_SOURCE.test(name))),
    ...Object.fromEntries(KEYS.map((name) => [name, ''])),
    // Single sign-on, roles and `credential_process` all start from a profile.
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
    AWS_CREDENTIAL_PROFILES_FILE: devNull,
    BOTO_CONFIG: devNull,
    // Version 2 of the JavaScript SDK otherwise ignores the paths.
    AWS_SDK_LOAD_CONFIG: '1',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
}

/**
 * Returns a configuration file with only the name and the Region of the selected profile. An app can
 * read the variable that selects it, and boto3 opens no session if that profile does not exist.
 */
export function describeEmptyProfile(variables: NodeJS.ProcessEnv): string | undefined {
  const names = new Set([variables['AWS_PROFILE'], variables['AWS_DEFAULT_PROFILE']]);
  const region = readProfileRegion(variables);
  const sections = [...names]
    .filter((name) => name && /^[\w+=,.@/:-]+$/.test(name))
    .map((name) => `[profile ${name}]\n${region ? `region = ${region}\n` : ''}`);
  return sections.join('') || undefined;
}

/**
 * Runs an app so that no process has both credentials and a value that was chosen for it.
 *
 * @param chosen - The variables for the account and the Region whose values are not the user's
 * @param start - Returns false if the process was stopped
 * @returns the variables that the app reads and did not get
 */
export async function runWithAccess(
  { allowAppCredentials, ownRun }: CredentialOptions,
  command: string,
  chosen: readonly string[],
  start: (how: AppStart) => Promise<boolean>,
): Promise<readonly string[]> {
  if (allowAppCredentials) {
    await start({ hasCredentials: true, omitted: [] });
    return [];
  }
  const source = ownRun && chosen.length > 0 ? ownRun.readSource() : '';
  const code = `${command}\n${source.replace(COMMENT_LINE, '')}`;
  const read = chosen.filter((name) => code.includes(name));
  const own = { hasCredentials: true, omitted: chosen };
  if (ownRun && read.length === 0 && (await start({ ...own, stopsAt: chosen }))) return [];
  try {
    await start({ hasCredentials: false, omitted: [] });
    return [];
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    const isOptional = read.length > 0 && read.every((name) => isOnlyForStacks(name, code));
    if (!(ownRun && isOptional && lacksCredentials(error.lines.join('\n')))) throw error;
    const stopsAt = chosen.filter((name) => !read.includes(name));
    const hasRun = await start({ ...own, stopsAt }).catch((later: unknown) => {
      // Lookups need an account, so this failure says less than the first.
      throw later instanceof AppError ? error : later;
    });
    if (!hasRun) throw error;
    return read;
  }
}

/** Any other use could write a missing value to AWS. */
function isOnlyForStacks(name: string, code: string): boolean {
  const field = name.slice(name.lastIndexOf('_') + 1).toLowerCase();
  const rest = code.replace(STACK_ENVIRONMENT, '');
  return !new RegExp(`${name}|(\\.|\\[["'])${field}\\b|\\b${field}\\b[^{}=;]*\\} =`).test(rest);
}
