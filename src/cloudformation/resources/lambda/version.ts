import {
  findResource,
  listResourcesOfType,
  type ResourceStore,
} from '../../../aws/resources/index.ts';
import { computeDigest, defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { ResourceProvider } from '../../schemas/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { getNextVersion } from '../generic/attributes.ts';
import { toFailedEvent, wrapHandlers } from '../generic/handlers.ts';
import { toFunctionArn } from './function.ts';

const FUNCTION_VERSION = 'AWS::Lambda::Version';
/** Function properties that are not part of a version. */
const UNVERSIONED: ReadonlySet<string> = new Set(['ReservedConcurrentExecutions', 'Tags']);

const FUNCTION_UNCHANGED = defineFailure(
  'function-unchanged',
  'A version for this Lambda function exists ( {number} ). Modify the function to create a new version.',
  {
    variants: /^A version for this Lambda function exists/,
    hint: "The function has not changed since its latest version. Change the version's logical ID only when the function changes.",
  },
);

/**
 * Rejects a new version if the function has not changed since its latest version.
 * Source: Lambda API, PublishVersion.
 */
function withChangeCheck(provider: ResourceProvider, store: ResourceStore): ResourceProvider {
  const { published = {} } = store;
  return wrapHandlers(provider, ['create'], (request, next) => {
    const name = String(request.desired['FunctionName']).replace(/^arn:.*:function:/, '');
    const digest = hashFunction(findResource(store, 'AWS::Lambda::Function', name));
    const newest = findLatestVersion(store, name);
    if (newest !== undefined && digest !== undefined && published[newest] === digest) {
      const number = newest.split(':').at(-1);
      const failure = FUNCTION_UNCHANGED.create({ number: String(number) });
      return toFailedEvent(failure, 'AlreadyExists');
    }
    const event = next();
    const version = event.model?.['FunctionArn'];
    if (digest !== undefined && typeof version === 'string') published[version] = digest;
    return event;
  });
}

function hashFunction(model: JsonObject | undefined): string | undefined {
  if (model === undefined) return undefined;
  const versioned = Object.entries(model).filter(([name]) => !UNVERSIONED.has(name));
  const sorted = versioned.sort(([a], [b]) => (a < b ? -1 : 1));
  return computeDigest('sha256', JSON.stringify(sorted));
}

/** Returns the version's ARN, which ends in its number. */
function findLatestVersion(store: ResourceStore, name: string): string | undefined {
  const toVersion = (arn: string) => Number(arn.split(':').at(-1));
  return listResourcesOfType(store, FUNCTION_VERSION)
    .map(([arn]) => arn)
    .filter((arn) => arn.includes(`:function:${name}:`))
    .sort((a, b) => toVersion(b) - toVersion(a))[0];
}

export const lambdaVersion: ResourceDefinition = {
  type: 'AWS::Lambda::Version',
  attributes: (context) => {
    const owner = toFunctionArn(context.desired['FunctionName'], context.env);
    const version = getNextVersion(context, owner);
    return { FunctionArn: `${owner}:${version}`, Version: version };
  },
  provider: (base, { account }) => withChangeCheck(base, account.other),
  failures: [FUNCTION_UNCHANGED],
};
