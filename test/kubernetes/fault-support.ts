import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { LABEL } from '../../src/runtime/containers/index.ts';
import { buildTemplate, type RunningCommand } from '../docker/docker-cli.ts';
import { type Namespace, publishImage } from './support.ts';

export const SERVES = 'httpd -f -p 8080 -h /tmp & wait';

/** The template cannot name the test registry, which AWS could not reach. */
const IMAGE = 'web:1';
export const DEPLOY = `deploy web.yml --runtime kubernetes --progress events --image ${IMAGE}=${await publishImage('true')}`;

/** Builds a load-balanced service whose circuit breaker rolls it back after three failures. */
export function buildBalancedTemplate(
  program: string,
  { count = 1, path = '/health', graceSeconds = 0 },
): string {
  const line = `trap 'exit 0' TERM; mkdir -p /tmp/directory; echo >/tmp/health; ${program}`;
  return buildTemplate(IMAGE, {
    desiredCount: count,
    container: `Command: [/bin/sh, -c, "${line}"], PortMappings: [{ ContainerPort: 8080 }]`,
    more: `LoadBalancers: [{ ContainerName: app, ContainerPort: 8080, TargetGroupArn: !Ref Group }],
      HealthCheckGracePeriodSeconds: ${graceSeconds},
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }`,
    resources: `    DependsOn: Listener
  Group:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Properties: { Port: 80, Protocol: HTTP, TargetType: ip, VpcId: vpc-0aa1, HealthCheckPath: ${path},
      HealthCheckIntervalSeconds: 5, HealthCheckTimeoutSeconds: 2, UnhealthyThresholdCount: 3 }
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: arn:aws:elasticloadbalancing:us-east-1:000000000000:loadbalancer/app/web/0a1b
      DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Group }]`,
  });
}

export async function listTaskPods({ pods }: Namespace) {
  return (await pods()).filter(({ metadata }) => metadata?.labels?.[LABEL.task] !== undefined);
}

/** Returns the names of the running task pods as soon as they pass a test. */
export async function waitForPods(
  namespace: Namespace,
  { child, ended }: RunningCommand,
  isReached: (names: readonly string[]) => boolean,
): Promise<readonly string[]> {
  for (;;) {
    const running = (await listTaskPods(namespace)).filter(
      (pod) => pod.status?.phase === 'Running',
    );
    const names = running.map(({ metadata }) => metadata?.name ?? '');
    if (isReached(names)) return names;
    if (child.exitCode !== null) assert.fail((await ended).stderr);
    await sleep(500);
  }
}
