import { createHash } from 'node:crypto';
import { asString, filterObjects } from '../../../base/common/index.ts';
import { createRouter } from '../../../base/http/index.ts';
import { lookUpLogin } from '../client/credentials.ts';
import { requestManifest } from './access.ts';
import { RegistryError } from './http.ts';
import { formatPlatform, type ImageQuery, readDocument, TIMEOUT_MS } from './inspect-image.ts';
import { parseImageReference } from './reference.ts';

/** `isUnknown` means that the registry gave no usable answer, so the image can still be valid. */
type Resolution =
  { readonly digest: string } | { readonly problem: string; readonly isUnknown?: true };

/**
 * Returns the digest that a tag has now, or that of the platform's image if the tag names an index.
 *
 * @throws UserError if the proxy URL or the certificate bundle is invalid
 */
export async function resolveDigest(
  { image, platform, login, bundle }: ImageQuery,
  env: NodeJS.ProcessEnv,
): Promise<Resolution> {
  const reference = parseImageReference(image);
  if (reference === undefined) return { problem: 'its name is not a valid image reference' };
  const findLogin = async () => (await lookUpLogin(image, env)).login;
  const router = createRouter({ env, bundle, keepsDefaultTrust: true });
  try {
    const connection = { router, signal: AbortSignal.timeout(TIMEOUT_MS) };
    const { response, isMissing } = await requestManifest(reference, login, findLogin, connection);
    if (isMissing)
      return { problem: `the registry has no such ${image.includes('@') ? 'digest' : 'tag'}` };
    const { schemaVersion, manifests } = readDocument(response, reference.version);
    if (schemaVersion !== 2) throw new RegistryError('it sent no image manifest');
    if (manifests === undefined) {
      return { digest: `sha256:${createHash('sha256').update(response.bytes).digest('hex')}` };
    }
    const entry = filterObjects(manifests).find(
      (it) => formatPlatform(it['platform']) === platform,
    );
    const digest = asString(entry?.['digest']) ?? '';
    return /^sha256:[\da-f]{64}$/.test(digest)
      ? { digest }
      : { problem: `it has no image for ${platform}` };
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error;
    return { problem: `registry ${reference.host}: ${error.message}`, isUnknown: true };
  } finally {
    router.close();
  }
}
