import { type JsonObject, type JsonValue, toObject } from '../../../../base/common/index.ts';
import { toCodeLocation, toImageUri } from './artifacts.ts';
import { addPermission, expandEvents } from './events.ts';
import {
  addMainResource,
  addReference,
  addResource,
  markUnchecked,
  planDefault,
  reject,
  resolveParameters,
  type SamNode,
} from './expansion.ts';
import { addAlias } from './function-alias.ts';
import { FUNCTION_EVENTS } from './function-events.ts';
import { addRole, allow, buildExecutionRole, toDeliveryPolicy, toInlinePolicy } from './roles.ts';
import { validateTenancy } from './setting-rules.ts';
import {
  compact,
  getAtt,
  isIntrinsic,
  isSet,
  omit,
  pick,
  ref,
  toTagList,
  toText,
} from './values.ts';

const COPIED = `FunctionName Handler Runtime Description MemorySize Timeout VpcConfig Environment
  KmsKeyArn ReservedConcurrentExecutions Layers FileSystemConfigs ImageConfig PackageType
  Architectures SnapStart EphemeralStorage CodeSigningConfigArn RuntimeManagementConfig
  LoggingConfig TenancyConfig RecursiveLoop DurableConfig FunctionScalingConfig
  PublishToLatestPublished`;
const DESTINATION_TYPES = ['SQS', 'SNS', 'EventBridge', 'Lambda', 'S3Bucket'];

export function expandFunction(node: SamNode): void {
  const { id, properties } = node;
  const { Tracing: mode, DeadLetterQueue: queue, CapacityProviderConfig: provider } = properties;
  validateTenancy(node);
  markUnchecked(node, 'how the function handles events and requests');
  const isTraced = isSet(mode) && resolveParameters(node, mode) !== 'Disabled';
  const Tags = toTagList({ 'lambda:createdBy': 'SAM' }, properties['Tags']);
  const generatedRole = planDefault(node, properties['Role'], getAtt(`${id}Role`));
  const lambda = addMainResource(node, 'AWS::Lambda::Function', {
    ...pick(properties, COPIED),
    Code: buildCode(node),
    Role: generatedRole?.value ?? properties['Role'],
    Tags,
    TracingConfig: isTraced ? { Mode: mode } : undefined,
    DeadLetterConfig: isSet(queue) ? pick(queue, 'TargetArn') : undefined,
    CapacityProviderConfig: provider && {
      LambdaManagedInstancesCapacityProviderConfig: {
        ...omit(provider, 'Arn'),
        ...pick(provider, 'CapacityProviderArn=Arn'),
      },
    },
  });
  const alias = addAlias(node, lambda);
  addUrl(node, alias?.id ?? id);
  const managed = [
    properties['DurableConfig']
      ? 'arn:aws:iam::aws:policy/service-role/AWSLambdaBasicDurableExecutionRolePolicy'
      : 'AWSLambdaBasicExecutionRole',
    ...(isTraced ? ['AWSXrayWriteOnlyAccess'] : []),
    ...(isSet(properties['VpcConfig']) ? ['AWSLambdaVPCAccessExecutionRole'] : []),
  ];
  const inline = [...listDeadLetterPolicies(node), ...addInvokeConfig(node, alias)];
  const role = buildExecutionRole(node, managed, inline);
  const arn = alias === undefined ? getAtt(id) : ref(alias.id);
  expandEvents({ owner: node, id: alias?.id ?? id, arn, role }, FUNCTION_EVENTS);
  if (generatedRole)
    addRole(node, `${id}Role`, 'lambda', { ...role, Tags }, generatedRole.attributes);
}

function buildCode(node: SamNode): JsonObject {
  const { PackageType: type, Runtime, Handler, Layers, InlineCode } = node.properties;
  if (type === 'Image') {
    if ([Runtime, Handler, Layers].some(isSet)) {
      const message =
        'Runtime, Handler, Layers cannot be present when PackageType is of type `Image`';
      const hint = 'Remove them. If they come from Globals, list them under IgnoreGlobals.';
      reject(node, 'PackageType', message, hint);
    }
    return compact({ ImageUri: toImageUri(node) });
  }
  if (type != null && type !== 'Zip')
    reject(node, 'PackageType', `invalid 'PackageType' : ${toText(type)}`, 'Specify Zip or Image.');
  if (!Runtime || !Handler) {
    const message = 'Runtime and Handler needs to be present when PackageType is of type `Zip`';
    reject(node, '', message, `Add ${Runtime ? 'Handler' : 'Runtime'}, here or under Globals.`);
  }
  const code = InlineCode == null ? toCodeLocation(node, 'CodeUri') : { ZipFile: InlineCode };
  return { ...code, ...pick(node.properties, 'SourceKMSKeyArn') };
}

