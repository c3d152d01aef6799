import { isDeferredValue, listKnownStrings } from '../../../aws/resources/index.ts';
import {
  defineFailure,
  filterObjects,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import { readString, rejectIf } from '../generic/rules.ts';

const BASE64 = /^[A-Za-z0-9+/\s]*={0,2}\s*$/;

export const INVALID_USER_DATA = defineFailure(
  'invalid-user-data',
  'Invalid BASE64 encoding of user data.',
  { hint: 'Wrap the user data in Fn::Base64.' },
);

/** Source: EC2 API, RunInstances: UserData. */
export function validateUserData(launch: JsonValue | undefined, path: Path) {
  return rejectIf(
    !BASE64.test(readString(launch, 'UserData') ?? ''),
    INVALID_USER_DATA.create(),
    [...path, 'UserData'],
    'Wrap the user data in Fn::Base64.',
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
