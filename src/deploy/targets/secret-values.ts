import { isDistinctive, isObject, type JsonValue, UserError } from '../../base/common/index.ts';
import { noteSecrets } from '../../base/host/index.ts';
import type { SetupHints } from '../../input/discovery/index.ts';
import { viewTemplate } from '../../input/language/index.ts';
import type { ProjectEvidence, SensitiveValues } from '../../runtime/backends/sensitive-values.ts';
import type { ResolvedDeploy } from '../requests/defaults.ts';
import type { SetupProject } from '../requests/setup-project.ts';
import { describeFileError, readData } from './read-text.ts';
import type { StackTarget } from './targets.ts';

/** @throws UserError `InvalidOption`, whose message never contains a value */
export function readSecrets(file: string | undefined): SensitiveValues['secrets'] {
  if (file === undefined) return {};
  const content = parseFile(file);
  const entries = isObject(content) ? Object.entries(content) : undefined;
  const invalid = entries?.find(([, value]) => typeof value !== 'string' && !isObject(value));
  if (entries === undefined || invalid !== undefined) {
    const problem =
      invalid === undefined ? 'expected an object' : `the value of "${invalid[0]}" is not a string`;
    throw createFileError(file, problem);
  }
  const parts = entries.flatMap(([, value]) => (isObject(value) ? Object.values(value) : [value]));
  noteSecrets(parts.filter((part) => typeof part === 'string').filter(isDistinctive));
  // A secret with several keys can be written as an object.
  const text = (value: JsonValue) => (typeof value === 'string' ? value : JSON.stringify(value));
  return Object.fromEntries(entries.map(([name, value]) => [name, text(value)]));
}

function parseFile(file: string): JsonValue {
  try {
    return readData(file, '', createFileError);
  } catch (error) {
    if (!(error instanceof UserError) || error.code !== 'InvalidTarget') throw error;
    throw createFileError(file, describeFileError(error.cause));
  }
}

function createFileError(file: string, why: string): UserError {
  return new UserError('InvalidOption', `Cannot use secrets file ${file}: ${why}`, {
    hint: 'Use the format {"name or ARN of the secret or parameter": "value"}.',
  });
}

/** Returns what the containers of the stacks can read apart from their account. */
export function collectSensitiveValues(
  { secretsFile, localContainers, localSettings, openSetup, invent }: ResolvedDeploy,
  stacks: readonly StackTarget[],
): SensitiveValues {
  return {
    hidden: {},
    secrets: readSecrets(secretsFile),
    ...(secretsFile !== undefined && { hasSecretsFile: true }),
    lookedUp: Object.assign({}, ...stacks.map((one) => one.lookedUpParameters)),
    containers: localContainers,
    local: localSettings,
    project: openSetup && toProjectEvidence(openSetup(), stacks),
    ...(invent && { invented: new Map() }),
  };
}

/** A stack that was not opened can have the database, so a part of an app shows nothing. */
export function toProjectEvidence(
  project: SetupProject,
  stacks: readonly StackTarget[],
): ProjectEvidence | undefined {
  if (project.isPartial) return undefined;
  let hints: SetupHints | undefined;
  return {
    findScheme(variable) {
      hints ??= project.readHints();
      return hints.findScheme(variable);
    },
    listResources: () => [
      ...project.templates.flatMap(({ listResources }) => listResources()),
      ...stacks.flatMap(({ template }) => viewTemplate(template).listResources('all')),
    ],
  };
}
