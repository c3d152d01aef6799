import { listLocalImages } from '../../docker/index.ts';
import { withDaemon } from './with-daemon.ts';

export function listImages(): Promise<readonly string[]> {
  return withDaemon(listLocalImages);
}
