// Withdraws a setting that has failed, because an earlier step may have printed it.

import { namesSetting, quoteError } from '../../../base/common/index.ts';
import { isFailedRequest, listUnsetVariables } from '../../../base/messages/index.ts';
import { findWantedScale } from '../../../deploy/containers/scaled-services.ts';
import type { DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import type { ResultDocument } from '../../../output/result/index.ts';
import { maskContainerOutput } from '../../../runtime/backends/containers/saved-output.ts';
import {
  digestSetting,
  endsWithUnreachableHost,
  findRejectedAddress,
  listNamedStandIns,
  nameAddressSettings,
} from '../../../runtime/containers/index.ts';
import type { ConfigEntry } from './format-entry.ts';
import { listEndedContainers, type Obstacle, type SetupFacts, selectOutput } from './obstacle.ts';

const ERROR_LENGTH_MAX = 120;
const SETTINGS_KEPT = 50;
const PRE_START = 'preStart';

interface FailedSetting extends Obstacle {
  /** See `digestSetting`. */
  readonly digests: readonly string[];
}

/** The error is masked first, because a part of a secret would not be recognized. */
function describeFailure({ tx }: DeployContext, subject: string, line: string | undefined): string {
  const [error = ''] = maskContainerOutput([line?.trim() ?? ''], tx.session('docker').world);
  const shown =
    error.length > ERROR_LENGTH_MAX
      ? `${error.slice(0, ERROR_LENGTH_MAX).replace(/\s+\S*$/, '')}…`
      : error;
  return `${subject} failed${shown && ` with "${shown}"`}. Remove that entry, unless you can correct it`;
}

export function findFailedPreStart(
  context: DeployContext,
  facts: SetupFacts,
  sinceMs: number,
): FailedSetting | undefined {
  const { tx, known } = context;
  const ended = listEndedContainers(tx.session('docker').world);
  const failed = ended.findLast(
    ({ isPreStart, createdAtMs }) => isPreStart && createdAtMs >= sinceMs,
  );
  if (failed === undefined) return undefined;
  const { preStartLine = 'overcast-cfn.yml', logTail } = failed;
  const values = Object.entries(known.containers ?? {}).flatMap(([key, { preStart }]) =>
    known.local?.preStartLines[key] === preStartLine
      ? (preStart?.task ?? preStart?.command.at(-1) ?? [])
      : [],
  );
  const error = quoteError(logTail);
  // Without the preStart, the application would fail in the same way. A task without a service can be the preStart itself.
  const isShared =
    ended
      .filter((one) => one.service !== null && !one.isPreStart)
      .some((one) => error[0] && `${quoteError(one.logTail).at(-1)}` === error.at(-1)) ||
    facts.containers.some(
      ({ definition, standIns }) =>
        definition.name === failed.name &&
        (listNamedStandIns(standIns, logTail).length > 0 ||
          definition.environment.some((one) => namesSetting(error, one.name, one.value))),
    );
  if (isShared) return undefined;
  const subject = `The preStart at ${preStartLine}`;
  const unset = listUnsetVariables(maskContainerOutput(error, tx.session('docker').world));
  if (unset.length > 0)
    return {
      text: `${subject} lacks ${unset.join(', ')}, which the application may need too. Give its container a value`,
      digests: [],
    };
  const hasFailedRequest = endsWithUnreachableHost(error) || error.some(isFailedRequest);
  // A server that rejects a login or a database name has been reached.
  if (hasFailedRequest && findRejectedAddress(error) === undefined)
    return {
      text: `${subject} cannot connect to a server. Check the address that its container gets`,
      digests: [],
    };
  // A line that continues an error is indented.
  const line = error.findLast((one) => /^\S/.test(one)) ?? error.at(-1);
  return {
    // The application may never have run here.
    text: `${describeFailure(context, subject, line)} or the application has the same error`,
    digests: values.map((value) => digestSetting(PRE_START, value)),
  };
}

/** A server that keeps running on its earlier image lets the application work, and still counts. */
export function listFailedImages(context: DeployContext): readonly FailedSetting[] {
  const { tx, known } = context;
  const lacking = Object.values(tx.session('docker').world.docker)
    .flatMap(({ standIns = {} }) => Object.values(standIns).flat())
    .flatMap(({ dependency }) => dependency ?? []);
  return Object.entries(known.local?.serverImages ?? {}).flatMap(([stock, image]) => {
    const failure = lacking.find(({ failedImage }) => failedImage === image);
    if (failure === undefined) return [];
    return {
      text: describeFailure(context, `${image} under serverImages`, failure.reason),
      digests: [digestSetting(`serverImages.${stock}`, image)],
    };
  });
}

/** Lists the test values that a container has rejected as the address of its server. */
export function listFailedAddresses(
  context: DeployContext,
  facts: SetupFacts,
  { verdict }: ResultDocument,
): readonly FailedSetting[] {
  // Any other verdict blames a change, because the previous version works with the same values.
  if (!['stable', 'undetermined'].includes(verdict)) return [];
  return facts.containers.flatMap((one) => {
    const { addressSettings = [] } = one.task.local[one.definition.name] ?? {};
    const line = one.service && findRejectedAddress(selectOutput(facts, one));
    if (addressSettings.length === 0 || !line) return [];
    const advice = /database/i.test(line)
      ? '. If the application has a database name of its own, create that in a preStart, and add it to the value'
      : '';
    return {
      text: `${describeFailure(context, `The value of ${nameAddressSettings(addressSettings)}`, line)}${advice}`,
      digests: addressSettings.map(({ digest }) => digest),
    };
  });
}

/** Lists the services that fail, and that run only because a setting gives them tasks. */
export function listFailedScales(
  { tx, request }: DeployContext,
  { world, containers }: SetupFacts,
  { stacks }: ResultDocument,
): readonly Obstacle[] {
  const failing = stacks
    .flatMap(({ services }) => services)
    .filter(
      ({ judgment, deployments }) =>
        judgment === 'failing' || deployments.some(({ failedTasks }) => failedTasks > 0),
    )
    .map(({ logicalId }) => logicalId);
  const saved = Object.values(tx.session('docker').world.settings).map(
    (one) => one.containers?.scales,
  );
  const given = Object.assign({}, ...saved, request.scale);
  return containers.flatMap(({ service, logicalId }) => {
    if (!service || !failing.includes(logicalId)) return [];
    const advice = findWantedScale(world, service, request.localContainers, {})
      ? 'remove scale from its entry in overcast-cfn.yml'
      : findWantedScale(world, service, undefined, given) && `add --scale ${logicalId}=0`;
    if (!advice) return [];
    return {
      text: `${logicalId} has a DesiredCount of 0, and fails with the task that it gets here. Correct its error, or ${advice}`,
    };
  });
}

export function rememberFailures({ tx }: DeployContext, failed: readonly FailedSetting[]): void {
  const session = tx.session('docker');
  const [state] = Object.values(session.world.docker);
  if (state === undefined || failed.length === 0) return;
  const all = new Set([
    ...(state.failedSettings ?? []),
    ...failed.flatMap(({ digests }) => digests),
  ]);
  state.failedSettings = [...all].slice(-SETTINGS_KEPT);
  session.commit();
}

/** Turns a proposal that has already failed into comments, so that its user does not go round in a circle. */
export function markTried({ tx }: DeployContext, obstacle: Obstacle): Obstacle {
  const { text, entries = [] } = obstacle;
  const failed = Object.values(tx.session('docker').world.docker).flatMap(
    ({ failedSettings = [] }) => failedSettings,
  );
  const isPreStart = ({ path }: ConfigEntry): boolean => path.at(-2) === PRE_START;
  const tried = entries.find((one) =>
    failed.includes(
      digestSetting(
        isPreStart(one) ? PRE_START : one.path.join('.'),
        String([one.value].flat().at(-1)),
      ),
    ),
  );
  if (tried === undefined) return obstacle;
  const other = isPreStart(tried)
    ? ', or run the migration on this machine at the start of --test, which gets OVERCAST_CFN_DATABASE_URL'
    : '';
  return {
    ...obstacle,
    text: `${text}. That has failed before, so it is a comment. Correct the cause first${other}`,
    entries: entries.map((one) => ({ ...one, isOpen: true })),
  };
}
