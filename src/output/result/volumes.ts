/** The Docker volume or Kubernetes claim with the data of a database, cache or file system. */
export interface LocalVolume {
  /** Its name in Docker or Kubernetes. */
  readonly name: string;
  /** The root stack that has or last had the resource. Null if none did. */
  readonly stackName: string | null;
  /** The resource that holds the data. */
  readonly logicalId: string;
  /** The type of that resource. */
  readonly type: string;
  /** Null if the engine does not report it, as for every claim. */
  readonly sizeBytes: number | null;
}

const UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

/** For example, `Shop/Database (48.2 MB, volume overcast-…)`. Docker uses the same units. */
export function describeVolume({ name, stackName, logicalId, sizeBytes }: LocalVolume): string {
  const owner = stackName === null ? logicalId : `${stackName}/${logicalId}`;
  return `${owner} (${sizeBytes === null ? 'size unknown' : formatBytes(sizeBytes)}, volume ${name})`;
}

function formatBytes(bytes: number): string {
  const rounded = Number(bytes.toPrecision(3));
  const power = Math.max(
    0,
    UNITS.findLastIndex((_, index) => rounded >= 1000 ** index),
  );
  return `${rounded / 1000 ** power} ${UNITS[power]}`;
}
