import { mapPairs } from '../../../../base/common/index.ts';
import { type Aws, readAll, tryRead } from '../../../../base/sdk/index.ts';
import { findLogGroup } from '../../../internal/index.ts';
import type { AppRunnerService } from '../../index.ts';
import { readDomains } from './read-domains.ts';
import { COPILOT_TAGS, type InventoryContext } from './reading.ts';

/**
 * Reads a service and what is attached to it.
 *
 * @throws ReadError if the service itself or its tags cannot be read. Other failures are gaps.
 */
export async function readService(
  reading: InventoryContext,
  ServiceArn: string,
): Promise<AppRunnerService> {
  const { reader, gaps } = reading;
  const describe = async <T>(
    part: string,
    arn: string | undefined,
    read: (arn: string) => Promise<T | undefined>,
  ) => {
    if (arn === undefined) return undefined;
    const found = await read(arn);
    if (found === undefined)
      gaps.push(`The response of apprunner:Describe${part} for ${arn} is empty.`);
    return found;
  };
  const readConnector = async (VpcConnectorArn: string) =>
    (await reader.read('apprunner', 'DescribeVpcConnector', { VpcConnectorArn })).VpcConnector;
  const readScaling = async (AutoScalingConfigurationArn: string) =>
    (
      await reader.read('apprunner', 'DescribeAutoScalingConfiguration', {
        AutoScalingConfigurationArn,
      })
    ).AutoScalingConfiguration;
  const readIngress = async (VpcIngressConnectionArn: string) =>
    (await reader.read('apprunner', 'DescribeVpcIngressConnection', { VpcIngressConnectionArn }))
      .VpcIngressConnection;
  const readTags = async (ResourceArn: string) => {
    const { Tags } = await reader.read('apprunner', 'ListTagsForResource', { ResourceArn });
    return mapPairs(Tags, 'Key', 'Value');
  };
  const { Service = {} } = await reader.read('apprunner', 'DescribeService', { ServiceArn });
  const { ServiceName: name = '', Status: status = '' } = Service;
  const attempt = <T>(part: string, read: () => Promise<T>) =>
    tryRead(`the ${part} of ${name}`, gaps, read);
  const connectorArn = Service.NetworkConfiguration?.EgressConfiguration?.VpcConnectorArn;
  const scalingArn = Service.AutoScalingConfigurationSummary?.AutoScalingConfigurationArn;
  const [ownTags, VpcConnector, AutoScalingConfiguration, ingress, waf, dns, logRetentionDays] =
    await Promise.all([
      readTags(ServiceArn),
      attempt('VPC connector', () => describe('VpcConnector', connectorArn, readConnector)),
      attempt('auto scaling configuration', () =>
        describe('AutoScalingConfiguration', scalingArn, readScaling),
      ),
      attempt('ingress connections', async () => {
        const listed = await readAll(reader, 'apprunner', 'ListVpcIngressConnections', {
          Filter: { ServiceArn },
        });
        const arns = listed.VpcIngressConnectionSummaryList?.map(
          (one) => one.VpcIngressConnectionArn,
        );
        return Promise.all(
          (arns ?? []).map((arn) => describe('VpcIngressConnection', arn, readIngress)),
        );
      }),
      attempt('web ACL', () =>
        reader.read('wafv2', 'GetWebACLForResource', { ResourceArn: ServiceArn }),
      ),
      attempt('custom domains', () => readDomains(reading, ServiceArn)),
      attempt('log group', () => readRetention(reading, Service)),
    ]);
  const VpcIngressConnections = (ingress ?? []).flatMap((one) =>
    one && one.Status !== 'DELETED' ? one : [],
  );
  const tags = { [ServiceArn]: ownTags };
  for (const arn of [
    VpcConnector?.VpcConnectorArn,
    ...VpcIngressConnections.map((one) => one.VpcIngressConnectionArn),
  ]) {
    if (arn) tags[arn] = (await tryRead(`the tags of ${arn}`, gaps, () => readTags(arn))) ?? {};
  }
  const ARN = waf?.WebACL?.ARN;
  const workload = ownTags[COPILOT_TAGS.workload];
  const notRunning = {
    key: 'service_status',
    message: `The status of ${name} is ${status}.`,
    hint: 'Read the inventory again when the service is RUNNING.',
  };
  return {
    Service,
    ...(VpcConnector && { VpcConnector }),
    VpcIngressConnections,
    ...(AutoScalingConfiguration && { AutoScalingConfiguration }),
    ...(ARN && { WebACL: { ARN } }),
    DNSTarget: dns?.DNSTarget ?? '',
    domains: dns?.domains ?? [],
    tags,
    ...(workload && { workload }),
    ...(logRetentionDays && { logRetentionDays }),
    blockers: [...(status === 'RUNNING' ? [] : [notRunning]), ...(dns?.blockers ?? [])],
  };
}

async function readRetention({ reader }: InventoryContext, service: Aws.AppRunnerService) {
  const name = `/aws/apprunner/${service.ServiceName}/${service.ServiceId}/application`;
  const group = await findLogGroup(reader, name);
  return group && (group.retentionInDays || ('forever' as const));
}