function listDeadLetterPolicies(node: SamNode): JsonValue[] {
  const { DeadLetterQueue: queue } = node.properties;
  if (!isSet(queue)) return [];
  const { Type: type, TargetArn: arn } = toObject(queue);
  if (!arn || (type !== 'SQS' && type !== 'SNS')) {
    const message =
      arn && type
        ? "'DeadLetterQueue' requires Type of ['SQS', 'SNS']"
        : "'DeadLetterQueue' requires Type and TargetArn properties to be specified.";
    reject(node, 'DeadLetterQueue', message, 'Specify TargetArn, and SQS or SNS as Type.');
  }
  const action = type === 'SQS' ? 'sqs:SendMessage' : 'sns:Publish';
  return [toInlinePolicy('DeadLetterQueuePolicy', allow(action, arn))];
}

function addUrl(node: SamNode, target: string): void {
  const { FunctionUrlConfig: config } = node.properties;
  if (!isSet(config)) return;
  const { AuthType: type } = toObject(config);
  if (![config, type].some(isIntrinsic) && type !== 'NONE' && type !== 'AWS_IAM') {
    const message =
      'AuthType is required to configure function property `FunctionUrlConfig`. Please provide either AWS_IAM or NONE.';
    reject(node, 'FunctionUrlConfig', message, 'Set AuthType to AWS_IAM or NONE.');
  }
  const url = { ...pick(config, 'AuthType Cors InvokeMode'), TargetFunctionArn: ref(target) };
  addResource(node, `${node.id}Url`, 'AWS::Lambda::Url', url);
  if (type !== 'NONE') return;
  const grants = {
    UrlPublicPermissions: { Action: 'lambda:InvokeFunctionUrl', FunctionUrlAuthType: type },
    URLInvokeAllowPublicAccess: { InvokedViaFunctionUrl: true },
  };
  for (const [suffix, grant] of Object.entries(grants))
    addPermission(node, ref(target), '', { ...grant, Principal: '*' }, node.id + suffix);
}

/** Returns the policies that allow the function to reach its destinations. */
function addInvokeConfig(node: SamNode, alias?: { id: string; name: string }): JsonValue[] {
  const { EventInvokeConfig: config } = node.properties;
  if (!isSet(config)) return [];
  const id = `${node.id}EventInvokeConfig`;
  const DestinationConfig: JsonObject = {};
  const destinations = pick(toObject(config)['DestinationConfig'], 'OnSuccess OnFailure');
  const policies = Object.entries(destinations).map(([outcome, destination]) => {
    const { Type: given, Destination: arn } = toObject(destination);
    const type = toText(given);
    const kind = type === 'SQS' ? 'Queue' : 'Topic';
    const generatedId = id + outcome + kind;
    const plan = planDefault(node, arn, type === 'SQS' ? getAtt(generatedId) : ref(generatedId));
    if (!DESTINATION_TYPES.includes(type) || (plan && type !== 'SQS' && type !== 'SNS')) {
      const message = DESTINATION_TYPES.includes(type)
        ? "Destination is required if Type is not ['SQS', 'SNS']"
        : `'Type: ${type}' must be one of ['${DESTINATION_TYPES.join("', '")}']`;
      reject(node, 'EventInvokeConfig', message, `Correct Type and Destination under ${outcome}.`);
    }
    if (plan) {
      addResource(node, generatedId, `AWS::${type}::${kind}`, {}, plan.attributes);
      addReference(node, `Destination${kind}`, generatedId);
    }
    DestinationConfig[outcome] = compact({ Destination: plan?.value ?? arn });
    return toDeliveryPolicy(id + outcome, type, plan?.value ?? arn);
  });
  const properties = {
    ...pick(config, 'MaximumEventAgeInSeconds MaximumRetryAttempts'),
    FunctionName: ref(node.id),
    Qualifier: alias?.name ?? '$LATEST',
    DestinationConfig,
  };
  addResource(node, id, 'AWS::Lambda::EventInvokeConfig', properties, {
    DependsOn: alias && [alias.id],
  });
  return policies;
}
