import { dirname } from 'node:path';
import {
  decodeText,
  type Environment,
  filterObjects,
  isObject,
  type JsonObject,
  parseObject,
} from '../../base/common/index.ts';
import { existsSync, join, readFileSync, resolve } from '../../base/host/index.ts';

/** Subnets from the app's VPC lookups, by subnet ID. */
export interface ContextSubnets {
  readonly [id: string]: ContextSubnet;
}

interface ContextSubnet {
  /** Omitted for the default, which is egress through NAT. */
  readonly kind?: 'public' | 'isolated';
  readonly zone?: string;
  readonly block?: string; // 10.20.0.0/20
}

/** The CDK CLI's cache of lookup results, next to `cdk.json`. */
const CONTEXT_FILE = 'cdk.context.json';
const KINDS: ReadonlyMap<unknown, ContextSubnet> = new Map([
  ['Public', { kind: 'public' }],
  ['Isolated', { kind: 'isolated' }],
]);

/** The CDK's dummy public subnets. Private and isolated dummies share their IDs. */
const PUBLIC_DUMMIES: ContextSubnets = {
  's-12345': { kind: 'public' },
  's-67890': { kind: 'public' },
};

/** Dummy values, or parts of them, that the CDK uses for missing lookups. No real ID matches. */
export const DUMMY_VALUES: readonly string[] = [
  'dummy-value-for-',
  'dummy1',
  'DUMMY',
  'vpc-12345',
  '1.2.3.4/5',
  's-12345',
  's-67890',
  'p-12345',
  'p-67890',
  'rtb-12345',
  'rtb-57890',
  'rtb-67890',
  'ami-1234',
  'sg-12345678',
  '1234abcd-12ab-34cd-56ef-1234567890ab',
];

/** Reads `cdk.context.json` in or next to the directory, or else in the working directory. */
export function readContextSubnets(folder: string): ContextSubnets {
  const context = findContext(folder);
  const groups = Object.entries(context).flatMap(([key, vpc]) =>
    key.startsWith('vpc-provider:') && isObject(vpc) ? filterObjects(vpc['subnetGroups']) : [],
  );
  const found = groups.flatMap(({ type, subnets }) =>
    filterObjects(subnets).map(
      ({ subnetId: id, cidr, availabilityZone: zone }): readonly [string, ContextSubnet] => {
        const block = typeof cidr === 'string' ? { block: cidr } : {};
        return [
          String(id),
          { ...KINDS.get(type), ...block, ...(typeof zone === 'string' && { zone }) },
        ];
      },
    ),
  );
  return { ...PUBLIC_DUMMIES, ...Object.fromEntries(found) };
}

/** Invalid JSON is ignored, because deployment needs only the templates. */
function readContext(file: string): JsonObject {
  return parseObject(decodeText(readFileSync(file))) ?? {};
}

/** Returns the values of the SSM parameters that the app has looked up in an environment, by name. */
export function readContextParameters(
  folder: string,
  { accountId, region }: Environment,
): { readonly [name: string]: string } {
  const pattern = new RegExp(`^ssm:account=${accountId}:parameterName=([^:]+):region=${region}$`);
  return Object.fromEntries(
    Object.entries(findContext(folder)).flatMap(([key, value]) => {
      const name = pattern.exec(key)?.[1];
      return name !== undefined && typeof value === 'string' ? [[name, value]] : [];
    }),
  );
}

function findContext(folder: string): JsonObject {
  const files = [folder, dirname(resolve(folder)), '.'].map((path) => join(path, CONTEXT_FILE));
  const file = files.find((path) => existsSync(path));
  return file === undefined ? {} : readContext(file);
}
