import { isDeferredValue, listKnownStrings } from '../../../aws/resources/index.ts';
import {
  defineFailure,
  filterObjects,
  getMember,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { readString, rejectIf } from '../generic/rules.ts';

const BASE64 = /^[A-Za-z0-9+/\s]*={0,2}\s*$/;

export const INVALID_USER_DATA = defineFailure(
  'invalid-user-data',
  'Invalid BASE64 encoding of user data.',
  { hint: 'Wrap the user data in Fn::Base64.' },
);

const USER_DATA_BYTES = 16_384;

export const USER_DATA_TOO_LONG = defineFailure(
  'user-data-too-long',
  `User data is limited to ${USER_DATA_BYTES} bytes`,
  { hint: 'Shorten the script, or let it download the rest from Amazon S3 or with cfn-init.' },
);

/** Source: EC2 API, RunInstances: UserData. */
export function validateUserData(
  launch: JsonValue | undefined,
  path: Path,
): readonly RuleViolation[] {
  if (BASE64.test(readString(launch, 'UserData') ?? '')) return validateUserDataSize(launch, path);
  return rejectIf(
    true,
    INVALID_USER_DATA.create(),
    [...path, 'UserData'],
    'Wrap the user data in Fn::Base64.',
  );
}

/** The limit applies to the decoded data. Observed in aws-samples/sample-OpenClaw-on-AWS-with-Bedrock#56. */
export function validateUserDataSize(
  launch: JsonValue | undefined,
  path: Path,
): readonly RuleViolation[] {
  const data = getMember(launch, 'UserData');
  // Text with a secret stays unencoded here. Only its other parts have a known size.
  const known = typeof data === 'string' ? data.replace(/\{\{resolve:.*?\}\}/g, '') : '';
  const { length } = Buffer.from(known, BASE64.test(known) ? 'base64' : 'utf8');
  return rejectIf(
    length > USER_DATA_BYTES,
    USER_DATA_TOO_LONG.create(),
    [...path, 'UserData'],
    `The user data has ${known === data ? '' : 'at least '}${length} bytes. Shorten the script, or let it download the rest from Amazon S3 or with cfn-init.`,
  );
}

/** An unresolved value counts as specified. */
export function hasContent(value: JsonValue | undefined): boolean {
  if (Array.isArray(value)) return value.length > 0;
  return value !== undefined && (isDeferredValue(value) || value !== '');
}

/** Accepts an instance, a launch configuration or launch template data. */
export function listLaunchSecurityGroups(launch: JsonObject): JsonValue {
  const { SecurityGroupIds, SecurityGroups, NetworkInterfaces } = launch;
  const interfaces = filterObjects(NetworkInterfaces);
  const own = interfaces.flatMap(({ Groups, GroupSet }) => listKnownStrings(Groups ?? GroupSet));
  return [...listKnownStrings(SecurityGroupIds), ...listKnownStrings(SecurityGroups), ...own];
}
