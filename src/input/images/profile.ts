import { matchesWildcard } from '../../base/common/index.ts';
import { toRepositoryName } from './image-name.ts';

/** What is known about an image without running it. An omitted field is unknown. Persisted. */
export interface ImageProfile {
  readonly source: 'dockerfile' | 'registry' | 'catalog';
  /** Names the evidence in messages: `api/Dockerfile`, `the registry`. */
  readonly origin: string;
  /** How `check` chose the Dockerfile. What follows from a `guessed` one is never proven. */
  readonly match?: 'configured' | 'stated' | 'guessed';
  /** Set if no file states the match, but nothing else can produce the image. */
  readonly isInferred?: true;
  /** False if the registry reports that the tag does not exist. */
  readonly exists?: boolean;
  /** The registry refuses a pull without credentials, which a Fargate task of the stack makes. */
  readonly deniesAnonymous?: true;
  readonly platforms?: readonly string[]; // linux/arm64
  /** In exec form. Empty if the image has none. */
  readonly entrypoint?: readonly string[];
  readonly cmd?: readonly string[];
  /** Null if a variable is set to a value that is unknown or not stored. */
  readonly env?: { readonly [name: string]: string | null };
  /** Exposed TCP ports. */
  readonly ports?: readonly number[];
  readonly programs?: ProgramPresence;
  /** The entry point runs its arguments (`exec`), or passes a non-command to this program. */
  readonly launcher?: string;
  /** The server that the default command starts, while its configuration is unchanged. */
  readonly server?: StockServer;
  /** The entry point and command come from a catalog entry without a source. */
  readonly hasUnverifiedCommand?: true;
  /** The base image is unknown or unverified, so it may set more variables. */
  readonly hasUnknownBase?: true;
  /** The settings that configuration files in the build context mention, by file. */
  readonly configured?: { readonly [file: string]: readonly ('host' | 'port')[] };
  /** The scripts of `package.json` in the build context. */
  readonly scripts?: { readonly [name: string]: string };
  /** The `USER`, which is omitted for root. */
  readonly user?: string;
  /** The paths of `VOLUME`, if the base image is known. */
  readonly volumes?: readonly string[];
  /** A program may have the capability to bind a low port, or may become root. */
  readonly mayGainPrivileges?: true;
  /** The image contains the standalone output of Next.js, whose server binds to `HOSTNAME`. */
  readonly hasNextServer?: true;
  /** The build context shows that Django accepts more hosts than a variable lists. */
  readonly extendsAllowedHosts?: true;
  /** The ports in the `HEALTHCHECK` and in the scripts of the command. They overrule `EXPOSE`. */
  readonly mentionedPorts?: readonly number[];
  /** What overrules the default port of ASP.NET Core: the code in `file`, or else `EXPOSE`. */
  readonly portOverride?: { readonly ports: readonly number[]; readonly file?: string };
  readonly crlfScripts?: readonly CrlfScript[];
  readonly missingScripts?: readonly MissingScript[];
}

/** A script that a command names, and that the image lacks. */
export interface MissingScript {
  /** As the command names it. */
  readonly name: string;
  /** Where the command looks for it, from the image's working directory. */
  readonly path: string;
  /** False if an instruction would copy it, but the build context lacks it. */
  readonly isCertain: boolean;
  /** Where the image has a file of that name. */
  readonly found?: string;
}

/** A script of an image that has CRLF line endings in the build context. */
export interface CrlfScript {
  /** As a command names it. */
  readonly name: string;
  /** In the image. */
  readonly path: string;
  /** In the build context. */
  readonly source: string;
  /** Whether it fails as a program. */
  readonly breaksExec: boolean;
  /** Whether it probably fails as the argument of a shell. */
  readonly breaksShell: boolean;
  /** False if the deployed image may have other line endings. */
  readonly isCertain: boolean;
  /** Git gives a checkout on Linux LF line endings. */
  readonly isLocal?: boolean;
}

/** Whether an image contains a program, by file name. */
export interface ProgramPresence {
  readonly [name: string]: boolean | 'unlikely';
}

export interface StockServer {
  readonly port: number;
  /** Prefixes of the files that can change the port. */
  readonly configPaths: readonly string[];
  /** Prefixes of the variables that make the server read other files. */
  readonly configVariables?: readonly string[];
  readonly servesOnlyIndex?: boolean;
  /** The directories in which the server creates files when it starts. */
  readonly writes?: readonly string[];
}

/** Whether a variable can make a server read its configuration from elsewhere. */
export function isConfigVariable(server: StockServer | undefined, name: string): boolean {
  return server?.configVariables?.some((prefix) => name.startsWith(prefix)) === true;
}

/** Profiles by image reference. A key can omit the tag or registry, and `*` matches any text. */
export interface ImageProfiles {
  readonly [image: string]: ImageProfile;
}

/** Returns the most specific key that matches an image. */
export function findProfileKey(keys: readonly string[], image: string): string | undefined {
  if (keys.includes(image)) return image;
  const names = [image, toRepositoryName(image)];
  return keys
    .toSorted((a, b) => b.length - a.length)
    .find((key) => {
      if (key.startsWith('*:') && !key.includes('*', 1)) return image.endsWith(key.slice(1));
      return names.some((name) => matchesWildcard(key, name) || matchesWildcard(`*/${key}`, name));
    });
}

/**
 * Returns the key of a container's Dockerfile. Flags and assets take precedence over the project's
 * configuration, and that over discovery. A container name can stand for an unresolved image.
 */
export function findContainerKey(
  profiles: ImageProfiles | undefined,
  name: string,
  image: string,
): string | undefined {
  const entries = Object.entries(profiles ?? {}).filter(([, item]) => item.source === 'dockerfile');
  for (const match of [undefined, 'configured', 'stated', 'guessed']) {
    const keys = entries.flatMap(([key, profile]) => (profile.match === match ? key : []));
    // The key of a project's image can also be a pattern for a name with invented parts.
    const pattern = match && findProfileKey(keys, name);
    const key = keys.includes(name) ? name : (findProfileKey(keys, image) ?? pattern);
    if (key !== undefined) return key;
  }
  return undefined;
}

/** Returns what the command's inputs say about an image. */
export function findImageProfile(
  profiles: ImageProfiles | undefined,
  image: string,
): ImageProfile | undefined {
  // A registry's answer says nothing about a similar reference.
  const keys = Object.keys(profiles ?? {}).filter(
    (name) => name === image || profiles?.[name]?.source !== 'registry',
  );
  const given = keys.filter((name) => profiles?.[name]?.match === undefined);
  const key = findProfileKey(given, image) ?? findProfileKey(keys, image);
  return key === undefined ? undefined : profiles?.[key];
}

/** Profiles are saved, so they keep only the values that inference reads. */
export function toStoredValue(name: string, value: string): string | null {
  if (/^(JDK_)?JAVA_(TOOL_)?OPT|^NODE_OPTIONS$/.test(name)) {
    const options = value.match(
      /-D[\w.]+\.(port|address|host)=[\w.:]+|-Xmx\w+|--max[-_]old[-_]space[-_]size=\d+/g,
    );
    return options?.join(' ') ?? '';
  }
  if (/(ALLOWED_?|RAILS_)HOSTS$/i.test(name)) return /^[\w.,;:* -]*$/.test(value) ? value : null;
  const isAddress = /(PORTS?|HOST(NAME)?|BIND(ING)?|ADDR(ESS)?|_URLS|__Url|_ENV)$/.test(name);
  return isAddress && /^[\w.:/+*;[\]-]*$/.test(value) ? value : null;
}
