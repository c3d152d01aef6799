import { asText, getPartition, type JsonObject } from '../../base/common/index.ts';
import type { EcsContext } from './context.ts';
import { invalidParameter } from './exception.ts';
import type { EcsState } from './model.ts';
import { type EcsReadContext, paginate } from './views/responses.ts';

const SWITCH = ['enabled', 'disabled'];

/** The values of the settings that are not a plain switch, from the API reference. */
const VALUES: ReadonlyMap<string, readonly string[]> = new Map([
  ['containerInsights', [...SWITCH, 'enhanced']],
  ['defaultLogDriverMode', ['blocking', 'non-blocking']],
  ['fargateTaskRetirementWaitPeriod', ['0', '7', '14']],
  ['guardDutyActivate', ['on', 'off']],
  ['tagResourceAuthorization', ['on', 'off']],
]);

/** The settings of a new account that the simulation follows. */
const INITIAL_SETTINGS = {
  awsvpcTrunking: 'disabled',
  containerInsights: 'disabled',
  containerInstanceLongArnFormat: 'enabled',
  serviceLongArnFormat: 'enabled',
  taskLongArnFormat: 'enabled',
};

/** Stores the caller's setting. Only `containerInsights` has an effect (ECS rule 6.152). */
export function putAccountSetting(context: EcsContext, request: JsonObject): JsonObject {
  assertPrincipal(context, request);
  const [name, value] = parseSetting(request);
  context.state.accountSettings = { ...context.state.accountSettings, [name]: value };
  return { setting: describeSetting(context, name, value) };
}

/** Stores the value that applies while the caller has no setting of its own. */
export function putAccountSettingDefault(context: EcsContext, request: JsonObject): JsonObject {
  const [name, value] = parseSetting(request);
  context.state.accountDefaults = { ...context.state.accountDefaults, [name]: value };
  return { setting: describeSetting(context, name, value) };
}

export function deleteAccountSetting(context: EcsContext, request: JsonObject): JsonObject {
  assertPrincipal(context, request);
  const name = asText(request['name']) ?? '';
  const { [name]: value, ...others } = context.state.accountSettings ?? {};
  if (typeof value !== 'string') throw invalidParameter("Referenced setting doesn't exist");
  context.state.accountSettings = others;
  return { setting: describeSetting(context, name, value) };
}

export function listAccountSettings(context: EcsReadContext, request: JsonObject): JsonObject {
  assertPrincipal(context, request);
  const { name, value, effectiveSettings } = request;
  if (value !== undefined && name === undefined) {
    throw invalidParameter("Setting 'name' must be provided when 'value' is present");
  }
  const { accountSettings, accountDefaults } = context.state;
  const defaults = effectiveSettings === true ? { ...INITIAL_SETTINGS, ...accountDefaults } : {};
  const settings = Object.entries<string>({ ...defaults, ...accountSettings })
    .filter(([key, current]) => (name ?? key) === key && (value ?? current) === current)
    .map(([key, current]) => describeSetting(context, key, current));
  return paginate(settings, request, { field: 'settings', size: 10 });
}

/** A cluster without `settings` takes Container Insights from the account. */
export function getDefaultClusterOptions({
  accountSettings,
  accountDefaults,
}: EcsState): JsonObject {
  const name = 'containerInsights';
  const value = accountSettings?.[name] ?? accountDefaults?.[name];
  return value === undefined ? {} : { settings: [{ name, value }] };
}

/** @throws EcsException if the setting has no such value */
export function parseSetting(request: JsonObject): [name: string, value: string] {
  const [name, value] = [asText(request['name']) ?? '', asText(request['value']) ?? ''];
  if (!(VALUES.get(name) ?? SWITCH).includes(value)) {
    throw invalidParameter("Invalid setting 'value'");
  }
  return [name, value];
}

function assertPrincipal(context: EcsReadContext, request: JsonObject): void {
  const principal = asText(request['principalArn']);
  if (principal === undefined || principal === formatCallerArn(context)) return;
  throw invalidParameter(
    /^arn:[^:]+:iam::\d{12}:./.test(principal)
      ? `overcast-cfn keeps account settings only for the caller, ${formatCallerArn(context)}. Omit principalArn.`
      : `Invalid PrincipalArn: ${principal}`,
  );
}

function formatCallerArn({ env }: EcsReadContext): string {
  return `arn:${getPartition(env.region)}:iam::${env.accountId}:root`;
}

function describeSetting(context: EcsReadContext, name: string, value: string): JsonObject {
  return { name, value, principalArn: formatCallerArn(context), type: 'user' };
}
