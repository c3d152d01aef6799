import type { LocalProblem } from '../../../aws/task-runtime/index.ts';
import { containsBlock, parseCidrBlock } from '../../../base/common/index.ts';
import type { ContainerTask } from '../state.ts';

/** What nginx, Apache and applications log when they refuse a client because of its address. */
const REFUSED_CLIENT =
  /access forbidden by rule|client denied by server configuration|\b(client|remote|source) (ip|addr(ess)?)\b.{0,60}\b(not (allowed|permitted|in)|denied|blocked)/i;
const PRIVATE_BLOCK = /\b(?:10\.\d+|172\.(?:1[6-9]|2\d|3[01])|192\.168)\.\d+\.\d+\/\d\d?\b/g;
const MISSING_ADDRESS =
  /\b(no|not|none|cannot|could not|unable|outside)\b.*\b(address(es)?|interfaces?|ip)\b|\b(address|interface|ip)\b.*\b(not|outside)\b/i;
const MATCHED_LENGTH = 500;

/** Explains a failure by addresses that are in the engine's range here, and in the VPC's on AWS. */
export function findAddressRangeProblem(
  { address }: ContainerTask,
  container: string,
  logTail: readonly string[],
): LocalProblem | undefined {
  const lines = logTail.map((line) => line.slice(0, MATCHED_LENGTH));
  if (lines.some((line) => REFUSED_CLIENT.test(line))) {
    return {
      text: `Container ${container} refuses a client because of its address, which on AWS would be in the VPC's range`,
      hint: 'Check that the rule allows the subnets of the load balancer. To run the task here, also allow the address in the log.',
      explainsAnyCheck: true,
    };
  }
  const own = parseCidrBlock(`${address?.ipv4}/32`);
  const range = lines
    .filter((line) => MISSING_ADDRESS.test(line))
    .flatMap((line) => line.match(PRIVATE_BLOCK) ?? [])
    .find((text) => {
      const block = parseCidrBlock(text);
      return block !== undefined && (own === undefined || !containsBlock(block, own));
    });
  if (range === undefined) return undefined;
  return {
    text: `Container ${container} needs an address in ${range}, but a local task has none in the VPC's range`,
    hint: "Check that the task's subnets are in that range. To run the task here, let it take its address from the task metadata.",
    explainsAnyCheck: true,
  };
}
