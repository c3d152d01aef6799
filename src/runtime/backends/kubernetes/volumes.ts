import { quoteShellWord } from '../../../base/common/index.ts';
import { LABEL } from '../../containers/index.ts';
import { readLabel } from '../../kubernetes/index.ts';
import type { World } from '../../world/index.ts';
import type { StoredVolume } from '../backend.ts';
import { withCluster } from './cleanup.ts';

const KIND = 'persistentvolumeclaims';

/** A claim does not report how much of it is used. */
export function listVolumes(world: World): Promise<readonly StoredVolume[]> {
  return withCluster(world, async (cluster) => {
    const { context, namespace } = cluster;
    const claims = await cluster.list(KIND, LABEL.backing);
    return claims
      .filter(({ metadata }) => !metadata?.deletionTimestamp)
      .map((claim) => {
        const name = claim.metadata?.name ?? '';
        const words = [
          'kubectl',
          '--context',
          context,
          '--namespace',
          namespace,
          'delete',
          'pvc',
          name,
        ];
        return {
          key: readLabel(claim, LABEL.backing) ?? '',
          name,
          folder: readLabel(claim, LABEL.folder),
          sizeBytes: null,
          removeCommand: words.map(quoteShellWord).join(' '),
          // The cluster keeps a claim until no pod uses it.
          remove: () => withCluster(world, (again) => again.remove(KIND, claim)).then(() => true),
        };
      });
  });
}
