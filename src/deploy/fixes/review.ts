// Finds what a reviewer must decide about a patch, whichever rule proposed it.

import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  toArray,
  toObject,
  toPointer,
} from '../../base/common/index.ts';
import { listReferencedNames } from '../../input/language/index.ts';
import type { TemplateEdit } from '../../input/template/index.ts';
import type { StackResult } from '../../output/result/index.ts';
import { mapLeaves } from '../pipeline/candidates/expressions.ts';

/** Each pattern matches a property's name and its value in JSON. */
const EXPOSURES: readonly (readonly [setting: RegExp, reason: string])[] = [
  [
    /^(AssignPublicIp|AssociatePublicIpAddress|MapPublicIpOnLaunch|(Is)?PubliclyAccessible|Scheme) "?(ENABLED|true|internet-facing)/,
    'it adds a public IP address',
  ],
  [/^CidrIp(v6)? ".*\/0"/, 'it opens a security group to every address'],
  [/^(Action|Resource|Principal|AWS) .*\*/, 'it adds a wildcard to a policy'],
];

/** Replacing one of these is the usual way to change it, and interrupts nothing. */
const REPLACEABLE_TYPE =
  /^AWS::(ECS::TaskDefinition|EC2::SecurityGroup(In|E)gress|AutoScaling::LaunchConfiguration)$/;

/** Describes the access that the edits add. A setting that they only move does not count. */
export function describeExposure(
  body: JsonObject,
  edits: readonly TemplateEdit[],
  getValue: (path: Path) => JsonValue | undefined,
): string | undefined {
  const before = edits.flatMap(({ path }) => listSettings({ path, value: getValue(path) ?? null }));
  const added = edits.flatMap(listSettings).filter((setting) => !before.includes(setting));
  const exposure = EXPOSURES.find(([pattern]) => added.some((setting) => pattern.test(setting)));
  if (exposure !== undefined) return exposure[1];
  const widened = edits.find(
    ({ path }) => path[3] === 'ManagedPolicyArns' && hasOwnPolicy(body, String(path[1])),
  );
  return (
    widened &&
    `the managed policy adds wildcards to ${widened.path[1]}, which has policies of its own`
  );
}

function listSettings({ path, value }: TemplateEdit): readonly string[] {
  const settings: string[] = [];
  mapLeaves(value, path, (leaf, property) => settings.push(`${property} ${JSON.stringify(leaf)}`));
  return settings;
}

/** A role without one has no limits to keep, so it can get the policy that AWS provides for its purpose. */
function hasOwnPolicy(body: JsonObject, role: string): boolean {
  return Object.entries(toObject(body['Resources'])).some(([id, resource]) => {
    const { Policies, ManagedPolicyArns, Roles, RoleName, PolicyDocument } = toObject(
      getAtPath(resource, ['Properties']),
    );
    if (id !== role)
      return isObject(PolicyDocument) && listReferencedNames(Roles ?? RoleName ?? null).has(role);
    const isCustom = (arn: JsonValue): boolean => !JSON.stringify(arn).includes(':aws:policy/');
    return [Policies ?? []].flat().length > 0 || toArray(ManagedPolicyArns).some(isCustom);
  });
}

/**
 * Returns a key that is equal for candidates that select different things for one property, such as
 * ports or roles. It is empty for sizes and times, of which the smallest that works is the best.
 */
export function identifyChoice(edits: readonly TemplateEdit[]): string {
  if (edits.some(({ path }) => path.length === 2)) return '';
  const isSelection = ({ path, value }: TemplateEdit): boolean => {
    const property = String(path.at(-1));
    if (property === '-' || Array.isArray(value)) return false;
    return property.endsWith('Port') || !/^"?[\d.]+( \w+)?"?$/.test(JSON.stringify(value));
  };
  return edits
    .filter(isSelection)
    .map(({ path }) => toPointer(path))
    .join();
}

/** Returns the logical IDs of the deployed resources that an update replaced. */
export function listReplacedResources(results: readonly StackResult[]): readonly string[] {
  return results
    .flatMap(({ events }) => events)
    .filter(({ statusReason }) => statusReason?.includes('creation of a new physical resource'))
    .flatMap(({ type, logicalId }) => (REPLACEABLE_TYPE.test(type) ? [] : logicalId));
}

export function changesRulePort(edits: readonly TemplateEdit[]): boolean {
  return edits.some(({ path }) => path.at(-1) === 'FromPort');
}

/** Another stack can rely on a rule of a group that an output names, or that is imported. */
export function describeSharedRule(
  body: JsonObject,
  edits: readonly TemplateEdit[],
): string | undefined {
  if (!changesRulePort(edits)) return undefined;
  const id = String(edits[0]?.path[1]);
  const {
    GroupId = null,
    DestinationSecurityGroupId = null,
    SecurityGroupEgress = null,
  } = toObject(getAtPath(body, ['Resources', id, 'Properties']));
  if (JSON.stringify(GroupId).includes('Fn::ImportValue'))
    return 'another stack can use the imported group with the old port';
  const published = listReferencedNames(body['Outputs'] ?? null);
  const shared = [
    id,
    ...listReferencedNames([GroupId, DestinationSecurityGroupId, SecurityGroupEgress]),
  ].find((name) => published.has(name));
  return shared && `another stack can use ${shared} with the old port`;
}
