import { toObject } from '../../../base/common/index.ts';
import { isSampleImage, UNKNOWN } from '../../images/index.ts';
import { isComputedByDeployment } from '../deploy-commands.ts';
import type { ProjectFiles } from '../model.ts';
import {
  type Candidate,
  type ImageEvidence,
  listCandidates,
  preferCommands,
} from './candidates.ts';
import { type ImageStack, listStackContainers, type StackContainer } from './containers.ts';
import { isDeployable, listDockerfiles } from './dockerfiles.ts';
import { isLinked } from './guessed-builds.ts';
import { classifyImage, splitWords } from './names.ts';

/** An image parameter whose default only stands in for the image that a pipeline passes. */
export interface StandInImage {
  readonly parameter: string;
  /** Differs for each parameter, because a container runtime builds one image per name. */
  readonly repository: string;
  /** Whether a service accepts only an image in a private repository of Amazon ECR. */
  readonly needsEcr: boolean;
  readonly reason: string;
  /** Set if nothing supplies another image, so that only its failure speaks against the default. */
  readonly isDoubted?: boolean;
}

/** A container or parameter of such a name is meant to run a stock server. */
const SERVER_NAME = /nginx|httpd|apache|proxy/i;

/** Lists the image parameters without a value that need a placeholder of their own. */
export function listStandInImages(files: ProjectFiles, stack: ImageStack): readonly StandInImage[] {
  return [...listUnusedDefaults(files, stack), ...listCompetingImages(files, stack)].map(
    (item) => ({
      ...item,
      repository: splitWords(item.parameter).join('-'),
    }),
  );
}

type ImageParameter = Omit<StandInImage, 'repository'>;

/** The general placeholder is the same for all images, so it could not stand for two Dockerfiles. */
function listCompetingImages(files: ProjectFiles, stack: ImageStack): readonly ImageParameter[] {
  const open = Object.entries(toObject(stack.template.body['Parameters'])).flatMap(
    ([name, declaration]) => {
      const { Type, Default, AllowedValues, AllowedPattern } = toObject(declaration);
      const isFree =
        Type === 'String' && (Default ?? AllowedValues ?? AllowedPattern) === undefined;
      return isFree && !Object.hasOwn(stack.parameters, name) ? name : [];
    },
  );
  if (open.length < 2) return [];
  const containers = listStackContainers(files, stack).containers.filter(
    ({ image }) => image.text === UNKNOWN && image.sources.length === 1,
  );
  const images = open.flatMap((parameter) => {
    const users = containers.filter(({ image }) => image.sources.includes(parameter));
    const reason = users.length === 0 ? undefined : describeDockerfile(files, users);
    return reason === undefined
      ? []
      : { parameter, needsEcr: users.some((user) => user.needsEcr), reason };
  });
  return images.length < 2 ? [] : images;
}

/** Lists the parameters whose default is evidently not what is deployed. */
function listUnusedDefaults(files: ProjectFiles, stack: ImageStack): readonly ImageParameter[] {
  const declarations = Object.entries(toObject(stack.template.body['Parameters']));
  const defaults = declarations.flatMap(([parameter, declaration]) => {
    const { Default: image, AllowedValues, AllowedPattern } = toObject(declaration);
    const isFree =
      !(AllowedValues ?? AllowedPattern) && !Object.hasOwn(stack.parameters, parameter);
    if (!isFree || typeof image !== 'string' || /\.dkr\.ecr\./.test(image)) return [];
    const isSample = isSampleImage(image);
    return isSample || /image/i.test(parameter) ? { parameter, image, isSample } : [];
  });
  if (defaults.length === 0) return [];
  const { containers } = listStackContainers(files, stack);
  const hasOwnImage = () => containers.some((container) => classifyImage(container) === 'private');
  return defaults.flatMap(({ parameter, image, isSample }) => {
    const users = containers.filter(
      ({ image: { text, sources } }) => text === image && sources.includes(parameter),
    );
    if ([parameter, ...users.map(({ name }) => name)].some((name) => SERVER_NAME.test(name)))
      return [];
    const needsEcr = users.some((user) => user.needsEcr);
    if (!isSample && !(needsEcr && isComputedByDeployment(files, stack.template.file, parameter)))
      return [];
    const origin = isSample
      ? 'its default is a sample image'
      : 'a deploy command replaces its default';
    const dockerfile = describeDockerfile(files, users);
    const build = dockerfile !== undefined && !hasOwnImage() ? dockerfile : undefined;
    const reason =
      (needsEcr ? 'the service needs an image in Amazon ECR' : undefined) ??
      describeOtherPort(users) ??
      build;
    if (reason === undefined) return [];
    const isSupplied =
      isComputedByDeployment(files, stack.template.file, parameter) || build !== undefined;
    return { parameter, needsEcr, reason: `${origin}, and ${reason}`, isDoubted: !isSupplied };
  });
}

function describeOtherPort(users: readonly StackContainer[]): string | undefined {
  const hasOtherPort = users.some(({ ports = [] }) => ports.length > 0 && !ports.includes('80'));
  return hasOtherPort ? 'the container has another port' : undefined;
}

function describeDockerfile(
  files: ProjectFiles,
  users: readonly StackContainer[],
): string | undefined {
  const hasDockerfile = listDockerfiles(files).some((path) =>
    users.some(({ template }) => isDeployable(files, path, template)),
  );
  return hasDockerfile ? 'the project has a Dockerfile' : undefined;
}

/**
 * Lists the Dockerfiles that a pipeline may deploy in place of a container's sample image.
 *
 * @param claimed - The Dockerfiles of other containers
 */
export function listSuccessors(
  container: StackContainer,
  evidence: ImageEvidence,
  claimed: readonly string[],
): readonly Candidate[] {
  const { name, image, template, logicalId } = container;
  if (!isSampleImage(image.text) || container.isReplaced || container.isUnread) return [];
  if ([name, ...image.sources].some((one) => SERVER_NAME.test(one))) return [];
  const isBesideApplication = evidence.containers.some(
    (one) =>
      one !== container &&
      (classifyImage(one) === 'asset' ||
        (one.template === template &&
          one.logicalId === logicalId &&
          classifyImage(one) !== 'other')),
  );
  if (isBesideApplication) return [];
  return preferCommands(
    listCandidates(container, evidence).filter(
      (one) => !claimed.includes(one.dockerfile) && isLinked(one, container, evidence.files),
    ),
  );
}
