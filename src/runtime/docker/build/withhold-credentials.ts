/**
 * Keeps the user's AWS credentials out of a build. The client itself keeps its environment, because
 * a credential helper needs it to pull base images. Only options pass any of it to the Dockerfile.
 */
import {
  findUserCredentials,
  leadsOutside,
  readSmallFile,
  relative,
  resolve,
  toRealPath,
} from '../../../base/host/index.ts';
import type { BuildSource } from './command.ts';

interface SafeBuild {
  readonly source: BuildSource;
  /** Noun phrases for what was omitted, such as `the secret aws`. */
  readonly withheld: readonly string[];
}

const CREDENTIAL_ENDPOINTS = [
  'AWS_CONTAINER_CREDENTIALS_FULL_URI',
  'AWS_CONTAINER_CREDENTIALS_RELATIVE_URI',
];

/** Returns undefined if the context or the Dockerfile exposes the credentials. */
export function withholdCredentials(
  source: BuildSource,
  env: NodeJS.ProcessEnv,
): SafeBuild | undefined {
  const { directory, dockerFile, buildArgs, buildOptions = [] } = source;
  const { values, paths } = findUserCredentials(env);
  const places = paths.map((path) => toRealPath(resolve(path)));
  const hasValue = (text = '') => values.some((value) => text.includes(value));
  const exposesFile = (path: string) => {
    const real = toRealPath(resolve(directory, path));
    return places.some((own) => contains(own, real) || contains(real, own));
  };
  if (exposesFile('.') || exposesFile(dockerFile)) return undefined;
  // The ID, `env` and `src` can each name a variable, and the ID and `src` a file.
  const isCredentialSource = (name: string) =>
    hasValue(env[name]) ||
    (name !== '' && exposesFile(name)) ||
    hasValue(readSmallFile(resolve(directory, name)));
  const describeLeak = (option: string): string | undefined => {
    const [, flag, value = ''] = /^--([\w-]+)=(.*)$/s.exec(option) ?? [];
    const fields = value.replaceAll('"', '').split(',');
    const sources = fields.map((field) => field.slice(field.indexOf('=') + 1));
    if (flag === 'secret' && sources.some(isCredentialSource)) return `the secret ${sources[0]}`;
    if (flag === 'build-context' && exposesFile(value.slice(value.indexOf('=') + 1)))
      return `the context ${value.split('=')[0]}`;
    // The client adds the credentials to a cache in S3, whose endpoint can be any host.
    if (flag === 'cache-from' && fields.some((field) => /^type=s3$/i.test(field)))
      return 'the cache in S3';
    if (flag === 'network' && value === 'host' && CREDENTIAL_ENDPOINTS.some((name) => env[name]))
      return 'the host network';
    return hasValue(value) ? `the option --${flag}` : undefined;
  };
  const leaks = buildOptions.map(describeLeak);
  const names = Object.keys(buildArgs).filter((name) => hasValue(buildArgs[name]));
  return {
    source: {
      ...source,
      buildArgs: Object.fromEntries(
        Object.entries(buildArgs).filter(([name]) => !names.includes(name)),
      ),
      buildOptions: buildOptions.filter((_, index) => leaks[index] === undefined),
    },
    withheld: [
      ...names.map((name) => `the argument ${name}`),
      ...leaks.flatMap((one) => one ?? []),
    ],
  };
}

function contains(directory: string, path: string): boolean {
  return !leadsOutside(relative(directory, path));
}
