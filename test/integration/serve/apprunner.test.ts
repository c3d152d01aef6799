import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  AppRunner,
  type CreateServiceRequest,
  paginateListOperations,
} from '@aws-sdk/client-apprunner';
import { createAppRunnerHandlers } from '../../../src/features/serve/apprunner.ts';
import type { LiveAccount } from '../../../src/features/serve/live-account.ts';
import { queryLogs } from '../../../src/features/stacks/logs.ts';
import { queryServices } from '../../../src/features/stacks/read.ts';
import { createTempDir } from '../../support/command.ts';
import { sendRequest } from '../../support/raw-requests.ts';
import { startTestServer } from '../../support/serve.ts';
import { HANG_LIMIT_MS } from '../../support/time-limits.ts';

const GOOD = 'public.ecr.aws/shop/web:1';
const CRASHING = 'public.ecr.aws/shop/web:2';

const toSource = (ImageIdentifier: string) => ({
  ImageRepository: { ImageIdentifier, ImageRepositoryType: 'ECR_PUBLIC' as const },
});

async function connect(t: TestContext) {
  const scenario = join(createTempDir(t), 'scenario.yml');
  writeFileSync(
    scenario,
    `images: { '${CRASHING}': { exits: { after: 0s, code: 1 }, output: [no database] } }`,
  );
  const server = await startTestServer(t, { scenario });
  const client = new AppRunner(server.config);
  t.after(() => client.destroy());
  const settle = async (ServiceArn: string | undefined) => {
    for (;;) {
      const { Service } = await client.describeService({ ServiceArn });
      if (Service?.Status !== 'OPERATION_IN_PROGRESS') return Service;
      await sleep(10);
    }
  };
  const create = async (more: Partial<CreateServiceRequest> = {}) => {
    const request = { ServiceName: 'shop', SourceConfiguration: toSource(GOOD), ...more };
    const { Service } = await client.createService(request);
    assert.equal(Service?.Status, 'OPERATION_IN_PROGRESS');
    await settle(Service.ServiceArn);
    return Service.ServiceArn;
  };
  return { server, client, settle, create };
}

