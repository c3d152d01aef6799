import {
  type JsonObject,
  type JsonValue,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';
import { expandConnector } from './connector.ts';
import { lookUp } from './data.ts';
import { addMainResource, addResource, markUnchecked, reject, type SamNode } from './expansion.ts';
import { addRole, toManagedPolicyArn } from './roles.ts';
import {
  compact,
  getAtt,
  type Members,
  type Optional,
  pick,
  ref,
  toArn,
  toTagList,
  toText,
} from './values.ts';

const AUTH_SETTINGS =
  'AuthenticationType=Type LambdaAuthorizerConfig=LambdaAuthorizer OpenIDConnectConfig=OpenIDConnect UserPoolConfig=UserPool';

const listMembers = (value: Optional) =>
  Object.entries(toObject(value)).map(([name, member]) => [name, toObject(member)] as const);

/** Adds an AppSync resource of the API, and returns its logical ID. */
function addPart(
  node: SamNode,
  suffix: string,
  type: string,
  members: Members,
  attributes?: Members,
) {
  const properties = { ApiId: getAtt(node.id, 'ApiId'), ...members };
  addResource(node, node.id + suffix, `AWS::AppSync::${type}`, properties, {
    ...pick(node.declaration, 'DependsOn'),
    ...attributes,
  });
  return node.id + suffix;
}

function addConnector(
  node: SamNode,
  id: string,
  Source: JsonObject,
  Destination: Members,
  Permissions: JsonValue,
) {
  const properties = { Source, Destination: compact(Destination), Permissions };
  expandConnector({ ...node, id, properties, declaration: pick(node.declaration, 'Condition') });
}

export function expandGraphQlApi(node: SamNode): void {
  const { id, properties } = node;
  const { Auth: auth, Cache: cache, DomainName: domain } = properties;
  markUnchecked(node, 'GraphQL schemas and resolver code');
  const additional = wrapInArray(toObject(auth)['Additional']).map((mode) =>
    pick(mode, AUTH_SETTINGS),
  );
  addMainResource(node, 'AWS::AppSync::GraphQLApi', {
    Name: id,
    ...pick(properties, 'Name XrayEnabled Visibility OwnerContact IntrospectionConfig'),
    ...pick(properties, 'QueryDepthLimit ResolverCountLimit'),
    ...pick(auth, AUTH_SETTINGS),
    AdditionalAuthenticationProviders: additional.length > 0 ? additional : undefined,
    LogConfig: addLogging(node),
    Tags: toTagList(properties['Tags'], { 'graphqlapi:createdBy': 'SAM' }),
  });
  [pick(auth, AUTH_SETTINGS), ...additional]
    .flatMap((mode) => toObject(mode['LambdaAuthorizerConfig'])['AuthorizerUri'] ?? [])
    .forEach((Arn, index) => {
      const source = {
        Type: 'AWS::AppSync::GraphQLApi',
        Arn: ref(id),
        ResourceId: getAtt(id, 'ApiId'),
      };
      const authorizer = { Type: 'AWS::Lambda::Function', Arn };
      addConnector(node, `${id}ToLambdaAuthConnector${index + 1}`, source, authorizer, ['Write']);
    });
  addPart(
    node,
    'Schema',
    'GraphQLSchema',
    pick(properties, 'Definition=SchemaInline DefinitionS3Location=SchemaUri'),
  );
  for (const [name, key] of listMembers(properties['ApiKeys']))
    addPart(node, name, 'ApiKey', pick(key, 'ApiKeyId Description Expires=ExpiresOn'));
  if (cache) addPart(node, 'ApiCache', 'ApiCache', toObject(cache));
  if (domain) {
    const name = addPart(node, 'DomainName', 'DomainName', {
      ...toObject(domain),
      ApiId: undefined,
    });
    addPart(node, 'DomainNameApiAssociation', 'DomainNameApiAssociation', {
      DomainName: ref(name),
    });
  }
  addResolvers(node, addFunctions(node, addDataSources(node)));
}

function addLogging(node: SamNode): Optional {
  const { Logging: logging } = node.properties;
  if (logging === false) return undefined;
  const role = `${node.id}CloudWatchRole`;
  if (!toObject(logging)['CloudWatchLogsRoleArn']) {
    const ManagedPolicyArns = [toManagedPolicyArn(node, 'AWSAppSyncPushToCloudWatchLogs')];
    addRole(node, role, 'appsync', { ManagedPolicyArns }, pick(node.declaration, 'DependsOn'));
  }
  return { FieldLogLevel: 'ALL', CloudWatchLogsRoleArn: getAtt(role), ...toObject(logging) };
}

/** Returns the name of each data source. */
function addDataSources(node: SamNode): JsonObject {
  const { DynamoDb: tables, Lambda: functions } = toObject(node.properties['DataSources']);
  const names: JsonObject = {};
  const add = (
    name: string,
    source: JsonObject,
    kind: string,
    members: Members,
    target: Members,
  ) => {
    const suffix = `${name}${kind}DataSource`;
    const role = `${node.id}${suffix}Role`;
    const id = addPart(node, suffix, 'DataSource', {
      Name: name,
      ServiceRoleArn: getAtt(role),
      ...pick(source, 'Name Description ServiceRoleArn'),
      ...members,
    });
    names[name] = getAtt(id, 'Name');
    if (source['ServiceRoleArn']) return;
    addRole(node, role, 'appsync', {}, pick(node.declaration, 'DependsOn'));
    const from = {
      Type: 'AWS::AppSync::DataSource',
      Arn: getAtt(id, 'DataSourceArn'),
      RoleName: ref(role),
    };
    const permissions =
      kind === 'Lambda' ? ['Write'] : (source['Permissions'] ?? ['Read', 'Write']);
    addConnector(
      node,
      `${id}To${kind === 'Lambda' ? kind : 'Table'}Connector`,
      from,
      target,
      permissions,
    );
  };
  for (const [name, table] of listMembers(tables)) {
    const DynamoDBConfig = {
      AwsRegion: ref('AWS::Region'),
      ...pick(
        table,
        'AwsRegion=Region TableName UseCallerCredentials Versioned DeltaSyncConfig=DeltaSync',
      ),
    };
    const Arn =
      table['TableArn'] ?? toArn('dynamodb', `table/\${TableName}`, pick(table, 'TableName'));
    add(
      name,
      table,
      'DynamoDB',
      { Type: 'AMAZON_DYNAMODB', DynamoDBConfig },
      { Type: 'AWS::DynamoDB::Table', Arn },
    );
  }
  for (const [name, source] of listMembers(functions)) {
    const members = {
      Type: 'AWS_LAMBDA',
      LambdaConfig: pick(source, 'LambdaFunctionArn=FunctionArn'),
    };
    add(name, source, 'Lambda', members, {
      Type: 'AWS::Lambda::Function',
      Arn: source['FunctionArn'],
    });
  }
  return names;
}

function pickCode(source: JsonObject): JsonObject {
  const { Name = 'APPSYNC_JS', Version: RuntimeVersion = '1.0.0' } = toObject(source['Runtime']);
  return {
    ...pick(source, 'Code=InlineCode CodeS3Location=CodeUri MaxBatchSize'),
    Runtime: { Name, RuntimeVersion },
  };
}

/** Returns the ID of each pipeline function. */
function addFunctions(node: SamNode, dataSources: JsonObject): JsonObject {
  const ids = listMembers(node.properties['Functions']).map(([name, step]) => {
    if (step['Id']) return [name, step['Id']];
    const { DataSource: source } = step;
    const none = { Name: `${node.id}NoneDataSource`, Type: 'NONE' };
    const DataSourceName = /^none$/i.test(toText(source))
      ? getAtt(addPart(node, 'NoneDataSource', 'DataSource', none), 'Name')
      : (lookUp(dataSources, source) ?? source);
    const properties = {
      Name: name,
      ...pick(step, 'Name Description SyncConfig=Sync'),
      ...pickCode(step),
      DataSourceName,
    };
    return [name, getAtt(addPart(node, name, 'FunctionConfiguration', properties), 'FunctionId')];
  });
  return Object.fromEntries(ids);
}

function addResolvers(node: SamNode, functions: JsonObject): void {
  for (const [TypeName, fields] of listMembers(node.properties['Resolvers'])) {
    for (const [name, resolver] of listMembers(fields)) {
      const Functions = wrapInArray(resolver['Pipeline'])
        .map(toText)
        .map(
          (step) =>
            lookUp(functions, step) ??
            reject(
              node,
              'Resolvers',
              `Function '${step}' does not exist.`,
              `Define ${step} under Functions.`,
            ),
        );
      const properties = {
        TypeName,
        FieldName: name,
        Kind: 'PIPELINE',
        PipelineConfig: { Functions },
        ...pick(resolver, 'FieldName CachingConfig=Caching'),
        ...pickCode(resolver),
      };
      addPart(node, TypeName + name, 'Resolver', properties, { DependsOn: `${node.id}Schema` });
    }
  }
}
