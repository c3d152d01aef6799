/** Translates what backing services provide to a task into settings of its pod. */
import type { V1Affinity, V1HostAlias, V1Volume } from '@kubernetes/client-node';
import {
  LABEL,
  type Labels,
  type StateIdentity,
  type TaskBacking,
  toBackingKey,
} from '../../containers/index.ts';
import { toLabelValue } from '../names.ts';

const SHARES_FILES = 'overcast-cfn.shares-files';

/** Returns a value for `TaskBacking.volumes` or `mounts`. */
export function toVolumeReference(kind: 'claim' | 'secret', name: string, path = '/'): string {
  return `${kind}:${name}:${path.slice(1)}`;
}

/** Returns what a value of `TaskBacking.volumes` or `mounts` stands for. Several can have one source. */
export function toPodVolume(reference: string): { volume: V1Volume; subPath?: string } {
  const [kind, name = '', ...path] = reference.split(':');
  const subPath = path.join(':');
  const source =
    kind === 'secret'
      ? { secret: { secretName: name } }
      : { persistentVolumeClaim: { claimName: name } };
  return { volume: { name, ...source }, ...(subPath !== '' && { subPath }) };
}

/** The label by which the Service of a host name selects pods. */
export function toAliasLabel(alias: string): string {
  return `overcast-cfn.${toBackingKey('name', alias)}`;
}

export interface PodAttachments {
  readonly labels: Labels;
  readonly hostAliases: V1HostAlias[];
  readonly affinity?: V1Affinity;
}

/** Pods that mount a file system run on one node, because every kind of storage can be shared there. */
export function toPodAttachments(
  home: StateIdentity,
  { aliases, hosts, volumes }: Pick<TaskBacking, 'aliases' | 'hosts' | 'volumes'>,
): PodAttachments {
  const labels = Object.fromEntries(aliases.map((alias) => [toAliasLabel(alias), 'true']));
  const hostAliases = hosts.map(({ hostname, address }) => ({
    ip: address,
    hostnames: [hostname],
  }));
  if (Object.keys(volumes).length === 0) return { labels, hostAliases };
  const matchLabels = { [LABEL.home]: toLabelValue(home.id), [SHARES_FILES]: 'true' };
  const term = { labelSelector: { matchLabels }, topologyKey: 'kubernetes.io/hostname' };
  return {
    labels: { ...labels, [SHARES_FILES]: 'true' },
    hostAliases,
    affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
  };
}
