import { type Aws, type Reading, type ReadOutput, tryRead } from '../../base/sdk/index.ts';
import { parseTime } from './stack-tree.ts';

export type ServiceDeployment = NonNullable<
  ReadOutput<'ecs', 'DescribeServiceDeployments'>['serviceDeployments']
>[number];
type ServiceRevision = NonNullable<
  ReadOutput<'ecs', 'DescribeServiceRevisions'>['serviceRevisions']
>[number];

/** A service deployment, which ECS keeps for 90 days, and the revision that it deploys. */
export interface DeploymentRecord extends ServiceDeployment {
  readonly revision?: ServiceRevision | undefined;
}

/** DescribeServiceDeployments and DescribeServiceRevisions accept up to 20 ARNs. */
const RECORDS_READ = 10;

/** Reads the latest service deployments, newest first. Returns none if they cannot be read. */
export async function readDeploymentRecords(
  { reader, gaps }: Reading,
  { serviceName, clusterArn, deploymentController }: Aws.Service,
): Promise<readonly DeploymentRecord[]> {
  if ((deploymentController?.type ?? 'ECS') !== 'ECS') return [];
  const subject = `the deployment history of ${serviceName}`;
  const records = await tryRead(subject, gaps, async () => {
    const input = { cluster: clusterArn, service: serviceName, maxResults: RECORDS_READ };
    const { serviceDeployments = [] } = await reader.read('ecs', 'ListServiceDeployments', input);
    const serviceDeploymentArns = serviceDeployments.flatMap((it) => it.serviceDeploymentArn ?? []);
    if (serviceDeploymentArns.length === 0) return [];
    const response = await reader.read('ecs', 'DescribeServiceDeployments', {
      serviceDeploymentArns,
    });
    return response.serviceDeployments;
  });
  const serviceRevisionArns = [
    ...new Set(records?.flatMap((record) => record.targetServiceRevision?.arn ?? [])),
  ];
  if (records === undefined || serviceRevisionArns.length === 0) return [];
  const { serviceRevisions = [] } =
    (await tryRead(subject, gaps, () =>
      reader.read('ecs', 'DescribeServiceRevisions', { serviceRevisionArns }),
    )) ?? {};
  return records
    .map((record) => ({
      ...record,
      revision: serviceRevisions.find(
        ({ serviceRevisionArn }) => serviceRevisionArn === record.targetServiceRevision?.arn,
      ),
    }))
    .sort((a, b) => parseTime(b.createdAt) - parseTime(a.createdAt));
}
