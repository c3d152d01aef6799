import { joinHelp, type StackId, toEnvironmentKey } from '../../base/common/index.ts';
import { getPolicy } from '../../base/findings/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { flattenResults, type StackReport } from '../documents/result-document.ts';
import type { StackTarget } from '../targets/targets.ts';

/** For a command without a scenario: says which errors may follow from a saved one. */
export function markEarlierScenario(
  report: StackReport,
  worlds: readonly World[],
  targets: readonly Pick<StackTarget, 'place'>[],
): StackReport {
  const findings = report.findings.map((finding) => {
    if (finding.severity !== 'error') return finding;
    const { stackId } =
      flattenResults([report]).find(({ stackName }) => stackName === finding.stackName) ?? {};
    const saved = worlds.flatMap((world) => [
      ...listStackKeys(world, stackId as StackId),
      ...targets.flatMap((target) => listAccountKeys(world, target)),
    ]);
    const keys = [...new Set(saved)].filter((key) => getPolicy(finding).scenario.includes(key));
    if (keys.length === 0) return finding;
    const note = `This run used the scenario of an earlier command (${keys.join(', ')}). To run without it, use another --state-dir.`;
    return { ...finding, ...joinHelp(finding.hint, note) };
  });
  return { ...report, findings };
}

function listStackKeys({ engine, settings }: World, stackId: StackId): readonly string[] {
  const scenario = settings[engine.stacks[stackId]?.rootId ?? stackId]?.scenario;
  if (!scenario) return [];
  const hasImages = Object.keys(scenario.images).length > 0;
  return [...(hasImages ? ['images'] : []), ...Object.keys(scenario.world)];
}

/** These keys change the account, so they outlast the stack that was deployed with them. */
function listAccountKeys(
  { accounts }: World,
  { place }: Pick<StackTarget, 'place'>,
): readonly string[] {
  const account = accounts[toEnvironmentKey(place)];
  if (account === undefined) return [];
  const isSet = {
    subnets: Object.keys(account.ec2.subnets).length > 0,
    instances: !account.ecs.assumesInstances,
    log_groups: !account.logs.assumesOthers,
    secrets: !account.secrets.assumesOthers,
    ssm: !account.ssm.assumesOthers,
    buckets: !account.s3.assumesOthers,
  };
  return Object.entries(isSet).flatMap(([key, value]) => (value ? [key] : []));
}
