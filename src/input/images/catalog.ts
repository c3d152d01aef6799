import { memoize } from '../../base/common/index.ts';
import { readDataFile } from '../../base/data/index.ts';
import { parseImageName } from './image-name.ts';
import {
  findImageProfile,
  type ImageProfile,
  type ImageProfiles,
  type ProgramPresence,
  type StockServer,
} from './profile.ts';

interface CatalogProfile extends ImageProfile {
  /** The image's `WORKDIR`. Defaults to `/`. */
  readonly directory?: string;
}

interface CatalogFields
  extends Pick<
    CatalogProfile,
    'entrypoint' | 'cmd' | 'env' | 'ports' | 'launcher' | 'directory' | 'volumes'
  > {
  /** What the entry was compared with. Without a source, nothing that follows from it is proven. */
  readonly source?: string | null;
  readonly server?: StockServer;
}

interface ImageCatalog {
  readonly systems: { readonly [name: string]: ProgramPresence };
  /** Images that do not run as root. Each pattern matches `<repository>:<tag>`. */
  readonly users: { readonly [pattern: string]: string };
  readonly images: readonly (CatalogFields & {
    /** A trailing `*` matches any suffix. */
    readonly repositories: readonly string[];
    /**
     * Set if new versions add or remove programs: the version of a tag that names none. Such a tag
     * moves, so it does not prove that a program is missing.
     */
    readonly latest?: string;
    /** The first whose `tag` pattern matches applies. Its fields replace those of the entry. */
    readonly variants: readonly (CatalogFields & { tag?: string; system: string })[];
  })[];
}

/** Each list names options (`--port`) and variables (`PORT`) in order of precedence. */
export interface ListenSettings {
  readonly addressFrom?: readonly string[];
  readonly hostFrom?: readonly string[];
  readonly portFrom?: readonly string[];
  /** Files that can change the defaults. */
  readonly configFiles?: readonly string[];
}

export interface KnownServer extends ListenSettings {
  readonly name: string;
  /** What the entry was compared with. Without a source, nothing that follows from it is proven. */
  readonly source?: string;
  readonly command: string;
  readonly port: number;
  readonly host: string;
  /** Settings that change the default host to all interfaces, unless set to `development`. */
  readonly openWith?: readonly string[];
  /** Settings that make the defaults unknown. */
  readonly unknownWith?: readonly string[];
}

/** `wrappers`, `jobs`, `daemons` and a server's `command` match the start of a command line. */
interface ProgramCatalog {
  readonly servers: readonly KnownServer[];
  /** Conventions that most applications follow. */
  readonly anyServer: ListenSettings;
  /** Ports on which common sidecars answer health checks without a port mapping. */
  readonly adminPorts: readonly number[];
  /** Programs that run the rest of their command line. */
  readonly wrappers: readonly string[];
  /** Programs that read standard input if they have no arguments. */
  readonly interpreters: readonly string[];
  /** Other programs that commonly start a command line. */
  readonly launchers: readonly string[];
  /** Programs that finish and start nothing. */
  readonly utilities: readonly string[];
  readonly jobs: readonly string[];
  /** Commands that start a background process and return. */
  readonly daemons: readonly string[];
  /** Programs that do not add system tools to an image, except by installing a package. */
  readonly buildTools: readonly string[];
  /** The programs of packages that are named differently. */
  readonly packages: { readonly [name: string]: readonly string[] };
  /** Matches packages that do not depend on curl or wget. */
  readonly plainPackages: string;
}

export function getProgramCatalog(): ProgramCatalog {
  return readDataFile<ProgramCatalog>('container-programs.json');
}

/** Returns the start of a command line that one of the patterns matches, in whole words. */
export function matchCommand(patterns: readonly string[], line: string): string | undefined {
  return compileCommand(patterns.join('|')).exec(line)?.[0];
}

/** The patterns come from the catalog, so their number is limited. */
const compileCommand = memoize((source: string) => new RegExp(`^(?:${source})(?= |$)`));

/** Returns the profile of a well-known public image. */
export function findCatalogProfile(image: string): CatalogProfile | undefined {
  const { repository, tag } = parseImageName(image);
  if (tag === undefined || /windows|nanoserver|onbuild/.test(tag)) return undefined;
  const { systems, users } = readDataFile<ImageCatalog>('container-images.json');
  const entry = findEntry(repository);
  if (entry === undefined) return undefined;
  const { repositories: _names, variants, latest, ...common } = entry;
  const isMoving = latest !== undefined && !/^\d/.test(tag);
  const version = isMoving ? `${latest}-${tag}` : tag;
  const variant = variants.find((candidate) => new RegExp(candidate.tag ?? '').test(version));
  if (variant === undefined) return undefined;
  const { tag: _pattern, system, source, server, ...fields } = { ...common, ...variant };
  const programs = systems[system] ?? {};
  const [, user] =
    Object.entries(users).find(([name]) => new RegExp(name).test(`${repository}:${tag}`)) ?? [];
  const origin = `image ${image}`;
  const profile = { source: 'catalog', origin, ...fields, ...(user && { user }) } as const;
  if (source) {
    return {
      ...profile,
      ...(server && { server }),
      programs: isMoving ? toUnprovenAbsence(programs) : programs,
    };
  }
  return {
    ...profile,
    programs: toUnprovenAbsence(programs),
    hasUnknownBase: true,
    hasUnverifiedCommand: true,
  };
}

function toUnprovenAbsence(programs: ProgramPresence): ProgramPresence {
  return Object.fromEntries(
    Object.entries(programs).map(([name, presence]) => [name, presence || 'unlikely']),
  );
}

/** A Dockerfile describes the whole image. A registry adds to what the catalog knows. */
export function resolveImageProfile(
  profiles: ImageProfiles | undefined,
  image: string,
): ImageProfile | undefined {
  const given = findImageProfile(profiles, image);
  if (given?.source === 'dockerfile') return given;
  const known = findCatalogProfile(image);
  if (given === undefined) return known;
  return known?.hasUnverifiedCommand && given.cmd !== undefined
    ? { programs: known.programs ?? {}, ...given }
    : { ...known, ...given };
}

/** Whether an image is a well-known public one, with any tag. */
export function isCatalogImage(image: string): boolean {
  return findEntry(parseImageName(image).repository) !== undefined;
}

function findEntry(repository: string): ImageCatalog['images'][number] | undefined {
  return readDataFile<ImageCatalog>('container-images.json').images.find(({ repositories }) =>
    repositories.some((name) =>
      name.endsWith('*') ? repository.startsWith(name.slice(0, -1)) : name === repository,
    ),
  );
}
