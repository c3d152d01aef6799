import { ALPHANUMERIC, nextString, type RandomState } from '../../../base/common/index.ts';
import { findDeployedName } from './deployed-ids.ts';

const SUFFIX_LENGTH = 12;

export interface NamedResource {
  readonly stackName: string;
  readonly logicalId: string;
  readonly deployedId?: string;
}

/**
 * Generates `<stack>-<LogicalId>-<12 letters and digits>`, truncating the first two parts to fit
 * (CloudFormation rules I2, I3).
 * @param lengthMax - must be greater than 16
 */
export function generatePhysicalName(
  { stackName, logicalId, deployedId }: NamedResource,
  random: RandomState,
  lengthMax: number,
): string {
  const deployed = findDeployedName(deployedId);
  if (deployed !== undefined) return deployed;
  const available = lengthMax - SUFFIX_LENGTH - 2;
  const [stack, logical] = truncateParts(stackName, logicalId, available);
  return `${stack}-${logical}-${nextString(random, SUFFIX_LENGTH, ALPHANUMERIC)}`;
}

function truncateParts(stack: string, logical: string, available: number): [string, string] {
  if (stack.length + logical.length <= available) return [stack, logical];
  const half = Math.floor(available / 2);
  const stackLength = Math.max(half, available - logical.length);
  const prefix = stack.slice(0, stackLength);
  return [prefix, logical.slice(0, available - prefix.length)];
}
