import type { LocalProblem } from '../../../aws/task-runtime/index.ts';
import { createTestServer, DATA_HOST } from '../../../base/common/index.ts';
import { SYMPTOMS, type Symptom, showsSymptom } from '../../../base/messages/index.ts';
import type { ContainerExit, ContainerTask } from '../state.ts';

export const BUNDLE_HINT =
  "If the image has Amazon's RDS bundle, name its path with rdsBundle in overcast-cfn.yml. A client that verifies RDS without that bundle fails on AWS too.";

/**
 * Finds a failure that a local database or cache can cause and AWS's may not. The authorities that
 * a client trusts and the extensions that it needs are in its image, so only its output shows them.
 */
export function findServerLimit(
  container: string,
  { logTail }: Pick<ContainerExit, 'logTail'>,
  { dependencies, local }: Pick<ContainerTask, 'dependencies' | 'local'>,
): LocalProblem | undefined {
  const { provided = [] } = dependencies ?? {};
  const hasOwn = provided.some((host) => DATA_HOST.test(host));
  const shows = (symptom: Symptom): boolean => logTail.some((line) => showsSymptom(line, symptom));
  if (hasOwn && shows('untrusted-certificate')) {
    const { rdsBundle } = local?.[container] ?? {};
    return {
      text: `Container ${container} rejects a certificate, and local databases and caches have none from Amazon`,
      hint: rdsBundle
        ? `Check that the image has Amazon's RDS bundle at ${rdsBundle}, and that the client reads that file. Otherwise, it fails on AWS too.`
        : BUNDLE_HINT,
    };
  }
  const hasDocuments = provided.some((host) => host.includes('.docdb.'));
  if (hasDocuments && shows('rejected-login') && /mongo/i.test(logTail.join('\n'))) {
    return {
      text: `Container ${container} cannot log in to MongoDB, which looks for a user only in the database that the client names`,
      hint: 'If the password is right, add authSource=admin to the URL. That also works with DocumentDB.',
    };
  }
  const name = findMissingExtension(logTail);
  if (name === undefined || !(hasOwn || provided.includes(createTestServer('postgres').host)))
    return undefined;
  return {
    text: `Container ${container} needs the extension ${name}, which the local PostgreSQL image lacks`,
    hint: 'Select an image that has it, with serverImages in overcast-cfn.yml or with --image. For pgvector, that is pgvector/pgvector:pg<major version>.',
  };
}

export function findMissingExtension(output: readonly string[]): string | undefined {
  const found = SYMPTOMS['missing-extension'].exec(output.join('\n'));
  return found?.slice(1).find(Boolean);
}
