import { type JsonObject, toObject } from '../../../../base/common/index.ts';
import { addStateMachineRoute } from './api-events.ts';
import { toS3Location } from './artifacts.ts';
import { EVENTBRIDGE_EVENTS, expandEvents } from './events.ts';
import { addMainResource, addResource, append, reject, type SamNode } from './expansion.ts';
import { addRole, buildExecutionRole, toManagedPolicyArn } from './roles.ts';
import { getAtt, isIntrinsic, isSet, pick, ref, replaceDeep, toTagList } from './values.ts';

export function expandStateMachine(node: SamNode): void {
  const { id, properties } = node;
  const Tags = toTagList({ 'stateMachine:createdBy': 'SAM' }, properties['Tags']);
  if (!isSet(properties['Role'])) {
    const role = buildExecutionRole(node, [], []);
    if (toObject(properties['Tracing'])['Enabled'] === true)
      append(role, 'ManagedPolicyArns', toManagedPolicyArn(node, 'AWSXrayWriteOnlyAccess'));
    addRole(node, `${id}Role`, 'states', { ...role, Tags });
  } else if (isSet(properties['Policies'])) {
    const message =
      "Specify either 'Role' or 'Policies' (but not both at the same time) or neither of them";
    reject(node, 'Policies', message, 'Remove Policies, and attach them to the role.');
  }
  addMainResource(node, 'AWS::StepFunctions::StateMachine', {
    RoleArn: getAtt(`${id}Role`),
    ...pick(properties, 'RoleArn=Role StateMachineName=Name StateMachineType=Type'),
    ...pick(
      properties,
      'LoggingConfiguration=Logging TracingConfiguration=Tracing DefinitionSubstitutions',
    ),
    ...buildDefinition(node),
    Tags,
  });
  const alias = addAlias(node);
  const target = properties['UseAliasAsEventTarget'] && alias ? alias : id;
  const events = { ...EVENTBRIDGE_EVENTS, Api: addStateMachineRoute };
  expandEvents({ owner: node, id: target, arn: ref(target), role: {} }, events);
}

/** Functions in an inline definition become substitutions. */
function buildDefinition(node: SamNode): JsonObject {
  const {
    Definition: definition,
    DefinitionUri: uri,
    DefinitionSubstitutions: given,
  } = node.properties;
  if (isSet(definition) === isSet(uri)) {
    const message = isSet(uri)
      ? "Specify either 'Definition' or 'DefinitionUri' property and not both."
      : "Either 'Definition' or 'DefinitionUri' property must be specified.";
    reject(node, 'DefinitionUri', message, 'Specify one of Definition and DefinitionUri.');
  }
  if (!isSet(definition)) return { DefinitionS3Location: toS3Location(node, 'DefinitionUri') };
  const substitutions: JsonObject = {};
  const text = replaceDeep(definition, (value) => {
    const isDynamic = typeof value === 'string' && value.startsWith('{{resolve:');
    if (!isIntrinsic(value) && !isDynamic) return undefined;
    const name = `definition_substitution_${Object.keys(substitutions).length + 1}`;
    substitutions[name] = value;
    return `\${${name}}`;
  });
  return {
    DefinitionString: JSON.stringify(text),
    ...(isSet(substitutions) && {
      DefinitionSubstitutions: { ...toObject(given), ...substitutions },
    }),
  };
}

function addAlias(node: SamNode): string | undefined {
  const { AutoPublishAlias: Name, DeploymentPreference: preference } = node.properties;
  if (!isSet(Name)) return undefined;
  if (typeof Name !== 'string')
    reject(
      node,
      'AutoPublishAlias',
      'Logical ids must be alphanumeric.',
      'Specify AutoPublishAlias as a literal.',
    );
  const [version, alias] = [`${node.id}Version`, `${node.id}Alias${Name}`];
  const { DeletionPolicy = 'Retain', UpdateReplacePolicy = 'Retain' } = node.declaration;
  const revision = {
    StateMachineArn: ref(node.id),
    StateMachineRevisionId: getAtt(node.id, 'StateMachineRevisionId'),
  };
  addResource(node, version, 'AWS::StepFunctions::StateMachineVersion', revision, {
    DeletionPolicy,
    UpdateReplacePolicy,
  });
  const DeploymentPreference = {
    Type: 'ALL_AT_ONCE',
    ...toObject(preference),
    StateMachineVersionArn: ref(version),
  };
  addResource(node, alias, 'AWS::StepFunctions::StateMachineAlias', { Name, DeploymentPreference });
  return alias;
}
