import { findServiceTaskDefinition } from '../../analysis/lint/index.ts';
import type { DeclaredContainer } from '../../base/common/index.ts';
import {
  getMember,
  type JsonValue,
  listContainers,
  reportWait,
  STACK_TYPE,
  UserError,
} from '../../base/common/index.ts';
import { expandExpressServices } from '../../cloudformation/resources/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import type { RuntimeSummary } from '../../output/result/index.ts';
import type { Backend } from '../../runtime/backends/backend.ts';
import { BACKENDS, requireBackend } from '../../runtime/backends/backends.ts';
import type { RuntimeKind } from '../../runtime/world/index.ts';
import type { ResolvedDeploy } from '../requests/index.ts';

const APP_RUNNER = 'AWS::AppRunner::Service';

export interface RuntimeChoice {
  readonly kind: RuntimeKind;
  readonly why: string;
  /** Set if a runtime for containers is available but an image is not. */
  readonly fallback?: NonNullable<RuntimeSummary['fallback']>;
  /** Set if a runtime for containers was tried and cannot be used at all. */
  readonly lacksServer?: true;
  /** Set if services are simulated although the user has not asked for that. */
  readonly isFallback?: true;
  /** Set if the choice also applies to stacks that an earlier fallback has left in the simulation. */
  readonly movesStacks?: true;
}

export function fallBack(why: string): RuntimeChoice {
  return { kind: 'simulation', why, isFallback: true };
}

/**
 * Uses the requested runtime, or else the first that can run all images (`docs/reference/cli.md`).
 *
 * @param models - Returns the new stacks, including nested ones; called only if needed
 * @param buildable - The images that the runtime would build
 */
export async function chooseRuntime(
  request: ResolvedDeploy,
  models: () => readonly StackModel[],
  backends: readonly Backend[] = BACKENDS,
  buildable: readonly string[] = [],
): Promise<RuntimeChoice> {
  if (request.scenario !== undefined && ['auto', 'simulation'].includes(request.runtime))
    return { kind: 'simulation', why: 'a scenario was specified' };
  if (request.runtime !== 'auto') {
    const { server } = requireBackend(backends, request.runtime);
    const probing = server?.probe?.([], true);
    const result = probing && (await reportWait(request, `the ${server?.name}`, probing));
    if (result?.usable !== false) return { kind: request.runtime, why: 'as requested' };
    throw new UserError('EngineUnavailable', result.why, { hint: result.hint });
  }
  const images: string[] = [];
  for (const image of models().flatMap(listServiceImages)) {
    if ('unknown' in image) return fallBack(image.unknown);
    images.push(request.images[image.reference] ?? image.reference);
  }
  if (images.length === 0) return { kind: 'simulation', why: 'no service runs an image' };
  let choice: RuntimeChoice = { kind: 'simulation', why: 'no other runtime is enabled' };
  for (const { kind, server } of backends) {
    if (server?.probe === undefined) continue;
    const built = server.build ? buildable.filter((image) => images.includes(image)) : [];
    const others = [...new Set(images)].filter((image) => !built.includes(image));
    const result = await reportWait(request, `the ${server.name}`, server.probe(others));
    if (result.usable)
      return { kind, why: describeImages(built.length, others.length, result.why) };
    const cause = result.lacksImage
      ? ({ fallback: 'image-unavailable' } as const)
      : ({ lacksServer: true } as const);
    choice = { ...fallBack(result.why), ...cause };
  }
  return choice;
}

function describeImages(builtCount: number, otherCount: number, others: string): string {
  if (builtCount === 0) return others;
  const built = `${builtCount === 1 ? '1 image is' : `${builtCount} images are`} built from source`;
  return otherCount === 0 ? built : `${built}; otherwise, ${others}`;
}

type Image =
  | { readonly reference: string }
  /** `logicalId` is set if the resource that has the image is known. */
  | { readonly unknown: string; readonly logicalId?: string };

/** Excludes nested stacks. */
export function listServiceImages({ resources }: StackModel): readonly Image[] {
  const images: Image[] = [];
  const all = expandExpressServices(Object.values(resources));
  for (const { type, properties, logicalId } of all) {
    if (type === STACK_TYPE && typeof properties['TemplateURL'] !== 'string') {
      images.push({ unknown: `the template of ${logicalId} is not known until deployment` });
    }
    if (type === APP_RUNNER)
      images.push(...listContainerImages(listContainers({ type, properties }), logicalId));
    if (type !== 'AWS::ECS::Service') continue;
    const definition = findServiceTaskDefinition({ properties }, all);
    if (definition === undefined) {
      images.push({ unknown: `the task definition of ${logicalId} is not in the template` });
    } else {
      images.push(...listContainerImages(listContainers(definition), definition.logicalId));
    }
  }
  return images;
}

function listContainerImages(
  containers: readonly DeclaredContainer[],
  logicalId: string,
): readonly Image[] {
  return containers.map(({ image: reference }) => {
    const known = typeof reference === 'string' && !reference.includes('{{resolve:');
    return known
      ? { reference }
      : { unknown: `an image of ${logicalId} is not known until deployment`, logicalId };
  });
}

/** Converts a task definition's `RuntimePlatform` to a platform such as `linux/arm64`. */
export function formatTaskPlatform(platform: JsonValue | undefined): string {
  const isWindows = String(getMember(platform, 'OperatingSystemFamily')).startsWith('WINDOWS');
  const isArm = getMember(platform, 'CpuArchitecture') === 'ARM64';
  return `${isWindows ? 'windows' : 'linux'}/${isArm ? 'arm64' : 'amd64'}`;
}
