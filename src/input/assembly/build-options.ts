import type { Path } from '../../base/common/index.ts';
import {
  type AssemblyDocument,
  getKeysAt,
  getStringAt,
  getStringMapAt,
  isTrueAt,
  listItemPaths,
  requireStringAt,
} from './document.ts';
import type { ImageAsset } from './model.ts';

/** Other types of cache would be written to a remote service. */
const LOCAL_CACHES = ['inline', 'local'];

/** Converts an asset's settings to options of `docker build`. Outputs are omitted, because they can push. */
export function readBuildOptions(
  document: AssemblyDocument,
  source: Path,
  prefix: 'dockerBuild' | 'build',
): Pick<ImageAsset, 'buildOptions'> {
  const readEntries = (path: Path) => Object.entries(getStringMapAt(document, path));
  const readType = (cache: Path): string => requireStringAt(document, [...cache, 'type']);
  const formatCache = (cache: Path): string =>
    [['type', readType(cache)], ...readEntries([...cache, 'params'])]
      .map((entry) => entry.join('='))
      .join(',');
  const ssh = getStringAt(document, [...source, `${prefix}Ssh`]);
  const network = getStringAt(document, [...source, 'networkMode']);
  const cacheTo = [...source, 'cacheTo'];
  const savesCache =
    getKeysAt(document, cacheTo).length > 0 && LOCAL_CACHES.includes(readType(cacheTo));
  const buildOptions = [
    ...readEntries([...source, `${prefix}Contexts`]).map(
      ([name, path]) => `--build-context=${name}=${path}`,
    ),
    ...readEntries([...source, `${prefix}Secrets`]).map(
      ([id, from]) => `--secret=id=${id},${from}`,
    ),
    ...(ssh ? [`--ssh=${ssh}`] : []),
    ...(network ? [`--network=${network}`] : []),
    ...listItemPaths(document, [...source, 'cacheFrom']).map(
      (cache) => `--cache-from=${formatCache(cache)}`,
    ),
    ...(savesCache ? [`--cache-to=${formatCache(cacheTo)}`] : []),
    ...(isTrueAt(document, [...source, 'cacheDisabled']) ? ['--no-cache'] : []),
  ];
  return buildOptions.length === 0 ? {} : { buildOptions };
}
