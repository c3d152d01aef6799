import {
  type Environment,
  getUrlSuffix,
  isImageReference,
  listPipelineTokens,
  type Path,
  PLACEHOLDER_REGISTRY,
  replacePipelineTokens,
} from '../../../base/common/index.ts';
import { toShortSlug } from './ids.ts';

const IMAGE_PROPERTIES: ReadonlyMap<string, string> = new Map([
  ['AWS::ECS::TaskDefinition', 'ContainerDefinitions.Image'],
  ['AWS::ECS::ExpressGatewayService', 'PrimaryContainer.Image'],
  ['AWS::AppRunner::Service', 'SourceConfiguration.ImageRepository.ImageIdentifier'],
]);

/** @param property - The path within `Properties`, without functions */
export function isImageProperty(type: string, property: Path): boolean {
  const expected = IMAGE_PROPERTIES.get(type)?.toLowerCase();
  const keys = expected === undefined ? [] : property.filter((step) => typeof step === 'string');
  return expected === keys.join('.').toLowerCase();
}

/** Whether the text cannot be what is deployed, so that `--image` replaces it in the template. */
export function isImageToken(text: string): boolean {
  return !isImageReference(text) || listPipelineTokens(text).length > 0;
}

/** Marks the part of an image reference that is unknown. No reference contains it. */
export const GAP = '\0';

export function markTokens(image: string): string {
  return replacePipelineTokens(image, () => GAP);
}

/** Generates the part of an image reference that belongs between two texts. */
export function generateImagePart(before: string, after: string, name: string): string {
  if (before.endsWith('@')) return `sha256:${'0'.repeat(64)}`;
  if (before.endsWith('@sha256:')) return '0'.repeat(64);
  if (/:[^/]*$/.test(before)) return 'latest';
  const slug = toShortSlug(name);
  if (before !== '') return slug;
  if (after.startsWith('/')) return PLACEHOLDER_REGISTRY;
  return `${PLACEHOLDER_REGISTRY}/${slug}${after === '' ? ':latest' : ''}`;
}

/** Returns undefined if the reference has a mistake outside of its gaps. */
export function fillImageGaps(marked: string, name: string, env: Environment): string | undefined {
  const withHost = marked.replace(/^[^/]*\.[^/]*(?=\/)/, (host) => {
    if (!host.includes(GAP)) return host;
    const isEcr = host.includes('.dkr.ecr.');
    const { accountId, region } = env;
    return isEcr ? `${accountId}.dkr.ecr.${region}.${getUrlSuffix(region)}` : PLACEHOLDER_REGISTRY;
  });
  const [first = '', ...rest] = withHost.split(GAP);
  const image = rest.reduce(
    (before, after, index) =>
      `${before}${generateImagePart(before, index < rest.length - 1 ? `${after}${GAP}` : after, name)}${after}`,
    first,
  );
  return isImageReference(image) ? image : undefined;
}
