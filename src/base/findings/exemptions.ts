// Decides what the user has exempted. The forms differ only in how much of the target they name:
// a suppression names a code, a waiver also a subject, and an acceptance also the change.

import { type AcceptanceKey, getAtPath, isObject, type JsonValue } from '../common/index.ts';

/** Stands for the code of an unchecked entry of the checklist. */
export const NOT_CHECKED = 'NOT-CHECKED';

/** A finding or an unchecked entry, as far as the caller has identified it. */
export type ExemptionTarget = Pick<AcceptanceKey, 'finding'> & Partial<AcceptanceKey>;

/** A statement of the user that a target does not block. */
export type Exemption = ExemptionTarget & { readonly reason?: string };

interface ResourceMetadata {
  readonly metadata?: JsonValue | undefined;
}

/** The key in a resource's `Metadata` that holds `{ ignore: [CODE] }`. */
export const METADATA_KEY = 'overcast-cfn';

/** Returns undefined if the key is malformed. */
export function readIgnoredCodes({ metadata }: ResourceMetadata): readonly string[] | undefined {
  const settings = getAtPath(metadata, [METADATA_KEY]);
  if (settings === undefined) return [];
  const value = isObject(settings) ? settings['ignore'] : undefined;
  const codes: readonly (JsonValue | undefined)[] = Array.isArray(value) ? value : [value];
  return codes.every((code) => typeof code === 'string') ? codes : undefined;
}

/** A change belongs to one environment, so an exemption that names it does not cover others. */
export function findExemption<Entry extends Exemption>(
  exemptions: readonly Entry[],
  target: ExemptionTarget,
): Entry | undefined {
  return exemptions.find(
    ({ finding, subject, environment, change }) =>
      finding === target.finding &&
      (subject === undefined || subject === target.subject) &&
      (change === undefined || (change === target.change && environment === target.environment)),
  );
}

/** Whether `ignore`, or the `Metadata` of one of the resources, exempts a code. */
export function isSuppressed(
  code: string,
  ignore: readonly string[] = [],
  resources: readonly ResourceMetadata[] = [],
): boolean {
  const codes = [...ignore, ...resources.flatMap((one) => readIgnoredCodes(one) ?? [])];
  const suppressions = codes.map((finding) => ({ finding }));
  return findExemption(suppressions, { finding: code }) !== undefined;
}

/** @param waivers - Reasons by subject. That of a stack does not cover its starts. */
export function listWaivers(
  waivers: { readonly [subject: string]: string } = {},
): readonly Exemption[] {
  return Object.entries(waivers).map(([subject, reason]) => ({
    finding: NOT_CHECKED,
    subject,
    reason,
  }));
}
