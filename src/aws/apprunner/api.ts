import type { JsonObject } from '../../base/common/index.ts';
import type { AppRunnerContext } from './context.ts';
import {
  associateCustomDomain,
  describeCustomDomains,
  disassociateCustomDomain,
} from './custom-domains.ts';
import { generateServiceIdentity } from './identifiers.ts';
import type { AppRunnerService } from './model.ts';
import { toPage } from './pages.ts';
import { throwIfInvalid, validateServiceRequest } from './request-rules.ts';
import {
  createService,
  deleteService,
  pauseService,
  requireService,
  resumeService,
  startDeployment,
  updateService,
} from './services.ts';
import {
  connectors,
  ingressConnections,
  listServicesForAutoScalingConfiguration,
  observabilityConfigurations,
  scalingConfigurations,
  updateDefaultAutoScalingConfiguration,
  updateVpcIngressConnection,
} from './stored-resources.ts';
import { listTagsForResource, tagResource, untagResource } from './tags.ts';
import { describeService, listOperations, summarizeService } from './views.ts';

type Operation = (context: AppRunnerContext, request: JsonObject) => JsonObject;

function changeService(
  change: (context: AppRunnerContext, service: AppRunnerService, request: JsonObject) => string,
): Operation {
  return (context, request) => {
    const service = requireService(context, request);
    const OperationId = change(context, service, request);
    return { Service: describeService(context, service), OperationId };
  };
}

/**
 * The App Runner API, with operations named as in the AWS SDK. Requests and responses use the API's
 * member names, with timestamps in epoch seconds. An operation throws `AppRunnerException` if AWS
 * would reject the request.
 */
export const APP_RUNNER_OPERATIONS = {
  createService(context, request) {
    const name = String(request['ServiceName']);
    throwIfInvalid(validateServiceRequest(request));
    const identity = generateServiceIdentity(context, name);
    const OperationId = createService(context, identity, request);
    tagResource(context, { ...request, ResourceArn: identity.arn });
    const service = requireService(context, { ServiceArn: identity.arn });
    return { Service: describeService(context, service), OperationId };
  },
  updateService: changeService((context, service, request) => {
    throwIfInvalid(validateServiceRequest({ ...service.active.settings, ...request }));
    return updateService(context, service, request);
  }),
  deleteService: changeService(deleteService),
  pauseService: changeService(pauseService),
  resumeService: changeService(resumeService),
  startDeployment: (context, request) => ({
    OperationId: startDeployment(context, requireService(context, request)),
  }),
  describeService: (context, request) => ({
    Service: describeService(context, requireService(context, request)),
  }),
  listServices({ state }, request) {
    const services = Object.values(state.services).filter(({ status }) => status !== 'DELETED');
    return toPage(request, 'ServiceSummaryList', services.map(summarizeService));
  },
  listOperations: (context, request) =>
    toPage(request, 'OperationSummaryList', listOperations(requireService(context, request))),
  associateCustomDomain,
  describeCustomDomains,
  disassociateCustomDomain,
  createVpcConnector: connectors.create,
  describeVpcConnector: connectors.describe,
  listVpcConnectors: connectors.list,
  deleteVpcConnector: connectors.delete,
  createVpcIngressConnection: ingressConnections.create,
  describeVpcIngressConnection: ingressConnections.describe,
  listVpcIngressConnections: ingressConnections.list,
  updateVpcIngressConnection,
  deleteVpcIngressConnection: ingressConnections.delete,
  createAutoScalingConfiguration: scalingConfigurations.create,
  describeAutoScalingConfiguration: scalingConfigurations.describe,
  listAutoScalingConfigurations: scalingConfigurations.list,
  deleteAutoScalingConfiguration: scalingConfigurations.delete,
  updateDefaultAutoScalingConfiguration,
  listServicesForAutoScalingConfiguration,
  createObservabilityConfiguration: observabilityConfigurations.create,
  describeObservabilityConfiguration: observabilityConfigurations.describe,
  listObservabilityConfigurations: observabilityConfigurations.list,
  deleteObservabilityConfiguration: observabilityConfigurations.delete,
  tagResource,
  untagResource,
  listTagsForResource,
} satisfies Record<string, Operation>;
