import { containsUnresolved, listEntries, toKnownString } from '../../../aws/resources/index.ts';
import {
  defineFailure,
  filterObjects,
  formatArn,
  getMember,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  toArray,
} from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation, UpdateRule } from '../definition.ts';
import {
  PROTECTION_HINT,
  protectedBy,
  readNumber,
  readString,
  rejectIf,
} from '../generic/rules.ts';

const INDEXES = ['GlobalSecondaryIndexes', 'LocalSecondaryIndexes'] as const;

const TOO_MANY_INDEX_CHANGES = defineFailure(
  'too-many-index-changes',
  'Cannot perform more than one GSI creation or deletion in a single update',
  {
    variants: /more than one GSI creation or deletion/,
    path: ['GlobalSecondaryIndexes'],
    hint: 'Add or remove only one entry of GlobalSecondaryIndexes per deployment.',
  },
);
const INDEX_IMMUTABLE = defineFailure(
  'index-immutable',
  "Cannot update GSI's properties other than Provisioned Throughput and Contributor Insights Specification. You can create a new GSI with a different name.",
  {
    variants: /^Cannot update GSI's properties other than/,
    path: ['GlobalSecondaryIndexes'],
    hint: 'Add the changed index under a new IndexName, and remove the old one in a later update.',
  },
);
const PROTECTED = defineFailure(
  'deletion-protected',
  'Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.',
  { variants: /protected against deletion/, hint: PROTECTION_HINT },
);

/** Source: DynamoDB API, UpdateTable: GlobalSecondaryIndexUpdates. */
const checkIndexUpdate: UpdateRule = (before, desired) => {
  const old = getIndexesByName(before);
  const expected = getIndexesByName(desired);
  const added = [...expected.keys()].filter((name) => !old.has(name));
  const removed = [...old.keys()].filter((name) => !expected.has(name));
  if (added.length + removed.length > 1) return TOO_MANY_INDEX_CHANGES.create();
  const isChanged = [...expected].some(([name, index]) => {
    const previous = old.get(name);
    return (
      previous !== undefined &&
      ['KeySchema', 'Projection'].some((key) => !jsonEquals(previous[key], index[key]))
    );
  });
  return isChanged ? INDEX_IMMUTABLE.create() : undefined;
};

function getIndexesByName(table: JsonObject): Map<string, JsonObject> {
  const all = filterObjects(table['GlobalSecondaryIndexes']);
  return new Map(all.map((index) => [toKnownString(index['IndexName']) ?? '', index]));
}

/**
 * The table must define exactly the attributes that its keys use.
 * Source: DynamoDB API, CreateTable: AttributeDefinitions, KeySchema.
 */
function validateAttributes(properties: JsonObject): readonly RuleViolation[] {
  const { AttributeDefinitions: definitions, KeySchema: keys } = properties;
  const schemas = [keys, ...INDEXES.flatMap((name) => listIndexKeys(properties[name]))];
  const isKnown = Array.isArray(definitions) && Array.isArray(keys);
  if (!isKnown || [definitions, ...schemas].some(containsUnresolved)) return [];
  if (INDEXES.some((name) => containsUnresolved(properties[name]))) return [];

  const defined = new Set(listAttributeNames(definitions));
  const used = new Set(schemas.flatMap(listAttributeNames));
  const missing = [...used].filter((name) => !defined.has(name));
  const unused = [...defined].filter((name) => !used.has(name));
  const advice = [
    ...missing.map((name) => `Add ${name}.`),
    ...unused.map((name) => `Remove ${name}, which is not a key attribute.`),
  ];
  return rejectIf(
    advice.length > 0,
    'Property AttributeDefinitions is inconsistent with the KeySchema of the table and the secondary indexes',
    ['AttributeDefinitions'],
    advice.join(' '),
  );
}

function listIndexKeys(indexes: JsonValue | undefined): readonly (JsonValue | undefined)[] {
  return toArray(indexes).map((index) => getMember(index, 'KeySchema'));
}

