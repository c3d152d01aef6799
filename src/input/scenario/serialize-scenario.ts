import { isObject, type JsonObject } from '../../base/common/index.ts';
import {
  DEFAULT_STOP_CODE,
  type ImageBehavior,
  type ProcessBehavior,
  type Scenario,
} from './scenario.ts';

/** The inverse of `parseScenario`. Omits default values. */
export async function serializeScenario(scenario: Scenario): Promise<string> {
  const { account, region, parameters, images, world } = scenario;
  const { stringifyYaml } = await import('./stringify-yaml.ts'); // most commands only read scenarios
  const sections = {
    ...(account !== undefined && { account }),
    ...(region !== undefined && { region }),
    ...omitIfEmpty({ parameters }),
    ...omitIfEmpty({
      images: Object.fromEntries(
        Object.entries(images).map(([reference, behavior]) => [
          reference,
          serializeImage(behavior),
        ]),
      ),
    }),
    ...omitIfEmpty({ world: serializeWorld(world) }),
  };
  return stringifyYaml(sections);
}

function omitIfEmpty(section: { readonly [name: string]: object }): object {
  return Object.values(section).every((value) => Object.keys(value).length === 0) ? {} : section;
}

/** Only the keys of a secret are stored, so its values are written as empty strings. */
function serializeWorld(world: JsonObject): JsonObject {
  const { secrets } = world;
  if (!isObject(secrets)) return world;
  const written = Object.entries(secrets).map(([name, keys]) => [
    name,
    Array.isArray(keys) ? Object.fromEntries(keys.map((key) => [String(key), ''])) : (keys ?? ''),
  ]);
  return { ...world, secrets: Object.fromEntries(written) };
}

function serializeImage(behavior: ImageBehavior) {
  const { pull, platforms, executables, commands, containers, ...process } = behavior;
  return {
    ...(pull && { pull: pull.length === 1 ? pull[0] : [...pull] }),
    ...(platforms && { platforms: [...platforms] }),
    ...(executables && { executables: [...executables] }),
    ...serializeProcess(process),
    ...(commands && { commands: serializeProcesses(commands) }),
    ...(containers && { containers: serializeProcesses(containers) }),
  };
}

function serializeProcesses(processes: { readonly [key: string]: ProcessBehavior }): JsonObject {
  return Object.fromEntries(
    Object.entries(processes).map(([key, behavior]) => [key, serializeProcess(behavior)]),
  );
}

function serializeProcess(behavior: ProcessBehavior): JsonObject {
  const { exits, stops, output, memory, listens, paths } = behavior;
  const { healthcheck, healthcheckOutput } = behavior;
  return {
    ...(exits && { exits: { ...serializeDelay(exits.afterMs), code: exits.code } }),
    ...(stops && {
      stops: {
        ...serializeDelay(stops.afterMs),
        ...(stops.code !== DEFAULT_STOP_CODE && { code: stops.code }),
      },
    }),
    ...(output.length > 0 && { output: [...output] }),
    ...(memory && { memory: `${memory.mebibytes}MiB` }),
    ...(memory && memory.afterMs > 0 && { memory_after: formatDuration(memory.afterMs) }),
    ...(listens && {
      listens: {
        ...(listens.port !== undefined && { port: listens.port }),
        ...serializeDelay(listens.afterMs),
      },
    }),
    ...(behavior.needs && { needs: [...behavior.needs] }),
    ...(paths && { paths: { ...paths } }),
    ...(healthcheck && { healthcheck }),
    ...(healthcheckOutput !== undefined && { healthcheck_output: healthcheckOutput }),
  };
}

function serializeDelay(ms: number): { after?: string } {
  return ms === 0 ? {} : { after: formatDuration(ms) };
}

function formatDuration(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}
