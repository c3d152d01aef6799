import {
  type JsonObject,
  type JsonValue,
  jsonEquals,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';
import { didYouMean } from '../../errors.ts';
import { type ConnectorProfile, getSamData, lookUp } from './data.ts';
import { addResource, append, getResource, reject, type SamNode } from './expansion.ts';
import { toPolicyDocument } from './roles.ts';
import { compact, findLogicalId, isSet, pick, ref, replaceDeep, toText } from './values.ts';

const GENERATED_TYPES = {
  'AWS::Serverless::Function': 'AWS::Lambda::Function',
  'AWS::Serverless::StateMachine': 'AWS::StepFunctions::StateMachine',
  'AWS::Serverless::Api': 'AWS::ApiGateway::RestApi',
  'AWS::Serverless::HttpApi': 'AWS::ApiGatewayV2::Api',
  'AWS::Serverless::SimpleTable': 'AWS::DynamoDB::Table',
};

/** Both ends of a connector, in the form that a template uses for external resources. */
type Ends = Readonly<Record<'Source' | 'Destination', JsonObject>>;

/** Grants a source access to each destination, as the connector profile of their types defines. */
export function expandConnector(node: SamNode): void {
  const { Source: source, Destination: destinations } = node.properties;
  const ids = wrapInArray(destinations).flatMap((destination, index) => {
    const ends = {
      Source: describeEnd(node, 'Source', toObject(source), toObject(destination)),
      Destination: describeEnd(node, 'Destination', toObject(destination), toObject(source)),
    };
    return connect(node, ends, Array.isArray(destinations) ? `Destination${index}` : '');
  });
  node.expansion.renamed.set(node.id, ids);
}

function describeEnd(
  node: SamNode,
  property: string,
  end: JsonObject,
  other: JsonObject,
): JsonObject {
  if (end['Id'] === undefined)
    return compact({ ...end, Type: lookUp(GENERATED_TYPES, end['Type']) ?? end['Type'] });
  const id = toText(end['Id']);
  const { Type: type, Properties: properties } = getResource(node.expansion, id);
  if (type === undefined) {
    const hint = didYouMean(
      id,
      Object.keys(node.expansion.resources),
      'Set Id to a logical ID in this template.',
    );
    reject(node, property, `Unable to find resource with logical ID '${id}'.`, hint);
  }
  const outputs = replaceDeep(lookUp(getSamData().connectorEndpoints, type) ?? {}, (value) =>
    value === '%{logicalId}' ? id : undefined,
  );
  const { Role, RoleArn, ServiceRoleArn, Targets } = toObject(properties);
  const target = wrapInArray(Targets)
    .map(toObject)
    .find(({ Arn }) =>
      other['Id'] ? findLogicalId(Arn) === other['Id'] : jsonEquals(Arn, other['Arn']),
    );
  const role = findLogicalId(Role ?? RoleArn ?? ServiceRoleArn ?? target?.['RoleArn']);
  const described = pick(outputs, 'Arn Name Qualifier QueueUrl=Url ResourceId=Id');
  return compact({ ...described, ...end, Type: type, RoleName: role && ref(role) });
}

function getEndValue(node: SamNode, ends: Ends, path: string): JsonValue {
  const [side = '', name = ''] = path.split('.');
  const value = lookUp(ends, side)?.[name];
  if (isSet(value)) return value;
  const message =
    name === 'RoleName'
      ? `Unable to get IAM role name from '${side}' resource.`
      : `${path} is missing.`;
  return reject(
    node,
    side,
    message,
    `Replace Id under ${side} with Type, ${name} and the other properties.`,
  );
}

/** Returns the requested access categories, with `%{Source.Arn}` and similar replaced. */
function listGrants(node: SamNode, ends: Ends, { Properties: profile }: ConnectorProfile) {
  const permissions = wrapInArray(node.properties['Permissions']).map(toText);
  const names = Object.keys(profile.AccessCategories);
  if (permissions.length === 0 || permissions.some((name) => !names.includes(name))) {
    const message = `Unsupported 'Permissions' provided for connector from ${ends.Source['Type']} to ${ends.Destination['Type']}; valid values are: ${names.join(', ')}.`;
    reject(node, 'Permissions', message, `Specify ${names.join(' or ')}.`);
  }
  const fill = (value: JsonValue) => {
    if (typeof value !== 'string' || !/[%$]\{/.test(value)) return undefined;
    if (/^%\{[\w.]+\}$/.test(value)) return getEndValue(node, ends, value.slice(2, -1));
    const variables: JsonObject = {};
    const text = value.replace(/%\{(\w+)\.(\w+)\}/g, (_, side, name) => {
      variables[side + name] = getEndValue(node, ends, `${side}.${name}`);
      return `\${${side}${name}}`;
    });
    return { 'Fn::Sub': [text, variables] };
  };
  return Object.entries(profile.AccessCategories)
    .filter(([name]) => permissions.includes(name))
    .map(([name, grant]) => ({ name, grant: toObject(replaceDeep(grant, fill)) }));
}

/** Returns the logical IDs of the generated policies or permissions. */
function connect(node: SamNode, ends: Ends, suffix: string): readonly string[] {
  const [from, to] = [toText(ends.Source['Type']), toText(ends.Destination['Type'])];
  const profile = lookUp(lookUp(getSamData().connectorProfiles, from), to);
  if (profile === undefined) {
    const message = `Unable to create connector from ${from} to ${to}; it's not supported or the template is invalid.`;
    reject(node, 'Destination', message, 'Grant this access with an IAM policy instead.');
  }
  const grants = listGrants(node, ends, profile);
  const getValue = (name: string) =>
    getEndValue(
      node,
      ends,
      `${profile.Properties.SourcePolicy ? 'Source' : 'Destination'}.${name}`,
    );
  const add = (name: string, type: string, properties: JsonObject) => {
    addResource(
      node,
      node.id + name + suffix,
      type,
      properties,
      pick(node.declaration, 'DependsOn'),
    );
    return node.id + name + suffix;
  };
  if (profile.Type === 'AWS_LAMBDA_PERMISSION') {
    return grants.map(({ name, grant }) =>
      add(`${name}LambdaPermission`, 'AWS::Lambda::Permission', {
        ...grant,
        FunctionName: getValue('Arn'),
      }),
    );
  }
  const PolicyDocument = toPolicyDocument(
    grants.flatMap(({ grant }) => wrapInArray(grant['Statement'])),
  );
  if (profile.Type === 'AWS_SQS_QUEUE_POLICY')
    return [
      add('QueuePolicy', 'AWS::SQS::QueuePolicy', {
        PolicyDocument,
        Queues: [getValue('QueueUrl')],
      }),
    ];
  if (profile.Type === 'AWS_SNS_TOPIC_POLICY')
    return [
      add('TopicPolicy', 'AWS::SNS::TopicPolicy', { PolicyDocument, Topics: [getValue('Arn')] }),
    ];
  const policy = add('Policy', 'AWS::IAM::ManagedPolicy', {
    PolicyDocument,
    Roles: [getValue('RoleName')],
  });
  const dependent = findDependent(node, ends, profile.Properties.DependedBy);
  if (dependent !== undefined) append(dependent, 'DependsOn', policy);
  return [policy];
}

/** Returns the resource that cannot be created before the policy. */
function findDependent({ expansion }: SamNode, { Source, Destination }: Ends, kind?: string) {
  if (kind === undefined || Source['Id'] === undefined) return undefined;
  if (kind === 'SOURCE') return getResource(expansion, toText(Source['Id']));
  const mappings = Object.values(expansion.resources)
    .map(toObject)
    .filter(({ Type: type, Properties: properties }) => {
      const { FunctionName: target, EventSourceArn: source } = toObject(properties);
      const isBetween =
        findLogicalId(source) === Source['Id'] && findLogicalId(target) === Destination['Id'];
      return type === 'AWS::Lambda::EventSourceMapping' && isBetween;
    });
  return mappings.length === 1 ? mappings[0] : undefined;
}
