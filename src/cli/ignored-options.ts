// Finds the options of `deploy` and `check` that have no effect.

import { EXPRESS_SERVICE, HOUR_MS } from '../base/common/index.ts';
import type { Outcome, Progress } from '../features/index.ts';
import type { ResultDocument } from '../output/result/index.ts';
import type { CheckFlags, DeployFlags } from './flags.ts';

type Flags = Partial<DeployFlags> & Partial<Omit<CheckFlags, keyof DeployFlags>>;

interface Invocation {
  readonly flags: Flags;
  /** False if the target is known to be a template or a cloud assembly. */
  readonly mayRunApp?: boolean;
  readonly result?: ResultDocument;
}

interface IgnoredOptions {
  readonly options: readonly (keyof Flags)[];
  /** Completes the sentence "The option has no effect". */
  readonly reason: string;
  applies(invocation: Invocation): boolean;
}

/** The timeouts of the resource handlers, which also end the wait for a service. */
const HANDLER_HOURS = {
  'AWS::ECS::Daemon': 36,
  'AWS::ECS::Service': 36,
  'AWS::ECS::TaskSet': 2,
  [EXPRESS_SERVICE]: 3,
};

/** The first row that applies to an option gives the reason. */
const IGNORED_OPTIONS: readonly IgnoredOptions[] = [
  {
    options: [
      'parameterOverrides',
      'parametersFile',
      'tags',
      'capabilities',
      'invent',
      'resourcesToImport',
      'importExistingResources',
      'scenario',
      'seed',
      'timing',
      'onFailure',
      'timeoutInMinutes',
      'stackPolicy',
      'terminationProtection',
      'runtime',
      'dockerfile',
      'image',
      'build',
      'checkImages',
      'runFunctions',
      'publish',
      'awsEndpoint',
      'secretsFile',
      'follow',
      'rm',
      'baseParameters',
      'profile',
      'endpointUrl',
      'roleArn',
      'saveScenario',
      'allowAppCredentials',
    ],
    reason: 'when a saved change set is executed',
    applies: ({ flags }) => flags.changeSet !== undefined && flags.execute !== false,
  },
  {
    options: ['rm', 'follow', 'stabilizeTimeout', 'failFast'],
    reason: 'with --no-execute',
    applies: ({ flags }) => flags.execute === false,
  },
  {
    options: [
      'base',
      'onlyNew',
      'failOn',
      'report',
      'timing',
      'stabilizeTimeout',
      'runFunctions',
      'checkImages',
      'importExistingResources',
      'saveScenario',
      'publish',
      'awsEndpoint',
      'secretsFile',
      'profile',
      'endpointUrl',
    ],
    reason: 'with --init',
    applies: ({ flags }) => flags.init === true,
  },
  {
    options: ['allowAppCredentials'],
    reason: 'because no CDK app runs',
    applies: ({ flags, mayRunApp }) =>
      mayRunApp === false || flags.synth === false || flags.assembly !== undefined,
  },
  {
    options: ['onlyNew'],
    reason: 'without a base. Add --base',
    applies: ({ flags: { base, baseAssembly, fromAws }, result }) =>
      (base ?? baseAssembly ?? fromAws ?? result?.base) === undefined &&
      result?.diagnosis.every(({ introduced }) => introduced === undefined) === true,
  },
  {
    options: ['timeoutInMinutes'],
    reason: 'on an update',
    applies: ({ result }) => isUpdate(result),
  },
  {
    options: ['onFailure'],
    reason: 'on an update, which rolls back instead of deleting the stack',
    applies: ({ flags, result }) => flags.onFailure === 'DELETE' && isUpdate(result),
  },
  ...Object.entries(HANDLER_HOURS).map(
    ([type, hours]): IgnoredOptions => ({
      options: ['stabilizeTimeout'],
      reason: `on ${type} above ${hours}h, which is CloudFormation's limit. The limits of AWS apply`,
      applies: ({ flags: { stabilizeTimeout = 0 }, result }) =>
        stabilizeTimeout > hours * HOUR_MS &&
        result?.stacks.some(({ resources }) => resources.some((one) => one.type === type)) === true,
    }),
  ),
];

/** Returns the outcome. A rejected or interrupted command gets no notes. */
export function noteIgnoredOptions(
  outcome: Outcome,
  invocation: Invocation,
  { note }: Progress,
): Outcome {
  const { result, interrupted } = outcome;
  if (interrupted || result.verdict === 'invalid') return outcome;
  for (const text of describeIgnoredOptions({ ...invocation, result })) note?.(`note: ${text}`);
  return outcome;
}

/** Returns one note for each option without effect. `deploy-runtime.ts` covers the runtimes. */
export function describeIgnoredOptions(invocation: Invocation): readonly string[] {
  const { flags } = invocation;
  const notes = new Map<string, string>();
  for (const { options, reason, applies } of IGNORED_OPTIONS) {
    const given = options.filter((name) => isGiven(flags, name) && !notes.has(name));
    if (given.length === 0 || !applies(invocation)) continue;
    for (const name of given) notes.set(name, `${toOption(flags, name)} has no effect ${reason}`);
  }
  return [...notes.values()];
}

function isGiven(flags: Flags, name: keyof Flags): boolean {
  return flags[name] !== undefined && !(name === 'runtime' && flags.runtime === 'auto');
}

function toOption(flags: Flags, name: keyof Flags): string {
  return `--${flags[name] === false ? 'no-' : ''}${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`;
}

function isUpdate(result: ResultDocument | undefined): boolean {
  const roots = result?.stacks.filter(({ parent }) => parent === null) ?? [];
  return roots.length > 0 && roots.every(({ operation }) => operation === 'UPDATE');
}
