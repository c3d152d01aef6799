import {
  listTargetContainers,
  type TargetContainer,
  toInferredProblem,
} from '../../../analysis/lint/inferred-containers.ts';
import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import type { LintProblem, LintRule } from '../../../analysis/lint/rule.ts';
import { EXPRESS_SERVICE, isObject, listContainerDefinitions } from '../../../base/common/index.ts';
import { hasUnknownPortVariable, mayUsePort } from '../../../input/images/index.ts';

/** Finds load balancers that request a closed port, or a path that a stock server does not serve. */
export const unansweredTargetRule: LintRule = {
  id: 'elbv2/unanswered-target',
  code: 'PORT-NOT-EXPOSED',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  expandsExpress: true,
  spansStacks: true,
  appliesOn: ['validate', 'plan'],
  source: 'Dockerfile reference, EXPOSE',
  check: (context) =>
    listTargetContainers(context).flatMap(
      (target) =>
        checkTrafficPort(target) ?? checkHealthPort(target) ?? checkHealthPath(target) ?? [],
    ),
};

function checkTrafficPort({
  service,
  definition,
  container,
  port,
  index,
}: TargetContainer): LintProblem | undefined {
  const fault = container.checkTarget(port);
  if (fault === undefined) return undefined;
  const problem = toInferredProblem(fault, container.path);
  if (fault.openPort !== undefined) {
    return {
      ...problem,
      path: toPropertyPath(service.logicalId, 'LoadBalancers', index, 'ContainerPort'),
    };
  }
  // The proxy of Service Connect or App Mesh can reach a loopback address.
  const proxy =
    service.properties['ServiceConnectConfiguration'] ??
    definition.properties['ProxyConfiguration'];
  return proxy === undefined ? problem : undefined;
}

/** An intentional health check port is normally mapped by one of the containers. */
function checkHealthPort({
  definition,
  container: { spec },
  port,
  group,
}: TargetContainer): LintProblem | undefined {
  const checkPort = Number(group?.properties['HealthCheckPort']);
  const containers = listContainerDefinitions(definition);
  const isKnown = hasUnknownPortVariable(spec) || mayUsePort(containers, checkPort);
  if (group === undefined || !Number.isInteger(checkPort) || isKnown) return undefined;
  // Health checks use TCP or HTTP, so a UDP target needs another port for them.
  if (group.properties['Protocol'] === 'UDP') return undefined;
  return {
    path: toPropertyPath(group.logicalId, 'HealthCheckPort'),
    key: `${checkPort}`,
    symptom: { port: checkPort },
    title: `No container of ${definition.logicalId} maps health check port ${checkPort}`,
    hint: `On AWS, the load balancer marks the target unhealthy if nothing listens on that port. Remove HealthCheckPort to check the traffic port (${port}).`,
  };
}

function checkHealthPath({ container, group }: TargetContainer): LintProblem | undefined {
  if (group === undefined || !container.servesOnlyIndex) return undefined;
  const { HealthCheckPath: path = '/', HealthCheckProtocol: protocol, Matcher } = group.properties;
  const codes = isObject(Matcher) ? String(Matcher['HttpCode']) : '200';
  const isServed = typeof path !== 'string' || /^(HTTP:\d+)?\/(index\.html)?(\?|$)/.test(path);
  if (isServed || protocol === 'TCP' || /4\d\d/.test(codes)) return undefined;
  return {
    code: 'PATH-NOT-SERVED',
    path: toPropertyPath(group.logicalId, 'HealthCheckPath'),
    key: path,
    title: `Container ${container.spec.name} does not serve the health check path ${path}`,
    hint: `The stock image ${container.spec.image} has no such page, so the target is unhealthy on AWS. Set HealthCheckPath to / until you use your own image${group.type === EXPRESS_SERVICE ? '' : ', or add 404 to the Matcher'}.`,
  };
}
