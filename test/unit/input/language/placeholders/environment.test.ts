import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Environment, JsonObject, JsonValue } from '../../../../../src/base/common/index.ts';
import { inferEnvironmentFromMappings } from '../../../../../src/input/language/index.ts';
import { getCompileError } from '../compiled.ts';

const DEFAULT: Environment = { accountId: '000000000000', region: 'us-east-1' };
const REGION = { Ref: 'AWS::Region' };
const ACCOUNT = { Ref: 'AWS::AccountId' };
const MAPPINGS = {
  Images: { 'eu-west-1': { Arm: 'ami-1' }, 'eu-central-1': { Arm: 'ami-2', Intel: 'ami-3' } },
  Everywhere: { 'us-east-1': { Arm: 'ami-4' }, 'eu-west-1': { Arm: 'ami-5' } },
  Accounts: { '111122223333': { Vpc: 'vpc-1' }, '444455556666': { Vpc: 'vpc-2' } },
  Both: { 'eu-west-1': { Any: 'a' }, 'eu-central-1': { '444455556666': 'b' } },
  Sizes: { small: { '444455556666': 't3.small' }, other: { text: 'x' } },
};

interface Case {
  readonly what: string;
  readonly lookups: readonly (readonly JsonValue[])[];
  readonly open?: readonly (keyof Environment)[];
  readonly is: Partial<Environment>;
}

const CASES: readonly Case[] = [
  {
    what: 'the first that has a value',
    lookups: [['Images', REGION, 'Arm']],
    is: inEurope('west'),
  },
  { what: 'with the attribute', lookups: [['Images', REGION, 'Intel']], is: inEurope('central') },
  {
    what: 'a second-level key',
    lookups: [['Sizes', 'small', ACCOUNT]],
    is: { accountId: '444455556666' },
  },
  {
    what: 'that all mappings have',
    lookups: [
      ['Images', REGION, 'Arm'],
      ['Everywhere', REGION, 'Arm'],
      ['Both', REGION, { Ref: 'Any' }],
    ],
    is: inEurope('west'),
  },
  { what: 'the default one where it is known', lookups: [['Everywhere', REGION, 'Arm']], is: {} },
  { what: 'keeps an explicit region', lookups: [['Images', REGION, 'Arm']], open: [], is: {} },
  {
    what: 'an account',
    lookups: [['Accounts', ACCOUNT, 'Vpc']],
    is: { accountId: '111122223333' },
  },
  {
    what: 'an account in a region',
    lookups: [['Both', REGION, ACCOUNT]],
    is: { accountId: '444455556666', ...inEurope('central') },
  },
  { what: 'ignores keys that are not regions', lookups: [['Sizes', REGION, 'text']], is: {} },
  {
    what: 'ignores lookups with a default value',
    lookups: [['Images', REGION, 'Arm', { DefaultValue: 'ami-0' }]],
    is: {},
  },
];

function inEurope(part: string): Partial<Environment> {
  return { region: `eu-${part}-1` };
}

const BOTH: readonly (keyof Environment)[] = ['region', 'accountId'];

for (const { what, lookups, open = BOTH, is } of CASES) {
  test(`infers the environment from mappings: ${what}`, () => {
    const values = lookups.map((keys) => ({ 'Fn::FindInMap': [...keys] }));
    const body: JsonObject = {
      Mappings: MAPPINGS,
      Resources: { A: { Properties: { V: values } } },
    };
    assert.deepEqual(inferEnvironmentFromMappings(body, DEFAULT, open), { ...DEFAULT, ...is });
  });
}

const HINTS: readonly { keys: readonly JsonValue[]; hint: string }[] = [
  {
    keys: ['Images', REGION, 'Arm'],
    hint: 'Available keys in Images: eu-west-1, eu-central-1. Use --region to select the target environment.',
  },
  {
    keys: ['Accounts', ACCOUNT, 'Vpc'],
    hint: 'Available keys in Accounts: 444455556666, 111122223333. Use --account to select the target environment.',
  },
  {
    keys: ['Sizes', 'small', ACCOUNT],
    hint: 'Available keys in small: 444455556666. Use --account to select the target environment.',
  },
  { keys: ['Images', 'eu-west-1', 'Intel'], hint: 'Available keys in eu-west-1: Arm.' },
];

for (const { keys, hint } of HINTS) {
  test(`F18: lists the available keys for ${JSON.stringify(keys)}`, () => {
    const topic = {
      Type: 'AWS::SNS::Topic',
      Properties: { DisplayName: { 'Fn::FindInMap': [...keys] } },
    };
    assert.equal(getCompileError({ Mappings: MAPPINGS, Resources: { Topic: topic } }).hint, hint);
  });
}
