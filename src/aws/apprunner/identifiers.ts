import {
  type Environment,
  formatArn,
  nextHex32,
  nextString,
  type RandomState,
  type ServiceArn,
} from '../../base/common/index.ts';
import { listResourcesOfType, type ResourceStore } from '../resources/index.ts';
import type { ServiceIdentity } from './model.ts';

interface IdSource {
  readonly env: Environment;
  readonly random: RandomState;
}

export function generateDomainName({ env, random }: IdSource): string {
  const label = nextString(random, 10, 'abcdefghijklmnopqrstuvwxyz');
  return `${label}.${env.region}.awsapprunner.com`;
}

export function generateServiceIdentity(source: IdSource, name: string): ServiceIdentity {
  const id = nextHex32(source.random);
  const arn = formatArn('apprunner', source.env, `service/${name}/${id}`) as ServiceArn;
  return { arn, name, id, url: generateDomainName(source) };
}

/** Splits `…:kind/name/revision/id`. A configuration's ARN can omit the last two. */
export function parseRevisionArn(arn: string) {
  const [, name = '', revision] = arn.split('/');
  return { name, revision: revision === undefined ? undefined : Number(revision) };
}

/** Returns the ARNs of a name's revisions, newest first. */
export function listRevisions(store: ResourceStore, type: string, name: string): readonly string[] {
  return listResourcesOfType(store, type)
    .map(([arn]) => arn)
    .filter((arn) => parseRevisionArn(arn).name === name)
    .reverse();
}

/** Generates the ARN of the next revision of a VPC connector or configuration. */
export function generateRevision(
  source: IdSource,
  store: ResourceStore,
  type: string,
  name: string,
) {
  const [newest = ''] = listRevisions(store, type, name);
  const revision = (parseRevisionArn(newest).revision ?? 0) + 1;
  const kind = type.slice(type.lastIndexOf(':') + 1).toLowerCase();
  const resource = `${kind}/${name}/${revision}/${nextHex32(source.random)}`;
  return { arn: formatArn('apprunner', source.env, resource), revision };
}

export function generateIngressArn({ env, random }: IdSource, name: string): string {
  return formatArn('apprunner', env, `vpcingressconnection/${name}/${nextHex32(random)}`);
}

/** Resolves a complete or partial ARN. Returns undefined for a resource outside the account. */
export function resolveRevision(
  store: ResourceStore,
  type: string,
  arn: string,
): string | undefined {
  const { name } = parseRevisionArn(arn);
  return listRevisions(store, type, name).find((own) => own === arn || own.startsWith(`${arn}/`));
}
