import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainEvidence } from '../../support/evidence-alone.ts';
import { createServiceResources, createStackFolder } from '../../support/stack-folder.ts';

test('a scenario supplies the healthy path that the evidence cannot show', async (t) => {
  const { write } = createStackFolder(t);
  const targetGroupArn = 'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0a1b';
  const create = (type: string, Properties: object) => ({
    Type: `AWS::ElasticLoadBalancingV2::${type}`,
    Properties,
  });
  const TargetGroupArn = { Ref: 'Group' };
  const { Service, ...others } = createServiceResources({
    container: { PortMappings: [{ ContainerPort: 80 }] },
    service: { LoadBalancers: [{ ContainerName: 'api', ContainerPort: 80, TargetGroupArn }] },
  });
  const http = { Port: 80, Protocol: 'HTTP' };
  const Resources = {
    ...others,
    Service: { ...Service, DependsOn: 'Listener' },
    Group: create('TargetGroup', { ...http, TargetType: 'ip', VpcId: 'vpc-0123abcd' }),
    Balancer: create('LoadBalancer', { Subnets: ['subnet-0123abcd', 'subnet-0456abcd'] }),
    Listener: create('Listener', {
      ...http,
      LoadBalancerArn: { Ref: 'Balancer' },
      DefaultActions: [{ Type: 'forward', TargetGroupArn }],
    }),
  };
  const message = `(service web) (port 80) is unhealthy in (target-group ${targetGroupArn}) due to (reason Health checks failed with these codes: [404]).`;
  const { result } = await explainEvidence({
    template: write('web.json', { Resources }),
    evidence: [write('events.json', { events: [{ message }] })],
    scenario: write('scenario.yml', 'images: {"example.com/api:1": {paths: {/healthz: 200}}}'),
  });
  assert.match(result.diagnosis[0]?.fix?.diff ?? '', /HealthCheckPath.*healthz/);
});
