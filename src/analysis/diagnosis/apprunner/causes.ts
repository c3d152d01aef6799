import { getAtPath } from '../../../base/common/index.ts';
import { isFailureKind, parseMissingProgram } from '../../../base/events/index.ts';
import { IMAGE_NOT_FOUND, WRONG_ARCHITECTURE } from '../../../base/messages/index.ts';
import { APP_RUNNER_PATHS } from '../../../input/images/index.ts';
import { adviseOnOutput } from '../../../rules/container-exited/failure/exit-hints.ts';
import { EXIT_CODE_MEANINGS } from '../../../rules/container-exited/failure/exits.ts';
import { explainMissingTls } from '../../../rules/container-exited/failure/tls.ts';
import { findRepository } from '../../../rules/image-not-pulled/failure/pulls.ts';
import { diagnoseFailedCheck } from '../../../rules/target-unhealthy/failure/apprunner-health-checks.ts';
import { type ServiceFailureCause, toPropertyPath } from '../ecs/service-snapshot.ts';
import { addCaveat } from '../fixes/margins.ts';
import { checkMemoryUse } from '../fixes/memory.ts';
import { type AppRunnerSnapshot, toServiceCause } from './service-snapshot.ts';

const INSTANCE = 'InstanceConfiguration';
/** Each memory size in GB above the smallest, with the vCPUs that support it. */
const SIZES: readonly (readonly [gigabytes: number, ...cpus: number[]])[] = [
  [1, 0.25, 0.5],
  [2, 1],
  [3, 1],
  [4, 1, 2],
  [6, 2],
  [8, 4],
  [10, 4],
  [12, 4],
];

/** Infers from its container why an App Runner deployment failed. */
export function findAppRunnerCause(snapshot: AppRunnerSnapshot): ServiceFailureCause | undefined {
  const { service, inference, failure } = snapshot;
  if (isFailureKind(failure.detail, 'apprunner-unhealthy')) return diagnoseFailedCheck(snapshot);
  const { exitCode = null, logTail = [] } = failure.container ?? {};
  const reason = failure.container?.reason ?? failure.detail.values?.['reason'] ?? '';
  const image = String(getAtPath(service.properties, APP_RUNNER_PATHS.image));
  const isWrongPlatform =
    reason.includes('descriptor matching platform') ||
    logTail.some((line) => WRONG_ARCHITECTURE.test(line));
  if (isWrongPlatform) return diagnoseWrongPlatform(snapshot, image);
  if (reason.startsWith('CannotPullContainerError')) return diagnosePull(snapshot, image, reason);
  if (reason.startsWith('OutOfMemoryError')) return diagnoseOutOfMemory(snapshot);
  const program = parseMissingProgram(reason);
  if (program === undefined && exitCode === null) return undefined;
  const exit = exitCode === 0 ? 'ESSENTIAL-ENDED' : 'CONTAINER-EXITED';
  const code = program === undefined ? exit : 'PROGRAM-MISSING';
  if (inference?.start?.isProven) return toServiceCause(service, code, inference.start);
  const hasCommand = getAtPath(service.properties, APP_RUNNER_PATHS.command) !== undefined;
  const property = hasCommand ? APP_RUNNER_PATHS.command : APP_RUNNER_PATHS.image;
  if (program !== undefined) {
    return toServiceCause(service, code, {
      key: program,
      symptom: { names: [program] },
      title: `${service.logicalId} starts with ${program}, which is not in its image`,
      hint: 'Set StartCommand, or the CMD of the image, to a program that the image contains.',
      property,
    });
  }
  const hint =
    exitCode === 0
      ? 'App Runner needs a web server that stays in the foreground. Start one in StartCommand or in the CMD of the image.'
      : (explainMissingTls(logTail, snapshot.resources) ??
        adviseOnOutput(logTail, true) ??
        `${EXIT_CODE_MEANINGS[exitCode ?? -1] ?? ''} Check the container's last log lines, then correct its image, StartCommand or RuntimeEnvironmentVariables.`);
  const title = `The container of ${service.logicalId} stops with exit code ${exitCode}`;
  const cause = toServiceCause(service, code, { title, hint: hint.trim(), property });
  return { ...cause, symptom: { exitCode } };
}

function diagnoseWrongPlatform(
  { service, behavior }: AppRunnerSnapshot,
  image: string,
): ServiceFailureCause {
  return toServiceCause(service, 'WRONG-PLATFORM', {
    title: `The image of ${service.logicalId} does not run on linux/amd64`,
    hint: `${image} is built for ${behavior.platforms?.join(', ') ?? 'another platform'}, and App Runner runs only x86_64 images. Build it with --platform linux/amd64. A script without a shebang line such as #!/bin/sh fails the same way.`,
    property: APP_RUNNER_PATHS.image,
  });
}

function diagnosePull(
  snapshot: AppRunnerSnapshot,
  image: string,
  reason: string,
): ServiceFailureCause {
  const isMissing = IMAGE_NOT_FOUND.pattern.test(reason);
  const repository = findRepository(snapshot, image);
  const missing =
    repository === undefined
      ? 'The image or tag does not exist. Correct ImageIdentifier, or push the image, and deploy again.'
      : `The image or tag does not exist in ${repository.logicalId}. Push it, and deploy again. A new repository starts empty, so create it in an earlier deployment or a separate stack.`;
  return toServiceCause(snapshot.service, 'IMAGE-NOT-PULLED', {
    key: image,
    title: `${snapshot.service.logicalId} cannot pull image ${image}`,
    hint: isMissing
      ? missing
      : 'Make sure that the repository exists. For a private one, the role in AccessRoleArn and the repository policy must allow the pull.',
    property: APP_RUNNER_PATHS.image,
  });
}

function diagnoseOutOfMemory({ service, behavior }: AppRunnerSnapshot): ServiceFailureCause {
  // Both `1 vCPU` and `1024` are valid.
  const read = (name: string, fallback: number) => {
    const size = Number.parseFloat(String(getAtPath(service.properties, [INSTANCE, name])));
    return size >= 256 ? size / 1024 : size || fallback;
  };
  const [cpu, limit] = [read('Cpu', 1), read('Memory', 2)];
  const { memory } = behavior;
  const needed = Math.max(limit * 1024 + 1, memory?.mebibytes ?? 0);
  const set = (name: string, value: string) => ({
    path: toPropertyPath(service, [INSTANCE, name]),
    value,
  });
  const remedies = SIZES.filter(([size]) => size * 1024 >= needed).map(([size, ...cpus]) => {
    const other = cpus.includes(cpu) ? undefined : `${cpus[0]} vCPU`;
    const candidate = {
      summary: `Raise Memory to ${size} GB${other === undefined ? '' : ` and Cpu to ${other}`}`,
      edits: [set('Memory', `${size} GB`), ...(other === undefined ? [] : [set('Cpu', other)])],
    };
    return addCaveat(candidate, checkMemoryUse(memory, size * 1024));
  });
  return {
    code: 'OUT-OF-MEMORY',
    symptom: { exitCode: 137 },
    title: `The container of ${service.logicalId} exceeds its memory limit of ${limit} GB (${limit * 1024} MiB, exit code 137)`,
    resource: service,
    path: [INSTANCE, 'Memory'],
    hint: "Raise InstanceConfiguration.Memory, with a Cpu value that supports it, or reduce the application's memory use.",
    remedies,
  };
}
