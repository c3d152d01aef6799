// An image records in a label how its build differed from the one that is deployed.

import { existsSync } from 'node:fs';
import { parseObject, toObject } from '../../../base/common/index.ts';
import type { OmittedArguments } from '../../../input/images/index.ts';
import type { UnavailableDependency } from '../../containers/index.ts';

export interface BuildDifferences {
  /** The platform that the deployed build is for, if this one is for the daemon's. */
  readonly platform?: string;
  readonly omittedArguments?: OmittedArguments;
}

const LABEL = 'overcast-cfn.differences';
const EMULATORS: { readonly [architecture: string]: readonly string[] } = {
  arm64: ['qemu-aarch64', 'aarch64'],
  amd64: ['qemu-x86_64', 'x86_64', 'rosetta'],
};

export function toLabelOptions(differences: BuildDifferences): readonly string[] {
  return Object.keys(differences).length > 0
    ? [`--label=${LABEL}=${JSON.stringify(differences)}`]
    : [];
}

/** Any image can have the label, so its content is validated. */
export function readDifferences(
  labels: { readonly [name: string]: string } | null | undefined,
): BuildDifferences | undefined {
  const stated = parseObject(labels?.[LABEL] ?? '');
  if (stated === undefined) return undefined;
  const { platform, omittedArguments } = stated;
  const entries = Object.entries(toObject(omittedArguments));
  return {
    ...(typeof platform === 'string' && { platform }),
    omittedArguments: Object.fromEntries(
      entries.map(([name, all]) => [name, [all].flat().map(String)]),
    ),
  };
}

/** On Linux, an emulator registers with the kernel. The virtual machines of other systems include one. */
export function mayEmulate(architecture: string): boolean {
  if (process.platform !== 'linux') return true;
  return (EMULATORS[architecture] ?? []).some((name) =>
    existsSync(`/proc/sys/fs/binfmt_misc/${name}`),
  );
}

export function listOmittedArguments(
  container: string,
  { omittedArguments = {} }: BuildDifferences = {},
): readonly UnavailableDependency[] {
  return Object.entries(omittedArguments).map(([name, variables]) => ({
    container,
    name: `the build argument ${name}`,
    reason: 'no file has its value, so the build ran without it',
    hint: `Give it a test value under "images" in overcast-cfn.yml, or build the image yourself and pass it with --image ${container}=<image>.`,
    emptyVariables: [name, ...variables],
  }));
}
