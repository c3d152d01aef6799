/** API operations for the resources that the resource store holds, under their CloudFormation types. */
import { getMember, isObject, type JsonObject } from '../../base/common/index.ts';
import {
  findResource,
  listResourcesOfType,
  putResource,
  removeResource,
} from '../resources/index.ts';
import type { AppRunnerContext } from './context.ts';
import { invalidRequest, resourceNotFound } from './exception.ts';
import {
  generateDomainName,
  generateIngressArn,
  generateRevision,
  listRevisions,
  parseRevisionArn,
  resolveRevision,
} from './identifiers.ts';
import { TYPES } from './model.ts';
import { toPage } from './pages.ts';
import {
  checkUnused,
  DEFAULT_SCALING,
  getBuiltInScalingArn,
  getDefaultScalingArn,
  listUsers,
} from './references.ts';
import { requireService } from './services.ts';

type Kind =
  | 'VpcConnector'
  | 'VpcIngressConnection'
  | 'AutoScalingConfiguration'
  | 'ObservabilityConfiguration';

function getType(kind: Kind): string {
  return `AWS::AppRunner::${kind}`;
}

function describe(context: AppRunnerContext, kind: Kind, arn: string): JsonObject {
  const { other } = context.account;
  const { Tags, ...model } = findResource(other, getType(kind), arn) ?? {};
  const { name, revision = 1 } = parseRevisionArn(arn);
  const named = { ...model, [`${kind}Arn`]: arn, [`${kind}Name`]: name };
  if (kind === 'VpcIngressConnection')
    return { ...named, AccountId: context.env.accountId, Status: 'AVAILABLE' };
  const revised = { ...named, [`${kind}Revision`]: revision, Status: 'ACTIVE' };
  if (kind === 'VpcConnector') return { SecurityGroups: [], ...revised };
  const [newest = arn] = listRevisions(other, getType(kind), name);
  if (kind === 'ObservabilityConfiguration') return { ...revised, Latest: newest === arn };
  return {
    ...DEFAULT_SCALING,
    ...revised,
    Status: 'active', // Clients compare this status in lowercase.
    Latest: newest === arn,
    IsDefault: arn === getDefaultScalingArn(context),
    HasAssociatedService: listUsers(context, arn).length > 0,
  };
}

function requireArn(context: AppRunnerContext, kind: Kind, request: JsonObject): string {
  const given = String(request[`${kind}Arn`]);
  const builtIn = getBuiltInScalingArn(context);
  const isBuiltIn = kind === 'AutoScalingConfiguration' && `${builtIn}/`.startsWith(`${given}/`);
  const arn =
    resolveRevision(context.account.other, getType(kind), given) ??
    (isBuiltIn ? builtIn : undefined);
  if (arn === undefined) throw resourceNotFound(given);
  return arn;
}

/** @param listMember - the member of the list operation's response */
function defineOperations(
  kind: Kind,
  listMember: string,
  validate?: (request: JsonObject, context: AppRunnerContext) => void,
) {
  const type = getType(kind);
  const isIngress = kind === 'VpcIngressConnection';
  return {
    create(context: AppRunnerContext, request: JsonObject): JsonObject {
      const { other } = context.account;
      const name = String(request[`${kind}Name`]);
      validate?.(request, context);
      if (isIngress && listRevisions(other, type, name).length > 0) {
        throw invalidRequest(`A VPC ingress connection named ${name} already exists.`);
      }
      const arn = isIngress
        ? generateIngressArn(context, name)
        : generateRevision(context, other, type, name).arn;
      const model = {
        ...request,
        [`${kind}Arn`]: arn,
        ...(isIngress && { DomainName: generateDomainName(context) }),
      };
      putResource(other, type, arn, model);
      return { [kind]: describe(context, kind, arn) };
    },
    describe: (context: AppRunnerContext, request: JsonObject): JsonObject => ({
      [kind]: describe(context, kind, requireArn(context, kind, request)),
    }),
    delete(context: AppRunnerContext, request: JsonObject): JsonObject {
      const arn = requireArn(context, kind, request);
      if ([getDefaultScalingArn(context), getBuiltInScalingArn(context)].includes(arn)) {
        throw invalidRequest('The default auto scaling configuration cannot be deleted.');
      }
      const failure = checkUnused(context, arn);
      if (failure !== undefined) throw invalidRequest(failure.message, failure.detail);
      const described = describe(context, kind, arn);
      removeResource(context.account.other, type, arn);
      delete context.state.tags[arn];
      const inactive = kind === 'AutoScalingConfiguration' ? 'inactive' : 'INACTIVE';
      return { [kind]: { ...described, Status: isIngress ? 'PENDING_DELETION' : inactive } };
    },
    list(context: AppRunnerContext, request: JsonObject): JsonObject {
      const stored = listResourcesOfType(context.account.other, type).map(([arn]) => arn);
      const builtIn = kind === 'AutoScalingConfiguration' ? [getBuiltInScalingArn(context)] : [];
      const items = [...builtIn, ...stored].map((arn) => describe(context, kind, arn));
      return toPage(
        request,
        listMember,
        items.filter((item) => matchesFilters(kind, item, request)),
      );
    },
  };
}

