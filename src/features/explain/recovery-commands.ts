import { type DescribeResponses, readStringField } from '../../analysis/evidence/index.ts';
import type { JsonValue } from '../../base/common/index.ts';
import { quoteShellWord } from '../../base/common/index.ts';
import { assignToStack, type Finding, getPolicy } from '../../base/findings/index.ts';
import type { DocumentParts } from '../../deploy/documents/result-document.ts';
import type { StackExplanation } from './observed-diagnosis.ts';
import type { Advice } from './recovery-advice.ts';
import { adviseOnStatus } from './recovery-blocked.ts';
import { adviseOnWait } from './recovery-in-progress.ts';

/** The member of a saved response that holds the `profile` and `endpointUrl` it was read with. */
export const ACCESS_MEMBER = 'ReadWith';

/** What the evidence says about where to send a command. Unknown values are never guessed. */
interface CommandTarget {
  readonly stackName: string | undefined;
  readonly region: string | undefined;
  readonly access: JsonValue | undefined;
}

/** Says how to free a stack on AWS, if it waits for a service or cannot be updated. */
export function addRecoveryCommands(
  result: DocumentParts,
  responses: DescribeResponses,
  { stackName = '<stack-name>', region = '', access }: CommandTarget,
  explanations: readonly StackExplanation[],
): DocumentParts {
  const [first] = result.stacks;
  if (first === undefined) return result;
  const description = responses.stacks.find((stack) => stack['StackId'] === first.stackId);
  const root = { ...first, stackName };
  const options = Object.entries({
    '--region': region,
    '--profile': readStringField(access, 'profile'),
    '--endpoint-url': readStringField(access, 'endpointUrl'),
  }).filter(([, value]) => value !== '');
  const format = ([instruction, ...args]: Advice, prefix = '') => {
    if (args.length === 0) return { hint: `${prefix}${instruction}.` };
    const command = ['aws', ...args, ...options.flat()].map(quoteShellWord).join(' ');
    return { hint: `${prefix}${instruction}:\n${command}`, command };
  };
  const isProtected = description?.['EnableTerminationProtection'] === true;
  const tree = { root, stacks: result.stacks, isProtected };
  const diagnosis = result.findings.map((finding): Finding => {
    if (finding.code !== 'STACK-WAITS') return finding;
    const awaited = explanations
      .find((item) => item.result.stackName === finding.stackName)
      ?.waits?.find(({ wait }) => wait.logicalId === finding.logicalId);
    if (awaited === undefined) return finding;
    const { wait, deployment } = awaited;
    const causes = result.findings.filter(
      ({ severity, stackName, facts }) =>
        severity === 'error' &&
        stackName === finding.stackName &&
        Boolean(facts?.isDuringRollback) === (wait.isRollback || deployment.isEcsRollback),
    );
    const liveFix = causes.map((cause) => getPolicy(cause).liveFix).find(Boolean);
    const isRetried = liveFix && deployment.progress !== 'failed';
    const prefix = isRetried ? `${liveFix} now, and ECS will use it on the next attempt. ` : '';
    return { ...finding, ...format(adviseOnWait(awaited, tree), prefix) };
  });
  const advice = adviseOnStatus(tree);
  if (advice !== undefined) {
    const title = `Stack ${first.stackName} is in ${root.status}, which blocks a normal deployment`;
    const raw = {
      code: 'STACK-BLOCKED',
      severity: 'warning',
      logicalId: null,
      title,
      where: null,
      evidence: [],
    } as const;
    diagnosis.push({ ...assignToStack(raw, first.stackName), ...format(advice) });
  }
  // Brief output shows only the first warnings.
  const rank = ({ severity, code, command, hint }: Finding) => {
    if (severity === 'error') return 0;
    if (command) return 1;
    return hint && (code === 'STACK-WAITS' || code === 'STACK-BLOCKED') ? 2 : 3;
  };
  return { ...result, findings: diagnosis.toSorted((a, b) => rank(a) - rank(b)) };
}
