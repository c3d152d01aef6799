import type { JsonObject } from '../../base/common/index.ts';
import type { ResourceStore } from '../resources/index.ts';
import { resolveGroupLaunchSource, resolveInstanceLaunchSource } from './launch.ts';
import { findImageParameter } from './launch-validation.ts';
import type { LaunchMetadata } from './registration.ts';
import { extractStartupScript, parseAgentConfig } from './user-data.ts';

/**
 * Unlike the standard Amazon Linux AMIs, these do not include `aws-cfn-bootstrap`.
 * @see https://github.com/aws/containers-roadmap/issues/1368
 * @see https://github.com/amazonlinux/amazon-linux-2023/issues/768
 */
const IMAGES_WITHOUT_HELPERS = /^\/aws\/service\/ecs\/optimized-ami\/amazon-linux-2(023)?\//;
/** The package, an installation by file name or from a variable, or a downloaded script. */
const INSTALLS_HELPERS =
  /cfn-?bootstrap|\b(yum|dnf|pip3?)\b.*\binstall\b[^;&|\n]*(cfn|\$)|\|\s*(sudo\s+)?(ba)?sh\b/;

/** Lists the CloudFormation helper scripts that a group or instance calls but does not have. */
export function listMissingHelperScripts(
  store: ResourceStore,
  properties: JsonObject,
  { imageParameters }: LaunchMetadata,
): readonly string[] {
  const source =
    properties['MaxSize'] === undefined
      ? resolveInstanceLaunchSource(store, properties)
      : resolveGroupLaunchSource(store, properties);
  if (!source || !IMAGES_WITHOUT_HELPERS.test(findImageParameter(source, imageParameters)))
    return [];
  const script = extractStartupScript(source.userData).replaceAll(/\\\r?\n/g, ' ');
  // cfn-init counts as unseen code, but it cannot install itself.
  const { runsUnseenCode } = parseAgentConfig(
    `#!/bin/sh\n${script.replaceAll('cfn-init', 'true')}`,
  );
  if (runsUnseenCode || INSTALLS_HELPERS.test(script)) return [];
  return ['cfn-init', 'cfn-signal'].filter((name) => script.includes(name));
}
