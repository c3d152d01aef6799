import { HANG_REASON } from '../../analysis/evidence/index.ts';
import { getAtPath, isScalar, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import type { Finding, FixCandidate } from '../../base/findings/index.ts';

/** The properties that advice names. The ECS API has the same names in camel case. */
const PROPERTIES =
  /(?<![\w/:"-])(AssignPublicIp|AwsvpcConfiguration|CapacityProviderStrategy|Command|ContainerPort|Cpu|CpuArchitecture|DependsOn|DesiredCount|EntryPoint|EphemeralStorage|Essential(?! container)|ExecutionRoleArn|Expression|HealthCheck|HealthCheckGracePeriodSeconds|HostPort|Image(?= as)|LaunchType|LoadBalancers|ManagedScaling|MaximumPercent|Memory|MemoryReservation|MinimumHealthyPercent|NetworkMode|OperatingSystemFamily|PortMappings|RepositoryCredentials|RootDirectory|RuntimePlatform|StartPeriod|StartTimeout|TaskRoleArn|TransitEncryption)(?![\w/"-])/g;

/** Advice that only applies to a template, and its replacement. */
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/Add an AWS::Logs::LogGroup [^.]+\. Alternatively, create/, 'Create'],
  [
    /Specify the log group name with !Ref\. The Arn attribute/,
    'Set awslogs-group to the name of the log group. Its ARN',
  ],
  [/, and add that service to DependsOn| Add that service to this service's DependsOn\./, ''],
  [/AssumeRolePolicyDocument/, 'trust policy'],
  [/KeyPolicy/, 'key policy'],
  [/ \(AWS::ECS::Service\)/, ''],
  [/ To find out why, also provide [^.]+\./, ''],
];
/** ECS makes no further attempt for a deployment that has ended. */
const RETRIES = /, and ECS will use it on the next attempt| A deployment in progress will [^.]+\./g;
/** Other settings of a service either stop its tasks or cannot be updated. */
const SERVICE_SETTINGS = [
  'healthCheckGracePeriodSeconds',
  'deploymentConfiguration',
  'networkConfiguration',
];

const GENERAL_HINT =
  'Correct the error in the evidence above, or compare the task definition with the last one that worked.';

interface Deployed {
  readonly service: JsonObject;
  readonly definition: JsonObject | undefined;
  readonly hasEnded: boolean;
}

/** Restates a finding for a service that no stack manages. */
export function toApiTerms(finding: Finding, deployed: Deployed): Finding {
  const { title, hint = GENERAL_HINT, evidence, remedies = [] } = finding;
  const inferred = evidence.filter(({ source }) => source === 'inference').map(({ text }) => text);
  const advice = restate(deployed.hasEnded ? hint.replace(RETRIES, '') : hint);
  const change = remedies.map((candidate) => describeChange(candidate, deployed)).find(Boolean);
  return {
    ...finding,
    title: restate(title),
    hint: change === undefined ? advice : `${advice} ${change}`,
    evidence: evidence
      .filter((item) => item.text !== HANG_REASON)
      .filter((item) => item.source === 'inference' || !inferred.includes(item.text))
      .map((item) => {
        if (item.source === 'stack-event') return { ...item, source: 'service-event' };
        return item.source === 'inference' ? { ...item, text: restate(item.text) } : item;
      }),
  };
}

function restate(text: string): string {
  return PHRASES.reduce((result, [from, to]) => result.replace(from, to), text).replace(
    PROPERTIES,
    (name) => toMember(name),
  );
}

function toMember(property: string): string {
  return property.charAt(0).toLowerCase() + property.slice(1);
}

/** Returns undefined if the API cannot express the candidate, or it would not change anything. */
function describeChange(
  { edits }: FixCandidate,
  { service, definition }: Deployed,
): string | undefined {
  const changes = edits.map(({ path: [, owner, section, ...steps], value }) => {
    const path = steps.map((step) => (typeof step === 'string' ? toMember(step) : step));
    const isService = owner === service['serviceName'];
    const isDefinition = owner === `${definition?.['family']}:${definition?.['revision']}`;
    const current = getAtPath(isService ? service : (definition ?? {}), path);
    const isAllowed = isService ? SERVICE_SETTINGS.includes(`${path[0]}`) : isDefinition;
    if (section !== 'Properties' || !isAllowed || !isPlain(value)) return undefined;
    const isShorter =
      path[0] === 'healthCheckGracePeriodSeconds' && Number(value) < Number(current);
    if (`${current}` === `${value}` || isShorter) return undefined;
    const name = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('');
    const place = isService ? 'on the service' : `in a new revision of ${definition?.['family']}`;
    return { place, name, text: `${name.slice(1)} to ${JSON.stringify(value)}` };
  });
  const known = changes.filter((change) => change !== undefined);
  if (known.length === 0 || known.length < edits.length) return undefined;
  const parts = [...new Set(known.map(({ place }) => place))].map((place) => {
    const texts = known.filter((change) => change.place === place).map(({ text }) => text);
    return `${texts.join(' and ')} ${place}`;
  });
  const isTaskSize = known.some(({ name }) => name === '.memory' || name === '.cpu');
  const caveat = isTaskSize ? ' On Fargate, cpu and memory must remain a supported pair.' : '';
  return `Suggested fix, not verified: set ${parts.join(', and ')}.${caveat}`;
}

function isPlain(value: JsonValue): boolean {
  return Array.isArray(value) ? value.every(isScalar) : isScalar(value);
}
