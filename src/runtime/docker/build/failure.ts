import type { DockerfileInstruction } from '../../../input/images/index.ts';
import type { BuildRun } from './command.ts';

export interface BuildFailure {
  /** Whether the build may succeed on another machine. */
  readonly isLocal: boolean;
  /** The builder's error message. */
  readonly message: string;
  /** The line of the failing instruction in the Dockerfile. */
  readonly line: number | undefined;
  /** The last lines that the failing instruction printed. */
  readonly output: readonly string[];
}

interface FailedStep {
  readonly text: string;
  readonly stage: string | undefined;
  readonly output: readonly string[];
  readonly isLegacy: boolean;
}

const OUTPUT_LINES = 20;
/** Such as `Step 2/5 : RUN make`, or `STEP 2/5: RUN make` from Podman. */
const LEGACY_STEP = /^(?:\[\d+\/\d+\] )?Step \d+\/\d+ ?: (.*)$/i;
const LEGACY_NOISE = /^ ?--->|^ ?Removing intermediate container/;
/** Opens BuildKit's summary of a failed step, such as ` > [build 2/5] RUN make:`. */
const BUILDKIT_SUMMARY = /^ > (?:\[(?:linux\/\S+ )?(?:(\S+) +)? *\d+\/\d+\] )?(.*):$/;
const STATED_LINE = /parse error (?:on )?line (\d+)|^\S*(?:Docker|Container)file\S*:(\d+)$/i;
const TRAILER =
  /^(View build details|Learn more|Run 'docker|See 'docker|Usage:|What's next)|^\s|^$/;

const INVALID_DOCKERFILE =
  /parse error|unknown instruction|target stage .* could not be found|failed to reach build target|failed to read dockerfile|Dockerfile path|Cannot locate specified Dockerfile|Dockerfile.* cannot be empty|no build stage|invalid reference format|base name .* should not be blank|circular dependency/i;
/** The builder's own message for a file that is missing from the context, or a failed command. */
const FAILED_INSTRUCTION =
  /failed to (compute cache key|calculate checksum)|(COPY|ADD) failed|no source files|exit (code|status):? \d+|non-zero code/i;
/** The network, disk, memory, processor or credentials of this machine. */
const LOCAL_CAUSE =
  /\b(EAI_AGAIN|ENOTFOUND|ETIMEDOUT|ECONNRESET|ENETUNREACH|ENOSPC|E401|E403)\b|temporary failure (in name resolution|resolving)|temporary error|could not resolve (host|proxy)|no such host|name or service not known|bad address|unknown ?host|dial tcp|network is unreachable|connection timed out|TLS handshake timeout|certificate verif|self.signed certificate|unable to get local issuer|401 Unauthorized|403 Forbidden|429 Too Many|50[234] (Bad|Service|Gateway)|permission denied \(publickey|no space left on device|exec format error|qemu: |(code|status):? 137\b/i;
/** The legacy builder rejects or misreads these. */
const BUILDKIT_SYNTAX =
  /<<-?["']?\w|^\S+ (--\S+ )*--(mount|link|chmod|network|parents|exclude|checksum)\b|\$\{?(TARGET|BUILD)(PLATFORM|OS|ARCH)/;

/** Blames the Dockerfile only if the output shows that it is at fault. */
export function parseBuildFailure(
  { exitCode, lines }: BuildRun,
  instructions: readonly DockerfileInstruction[],
): BuildFailure {
  const message =
    lines.findLast((line) => !TRAILER.test(line))?.replace(/^ERROR: /, '') ??
    'The build ended without a message';
  const step = findBuildKitStep(lines) ?? findLegacyStep(lines);
  const output = (step?.output ?? []).filter((line) => line.trim() !== '' && line !== message);
  const isLegacy = step?.isLegacy ?? lines.some((line) => line.startsWith('Sending build context'));
  const needsBuildKit = isLegacy && instructions.some(({ text }) => BUILDKIT_SYNTAX.test(text));
  const isAtFault = INVALID_DOCKERFILE.test(message) || FAILED_INSTRUCTION.test(message);
  const hasLocalCause = [message, ...output].some((line) => LOCAL_CAUSE.test(line));
  const [, parsed, quoted] = lines.map((line) => STATED_LINE.exec(line)).findLast(Boolean) ?? [];
  const stated = parsed ?? quoted;
  return {
    isLocal: exitCode === null || !isAtFault || hasLocalCause || needsBuildKit,
    message: needsBuildKit ? `${message} (the Dockerfile needs BuildKit; install buildx)` : message,
    line: stated === undefined ? step && findInstruction(instructions, step)?.line : Number(stated),
    output: output.slice(-OUTPUT_LINES),
  };
}

function findBuildKitStep(lines: readonly string[]): FailedStep | undefined {
  const start = lines.findLastIndex(
    (line, index) => lines[index - 1] === '------' && BUILDKIT_SUMMARY.test(line),
  );
  if (start < 0) return undefined;
  const [, stage, name = ''] = BUILDKIT_SUMMARY.exec(lines[start] ?? '') ?? [];
  // The summary repeats only the last lines. The log has all of them, after the step's number.
  const [number] =
    lines.find((line) => /^#\d+ /.test(line) && line.endsWith(name))?.split(' ') ?? [];
  const logged = lines.flatMap((line) => {
    const [, own, text] = /^(#\d+) \d+\.\d+ (.*)$/.exec(line) ?? [];
    return own === number && text !== undefined ? [text] : [];
  });
  const summary = lines.slice(start + 1, lines.indexOf('------', start));
  return {
    text: name.replace(/^\[internal\] load metadata for (docker\.io\/(library\/)?)?/, 'FROM '),
    stage,
    output:
      logged.length > 0 ? logged : summary.map((line) => line.replace(/^(#\d+ )?[\d.]+ /, '')),
    isLegacy: false,
  };
}

function findLegacyStep(lines: readonly string[]): FailedStep | undefined {
  const start = lines.findLastIndex((line) => LEGACY_STEP.test(line));
  if (start < 0) return undefined;
  const texts = lines.flatMap((line) => LEGACY_STEP.exec(line)?.[1] ?? []);
  const stages = texts.filter((text) => /^FROM /i.test(text));
  return {
    text: texts.at(-1) ?? '',
    stage: / AS (\S+)$/i.exec(stages.at(-1) ?? '')?.[1] ?? `stage-${stages.length - 1}`,
    output: lines.slice(start + 1).filter((line) => !LEGACY_NOISE.test(line)),
    isLegacy: lines[start]?.startsWith('Step') === true,
  };
}

/** Builders expand variables, so this picks the instruction with the longest common prefix. */
function findInstruction(
  instructions: readonly DockerfileInstruction[],
  step: FailedStep,
): DockerfileInstruction | undefined {
  const normalize = (text: string): string =>
    text
      .replace(/\s+/g, ' ')
      .toLowerCase()
      .replace(/^(from .*) as \S+$/, '$1');
  const wanted = normalize(step.text);
  const score = ({ text }: DockerfileInstruction): number => {
    const own = normalize(text);
    const length = own.split('').findIndex((character, index) => character !== wanted[index]);
    return own === wanted ? Number.MAX_SAFE_INTEGER : length < 0 ? own.length : length;
  };
  const inStage = instructions.filter(({ stage }) => stage === step.stage?.toLowerCase());
  return (inStage.length > 0 ? inStage : instructions)
    .filter((instruction) => score(instruction) > wanted.indexOf(' '))
    .toSorted((a, b) => score(b) - score(a))[0];
}

/** Returns the instruction that a line of output announces, if it does. */
export function parseBuildStep(line: string): string | undefined {
  return LEGACY_STEP.exec(line)?.[1] ?? /^#\d+ \[[^\]]*\d+\/\d+\] (.*)$/.exec(line)?.[1];
}
