// What a build needs besides its context: other images of the project, and arguments.

import type { DockerfileInstruction } from './dockerfile.ts';

/** The build arguments whose values only the pipeline or the owner knows, each with the variables that get its value. */
export type OmittedArguments = { readonly [name: string]: readonly string[] };

export interface BuildPrerequisites {
  readonly bases?: readonly BaseImage[];
  readonly omittedArguments?: OmittedArguments;
}

/** An image of the project that another Dockerfile starts from or copies from. */
export interface BaseImage extends BuildPrerequisites {
  /** How that Dockerfile refers to it, before variables are expanded. */
  readonly written: string;
  /** The path of its own Dockerfile in the project. */
  readonly name: string;
  readonly directory: string;
  /** Relative to `directory`. */
  readonly dockerFile: string;
  readonly target?: string;
  readonly buildArgs: { readonly [name: string]: string };
}

const SOURCE_IMAGE =
  /(^[ \t]*FROM[\s\\]+(?:--[^\s\\]+[\s\\]+)*|^[ \t]*COPY[\s\\]+(?:--[^\s\\]+[\s\\]+)*?--from=)([^\s\\]+)/gim;

/**
 * Lists the images that a Dockerfile starts from or copies from.
 *
 * @param unknown - The text for a variable without a value
 */
export function listSourceImages(
  instructions: readonly DockerfileInstruction[],
  buildArgs: BaseImage['buildArgs'],
  unknown: string,
): readonly { readonly written: string; readonly image: string }[] {
  const values = new Map<string, string>(Object.entries(buildArgs));
  const expand = (text: string): string =>
    text
      .replace(/["']/g, '')
      .replace(
        /\$\{(\w+)(?::-([^}]*))?\}|\$(\w+)/g,
        (_, braced, fallback, plain) => values.get(braced ?? plain) ?? fallback ?? unknown,
      );
  const stages = new Set<string>();
  return instructions.flatMap(({ text, stage }) => {
    const [, name, value = ''] = /^ARG (\w+)=(\S*)/.exec(text) ?? [];
    if (name !== undefined && !values.has(name)) values.set(name, expand(value));
    const sources = [...text.matchAll(SOURCE_IMAGE)]
      .map(([, , written = '']) => ({ written, image: expand(written) }))
      .filter(({ image }) => !stages.has(image.toLowerCase()));
    stages.add(stage);
    return sources;
  });
}

/** Keeps every instruction on its line. */
export function replaceSourceImages(
  dockerfile: string,
  images: ReadonlyMap<string, string>,
): string {
  return dockerfile
    .replace(/^\uFEFF/, '')
    .replace(
      SOURCE_IMAGE,
      (_, start: string, written: string) => start + (images.get(written) ?? written),
    );
}

/** The builder sets these by itself. */
const PREDEFINED_ARGUMENT =
  /^(TARGET|BUILD)(PLATFORM|OS|ARCH|VARIANT)$|^(HTTPS?|FTP|NO|ALL)_PROXY$/i;

/** Lists the arguments without a default that leave a variable of the image empty. */
export function listEmptyArguments(
  instructions: readonly DockerfileInstruction[],
): readonly string[] {
  const declared = instructions.flatMap(
    ({ text }) => /^ARG (.*)/.exec(text)?.[1]?.split(' ') ?? [],
  );
  return [...new Set(declared)].filter(
    (name) =>
      /^\w+$/.test(name) &&
      !PREDEFINED_ARGUMENT.test(name) &&
      !declared.some((other) => other.startsWith(`${name}=`)) &&
      instructions.some(({ text }) =>
        new RegExp(`^ENV .*[= ]"?\\$(${name}|\\{${name}\\})"?( |$)`).test(text),
      ),
  );
}

/** Omits the arguments that the Dockerfile does not declare, because they have no effect. */
export function traceArguments(
  instructions: readonly DockerfileInstruction[],
  names: readonly string[],
): OmittedArguments {
  const select = (keyword: string): readonly string[] =>
    instructions.flatMap(({ text }) =>
      text.startsWith(keyword) ? text.slice(keyword.length) : [],
    );
  const declared = select('ARG ').flatMap((text) => text.split(/\W+/));
  const assignments = select('ENV ')
    .flatMap((text) => text.split(/ (?=\w+=)/))
    .map((text) => text.split(/\W+/));
  return Object.fromEntries(
    names
      .filter((name) => declared.includes(name))
      .map((name) => [
        name,
        assignments.flatMap(([variable = '', ...words]) => (words.includes(name) ? variable : [])),
      ]),
  );
}
