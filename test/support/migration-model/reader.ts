/** Answers the reads of the `migrate` commands from the model of the account. */
import type { JsonObject } from '../../../src/base/common/index.ts';
import { ADDRESSES, type Migration } from '../../../src/features/migrate/index.ts';
import { createLiveAccount, createLiveReader } from '../live-account.ts';
import { createServiceError, createTableReader, STAGED, toArn } from '../migration.ts';
import { createStubReader } from '../stub-reader.ts';
import {
  type Account,
  countTasks,
  getAppRunnerStatus,
  getDomainStatus,
  getImageRepository,
  getShares,
  isHealthy,
  listRecords,
  listRevisions,
} from './account.ts';
import type { Values } from './hcl.ts';

export const NAME_SERVER = 'ns-1.awsdns-01.com';

const ELB = 'elasticloadbalancing';
const WWW_CERTIFICATE = toArn('acm', 'certificate/www');
const CERTIFICATE = STAGED['cert-requested'];

function toRecordSet({ name, type, ttl, records, alias, ...routing }: Values): Values {
  return {
    Name: `${name}.`,
    Type: type,
    TTL: ttl,
    ResourceRecords: records?.map((Value: string) => ({ Value })),
    AliasTarget: alias && { DNSName: `${alias[0].name}.`, HostedZoneId: alias[0].zone_id },
    SetIdentifier: routing['set_identifier'],
    Weight: routing['weighted_routing_policy']?.[0].weight,
  };
}

function toDefinition(values: Values, { account, names }: Migration): JsonObject {
  return {
    taskDefinitionArn: values['arn'],
    family: values['family'],
    revision: values['revision'],
    status: 'ACTIVE',
    cpu: values['cpu'],
    memory: values['memory'],
    taskRoleArn: values['task_role_arn'],
    executionRoleArn: `arn:aws:iam::${account}:role/${names.executionRole}`,
    containerDefinitions: JSON.parse(values['container_definitions']),
  };
}

/** Describes the ECS side. The network and the permissions of `createLiveAccount` never change. */
function describeEcs(account: Account, migration: Migration) {
  const { objects, draining } = account;
  const live = createLiveAccount(migration);
  const count = countTasks(account);
  const taskDefinition = objects[ADDRESSES.service]?.['task_definition'];
  const describeDeployment = (revision: string, index: number) => ({
    ...live.primary,
    id: `ecs-svc/${index + 1}`,
    status: index === 0 ? 'PRIMARY' : 'ACTIVE',
    rolloutState: index === 0 && draining.length > 0 ? 'IN_PROGRESS' : 'COMPLETED',
    taskDefinition: revision,
    runningCount: count,
    pendingCount: 0,
  });
  Object.assign(live.service, {
    status: taskDefinition ? 'ACTIVE' : 'INACTIVE',
    taskDefinition,
    runningCount: count * (draining.length + 1),
    desiredCount: count,
    deployments: [taskDefinition, ...draining].map(describeDeployment),
  });
  live.tasks = (count > 0 ? [taskDefinition, ...draining] : []).map((taskDefinitionArn, index) => ({
    taskArn: toArn('ecs', `task/shop-test-Cluster/${index}`),
    taskDefinitionArn,
    lastStatus: 'RUNNING',
    desiredStatus: 'RUNNING',
  }));
  live.definitions = listRevisions(account).map((values) => toDefinition(values, migration));
  live.targets = Array(count).fill(isHealthy(account, migration, 'ecs') ? 'healthy' : 'unhealthy');
  live.listenerCertificates = [{ CertificateArn: objects[ADDRESSES.certificate]?.['arn'] }];
  if (account.lost.ecs === 'certificate') live.listenerCertificates = [];
  if (account.www.isCertified) live.listenerCertificates.push({ CertificateArn: WWW_CERTIFICATE });
  if (account.lost.ecs === 'domain') live.rules = [];
  live.taskRole.trust = JSON.parse(
    objects[migration.instanceRole?.address ?? '']?.['assume_role_policy'],
  );
  if (!migration.shared && !objects[ADDRESSES.loadBalancer])
    live.errors[`${ELB}:DescribeLoadBalancers`] = 'LoadBalancerNotFoundException';
  if (!objects[ADDRESSES.targetGroup])
    live.errors[`${ELB}:DescribeTargetGroups`] = 'TargetGroupNotFoundException';
  return live;
}

export function describeAppRunner(account: Account, migration: Migration): Values {
  const Service: Values = structuredClone(migration.appRunner.Service);
  Service['Status'] = getAppRunnerStatus(account, migration);
  const repository = getImageRepository(account, migration);
  if (!repository) return Service;
  const { ImageRepository } = Service['SourceConfiguration'];
  ImageRepository.ImageIdentifier = repository['image_identifier'];
  ImageRepository.ImageConfiguration.RuntimeEnvironmentVariables =
    repository['image_configuration'][0].runtime_environment_variables;
  return Service;
}

/** App Runner no longer knows the ARN of a deleted service. */
function listDeletedResponses(account: Account, migration: Migration) {
  if (getAppRunnerStatus(account, migration) !== 'DELETED') return {};
  const reject = () => {
    throw createServiceError('ResourceNotFoundException');
  };
  return {
    'apprunner:DescribeCustomDomains': reject,
    'apprunner:ListOperations': reject,
    ...(!account.describesDeleted && { 'apprunner:DescribeService': reject }),
  };
}

