// Deploys the source of a translation in memory, as it exists on AWS.

import { getAtPath, getMember, type JsonValue, UserError } from '../../../base/common/index.ts';
import { resolve, runWithOverlays } from '../../../base/host/index.ts';
import {
  type CommonOptions,
  listNeededStacks,
  runDeploy,
  type StackTarget,
  type Workspace,
} from '../../internal/index.ts';

export type ProofOptions = Pick<CommonOptions, 'region' | 'account' | 'scenario'>;

export const SIMULATION = {
  capabilities: ['CAPABILITY_NAMED_IAM', 'CAPABILITY_AUTO_EXPAND'],
  runtime: 'simulation',
  invent: true,
  predict: false,
} as const;

interface SourceFailure {
  readonly reason: string;
  /** Set for a resource of the source's own stack. */
  readonly logicalId?: string | null;
}

/** The proof depends on these, so they cannot be taken to exist. */
const NEEDED_TYPE = /^AWS::(EC2|AppRunner|SecretsManager|SSM|KMS|CloudFormation)::/;
const MAX_ASSUMED = 8;

/** Replaces each unrelated resource that fails, such as one that AWS no longer creates, with a stand-in. */
export async function deployAroundFailures(
  workspace: Workspace,
  target: StackTarget,
  path: string,
  options: ProofOptions,
): Promise<{ readonly failure: string | undefined; readonly assumed: readonly string[] }> {
  const { file, body } = target.template;
  const ServiceToken = `arn:aws:lambda:${options.region}:${options.account}:function:existing`;
  const standIn = { Type: 'Custom::Existing', Properties: { ServiceToken } };
  const assumed: string[] = [];
  const first = await deploySource(workspace, target, path, options);
  let failure = first;
  while (failure?.logicalId && assumed.length < MAX_ASSUMED) {
    const type = getAtPath(body, ['Resources', failure.logicalId, 'Type']);
    if (typeof type !== 'string' || NEEDED_TYPE.test(type) || assumed.includes(failure.logicalId))
      break;
    assumed.push(failure.logicalId);
    const text = JSON.stringify(body, (key, value: JsonValue) =>
      assumed.includes(key) && getMember(value, 'Type') && getMember(value, 'Properties')
        ? standIn
        : value,
    );
    failure = await runWithOverlays({ [resolve(file)]: text }, [], () =>
      deploySource(workspace, target, path, options),
    );
  }
  return failure ? { failure: first?.reason, assumed: [] } : { failure: undefined, assumed };
}

/** Returns why the source cannot be deployed. A fault that only stops a first creation is waived. */
async function deploySource(
  workspace: Workspace,
  { template, stackName, parameters, fromAssembly }: StackTarget,
  path: string,
  options: ProofOptions,
): Promise<SourceFailure | undefined> {
  const selection = fromAssembly
    ? { target: path, stacks: [stackName] }
    : { target: template.file, stackName, parameterOverrides: parameters };
  const common = { ...options, ...SIMULATION, assumeExisting: true };
  try {
    const hasImports = !fromAssembly && template.text.includes('ImportValue');
    // If one of these fails, the imports get placeholders, and the result says what is unknown.
    for (const other of hasImports ? await listNeededStacks(template.file) : [])
      await runDeploy(workspace, {
        ...common,
        target: other.template.file,
        stackName: other.stackName,
        parameterOverrides: other.parameters,
      });
    const { result } = await runDeploy(workspace, { ...common, ...selection });
    if (result.stacks.every(({ status }) => status === 'CREATE_COMPLETE')) return undefined;
    const error = result.diagnosis.find(({ severity }) => severity === 'error');
    if (error === undefined) return { reason: result.verdict };
    const reason = error.logicalId ? `${error.code} at ${error.logicalId}` : error.code;
    return { reason, logicalId: error.stackName === stackName ? error.logicalId : null };
  } catch (error) {
    if (error instanceof UserError) return { reason: error.code };
    throw error;
  }
}