function listAttributeNames(list: JsonValue | undefined): readonly string[] {
  return toArray(list).flatMap((item) => readString(item, 'AttributeName') ?? []);
}

/** Zero capacity units count as unset. Source: CreateTable: ProvisionedThroughput. */
function validateThroughput(properties: JsonObject): readonly RuleViolation[] {
  const { BillingMode: mode = 'PROVISIONED', ProvisionedThroughput: throughput } = properties;
  const units = ['ReadCapacityUnits', 'WriteCapacityUnits'].map(
    (name) => readNumber(throughput, name) ?? 0,
  );
  return [
    ...rejectIf(
      mode === 'PAY_PER_REQUEST' && units.some((count) => count > 0),
      'One or more parameter values were invalid: Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when BillingMode is PAY_PER_REQUEST',
      ['ProvisionedThroughput'],
      'Remove ProvisionedThroughput, or set BillingMode to PROVISIONED.',
    ),
    ...rejectIf(
      mode === 'PROVISIONED' && throughput === undefined,
      'One or more parameter values were invalid: ReadCapacityUnits and WriteCapacityUnits must both be specified when BillingMode is PROVISIONED',
      ['BillingMode'],
      'Add BillingMode: PAY_PER_REQUEST, or add ProvisionedThroughput.',
      'PAY_PER_REQUEST',
    ),
  ];
}

/** Source: DynamoDB API, CreateTable: KeySchema; message observed on AWS. */
function validateKeyOrder({ KeySchema: keys }: JsonObject): readonly RuleViolation[] {
  const [first] = toArray(keys).map((key) => readString(key, 'KeyType'));
  return rejectIf(
    first === 'RANGE',
    'Invalid KeySchema: The first KeySchemaElement is not a HASH key type',
    ['KeySchema', 0, 'KeyType'],
    'Put the key with KeyType: HASH first.',
  );
}

/** Source: DynamoDB API, Projection; messages observed on AWS. */
function validateProjection({ GlobalSecondaryIndexes: indexes }: JsonObject) {
  return listEntries(indexes).flatMap(([index, definition]) => {
    const projection = getMember(definition, 'Projection');
    const type = readString(projection, 'ProjectionType') ?? '';
    const hasOthers = getMember(projection, 'NonKeyAttributes') !== undefined;
    return rejectIf(
      (type === 'INCLUDE' && !hasOthers) || (type === 'ALL' && hasOthers),
      `One or more parameter values were invalid: ProjectionType is ${type}, but NonKeyAttributes is ${hasOthers ? '' : 'not '}specified`,
      ['GlobalSecondaryIndexes', index, 'Projection'],
      hasOthers ? 'Remove NonKeyAttributes.' : 'Add NonKeyAttributes, or use ProjectionType: ALL.',
    );
  });
}

/** A global table has the ARNs of its replica in the stack's Region. */
const getArns: NonNullable<ResourceDefinition['attributes']> = ({ name, nowMs, env }) => {
  const Arn = formatArn('dynamodb', env, `table/${name}`);
  return { Arn, StreamArn: `${Arn}/stream/${new Date(nowMs).toISOString().slice(0, -1)}` };
};

export const dynamodbTable: ResourceDefinition = {
  type: 'AWS::DynamoDB::Table',
  attributes: getArns,
  requestRules: [validateAttributes, validateThroughput, validateKeyOrder, validateProjection],
  immutable: () => ['/KeySchema'],
  updateRule: checkIndexUpdate,
  deletionProtection: protectedBy('DeletionProtectionEnabled', () => PROTECTED.create()),
  failures: [TOO_MANY_INDEX_CHANGES, INDEX_IMMUTABLE, PROTECTED],
};

export const dynamodbGlobalTable: ResourceDefinition = {
  type: 'AWS::DynamoDB::GlobalTable',
  attributes: getArns,
  immutable: () => ['/KeySchema', '/LocalSecondaryIndexes'],
  updateRule: checkIndexUpdate,
  failures: [TOO_MANY_INDEX_CHANGES, INDEX_IMMUTABLE],
};
