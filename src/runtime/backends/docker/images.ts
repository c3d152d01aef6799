import { findLocalImage, listLocalImages, parseDaemonError } from '../../docker/index.ts';
import { withDaemon } from './with-daemon.ts';

export function listImages(): Promise<readonly string[]> {
  return withDaemon(listLocalImages);
}

export function findImageIds(
  names: readonly string[],
): Promise<{ readonly [name: string]: string }> {
  return withDaemon(async (daemon) => {
    const ids: { [name: string]: string } = {};
    for (const name of names) {
      const image = await findLocalImage(daemon, name).catch((error: unknown) => {
        if (parseDaemonError(error).status === undefined) throw error;
        return undefined; // The start of the task reports a name that the daemon rejects.
      });
      if (image !== undefined) ids[name] = image.id;
    }
    return ids;
  });
}