/** One instance or task serves 100 requests in a period. */
function listDatapoints(
  account: Account,
  migration: Migration,
  { MetricName, StartTime, EndTime }: Values,
): Values[] {
  const { load, nowMs, isClosed } = account;
  const shares = getShares(account, migration);
  const current = {
    timeMs: nowMs - 1,
    appRunner: load.total * shares.appRunner,
    ecs: isClosed ? 0 : load.total * shares.ecs,
  };
  return [...load.samples, ...(load.total > 0 ? [current] : [])]
    .filter(({ timeMs }) => timeMs >= +new Date(StartTime) && timeMs < +new Date(EndTime))
    .flatMap(({ timeMs, appRunner, ecs }) => {
      const metrics: Values = {
        ActiveInstances: { Maximum: Math.ceil(appRunner) },
        Requests: { Sum: 100 * appRunner },
        RequestCount: { Sum: 100 * ecs },
      };
      const Timestamp = new Date(timeMs).toISOString();
      return MetricName in metrics ? { Timestamp, ...metrics[MetricName] } : [];
    });
}

function listResponses(account: Account, migration: Migration) {
  const { objects } = account;
  const { host, zone, domain } = migration;
  const [certificate, target] = [objects[ADDRESSES.certificate], objects[ADDRESSES.scalableTarget]];
  const toOption = ({ name, type, value }: Values) => ({ Name: name, Type: type, Value: value });
  return {
    'sts:GetCallerIdentity': () => ({ Account: migration.account }),
    'route53:ListHostedZones': () => ({
      HostedZones: zone ? [{ Id: zone.id, Name: zone.name }] : [],
    }),
    'route53:GetHostedZone': () => ({ DelegationSet: { NameServers: [NAME_SERVER] } }),
    'route53:ListResourceRecordSets': ({ StartRecordName }: Values) => ({
      ResourceRecordSets: (StartRecordName
        ? listRecords(account, StartRecordName.slice(0, -1))
        : [...Object.values(objects).filter((item) => item['zone_id']), ...account.aliases]
      ).map(toRecordSet),
    }),
    'acm:ListCertificates': () => ({
      CertificateSummaryList: certificate ? [{ CertificateArn: certificate['arn'] }] : [],
    }),
    'acm:DescribeCertificate': ({ CertificateArn }: Values) => {
      if (CertificateArn === WWW_CERTIFICATE)
        return { Certificate: { Status: 'ISSUED', DomainName: `www.${host}` } };
      if (certificate?.['arn'] !== CertificateArn)
        throw createServiceError('ResourceNotFoundException');
      const isIssued = listRecords(account, CERTIFICATE.record.name).length > 0;
      const option = { DomainName: host, ResourceRecord: toOption(CERTIFICATE.record) };
      return {
        Certificate: {
          CertificateArn,
          Status: isIssued ? 'ISSUED' : 'PENDING_VALIDATION',
          CreatedAt: new Date(account.requestedAtMs).toISOString(),
          DomainName: host,
          DomainValidationOptions: [option],
        },
      };
    },
    'application-autoscaling:DescribeScalableTargets': () => ({
      ScalableTargets: target
        ? [{ MinCapacity: target['min_capacity'], MaxCapacity: target['max_capacity'] }]
        : [],
    }),
    'apprunner:DescribeService': () => ({ Service: describeAppRunner(account, migration) }),
    'apprunner:DescribeCustomDomains': () => ({
      DNSTarget: domain?.record.value ?? '',
      CustomDomains:
        domain && getDomainStatus(account)
          ? [
              {
                DomainName: host,
                Status: getDomainStatus(account) ?? '',
                CertificateValidationRecords: domain.validationRecords.map(toOption),
              },
            ]
          : [],
    }),
    'apprunner:ListOperations': () => ({
      OperationSummaryList: [account.updatedAtMs ?? []].flat().map((startedMs) => ({
        Id: 'update',
        Type: 'UPDATE_SERVICE',
        Status: 'SUCCEEDED',
        StartedAt: new Date(startedMs).toISOString(),
      })),
    }),
    'apprunner:DescribeVpcConnector': () => ({ VpcConnector: { Status: 'ACTIVE' } }),
    ...listDeletedResponses(account, migration),
    'ecr:BatchGetImage': () => ({ images: [{ imageManifest: '{"layers":[]}' }] }),
    'logs:DescribeLogGroups': () => ({
      logGroups: objects[ADDRESSES.logGroup] ? [{ logGroupName: migration.names.logGroup }] : [],
    }),
    'cloudwatch:DescribeAlarms': ({ AlarmNames }: Values) => ({
      MetricAlarms: AlarmNames.map((AlarmName: string) => ({ AlarmName, StateValue: 'OK' })),
    }),
    'cloudwatch:GetMetricStatistics': (query: Values) => ({
      Datapoints: listDatapoints(account, migration, query),
    }),
    'apprunner:DescribeAutoScalingConfiguration': () => ({
      AutoScalingConfiguration: { MinSize: 2, MaxSize: account.load.maxInstances },
    }),
  };
}

/** Each read sees the account as it is then, so that a verification can wait for a change. */
export function createModelReader(account: Account, migration: Migration) {
  let view: { nowMs: number; read: (...call: [string, string, JsonObject]) => unknown } | undefined;
  return createStubReader(migration.region, async (service, operation, input) => {
    if (view?.nowMs !== account.nowMs) {
      const responses = listResponses(account, migration);
      const readers = [
        createTableReader(responses),
        createLiveReader(describeEcs(account, migration)),
      ];
      view = {
        nowMs: account.nowMs,
        read: (...call) =>
          (readers[`${call[0]}:${call[1]}` in responses ? 0 : 1] as Values)['read'](...call),
      };
    }
    return view.read(service, operation, input) as JsonObject;
  });
}
