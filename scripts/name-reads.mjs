// Selects the resource types whose existence Cloud Control can read by their custom name.

/** The actions that can return a secret value. */
const SECRET_ACTION =
  /^(kms:Decrypt|ssm:GetParameter|lambda:GetFunction|s3:GetObject)|DescribeConfigurationSettings|Key(Pair)?s?$|Secret(Value)?s?$|Password|Credential|Token|:\*$|:Get\*$/i;
/** The properties that can hold a secret value, or free-form settings that often include one. */
const SECRET_PROPERTY =
  /passw|passphrase|secret|token|credential|(private|api|access|auth|shared|license|stream)key|keymaterial|environment$|environmentvar|^env$|variables$|userdata|connection(properties|string|input|parameters)|(properties|arguments|args|options|overrides)$|propertymap|content$|configurationbody|^(function)?code$/i;
/** A property with such a name refers to a secret, or describes it. */
const REFERENCE = /(Arn|Id|Identifier|Name|Type|Status|Mode|Strategy)s?$/i;

/** A state machine needs kms:Decrypt only with a customer managed key. It is never requested. */
const OPTIONAL_DECRYPTION = ['AWS::StepFunctions::StateMachine'];

/** Their names are unique only within a parent that the identifier lacks. */
const SCOPED = ['AWS::Glue::Database', 'AWS::Glue::Schema', 'AWS::Scheduler::Schedule'];
/** The free-form `Parameters` of a catalog can have a connection string. */
const CATALOG = 'AWS::Athena::DataCatalog';
/** A type without such an action configures something that always exists. */
const CREATION = /:(Create|Put|Register|Upload|Allocate|Import|Start)/;

/** The identifiers that the Service Authorization Reference does not give in this form. */
const IDENTIFIERS = {
  'AWS::Events::Rule': `arn:\${Partition}:events:\${Region}:\${Account}:rule/\${Name}`,
  'AWS::SQS::Queue': `https://sqs.\${Region}.\${URLSuffix}/\${Account}/\${Name}`,
};

const normalize = (name) => name.toLowerCase().replace(/[^a-z0-9]/g, '');
const toPointer = (property) => `/properties/${property}`;

/** Whether a property names the resource itself rather than its parent. */
function isOwnName(property, noun) {
  const stem = property.replace(/(Name|Id|Identifier)$/, '');
  if (stem === property || stem === '') return property === 'Name';
  return noun.endsWith(normalize(stem)) || normalize(stem).endsWith(noun);
}

function hasSecretProperty(schema) {
  const hidden = new Set(schema.writeOnlyProperties?.map((one) => one.replaceAll('/*', '')));
  const visit = (node, pointer, refs) => {
    if (typeof node !== 'object' || node === null || hidden.has(pointer)) return false;
    if (node.$ref !== undefined) {
      const target = node.$ref
        .split('/')
        .slice(1)
        .reduce((one, key) => one?.[key], schema);
      return !refs.includes(node.$ref) && visit(target, pointer, [...refs, node.$ref]);
    }
    const variants = [node.items, node.oneOf, node.anyOf, node.allOf].flat().filter(Boolean);
    if (variants.some((one) => visit(one, pointer, refs))) return true;
    const members = Object.entries(node.properties ?? {});
    if (members.some(([name, one]) => visit(one, `${pointer}/${name}`, refs))) return true;
    const isText = [node.type].flat().some((type) => type === 'string' || type === 'object');
    if (!isText || node.enum !== undefined || members.length > 0) return false;
    // The value of a name-value pair is judged by the name of its list.
    const path = pointer.replace(/\/\w*Value$/, '').split('/');
    const names = [pointer.split('/').at(-1), path.at(-1)];
    return names.some((name) => SECRET_PROPERTY.test(name) && !REFERENCE.test(name));
  };
  return Object.entries(schema.properties).some(([name, one]) => visit(one, toPointer(name), []));
}

/** Returns the ARN format of the type, if its name is the only part that varies in a Region. */
function findArn(noun, services, read) {
  const formats = services
    .flatMap((service) => Object.values(read('resourceTypes', service)))
    .filter(({ key }) => normalize(key) === noun);
  const arn = formats.length === 1 ? formats[0].arn : '';
  const own = (arn.match(/\$\{\w+\}/g) ?? []).filter(
    (one) => !/\{(Partition|Region|Account)\}/.test(one),
  );
  const isNamed = own.length === 1 && own[0].endsWith('Name}') && arn.endsWith(own[0]);
  return isNamed ? arn.replace(own[0], `\${Name}`) : undefined;
}

function describeRead(schema, read) {
  const { typeName, primaryIdentifier = [], handlers } = schema;
  const permissions = (handlers.read?.permissions ?? []).filter(
    (one) => one !== 'kms:Decrypt' || !OPTIONAL_DECRYPTION.includes(typeName),
  );
  if (primaryIdentifier.length !== 1 || permissions.some((one) => SECRET_ACTION.test(one)))
    return undefined;
  const isCreated = handlers.create?.permissions?.some((one) => CREATION.test(one));
  if (!isCreated || SCOPED.includes(typeName) || typeName === CATALOG) return undefined;
  const noun = normalize(typeName.split('::')[2]);
  const id = primaryIdentifier[0].slice(toPointer('').length);
  const names = Object.keys(schema.properties).filter(
    (one) => isOwnName(one, noun) && !schema.readOnlyProperties?.includes(toPointer(one)),
  );
  const isName = names.includes(id);
  const property = isName
    ? id
    : names.find(
        (one) => one.endsWith('Name') && schema.createOnlyProperties?.includes(toPointer(one)),
      );
  // Handlers also list actions that a read does not need, such as iam:PassRole.
  const actions = [...new Set(permissions)].sort().filter((one) => {
    const [service, name] = one.toLowerCase().split(':');
    const level = read('actions', service)[name]?.accessLevel;
    return /^(describe|list)\w*\*$/.test(name) || level === 'Read' || level === 'List';
  });
  const services = [...new Set(actions.map((one) => one.split(':')[0].toLowerCase()))];
  const arn = /arn$/i.test(id) ? findArn(noun, services, read) : undefined;
  const identifier = isName ? `\${Name}` : (IDENTIFIERS[typeName] ?? arn);
  const isReadable = property && identifier && actions.length > 0 && !hasSecretProperty(schema);
  return isReadable ? { property, identifier, actions } : undefined;
}

/**
 * Returns the entries of data/name-reads.json. A type can have several schemas, by Region. All of
 * them must qualify.
 */
export function listNameReads(schemas, read) {
  const types = [...new Set(schemas.map(({ typeName }) => typeName))].sort();
  const entries = types.flatMap((type) => {
    const all = schemas
      .filter((one) => one.typeName === type)
      .map((one) => describeRead(one, read));
    const [first] = all;
    if (
      !all.every(
        (one) => one && one.property === first.property && one.identifier === first.identifier,
      )
    )
      return [];
    return [[type, { ...first, actions: [...new Set(all.flatMap((one) => one.actions))].sort() }]];
  });
  return Object.fromEntries(entries);
}
