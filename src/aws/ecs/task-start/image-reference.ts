import { getUrlSuffix, listPipelineTokens, quoteShellWord } from '../../../base/common/index.ts';

/** Whether the image is only an ECR host, which Docker takes for a repository on Docker Hub. */
export function lacksRepository(image: string): boolean {
  return /^\d{12}\.dkr\.ecr\.[^/]+$/.test(image);
}

export function getImageReferenceHint(image: string): string {
  const [, region = '', account, repository] =
    /^arn:[^:]+:ecr:([^:]+):(\d+):repository\/(.+)$/.exec(image) ?? [];
  if (repository !== undefined) {
    return `Use the repository URI instead of its ARN: ${account}.dkr.ecr.${region}.${getUrlSuffix(region)}/${repository}.`;
  }
  if (lacksRepository(image))
    return 'Add the repository after the registry, as in registry/repository:tag.';
  if (/@(sha256:)?$/.test(image))
    return 'The digest is empty. If it comes from a parameter, pass a value with --parameter-overrides, or use --invent.';
  if (/^[^@]*:sha256:/.test(image))
    return 'Separate a digest from the repository with @ instead of a colon.';
  if (/^https?:/.test(image))
    return 'Specify the image as you would for docker pull, without https://.';
  const replace = `use --invent to generate a placeholder, or --image ${quoteShellWord(`${image}=<image>`)}`;
  if (/(?<!\{)\{[\w:.]+\}/.test(image)) {
    const sub = 'To substitute a variable, use !Sub and put a dollar sign before the braces.';
    return image.includes('{AWS::') ? sub : `${sub} If a pipeline replaces it instead, ${replace}.`;
  }
  if (listPipelineTokens(image).length > 0)
    return `If a pipeline replaces this value before it deploys, ${replace}. Otherwise, specify an image.`;
  const format =
    'Use the format registry/repository:tag, with a lowercase repository and a non-empty tag.';
  if (image === '')
    return 'Specify an image. If it comes from a parameter, pass a value with --parameter-overrides, or use --invent.';
  return /^[A-Z\d_-]+$/.test(image)
    ? `${format} If a pipeline replaces this value, use --image ${image}=<image>.`
    : format;
}
