import { listResourcesOfType, toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject, parseCidrBlock } from '../../../base/common/index.ts';
import type { ConflictFinder, ResourceDefinition, RuleViolation } from '../definition.ts';
import { VPC_ID } from '../generic/references.ts';
import { isTrueValue, readNumber, rejectIf } from '../generic/rules.ts';
import { HAS_DEPENDENCIES } from './networking.ts';

const ENTRY = 'AWS::EC2::NetworkAclEntry';
const MAX_RULE_NUMBER = 32766;

const ENTRY_EXISTS = defineFailure(
  'duplicate-resource',
  'The network acl entry identified by {name} already exists.',
  {
    path: ['RuleNumber'],
    hint: 'Use a RuleNumber that no other entry of the network ACL has in this direction. An update creates new entries before it deletes old ones.',
  },
);

/** The messages were verified on AWS. */
function validateEntry(entry: JsonObject): readonly RuleViolation[] {
  const number = readNumber(entry, 'RuleNumber') ?? 1;
  const ipv6 = toKnownString(entry['Ipv6CidrBlock']);
  return [
    ...rejectIf(
      Boolean(toKnownString(entry['CidrBlock']) && ipv6),
      'The parameter cidrBlock cannot be used with the parameter ipv6CidrBlock',
      ['Ipv6CidrBlock'],
      'Move Ipv6CidrBlock to a second entry with its own RuleNumber.',
    ),
    ...rejectIf(
      number < 1 || number > MAX_RULE_NUMBER,
      `Value (${number}) for parameter ruleNumber is invalid. Rulenumber must be in range 1..${MAX_RULE_NUMBER}`,
      ['RuleNumber'],
      'Use a number in this range. Every network ACL already ends with a rule that denies all traffic.',
    ),
    ...rejectIf(
      ipv6?.includes(':') === true && parseCidrBlock(ipv6) === undefined,
      `CIDR block ${ipv6} is malformed`,
      ['Ipv6CidrBlock'],
      'Use an IPv6 block such as ::/0.',
    ),
  ];
}

/** Returns what an entry matches and does. Only TCP and UDP have ports. */
function listTerms(entry: JsonObject): readonly (string | number | undefined)[] {
  const protocol = readNumber(entry, 'Protocol');
  const ports = protocol === 6 || protocol === 17 ? entry['PortRange'] : undefined;
  return [
    toKnownString(entry['CidrBlock'] ?? entry['Ipv6CidrBlock']),
    toKnownString(entry['RuleAction'])?.toLowerCase(),
    protocol,
    readNumber(ports, 'From'),
    readNumber(ports, 'To'),
  ];
}

/** EC2 accepts an identical entry again, and an update replaces whatever has the number. */
const findEntryConflict: ConflictFinder = (entry, store, isKnown, ownId) => {
  const acl = toKnownString(entry['NetworkAclId']);
  const number = readNumber(entry, 'RuleNumber');
  const name = String(number);
  if (ownId !== undefined || acl === undefined || number === undefined || !isKnown(name))
    return undefined;
  const terms = listTerms(entry);
  const isComparable = (term: unknown): boolean => term !== undefined && isKnown(String(term));
  const [by] =
    listResourcesOfType(store, ENTRY).find(
      ([, other]) =>
        other['NetworkAclId'] === acl &&
        readNumber(other, 'RuleNumber') === number &&
        isTrueValue(other['Egress']) === isTrueValue(entry['Egress']) &&
        listTerms(other).some(
          (term, index) => term !== terms[index] && [term, terms[index]].every(isComparable),
        ),
    ) ?? [];
  return by === undefined ? undefined : { name, by, ...ENTRY_EXISTS.create({ name }) };
};

export const networkAclDefinitions: readonly ResourceDefinition[] = [
  {
    type: 'AWS::EC2::NetworkAcl',
    idPrefix: 'acl',
    references: { VpcId: VPC_ID },
    dependents: {
      by: { 'AWS::EC2::SubnetNetworkAclAssociation': ['NetworkAclId'] },
      failure: (id) => HAS_DEPENDENCIES.create({ resource: 'networkAcl', id }),
    },
    failures: [HAS_DEPENDENCIES],
  },
  {
    type: ENTRY,
    requestRules: [validateEntry],
    unique: findEntryConflict,
    failures: [ENTRY_EXISTS],
  },
];
