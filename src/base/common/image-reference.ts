/**
 * Validates `[host[:port]/]path[:tag][@digest]`, with a lowercase path. A malformed digest, unless
 * it is empty, is accepted because it is a placeholder for an image that has not been built.
 *
 * @see https://pkg.go.dev/github.com/distribution/reference
 */
export function isImageReference(image: string): boolean {
  const [, name = '', tag, digest] = /^([^@]*?)(?::([^:/@]*))?(?:@(.*))?$/.exec(image) ?? [];
  if (digest !== undefined && !DIGEST.test(digest)) return !/^(sha256:)?$/.test(digest);
  const [first = '', ...rest] = name.split('/');
  // The first component is a host only if it looks like a hostname.
  const isHost = rest.length > 0 && (/[.:A-Z]/.test(first) || first === 'localhost');
  return (
    (!isHost || (HOST.test(first) && !first.includes('..'))) &&
    (isHost ? rest : [first, ...rest]).every((part) => PART.test(part)) &&
    (tag === undefined || TAG.test(tag))
  );
}

const HOST = /^[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?(?::\d+)?$/;
const PART = /^[a-z0-9]+(?:(?:\.|_|__|-+)[a-z0-9]+)*$/;
const TAG = /^\w[\w.-]{0,127}$/;
const DIGEST = /^[A-Za-z][\w+.-]*:[0-9a-fA-F]{32,}$/;
