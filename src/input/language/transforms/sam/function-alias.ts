import {
  getAtPath,
  type JsonObject,
  type JsonValue,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';
import {
  addReference,
  addResource,
  combineConditions,
  type Expansion,
  markUnchecked,
  reject,
  resolveParameters,
  type SamNode,
} from './expansion.ts';
import { addRole, toManagedPolicyArn } from './roles.ts';
import {
  getAtt,
  hashSuffix,
  isSet,
  isTrue,
  mapBranches,
  type Optional,
  omit,
  pick,
  ref,
  toAlphanumeric,
  toText,
} from './values.ts';

const APPLICATION = 'ServerlessDeploymentApplication';
const SERVICE_ROLE = 'CodeDeployServiceRole';

/** Adds the version and alias for AutoPublishAlias. */
export function addAlias(
  node: SamNode,
  lambda: JsonObject,
): { id: string; name: string } | undefined {
  const { properties } = node;
  const preference = getPreference(node);
  if (!isSet(properties['AutoPublishAlias'])) {
    const hint = 'Add AutoPublishAlias.';
    if (isSet(properties['ProvisionedConcurrencyConfig'])) {
      const message =
        'To set ProvisionedConcurrencyConfig AutoPublishALias must be defined on the function';
      reject(node, 'ProvisionedConcurrencyConfig', message, hint);
    }
    if (preference === undefined) return undefined;
    const message = "'DeploymentPreference' requires AutoPublishAlias property to be specified.";
    reject(node, 'DeploymentPreference', message, hint);
  }
  const name = resolveParameters(node, properties['AutoPublishAlias']);
  if (typeof name !== 'string') {
    const message = "'AutoPublishAlias' must be a string or a Ref to a template parameter";
    reject(node, 'AutoPublishAlias', message, 'Specify a name, or the Ref of a parameter.');
  }
  const version = addVersion(node, lambda);
  const id = `${node.id}Alias${toAlphanumeric(name.replaceAll('-', 'D').replaceAll('_', 'U'))}`;
  const alias = {
    Name: name,
    FunctionName: ref(node.id),
    FunctionVersion: getAtt(version, 'Version'),
    ...pick(properties, 'ProvisionedConcurrencyConfig'),
  };
  const UpdatePolicy = preference && {
    CodeDeployLambdaAliasUpdate: {
      ApplicationName: ref(APPLICATION),
      DeploymentGroupName: ref(`${node.id}DeploymentGroup`),
      ...pick(
        preference['Hooks'],
        'BeforeAllowTrafficHook=PreTraffic AfterAllowTrafficHook=PostTraffic',
      ),
    },
  };
  addResource(node, id, 'AWS::Lambda::Alias', alias, { UpdatePolicy });
  addReference(node, 'Alias', id);
  return { id, name };
}

/** The logical ID changes with the code, so that an update publishes a new version. */
function addVersion(node: SamNode, lambda: JsonObject): string {
  const { properties, declaration } = node;
  const digest = resolveParameters(node, properties['AutoPublishCodeSha256']);
  const code = toObject(resolveParameters(node, lambda['Code']));
  if (isSet(digest)) {
    const parts = [...wrapInArray(lambda['Description']), digest];
    lambda['Description'] = { 'Fn::Join': [' ', parts] };
  }
  const hasSnapStart = (toObject(lambda['SnapStart'])['ApplyOn'] ?? 'None') !== 'None';
  const versioned = properties['AutoPublishAliasAllProperties']
    ? { ...omit(lambda, 'Role'), ...pick(properties, 'Role'), Code: code }
    : {
        ...code,
        ...toObject(lambda['Environment']),
        ...pick(lambda, hasSnapStart ? 'MemorySize SnapStart' : 'MemorySize'),
      };
  const suffix = typeof digest === 'string' && digest ? digest.slice(0, 10) : hashSuffix(versioned);
  const id = `${node.id}Version${toAlphanumeric(suffix)}`;
  const DeletionPolicy =
    declaration['DeletionPolicy'] ??
    properties['VersionDeletionPolicy'] ??
    (properties['CapacityProviderConfig'] ? 'Delete' : 'Retain');
  const version = pick(properties, 'Description=VersionDescription FunctionScalingConfig');
  addResource(
    node,
    id,
    'AWS::Lambda::Version',
    { ...version, FunctionName: ref(node.id) },
    { DeletionPolicy },
  );
  addReference(node, 'Version', id);
  return id;
}

/** Resolves parameters and a mapping. */
function resolveSetting(node: SamNode, value: Optional): Optional {
  const resolved = resolveParameters(node, value);
  const keys = wrapInArray(toObject(resolved)['Fn::FindInMap']).map(toText);
  if (keys.length === 0) return resolved;
  return getAtPath(node.expansion.template.body, ['Mappings', ...keys]) ?? resolved;
}

/** Returns undefined if the preference is absent or disabled. */
function getPreference(node: SamNode): JsonObject | undefined {
  const preference = toObject(node.properties['DeploymentPreference']);
  const enabled = resolveSetting(node, preference['Enabled']);
  if (!isSet(preference) || /^[fF]alse$/.test(toText(enabled))) return undefined;
  if (preference['Type'] !== undefined) return preference;
  const message = "'DeploymentPreference' is missing required Property 'Type'";
  return reject(node, 'DeploymentPreference', message, 'Add Type, such as AllAtOnce.');
}

/** Adds a CodeDeploy deployment group per function, and the application and role that they share. */
export function addDeploymentGroups(expansion: Expansion): void {
  const users = [...expansion.nodes.values()].flatMap((node) => {
    const preference = node.type === 'Function' ? getPreference(node) : undefined;
    if (preference === undefined) return [];
    const isConditional = isTrue(resolveSetting(node, preference['PassthroughCondition']));
    const declaration = isConditional ? pick(node.declaration, 'Condition') : {};
    return [{ node: { ...node, declaration }, preference }];
  });
  if (users[0] === undefined) return;
  const conditions = users.map(({ node }) => node.declaration['Condition']);
  const shared = {
    Condition: combineConditions(expansion, 'ServerlessCodeDeployCondition', conditions),
  };
  const first = users[0].node;
  addResource(
    first,
    APPLICATION,
    'AWS::CodeDeploy::Application',
    { ComputePlatform: 'Lambda' },
    shared,
  );
  if (users.some(({ preference }) => !preference['Role'])) {
    const ManagedPolicyArns = [toManagedPolicyArn(first, 'AWSCodeDeployRoleForLambda')];
    addRole(first, SERVICE_ROLE, 'codedeploy', { ManagedPolicyArns }, shared);
  }
  for (const { node, preference } of users) {
    markUnchecked(node, 'traffic shifting between function versions');
    const { Alarms: alarms, Type: type } = preference;
    addResource(node, `${node.id}DeploymentGroup`, 'AWS::CodeDeploy::DeploymentGroup', {
      ApplicationName: ref(APPLICATION),
      AlarmConfiguration: isSet(alarms) ? mapBranches(alarms, toAlarmConfiguration) : undefined,
      AutoRollbackConfiguration: {
        Enabled: true,
        Events: ['DEPLOYMENT_FAILURE', 'DEPLOYMENT_STOP_ON_ALARM', 'DEPLOYMENT_STOP_ON_REQUEST'],
      },
      DeploymentConfigName: mapBranches(resolveSetting(node, type) ?? '', (name) =>
        /^(AllAtOnce|(Canary10Percent|Linear10PercentEvery)\d+Minutes?)$/.test(toText(name))
          ? `CodeDeployDefault.Lambda${name}`
          : name,
      ),
      DeploymentStyle: { DeploymentType: 'BLUE_GREEN', DeploymentOption: 'WITH_TRAFFIC_CONTROL' },
      ServiceRoleArn: getAtt(SERVICE_ROLE),
      ...pick(preference, 'ServiceRoleArn=Role TriggerConfigurations'),
    });
  }
}

function toAlarmConfiguration(alarms: JsonValue): JsonValue {
  return isSet(alarms)
    ? { Enabled: true, Alarms: wrapInArray(alarms).map((Name) => ({ Name })) }
    : {};
}
