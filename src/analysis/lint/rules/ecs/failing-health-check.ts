import { listServiceContainers, toInferredProblem } from '../../inferred-containers.ts';
import type { LintRule } from '../../rule.ts';

/** Finds container health checks that call a missing program or a closed port. */
export const failingHealthCheckRule: LintRule = {
  id: 'ecs/failing-health-check',
  code: 'CHECK-FAILS',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  spansStacks: true,
  appliesOn: ['validate', 'plan'],
  source: 'Amazon ECS API Reference, HealthCheck',
  check: (context) =>
    listServiceContainers(context).flatMap(({ healthCheck, path, isRequired }) =>
      healthCheck && isRequired ? toInferredProblem(healthCheck, path) : [],
    ),
};
