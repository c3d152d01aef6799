/** Removes the tag and digest from an image reference. */
export function toRepositoryName(image: string): string {
  return image.replace(/@.*$/, '').replace(/:[^:/]*$/, '');
}

/** Docker Hub and its mirrors. */
const DOCKER_HUB =
  /^(?:(?:index\.|registry-1\.)?docker\.io\/|mirror\.gcr\.io\/|public\.ecr\.aws\/docker\/(?=library\/))?(?:library\/)?/;

/** Names Docker Hub images without a registry. The tag is unknown if there is only a digest. */
export function parseImageName(image: string): { repository: string; tag: string | undefined } {
  const name = toRepositoryName(image);
  const tag = /^:([\w.-]+)(@|$)/.exec(image.slice(name.length) || ':latest')?.[1];
  return { repository: name.replace(DOCKER_HUB, ''), tag };
}
