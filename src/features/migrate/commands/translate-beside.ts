// Deploys the source of a translation as it exists on AWS, and places the translation in it.

import { getNetworkTopology, isPublicSubnet } from '../../../aws/ec2/index.ts';
import {
  filterObjects,
  getAtPath,
  type JsonObject,
  toEnvironmentKey,
  toStrings,
  UserError,
} from '../../../base/common/index.ts';
import {
  type CommonOptions,
  listNeededStacks,
  loadWorlds,
  runDeploy,
  type StackTarget,
  type Workspace,
} from '../../internal/index.ts';
import { parseSecret, type Source, type TranslatedService } from '../index.ts';

export type ProofOptions = Pick<CommonOptions, 'region' | 'account' | 'scenario'>;

export const SIMULATION = {
  capabilities: ['CAPABILITY_NAMED_IAM', 'CAPABILITY_AUTO_EXPAND'],
  runtime: 'simulation',
  invent: true,
  predict: false,
} as const;

export interface ProofSource {
  readonly source: Source & { readonly target?: StackTarget };
  /** The template or the cloud assembly that the user named. */
  readonly path: string;
  /** Whether the decisions replace the subnets of the connector. */
  readonly hasOtherSubnets: boolean;
}

export interface Placement {
  /** Refers to the simulated resources of the source. */
  readonly model: TranslatedService;
  readonly place?: ProofOptions;
  /** Why the routes of the tasks are unknown. Absent if the tasks are in the source's VPC. */
  readonly unchecked?: string;
}

interface LiveResource {
  readonly stackName: string;
  readonly logicalId: string;
  readonly type: string;
  readonly physicalId: string | null;
  readonly properties: JsonObject;
}

const CONNECTOR_ARN = ['NetworkConfiguration', 'EgressConfiguration', 'VpcConnectorArn'];
const IMAGE = ['SourceConfiguration', 'ImageRepository', 'ImageConfiguration'];

export async function placeBesideSource(
  workspace: Workspace,
  model: TranslatedService,
  { source: { target, stack }, path, hasOtherSubnets }: ProofSource,
  options: ProofOptions,
): Promise<Placement> {
  if (target === undefined)
    return { model, unchecked: 'only a template or a cloud assembly describes the network' };
  const place = {
    region: options.region ?? target.place.region,
    account: options.account ?? target.place.accountId,
  };
  const failure = await deploySource(workspace, target, path, { ...options, ...place });
  if (failure !== undefined)
    return {
      model,
      unchecked: `the source does not deploy in the simulation (${failure})${model.container.secrets.length > 0 ? ', which also leaves the keys of its secrets unchecked' : ''}`,
    };
  const [world] = loadWorlds(workspace.store);
  const resources = Object.values(world?.engine.stacks ?? {}).flatMap(({ stackName, resources }) =>
    Object.values(resources).map((one) => ({ ...one, stackName })),
  );
  const service = resources.find(
    (one) => one.stackName === target.stackName && one.logicalId === stack?.service,
  );
  const bound = bindSecrets(model, service);
  const find = (id: unknown) => resources.find(({ physicalId }) => physicalId === id)?.properties;
  const connectorArn = getAtPath(service?.properties, CONNECTOR_ARN);
  const connector = find(connectorArn);
  const subnets = toStrings(connector?.['Subnets']);
  const vpc = find(subnets[0])?.['VpcId'];
  const leave = (unchecked: string): Placement => ({ model: bound, place, unchecked });
  if (hasOtherSubnets) return leave('the decisions name other subnets than those of the source');
  if (connectorArn === undefined) return leave('the source has no VPC connector');
  if (typeof vpc !== 'string' || !subnets.every(find))
    return leave("the connector's subnets are outside the source");
  const account = world?.accounts[toEnvironmentKey({ ...place, accountId: place.account })];
  if (account === undefined || find(vpc) === undefined)
    return leave('the source has only a part of the VPC');
  const topology = getNetworkTopology(account.other, account.ec2);
  const open = resources.filter(
    ({ type, physicalId, properties }) =>
      type === 'AWS::EC2::Subnet' &&
      properties['VpcId'] === vpc &&
      isPublicSubnet(topology, physicalId ?? ''),
  );
  const hasGateway = resources.some(
    ({ properties }) => properties['VpcId'] === vpc && 'InternetGatewayId' in properties,
  );
  const groups = toStrings(connector?.['SecurityGroups']);
  const securityGroups = model.network.securityGroups.flatMap((group) => {
    const origins = typeof group === 'string' ? [] : (group.origins ?? []);
    const own = resources.filter(
      ({ logicalId, physicalId }) =>
        origins.includes(logicalId) && groups.includes(`${physicalId}`),
    );
    // A response or an import does not say which group of the connector it is.
    return own.length > 0 ? own.map(({ physicalId }) => `${physicalId}`) : groups;
  });
  return {
    place,
    model: {
      ...bound,
      network: { ...model.network, vpc, subnets, securityGroups: [...new Set(securityGroups)] },
      loadBalancer: placeLoadBalancer(model, open, hasGateway ? undefined : subnets),
    },
  };
}

/** Returns why the source cannot be deployed. A fault that only stops a first creation is waived. */
async function deploySource(
  workspace: Workspace,
  { template, stackName, parameters, fromAssembly }: StackTarget,
  path: string,
  options: ProofOptions,
): Promise<string | undefined> {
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
    if (error === undefined) return result.verdict;
    return error.logicalId ? `${error.code} at ${error.logicalId}` : error.code;
  } catch (error) {
    if (error instanceof UserError) return error.code;
    throw error;
  }
}

/** The real secrets show which keys the execution role needs. */
function bindSecrets(
  model: TranslatedService,
  service: LiveResource | undefined,
): TranslatedService {
  const live = filterObjects(
    getAtPath(service?.properties, [...IMAGE, 'RuntimeEnvironmentSecrets']),
  );
  const secrets = model.container.secrets.map((secret) => {
    const value = live.find(({ Name }) => Name === secret.name)?.['Value'];
    const isBound = typeof secret.source !== 'string' && `${value}`.startsWith('arn:');
    return isBound ? { ...secret, source: parseSecret(secret.name, `${value}`).source } : secret;
  });
  // A decided key has its real ARN, which the simulated key lacks.
  return model.secretKeys.length > 0
    ? model
    : { ...model, container: { ...model.container, secrets } };
}

/**
 * Uses the public subnets of the VPC. If it has a gateway but none of them, they can be in another stack.
 *
 * @param closed - The subnets of a VPC that has no internet gateway
 */
function placeLoadBalancer(
  { loadBalancer }: TranslatedService,
  open: readonly LiveResource[],
  closed: readonly string[] | undefined,
): TranslatedService['loadBalancer'] {
  if (!('name' in loadBalancer.subnets)) return loadBalancer;
  const byZone = new Map(open.map((one) => [one.properties['AvailabilityZone'], one.physicalId]));
  const subnets = byZone.size > 0 ? toStrings([...byZone.values()]) : closed;
  return subnets && (byZone.size > 0 || subnets.length > 1)
    ? { ...loadBalancer, subnets }
    : loadBalancer;
}
