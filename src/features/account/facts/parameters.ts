import { unlessNotFound } from '../../../base/sdk/index.ts';
import { describeParameter } from './describe-parameters.ts';
import { addMissing, type Facts, isDescribed, isOwned } from './facts.ts';
import { readCustomerKey } from './keys.ts';
import { isLocal } from './named-resources.ts';
import { ABSENT, type Reader } from './reader.ts';
import { isCreatedBy } from './references.ts';

const PARAMETER = 'AWS::SSM::Parameter';

/** A parameter that a template resolves. */
export const parameterValueReader: Reader = {
  actions: ['ssm:DescribeParameters', 'ssm:GetParameter'],
  isRequired: true,
  describe: (name) => `SSM parameter ${name}`,
  read: (facts, name) => readParameter(facts, name, 'value'),
};

/** A parameter that is used as a secret. Its value is not read. */
export const parameterNameReader: Reader = {
  actions: ['ssm:DescribeParameters'],
  isRequired: true,
  describe: (name) => `SSM parameter ${name}`,
  find: ({ templates }) => templates.references.parameterNames,
  read: (facts, name) => readParameter(facts, name, 'name'),
};

/** The type is read first, so that a SecureString is never fetched. */
async function readParameter(facts: Facts, reference: string, needs: 'value' | 'name') {
  const key = needs === 'name' ? reference.replace(/^arn:.*?:parameter/, '') : reference;
  const [, name] = /^([\w./-]+)(:\d+)?$/.exec(key) ?? [];
  // Public parameters are not listed, and their names identify ECS-optimized AMIs.
  if (name === undefined || /^\/?aws\//.test(name) || !isLocal(facts, reference)) return undefined;
  const bare = name.replace(/^\//, '');
  const names = bare.includes('/') ? [`/${bare}`] : [bare, `/${bare}`];
  const isKnown = (other: string) =>
    isDescribed(facts, 'ssm', other) || isOwned(facts, PARAMETER, other);
  const isCreated = isCreatedBy(facts.templates.all, PARAMETER, 'Name', name);
  if (facts.ssm.has(key) || [key, ...names].some(isKnown) || isCreated) return undefined;
  const found = await describeParameter(facts, names);
  if (found === undefined) {
    for (const missing of [key, name]) addMissing(facts, 'ssm', missing);
    return ABSENT;
  }
  const type = found.Type ?? 'SecureString';
  if (needs === 'name' || (type !== 'String' && type !== 'StringList')) {
    const keyArn = await readCustomerKey(facts, found.KeyId);
    facts.ssm.set(key, { type, value: '', ...(keyArn !== undefined && { key: keyArn }) });
    return found;
  }
  const read = facts.reader.read('ssm', 'GetParameter', {
    Name: `${found.Name}${key.slice(name.length)}`,
  });
  const value = (await unlessNotFound(/^Parameter(Version)?NotFound/, read))?.Parameter?.Value;
  if (value === undefined) {
    addMissing(facts, 'ssm', key);
    return ABSENT;
  }
  facts.ssm.set(key, type === 'String' ? value : { type, value });
  return found;
}
