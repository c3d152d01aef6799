// Finds the images that the commands of a project push.

import { fitsPattern, UNKNOWN } from '../../images/index.ts';
import { listProjectCommands, type ProjectCommand } from '../commands/index.ts';
import type { ProjectFiles } from '../model.ts';
import { readOptions } from './build-commands.ts';
import { splitImageName } from './names.ts';

type Origins = ProjectCommand['origins'][number];

interface Pushed {
  readonly text: string;
  /** The origin of each `UNKNOWN` in the text. */
  readonly origins: Origins;
}

const PUSH_COMMAND = /^(?:sudo )?(?:docker|podman|finch) (?:image )?push /;
/** Tools that push without Docker. Their image can be in a build file. */
const PUBLISHER =
  /(?:gradlew?|mvnw?) (?:\S+ )*\S*(?:\bjib(?::build)?|publishImage\S*)(?: |$)|\b(?:crane|skopeo|regctl image) (?:copy|cp|push|sync)\b|\bko (?:build|publish)\b|kaniko\/executor|\bpack build .*--publish|\bbuildah push|imagetools create/;
const COMMIT = /(?<![a-z])sha1?(?![a-z])|commit|RESOLVED_SOURCE_VERSION/i;

/** Returns the file of a command that may push an image. */
export function findImagePusher(files: ProjectFiles, image: string): string | undefined {
  return listProjectCommands(files).commands.find((command) =>
    listPushed(command).some((pushed) => mayBeImage(pushed, image)),
  )?.file;
}

/** Whether a command may push to a repository of Amazon ECR, whose name can be unknown. */
export function pushesToEcr(command: ProjectCommand, name: string | undefined): boolean {
  return listPushed(command).some(({ text }) => {
    const { registry, repository } = splitImageName(text);
    if (text.startsWith(UNKNOWN) && !registry.includes('.ecr.')) return true;
    const isEcr = registry.includes('.ecr.') || registry.includes(UNKNOWN);
    return isEcr && (name === undefined || fitsPattern(repository, name));
  });
}

function listPushed(command: ProjectCommand): readonly Pushed[] {
  const { words, origins, action } = command;
  const all = words.map((text, index) => ({ text, origins: origins[index] ?? [] }));
  if (PUSH_COMMAND.test(words.join(' '))) {
    const suffix = words.some((word) => /^(-a|--all-tags)$/.test(word)) ? `:${UNKNOWN}` : '';
    return all
      .slice(words.indexOf('push') + 1)
      .filter(({ text }) => !text.startsWith('-'))
      .map((one) => (suffix ? { text: one.text + suffix, origins: [] } : one));
  }
  if (PUBLISHER.test(words.join(' '))) {
    const named = words.filter((word) => word.includes('.ecr.')).at(-1);
    return [{ text: named?.replace(/^-\S*?=|^docker:\/\//, '') ?? UNKNOWN, origins: [] }];
  }
  const tags = readOptions(command)?.tags ?? [];
  if (action === undefined) {
    const pushes = words.some((word) => /^--push(=true)?$|push=true|type=registry/.test(word));
    const findOrigins = (tag: string) => all.filter(({ text }) => text.endsWith(tag));
    return (pushes ? tags : []).flatMap((text) =>
      findOrigins(text).map((word) => ({ text, origins: word.origins })),
    );
  }
  if ((action.inputs['push']?.text ?? 'false') === 'false') return [];
  const remaining = [...(action.inputs['tags']?.origins ?? [])];
  return tags.map((text) => ({ text, origins: remaining.splice(0, countUnknown(text)) }));
}

/** Ignores the registry, which a pipeline usually takes from its credentials. */
function mayBeImage({ text, origins }: Pushed, image: string): boolean {
  const [pushed, wanted] = [splitImageName(text), splitImageName(image)];
  const count = countUnknown(pushed.tag);
  const hasCommit = count > 0 && origins.slice(-count).some(isCommit);
  if (image.includes('@') || (hasCommit && !/[\da-f]{6}/.test(wanted.tag))) return false;
  // A variable at the start can hold the registry and a part of the path, and one at the end the tag.
  const name = pushed.registry === UNKNOWN ? `${UNKNOWN}/${pushed.repository}` : pushed.repository;
  const path = name.startsWith(UNKNOWN)
    ? `${wanted.registry}/${wanted.repository}`
    : wanted.repository;
  const hasOpenTag = text.endsWith(UNKNOWN) && count === 0;
  return fitsPattern(name, path) && (hasOpenTag || fitsPattern(pushed.tag, wanted.tag));
}

function countUnknown(text: string): number {
  return text.split(UNKNOWN).length - 1;
}

function isCommit(origin: Origins[number]): boolean {
  if (origin.kind === 'variable') return COMMIT.test(origin.name);
  if (origin.kind === 'expression')
    return /^[\w.]+$/.test(origin.expression) && COMMIT.test(origin.expression);
  return (
    origin.kind === 'output' &&
    origin.commands[0]?.words.join(' ').match(/^git rev-parse (--short\S* )?HEAD$/) != null
  );
}