describe('the App Runner API', { concurrency: true, timeout: HANG_LIMIT_MS }, () => {
  test('runs a service without a stack through every operation', async (t) => {
    const startedAtMs = Date.now();
    const { server, client, settle, create } = await connect(t);
    const ServiceArn = await create();
    const service = await settle(ServiceArn);
    assert.equal(service?.Status, 'RUNNING');
    assert.deepEqual(service.InstanceConfiguration, { Cpu: '1024', Memory: '2048' });
    assert.equal(service.HealthCheckConfiguration?.Protocol, 'TCP');
    assert.ok(Math.abs(Number(service.CreatedAt) - startedAtMs) < 60_000);

    await client.updateService({ ServiceArn, SourceConfiguration: toSource(CRASHING) });
    const reverted = await settle(ServiceArn);
    assert.equal(reverted?.SourceConfiguration?.ImageRepository?.ImageIdentifier, GOOD);
    const logs = await queryLogs(server.workspace, {}, 'shop');
    assert.equal(logs.items[0]?.['text'], 'no database');
    const [listed] = (await queryServices(server.workspace, {})).items;
    assert.deepEqual([listed?.['status'], listed?.['runningCount']], ['RUNNING', 1]);

    await client.pauseService({ ServiceArn });
    assert.equal((await settle(ServiceArn))?.Status, 'PAUSED');
    await assert.rejects(client.pauseService({ ServiceArn }), { name: 'InvalidStateException' });
    await client.resumeService({ ServiceArn });
    await settle(ServiceArn);
    await client.startDeployment({ ServiceArn });
    await settle(ServiceArn);
    await client.deleteService({ ServiceArn });
    assert.equal((await settle(ServiceArn))?.Status, 'DELETED');
    assert.deepEqual((await client.listServices({})).ServiceSummaryList, []);

    const pages: string[][] = [];
    for await (const page of paginateListOperations({ client, pageSize: 4 }, { ServiceArn }))
      pages.push((page.OperationSummaryList ?? []).map(({ Type, Status }) => `${Type} ${Status}`));
    assert.deepEqual(pages, [
      ['DELETE_SERVICE', 'START_DEPLOYMENT', 'RESUME_SERVICE', 'PAUSE_SERVICE'].map(
        (type) => `${type} SUCCEEDED`,
      ),
      ['UPDATE_SERVICE ROLLBACK_SUCCEEDED', 'CREATE_SERVICE SUCCEEDED'],
    ]);
  });

  test('returns the statuses that Terraform waits for, and guards what is in use', async (t) => {
    const { client, settle, create } = await connect(t);
    const { AutoScalingConfiguration: scaling } = await client.createAutoScalingConfiguration({
      AutoScalingConfigurationName: 'pair',
      MinSize: 2,
    });
    const { ObservabilityConfiguration: tracing } = await client.createObservabilityConfiguration({
      ObservabilityConfigurationName: 'traces',
      TraceConfiguration: { Vendor: 'AWSXRAY' },
    });
    const { VpcConnector: connector } = await client.createVpcConnector({
      VpcConnectorName: 'private',
      Subnets: ['subnet-0aa1'],
    });
    const AutoScalingConfigurationArn = scaling?.AutoScalingConfigurationArn;
    const VpcConnectorArn = connector?.VpcConnectorArn;
    await client.updateDefaultAutoScalingConfiguration({ AutoScalingConfigurationArn });
    const { AutoScalingConfigurationSummaryList: all = [] } =
      await client.listAutoScalingConfigurations({});
    assert.deepEqual(
      all.map((item) => [item.AutoScalingConfigurationName, item.IsDefault]),
      [
        ['DefaultConfiguration', false],
        ['pair', true],
      ],
    );
    const ServiceArn = await create({
      Tags: [{ Key: 'team', Value: 'shop' }],
      NetworkConfiguration: {
        EgressConfiguration: { EgressType: 'VPC', VpcConnectorArn },
        IngressConfiguration: { IsPubliclyAccessible: false },
      },
    });
    const users = await client.listServicesForAutoScalingConfiguration({
      AutoScalingConfigurationArn,
    });
    assert.deepEqual(users.ServiceArnList, [ServiceArn]);
    const { VpcIngressConnection: ingress } = await client.createVpcIngressConnection({
      ServiceArn,
      VpcIngressConnectionName: 'inside',
      IngressVpcConfiguration: { VpcId: 'vpc-0aa1', VpcEndpointId: 'vpce-0aa1' },
    });
    await client.associateCustomDomain({ ServiceArn, DomainName: 'shop.example.com' });
    const { CustomDomains: [domain] = [] } = await client.describeCustomDomains({ ServiceArn });
    assert.deepEqual(
      [scaling, tracing, connector, ingress, domain].map((item) => item?.Status),
      ['active', 'ACTIVE', 'ACTIVE', 'AVAILABLE', 'pending_certificate_dns_validation'],
    );
    assert.equal(domain?.CertificateValidationRecords?.length, 3);

    await client.tagResource({ ResourceArn: ServiceArn, Tags: [{ Key: 'tier', Value: 'web' }] });
    await client.untagResource({ ResourceArn: ServiceArn, TagKeys: ['team'] });
    const { Tags } = await client.listTagsForResource({ ResourceArn: ServiceArn });
    assert.deepEqual(Tags, [{ Key: 'tier', Value: 'web' }]);

    await assert.rejects(client.deleteVpcConnector({ VpcConnectorArn }), {
      name: 'InvalidRequestException',
    });
    await assert.rejects(client.deleteService({ ServiceArn }), { name: 'InvalidStateException' });
    const VpcIngressConnectionArn = ingress?.VpcIngressConnectionArn;
    await client.deleteVpcIngressConnection({ VpcIngressConnectionArn });
    await client.deleteService({ ServiceArn });
    await settle(ServiceArn);
    await client.deleteVpcConnector({ VpcConnectorArn });
    await assert.rejects(client.describeVpcConnector({ VpcConnectorArn }), {
      name: 'ResourceNotFoundException',
    });
  });

  test('a failed create leaves the service CREATE_FAILED with its name taken', async (t) => {
    const { settle, create } = await connect(t);
    const ServiceArn = await create({ SourceConfiguration: toSource(CRASHING) });
    assert.equal((await settle(ServiceArn))?.Status, 'CREATE_FAILED');
    await assert.rejects(create(), { name: 'InvalidRequestException' });
  });

  test('answers incomplete requests with client errors', async (t) => {
    const { server } = await connect(t);
    for (const name of Object.keys(createAppRunnerHandlers({} as LiveAccount))) {
      const headers = {
        'content-type': 'application/x-amz-json-1.0',
        'x-amz-target': `AppRunner.${name}`,
      };
      const input = JSON.stringify({ ServiceName: 'shop', MaxResults: 0 });
      const { status, body } = await sendRequest(server.url, 'apprunner', headers, input);
      assert.equal(status, 400, `${name}: ${body}`);
    }
  });
});
