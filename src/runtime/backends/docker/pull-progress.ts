import type { DockerContext, PullProgress } from '../../docker/index.ts';
import type { Progress } from '../progress.ts';

const NOTE_EVERY_MS = 5_000;
const MEBIBYTE = 1024 * 1024;

export function createPullReporter({ note }: Progress): DockerContext['onPull'] {
  const reportedAtMs = new Map<string, number>();
  return (image, progress) => {
    const nowMs = performance.now();
    if (typeof progress !== 'string') {
      if ('loginProblem' in progress)
        return note?.(`Pulling ${image} without credentials: ${progress.loginProblem}`);
      if (nowMs - (reportedAtMs.get(image) ?? 0) < NOTE_EVERY_MS) return;
      reportedAtMs.set(image, nowMs);
      return note?.(`Pulling ${image}: ${formatProgress(progress)}`, 'wait');
    }
    reportedAtMs.set(image, nowMs);
    if (progress === 'begun') note?.(`Pulling ${image}`, 'wait');
    if (progress === 'done') note?.(`Pulled ${image}`);
    if (progress === 'failed') note?.(`Failed to pull ${image}`);
  };
}

function formatProgress({ received, total }: PullProgress): string {
  const mebibytes = (bytes: number) => (bytes / MEBIBYTE).toFixed(1);
  return `${mebibytes(received)} of ${mebibytes(total)} MiB`;
}
