import type { PullResult } from '../../input/scenario/index.ts';

/** Fargate's wording for a failed pull (ECS rules 6.110 to 6.113). */
export function formatPullError(image: string, answer: Exclude<PullResult, 'ok'>): string {
  const ref = resolveReference(image);
  const failed = `CannotPullContainerError: pull image manifest has been retried 1 time(s): failed to resolve ref ${ref}:`;
  switch (answer) {
    case 'not-found':
      return `${failed} ${ref}: not found`;
    case 'denied':
      return `${failed} pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed`;
    case 'timeout':
      return `${failed} failed to do request: Head "${toManifestUrl(ref)}": dial tcp 192.0.2.1:443: i/o timeout`;
  }
}

/** Docker's wording for an executable that is not in the image, or for no command at all. */
export function formatMissingExecutableError(program: string): string {
  if (program === '')
    return 'CannotCreateContainerError: Error response from daemon: no command specified';
  const reason = program.startsWith('/')
    ? `stat ${program}: no such file or directory`
    : 'executable file not found in $PATH';
  return `CannotStartContainerError: Error response from daemon: failed to create task for container: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: exec: ${JSON.stringify(program)}: ${reason}: unknown`;
}

/** Expands `web:1` to `docker.io/library/web:1`. The tag defaults to `latest`. */
function resolveReference(image: string): string {
  const [first = ''] = image.split('/');
  const hasHost = image.includes('/') && (/[.:]/.test(first) || first === 'localhost');
  const withHost = hasHost
    ? image
    : `docker.io/${image.includes('/') ? image : `library/${image}`}`;
  const last = withHost.split('/').at(-1) ?? '';
  return last.includes(':') || last.includes('@') ? withHost : `${withHost}:latest`;
}

function toManifestUrl(ref: string): string {
  const [host = '', ...path] = ref.split('/');
  const [repository = '', tag = 'latest'] = path.join('/').split(/[@:](?=[^/]*$)/);
  return `https://${host}/v2/${repository}/manifests/${tag}`;
}
