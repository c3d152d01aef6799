import { memoizeWeakly, PLACEHOLDER_REGISTRY } from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import { isImageToken } from '../../language/index.ts';
import type { StackContainer } from './containers.ts';

/** The parts of an image reference. Each can contain `UNKNOWN`. */
export interface ImageName {
  readonly registry: string;
  readonly repository: string;
  readonly tag: string;
}

/** Agents and proxies that run beside an application, and come from their vendor. */
const SIDECAR =
  /(^| )(x ?ray|data ?dog|envoy|app ?mesh|fluent ?(bit|d)|fire ?lens|log ?router|otel|adot|open ?telemetry|(cloud ?watch|cw|ssm) ?agent|new ?relic|dynatrace|splunk|sidecar)( |$)/;
const PULL_THROUGH_CACHE = /^(ecr-public|docker-?hub|quay|k8s|github|ghcr)\/|\/library\//;
const PLACEHOLDER = /(^| )(placeholder|bootstrap|seed|dummy)( |$)/;
const CDK_ASSET = /container-assets-|aws-cdk\/assets|:[\w-]*[0-9a-f]{64}$/;
/** Words that say what kind of thing is named, or where it is deployed. */
const FILLER =
  /^(docker(file)?|image|img|ur[il]|arn|ecr|ecs|fargate|repo(sitory)?|registry|container|task(def)?|def(inition)?|service|svc|name|tag|latest|stack|prod(uction)?|release|staging|src|source|main)$/;

export function splitImageName(image: string): ImageName {
  const [, name = '', tag = 'latest'] = /^([^@]*?)(?::([^:/@]*))?(?:@.*)?$/s.exec(image) ?? [];
  const [first = '', ...rest] = name.split('/');
  const hasRegistry = rest.length > 0 && (/[.:]/.test(first) || first === UNKNOWN);
  return {
    registry: hasRegistry ? first : '',
    repository: hasRegistry ? rest.join('/') : name,
    tag,
  };
}

export function isKnown(text: string): boolean {
  return text !== '' && !text.includes(UNKNOWN);
}

/** Splits a name at punctuation and changes of case. */
export function splitWords(name: string): readonly string[] {
  return (
    name
      .replace(/([a-z\d])([A-Z])|([A-Z])([A-Z][a-z])/g, '$1$3 $2$4')
      .toLowerCase()
      .match(/[a-z\d]+/g) ?? []
  );
}

/** The words that identify what a name stands for, in the singular. */
export function listKeywords(name: string): readonly string[] {
  return splitWords(name)
    .map((word) => word.replace(/(?<=\w\w[^su])s$/, ''))
    .filter((word) => !FILLER.test(word));
}

export function isSidecarName(name: string): boolean {
  return SIDECAR.test(splitWords(name).join(' '));
}

/**
 * Says who builds a container's image. A `private` one is in Amazon ECR or is supplied at
 * deployment. A `public` one is the project's own only if the project builds it under that name.
 */
export const classifyImage = memoizeWeakly(readImageKind);

function readImageKind({
  name,
  isCached,
  image: { text, sources },
}: StackContainer): 'private' | 'public' | 'asset' | 'other' {
  const { registry, repository, tag } = splitImageName(text);
  if (CDK_ASSET.test(text)) return 'asset';
  const isToken = isKnown(text) && isImageToken(text);
  const isPlaceholder = [...sources, ...(isToken ? [] : [repository, tag])].some(isPlaceholderName);
  const isSidecar = [name, repository, ...sources].some(isSidecarName);
  if (isPlaceholder || isSidecar || isCached || PULL_THROUGH_CACHE.test(repository)) return 'other';
  if (text === '' || isToken || text.startsWith(UNKNOWN) || registry.includes('.dkr.ecr.'))
    return 'private';
  if (registry === PLACEHOLDER_REGISTRY) return 'private';
  return repository.includes('/') && !/(^|\/)library\//.test(repository) ? 'public' : 'other';
}

export function isPlaceholderName(name: string): boolean {
  return PLACEHOLDER.test(splitWords(name).join(' '));
}

/** Whether a build of the project can produce the image, whatever its name suggests. */
export function mayBeBuilt(container: StackContainer): boolean {
  const kind = classifyImage(container);
  const { text } = container.image;
  return kind === 'other'
    ? /[/\uFFFD]/.test(text) && !/^public\.ecr\.aws\/|(^|\/)library\//.test(text)
    : kind !== 'asset';
}
