import { getAtPath, maskOutput } from '../../../base/common/index.ts';
import type { FindingResult } from '../../../output/result/index.ts';
import {
  type CommonOptions,
  createWorkspace,
  runDeploy,
  type StackTarget,
} from '../../internal/index.ts';
import { type Blocker, type ProofStep, START_PARAMETER, type TranslatedService } from '../index.ts';

type ProofOptions = Pick<CommonOptions, 'region' | 'account' | 'scenario'>;

const SIMULATION = {
  capabilities: ['CAPABILITY_NAMED_IAM', 'CAPABILITY_AUTO_EXPAND'],
  runtime: 'simulation',
  invent: true,
  predict: false,
} as const;

const MISSING_ROUTE: Blocker = {
  key: 'subnets',
  message:
    'App Runner reads images and secrets and writes logs outside the VPC, but Fargate does not.',
  hint: 'Add a NAT gateway or VPC endpoints to the source, or decide on public subnets with "subnets" and "assign_public_ip: true". If another stack has the route, set "subnets" to the IDs of the current ones.',
};

/** Creates the stack in memory with zero tasks, and then updates it to the minimum size. */
export async function proveTemplate(
  model: TranslatedService,
  template: { readonly file: string; format(model: TranslatedService): string },
  given: ProofOptions,
  source: StackTarget | undefined,
): Promise<{
  readonly proof: readonly ProofStep[];
  readonly remarks: readonly string[];
  readonly unrouted: readonly Blocker[];
}> {
  const workspace = createWorkspace();
  const options = { ...findEnvironment(model), ...given };
  const { values, place, remarks } = await deployNetwork(workspace, model, source, options);
  const templateBody = template.format(values ? withVpcParameter(model) : model);
  const steps: ProofStep[] = [];
  let earlier: readonly FindingResult[] = [];
  for (const desiredTasks of [0, model.scaling.minSize]) {
    const { result } = await runDeploy(workspace, {
      ...options,
      ...place,
      ...SIMULATION,
      target: template.file,
      templateBody,
      stackName: 'translation',
      parameterOverrides: { ...values, [START_PARAMETER]: String(desiredTasks > 0) },
    });
    const found = result.diagnosis.filter(({ severity }) => severity !== 'note');
    const findings = found
      .filter((finding) => countSimilar(found, finding) > countSimilar(earlier, finding))
      .map(({ code, severity, title }) => ({ code, severity, title: redact(title, model) }));
    earlier = found;
    const runningTasks = result.stacks[0]?.services[0]?.runningCount ?? 0;
    steps.push({ desiredTasks, runningTasks, verdict: result.verdict, findings });
    if (result.verdict !== 'stable') break;
  }
  const lacksRoute =
    values &&
    earlier.some(({ code, severity }) => code === 'TASK-CANNOT-REACH' && severity === 'error');
  return { proof: steps, remarks, unrouted: lacksRoute ? [MISSING_ROUTE] : [] };
}

const VPC = { name: 'VpcId', kind: 'vpc', description: 'The VPC of the connector' } as const;

/** A decided `vpc_id` is the deployed ID of the connector's VPC, which has another in the simulation. */
function withVpcParameter(model: TranslatedService): TranslatedService {
  const { network, inputs } = model;
  if (typeof network.vpc !== 'string') return model;
  return { ...model, network: { ...network, vpc: VPC }, inputs: [...inputs, VPC] };
}

interface SourceNetwork {
  /** The parameters that place the tasks in it. */
  readonly values?: Record<string, string>;
  readonly place?: ProofOptions;
  readonly remarks: readonly string[];
}

/** Deploys the source stack if it has the subnets of the tasks. */
async function deployNetwork(
  workspace: ReturnType<typeof createWorkspace>,
  { inputs, network: { subnets } }: TranslatedService,
  source: StackTarget | undefined,
  options: ProofOptions,
): Promise<SourceNetwork> {
  if (source === undefined || !('name' in subnets)) return { remarks: [] };
  const { template, stackName, parameters } = source;
  const path = ['Resources', subnets.origins?.[0] ?? '', 'Properties', 'VpcId', 'Ref'];
  const vpcId = getAtPath(template.body, path);
  const assume = (reason: string): SourceNetwork => ({
    remarks: [`The routes of the connector's subnets were not checked, because ${reason}.`],
  });
  if (typeof vpcId !== 'string') return assume('they are outside the source template');
  const place = {
    region: options.region ?? source.place.region,
    account: options.account ?? source.place.accountId,
  };
  const { result } = await runDeploy(workspace, {
    ...options,
    ...place,
    ...SIMULATION,
    target: template.file,
    stackName,
    parameterOverrides: parameters,
  });
  if (result.verdict !== 'stable') return assume('the source stack does not deploy alone');
  const { resources = [] } = result.stacks[0] ?? {};
  const entries = [{ ...VPC, origins: [vpcId] }, ...inputs]
    .filter(({ kind }) => ['vpc', 'subnets', 'security-group'].includes(kind))
    .flatMap(({ name, origins = [] }) => {
      const ids = origins.map((id) => resources.find((one) => one.logicalId === id)?.physicalId);
      return ids.length > 0 && ids.every(Boolean) ? [[name, ids.join()]] : [];
    });
  const values = Object.fromEntries(entries);
  const isPlaced = VPC.name in values && subnets.name in values;
  return isPlaced
    ? { values, place, remarks: [] }
    : assume('the source has only a part of the VPC');
}

function countSimilar(findings: readonly FindingResult[], finding: FindingResult): number {
  const toKey = ({ code, severity, logicalId, where }: FindingResult) =>
    [code, severity, logicalId, where?.path].join();
  return findings.filter((other) => toKey(other) === toKey(finding)).length;
}

/** Roles and certificates work only in their own account and Region. */
function findEnvironment({ taskRole, loadBalancer }: TranslatedService) {
  const arns = [loadBalancer.certificate, loadBalancer.webAcl, taskRole].flatMap((value) =>
    typeof value === 'string' ? [value.split(':')] : [],
  );
  const [region, account] = [3, 4].map((index) => arns.map((arn) => arn[index]).find(Boolean));
  return { ...(region && { region }), ...(account && { account }) };
}

/** Shorter values would also match ordinary words and numbers. */
const MIN_REDACTED_LENGTH = 6;

export function redact(text: string, { container }: TranslatedService): string {
  const values = container.environment.flatMap(({ value }) =>
    typeof value === 'string' && value.length >= MIN_REDACTED_LENGTH ? value : [],
  );
  return maskOutput(text, values);
}
