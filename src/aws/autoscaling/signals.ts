import type { JsonObject, LogicalId } from '../../base/common/index.ts';
import type { ResourceStore } from '../resources/index.ts';
import {
  type LaunchSource,
  resolveGroupLaunchSource,
  resolveInstanceLaunchSource,
} from './launch.ts';
import { findImageParameter } from './launch-validation.ts';
import type { LaunchMetadata } from './registration.ts';
import { extractStartupScript, parseAgentConfig } from './user-data.ts';

/** Matches signals sent with the helper script, the AWS CLI or an SDK. */
export const SIGNAL_COMMANDS = /cfn-signal|signal-resource|signal_?resource/i;
/** Commands that run code we cannot see, which might send a signal. */
const EXTERNAL_COMMANDS =
  /\b(curl|wget|Invoke-\w+|aws\s+(s3|ssm)|git|ansible\S*|puppet|chef\S*|salt\S*|python\S*|source|nohup)\s|\.(sh|py|ps1)\b/;

interface WaitingResource {
  readonly logicalId: LogicalId;
  readonly properties: JsonObject;
}

/**
 * Counts one signal per instance. Public AMIs signal only if their user data does. Returns
 * undefined if part of the startup code is unknown.
 * @see https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/cfn-signal.html
 */
export function countExpectedSignals(
  store: ResourceStore,
  { logicalId, properties }: WaitingResource,
  launch: LaunchMetadata,
): number | undefined {
  const isGroup = properties['MaxSize'] !== undefined;
  const source = isGroup
    ? resolveGroupLaunchSource(store, properties)
    : resolveInstanceLaunchSource(store, properties);
  if (source === undefined || !usesPublicImage(source, launch)) return undefined;
  const { form, runsUnseenCode } = parseAgentConfig(source.userData);
  const script = form === 'script' ? extractStartupScript(source.userData, launch.metadata) : '';
  const targets = [...script.matchAll(/--resource[\s=]+["']?([^\s"']+)/g)].map(([, to]) => to);
  const mayBeThisResource = (to: string | undefined) => to === logicalId || /\W/.test(to ?? '$');
  const signalsOtherResource = targets.length > 0 && !targets.some(mayBeThisResource);
  if (!SIGNAL_COMMANDS.test(script) || signalsOtherResource) {
    return (form === 'script' && runsUnseenCode) || EXTERNAL_COMMANDS.test(script) ? undefined : 0;
  }
  return isGroup ? Number(properties['DesiredCapacity'] ?? properties['MinSize'] ?? 1) : 1;
}

function usesPublicImage(source: LaunchSource, { imageParameters }: LaunchMetadata): boolean {
  return findImageParameter(source, imageParameters).startsWith('/aws/service/');
}
