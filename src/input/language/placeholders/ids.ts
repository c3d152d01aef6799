import {
  ALPHANUMERIC,
  type Environment,
  getPartition,
  HEX,
  nextString,
  nextUuid,
  seedRandom,
} from '../../../base/common/index.ts';

/** Derives an ID such as `vpc-0…`, with 17 hex digits, from a name. */
export function createFakeId(prefix: string, name: string): string {
  return `${prefix}-0${nextString(seedRandom(`${prefix} ${name}`), 16, HEX)}`;
}

/** `Z` and 13 capital letters and digits. */
export function createFakeZoneId(name: string): string {
  return `Z${nextString(seedRandom(`zone ${name}`), 13, ALPHANUMERIC.slice(0, 26) + ALPHANUMERIC.slice(52))}`;
}

/** Converts `MyImageTag` to `my-image-tag`. Long names are truncated and get a hash suffix. */
export function toShortSlug(name: string): string {
  const slug = name
    .replace(/([a-z0-9])([A-Z])/g, '$1-$2')
    .replace(/[^A-Za-z0-9]+/g, '-')
    .replace(/^-+|-+$/g, '')
    .toLowerCase();
  if (slug === '') return 'value';
  if (slug.length <= MAX_SLUG_LENGTH) return slug;
  return `${slug.slice(0, MAX_SLUG_LENGTH - 9)}-${nextString(seedRandom(name), 8, HEX)}`;
}

/** Short enough for use in bucket and target group names. */
const MAX_SLUG_LENGTH = 32;

/** ARN formats by property or parameter name. The first match wins. */
const ARN_FORMATS: readonly (readonly [RegExp, (parts: ArnParts) => string])[] = [
  [/^log-streams$/, ({ regionAccount, name }) => `logs:${regionAccount}:log-group:${name}:*`],
  [/^ssm-parameter$/, ({ regionAccount, name }) => `ssm:${regionAccount}:parameter/${name}`],
  [
    /^RegistryArn$|(cloud_?-?map|discovery)[_-]?service/i,
    ({ regionAccount, hex }) => `servicediscovery:${regionAccount}:service/srv-${hex}`,
  ],
  [/role/i, ({ account, name }) => `iam::${account}:role/${name}`],
  [/polic(y|ies)|boundary/i, ({ account, name }) => `iam::${account}:policy/${name}`],
  [/instanceprofile/i, ({ account, name }) => `iam::${account}:instance-profile/${name}`],
  [/cert/i, ({ regionAccount, uuid }) => `acm:${regionAccount}:certificate/${uuid}`],
  [
    /targetgroup/i,
    ({ regionAccount, name, hex }) =>
      `elasticloadbalancing:${regionAccount}:targetgroup/${name}/${hex}`,
  ],
  [
    /listener/i,
    ({ regionAccount, name, hex }) =>
      `elasticloadbalancing:${regionAccount}:listener/app/${name}/${hex}/${hex}`,
  ],
  [
    /loadbalancer|[ae]lb/i,
    ({ regionAccount, name, hex }) =>
      `elasticloadbalancing:${regionAccount}:loadbalancer/app/${name}/${hex}`,
  ],
  [/topic|sns/i, ({ regionAccount, name }) => `sns:${regionAccount}:${name}`],
  [/queue|sqs/i, ({ regionAccount, name }) => `sqs:${regionAccount}:${name}`],
  [/cluster/i, ({ regionAccount, name }) => `ecs:${regionAccount}:cluster/${name}`],
  [/taskdef/i, ({ regionAccount, name }) => `ecs:${regionAccount}:task-definition/${name}:1`],
  [
    /secret|password|credential/i,
    ({ regionAccount, name }) => `secretsmanager:${regionAccount}:secret:${name}-AbCdEf`,
  ],
  [/kms|key/i, ({ regionAccount, uuid }) => `kms:${regionAccount}:key/${uuid}`],
  [/bucket|s3/i, ({ name }) => `s3:::${name}`],
  [
    /function|lambda|servicetoken/i,
    ({ regionAccount, name }) => `lambda:${regionAccount}:function:${name}`,
  ],
  [/repo/i, ({ regionAccount, name }) => `ecr:${regionAccount}:repository/${name}`],
  [/loggroup/i, ({ regionAccount, name }) => `logs:${regionAccount}:log-group:${name}`],
  [/table/i, ({ regionAccount, name }) => `dynamodb:${regionAccount}:table/${name}`],
  [/stream/i, ({ regionAccount, name }) => `kinesis:${regionAccount}:stream/${name}`],
  [
    /namespace/i,
    ({ regionAccount, name }) => `servicediscovery:${regionAccount}:namespace/ns-${name}`,
  ],
];

interface ArnParts {
  readonly account: string;
  readonly regionAccount: string;
  readonly name: string;
  readonly hex: string; // 16 digits
  readonly uuid: string;
}

/** Falls back to a role ARN if no hint matches. */
export function createFakeArn(hints: readonly string[], name: string, env: Environment): string {
  const random = seedRandom(`arn ${name}`);
  const parts: ArnParts = {
    account: env.accountId,
    regionAccount: `${env.region}:${env.accountId}`,
    name: toShortSlug(name),
    hex: nextString(random, 16, HEX),
    uuid: nextUuid(random),
  };
  const partition = getPartition(env.region);
  for (const hint of hints) {
    const format = ARN_FORMATS.find(([pattern]) => pattern.test(hint));
    if (format !== undefined) return `arn:${partition}:${format[1](parts)}`;
  }
  return `arn:${partition}:iam::${parts.account}:role/${parts.name}`;
}
