import type { LocalProblem } from '../../../aws/task-runtime/index.ts';
import type { ContainerExit, ContainerTask } from '../state.ts';

export const DATA_HOST = /\.(rds|cache)\.amazonaws\./;
/** Messages of OpenSSL, Node.js, Go, Java and .NET. */
const UNTRUSTED_CERTIFICATE =
  /certificate verify failed|self[- ]signed certificate|SELF_SIGNED_CERT|unable to (verify the first|get local issuer) certificate|signed by unknown authority|PKIX path|trust anchors|UntrustedRoot|remote certificate (is invalid|was rejected)|ERR_TLS_CERT_ALTNAME_INVALID/i;
/** From PostgreSQL 15, and from earlier versions. */
const MISSING_EXTENSION =
  /extension \\?"([\w-]+)\\?" is not available|\/([\w-]+)\.control\\?": No such/;

/**
 * Finds a failure that a local database or cache can cause and AWS's may not. The authorities that
 * a client trusts and the extensions that it needs are in its image, so only its output shows them.
 */
export function findServerLimit(
  container: string,
  { logTail }: Pick<ContainerExit, 'logTail'>,
  { dependencies }: Pick<ContainerTask, 'dependencies'>,
): LocalProblem | undefined {
  if (!dependencies?.provided.some((host) => DATA_HOST.test(host))) return undefined;
  const text = logTail.join('\n');
  if (UNTRUSTED_CERTIFICATE.test(text)) {
    return {
      text: `Container ${container} rejects a certificate, and local databases and caches have none from Amazon`,
      hint: 'Trust /overcast-cfn/tls/ca.pem in the container when it runs locally. On AWS, a client that verifies an RDS certificate needs the RDS certificate bundle.',
    };
  }
  const [, name, file] = MISSING_EXTENSION.exec(text) ?? [];
  if ((name ?? file) === undefined) return undefined;
  return {
    text: `Container ${container} needs the extension ${name ?? file}, which the local PostgreSQL image lacks`,
    hint: 'Use an image that has it, for example with --image postgres:17=pgvector/pgvector:pg17.',
  };
}
