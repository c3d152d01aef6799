import { getAtPath, type JsonObject, type JsonValue, toObject } from '../../base/common/index.ts';

/** Stands for the bucket to which local files are uploaded. */
export const SOURCE_BUCKET = 'aws-sam-cli-managed-default-samclisourcebucket';

/** The members of an S3 location. Without any, the location is a URL. */
type LocationFormat = readonly [bucket: string, key: string] | readonly [];

const CODE: LocationFormat = ['S3Bucket', 'S3Key'];
const OBJECT: LocationFormat = ['Bucket', 'Key'];
const APPSYNC = {
  CodeS3Location: [],
  RequestMappingTemplateS3Location: [],
  ResponseMappingTemplateS3Location: [],
} as const;

/**
 * The properties that accept a local path, by dotted path. A nested stack's template is read instead.
 * Source: `artifact_exporter.py` of the AWS CLI, and `RESOURCES_WITH_LOCAL_PATHS` of the SAM CLI.
 */
const PACKAGED = new Map<string, { readonly [path: string]: LocationFormat }>([
  ['AWS::ApiGateway::RestApi', { BodyS3Location: OBJECT }],
  ['AWS::ApiGatewayV2::Api', { BodyS3Location: OBJECT }],
  ['AWS::AppSync::FunctionConfiguration', APPSYNC],
  ['AWS::AppSync::GraphQLSchema', { DefinitionS3Location: [] }],
  ['AWS::AppSync::Resolver', APPSYNC],
  ['AWS::CloudFormation::ModuleVersion', { ModulePackage: [] }],
  ['AWS::CloudFormation::ResourceVersion', { SchemaHandlerPackage: [] }],
  ['AWS::CloudFormation::StackSet', { TemplateURL: [] }],
  ['AWS::CodeCommit::Repository', { 'Code.S3': OBJECT }],
  ['AWS::ElasticBeanstalk::ApplicationVersion', { SourceBundle: CODE }],
  ['AWS::Glue::Job', { 'Command.ScriptLocation': [] }],
  ['AWS::Lambda::Function', { Code: CODE }],
  ['AWS::Lambda::LayerVersion', { Content: CODE }],
  ['AWS::StepFunctions::StateMachine', { DefinitionS3Location: OBJECT }],
]);

/** Excludes URLs, dynamic references and inline code, which the packaging commands reject or keep. */
const LOCAL_PATH = /^(?!\w+:\/\/|\{\{resolve:)[^\n;]+$/;

/**
 * Replaces local paths with S3 locations, as `aws cloudformation package` does. The files need not
 * exist, because a build often creates them. Returns its argument if there is nothing to replace.
 */
export function packageLocalPaths(type: string, properties: JsonObject): JsonObject {
  return Object.entries(PACKAGED.get(type) ?? {}).reduce((result, [dotted, format]) => {
    const path = dotted.split('.');
    const value = getAtPath(result, path);
    const location = typeof value === 'string' ? toLocation(value, format) : undefined;
    return location === undefined ? result : replaceAt(result, path, location);
  }, properties);
}

function toLocation(text: string, format: LocationFormat): JsonValue | undefined {
  const isLocal = LOCAL_PATH.test(text);
  if (format.length === 0) return isLocal ? `s3://${SOURCE_BUCKET}/${text}` : undefined;
  const [bucketName, keyName] = format;
  if (isLocal) return { [bucketName]: SOURCE_BUCKET, [keyName]: text };
  const [, bucket, key = ''] = /^s3:\/\/([^/]+)\/([^?]+)/.exec(text) ?? [];
  return bucket === undefined ? undefined : { [bucketName]: bucket, [keyName]: key };
}

function replaceAt(
  owner: JsonObject,
  [name = '', ...rest]: readonly string[],
  value: JsonValue,
): JsonObject {
  return {
    ...owner,
    [name]: rest.length === 0 ? value : replaceAt(toObject(owner[name]), rest, value),
  };
}