function matchesFilters(kind: Kind, item: JsonObject, request: JsonObject): boolean {
  const { Filter, LatestOnly } = request;
  const pairs = [
    [request[`${kind}Name`], item[`${kind}Name`]],
    [getMember(Filter, 'ServiceArn'), item['ServiceArn']],
    [
      getMember(Filter, 'VpcEndpointId'),
      getMember(item['IngressVpcConfiguration'], 'VpcEndpointId'),
    ],
  ];
  const isHidden = LatestOnly !== false && item['Latest'] === false;
  return !isHidden && pairs.every(([wanted, actual]) => wanted === undefined || wanted === actual);
}

export const connectors = defineOperations('VpcConnector', 'VpcConnectors', ({ Subnets }) => {
  if (!Array.isArray(Subnets) || Subnets.length === 0) throw invalidRequest('Subnets is required.');
});

export const scalingConfigurations = defineOperations(
  'AutoScalingConfiguration',
  'AutoScalingConfigurationSummaryList',
  ({ MinSize = DEFAULT_SCALING.MinSize, MaxSize = DEFAULT_SCALING.MaxSize }) => {
    if (Number(MinSize) > Number(MaxSize))
      throw invalidRequest('MinSize cannot be greater than MaxSize.');
  },
);

export const observabilityConfigurations = defineOperations(
  'ObservabilityConfiguration',
  'ObservabilityConfigurationSummaryList',
);

export const ingressConnections = defineOperations(
  'VpcIngressConnection',
  'VpcIngressConnectionSummaryList',
  (request, context) => {
    requireService(context, request);
    requireIngressConfiguration(request);
  },
);

function requireIngressConfiguration({ IngressVpcConfiguration }: JsonObject): JsonObject {
  if (!isObject(IngressVpcConfiguration))
    throw invalidRequest('IngressVpcConfiguration is required.');
  return { IngressVpcConfiguration };
}

export function updateVpcIngressConnection(
  context: AppRunnerContext,
  request: JsonObject,
): JsonObject {
  const { other } = context.account;
  const arn = requireArn(context, 'VpcIngressConnection', request);
  const model = {
    ...findResource(other, TYPES.ingress, arn),
    ...requireIngressConfiguration(request),
  };
  putResource(other, TYPES.ingress, arn, model);
  return ingressConnections.describe(context, request);
}

/** Existing services keep their configuration. */
export function updateDefaultAutoScalingConfiguration(
  context: AppRunnerContext,
  request: JsonObject,
): JsonObject {
  context.state.defaultScaling = requireArn(context, 'AutoScalingConfiguration', request);
  return scalingConfigurations.describe(context, request);
}

export function listServicesForAutoScalingConfiguration(
  context: AppRunnerContext,
  request: JsonObject,
): JsonObject {
  const arn = requireArn(context, 'AutoScalingConfiguration', request);
  return toPage(request, 'ServiceArnList', listUsers(context, arn));
}
