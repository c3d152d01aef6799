// Decides whether a failed build is the fault of the project or of this machine.

import { isMisspelling, suggestName } from '../../../base/common/index.ts';
import type { DockerfileInstruction } from '../../../input/images/index.ts';
import { LOCAL_BUILD_ERROR } from '../../containers/index.ts';

export interface BuildCause {
  /**
   * - `syntax`: no build can accept the Dockerfile
   * - `file`: the context lacks a source of `COPY` or `ADD`
   * - `stage`: an instruction names a stage that the Dockerfile lacks
   * - `instruction`: an instruction fails with these files and arguments
   * - `machine`: the build may succeed on another machine
   */
  readonly cause: 'syntax' | 'file' | 'stage' | 'instruction' | 'machine';
  /** The builder's error message, unless it hides the cause. */
  readonly message: string;
  /** The missing stage, or the sources of which at least one is missing. */
  readonly missing?: readonly string[];
}

interface Evidence {
  readonly message: string;
  readonly output: readonly string[];
  readonly line: number | undefined;
  readonly isLegacy: boolean;
  readonly instructions: readonly DockerfileInstruction[];
  readonly dockerfile: string;
}

/** The instruction that a message quotes can contain any of the other patterns. */
const QUOTED_INSTRUCTION =
  /^(process ".*" did not complete successfully:|executor failed running \[.*\]:|The command '.*'|building at STEP ".*?":) /;
const INVALID_SYNTAX =
  /^[Dd]ockerfile parse error|Unknown instruction|^failed to parse Dockerfile|^parsing main Dockerfile|^[A-Z]+ (requires|must have|only supports) |^Syntax error - |^no build stage|requires a FROM instruction|no stages to build|^file with no instructions|Dockerfile.* cannot be empty|^invalid escape token|^unterminated heredoc|unexpected end of statement|(invalid|unsupported) mount type|^circular dependency|^invalid stage index|^invalid from flag .*out of bounds|needs to be defined before/;
/** A build argument can supply these values. */
const INVALID_VALUE =
  /invalid reference format|invalid (containerPort|port|proto|signal): |unit .*in duration|must be lowercase|should not be blank|no FROM statement found|chmod (parameter: ')?\d*[89]/i;
const MISSING_FILE =
  /^failed to (compute cache key|calculate checksum).*not found|^(COPY|ADD) failed: .*(not exist|no such file|no source files|forbidden path)|^lstat .*no such file|^(checking on sources|no items matching glob) .*no such file/;
const FAILED_INSTRUCTION =
  /failed to (compute cache key|calculate checksum)|(COPY|ADD) failed|exit (code|status):? \d+|non-zero code|unable to find user|unknown user|target stage .* could not be found|failed to reach build target|the target .* was not found|failed to read dockerfile|Dockerfile path|Cannot locate specified Dockerfile|Dockerfile does not exist/i;
const FAILED_PULL =
  /no stage or image found|^invalid from flag value|failed to resolve source metadata|failed to load cache key|pull access denied|access to the resource is denied|creating build container|^Get "/;
const HEREDOC = /^(RUN|COPY|ADD) .*<<-?["']?\w/;
/** The legacy builder rejects or misreads these. */
const BUILDKIT_SYNTAX =
  /<<-?["']?\w|^\S+ (--\S+ )*--(mount|link|chmod|network|parents|exclude|checksum)\b|\$\{?(TARGET|BUILD)(PLATFORM|OS|ARCH)/;
/** A frontend of another vendor can add instructions. */
const CUSTOM_FRONTEND = /^#\s*syntax\s*=(?!\s*(\S+\/)?docker\/dockerfile\b)/im;
/** The flags of the latest Dockerfile frontend. An older builder rejects some of them. */
const FLAGS: ReadonlyMap<string, readonly string[]> = new Map([
  ['ADD', ['checksum', 'chmod', 'chown', 'exclude', 'keep-git-dir', 'link', 'unpack']],
  ['COPY', ['chmod', 'chown', 'exclude', 'from', 'link', 'parents']],
  ['FROM', ['platform']],
  ['HEALTHCHECK', ['interval', 'retries', 'start-interval', 'start-period', 'timeout']],
  ['RUN', ['device', 'mount', 'network', 'security']],
]);
const USUAL_STAGE = /(^|[-_])(build(er)?|compile|dependencies|stage)($|[-_])|^(deps|\d+)$/;

/** Blames the project only if the output shows that it is at fault. */
export function findCause(evidence: Evidence): BuildCause {
  const { message, output, line, isLegacy, instructions } = evidence;
  const failing = instructions.find((instruction) => instruction.line === line);
  const reason = message.replace(QUOTED_INSTRUCTION, '');
  const needsBuildKit = isLegacy && instructions.some(({ text }) => BUILDKIT_SYNTAX.test(text));
  const local: BuildCause = {
    cause: 'machine',
    message: needsBuildKit ? `${message} (the Dockerfile needs BuildKit; install buildx)` : message,
  };
  const text = failing?.text ?? '';
  if (INVALID_SYNTAX.test(reason))
    return mayNeedOtherBuilder(evidence, failing) ? local : { cause: 'syntax', message };
  const isUnclosed = reason.includes('in substitution') && /\$\{[^}]*$/.test(text);
  if (isUnclosed || (INVALID_VALUE.test(reason) && /^[^$]+$/.test(text)))
    return { cause: 'syntax', message };
  const stage = failing && FAILED_PULL.test(reason) && findUnknownStage(failing, evidence);
  if (stage) return stage;
  const missing = MISSING_FILE.test(reason) ? listMissingSources(text, reason) : [];
  if (missing.length > 0) return { cause: 'file', message, missing };
  const isAtFault = [FAILED_INSTRUCTION, INVALID_VALUE, MISSING_FILE].some((one) =>
    one.test(reason),
  );
  const hasLocalCause = [message, ...output].some((one) => LOCAL_BUILD_ERROR.test(one));
  return isAtFault && !hasLocalCause && !needsBuildKit ? { cause: 'instruction', message } : local;
}

function mayNeedOtherBuilder(
  { message, instructions, dockerfile }: Evidence,
  failing: DockerfileInstruction | undefined,
): boolean {
  if (CUSTOM_FRONTEND.test(dockerfile)) return true;
  // Each release of BuildKit adds options of `--mount`, and Buildah has its own.
  if (/unexpected key|invalid field/.test(message)) return true;
  if (/unknown flag|only supports the/i.test(message)) {
    const [, keyword = '', flags = ''] =
      /^(?:ONBUILD )?(\S+)((?: --\S+)*)/.exec(failing?.text ?? '') ?? [];
    const known = FLAGS.get(keyword) ?? [];
    return [...flags.matchAll(/ --([^\s=]+)/g)].every(([, name = '']) => known.includes(name));
  }
  // A builder without here-documents reads their lines as instructions.
  const hasHeredoc = (failing ? [failing] : instructions).some(({ text }) => HEREDOC.test(text));
  return hasHeredoc && !message.includes('unterminated heredoc');
}

/** Builders try to pull an unknown stage as an image, so their error is about a registry. */
function findUnknownStage(
  failing: DockerfileInstruction,
  { instructions, message: error }: Evidence,
): BuildCause | undefined {
  const name = findSourceStage(failing);
  if (name === undefined) return undefined;
  const isCopy = !failing.text.startsWith('FROM ');
  const stages = [...new Set(instructions.map(({ stage }) => stage))].filter(Boolean);
  const earlier = stages.slice(0, stages.indexOf(failing.stage));
  if (earlier.includes(name)) return undefined;
  const used = instructions.map(findSourceStage);
  const unused = earlier.filter(
    (stage, index) => !used.includes(stage) && !used.includes(`${index}`),
  );
  const isMisspelled = unused.some((stage) => isMisspelling(name, stage));
  const isStage =
    USUAL_STAGE.test(name) ||
    stages.includes(name) ||
    error.includes('repository does not exist') ||
    unused.some((stage) => /^stage-\d+$/.test(stage));
  if (!(isMisspelled || (isCopy && isStage))) return undefined;
  const closest = suggestName(name, earlier);
  const question = closest === undefined ? '' : ` (did you mean "${closest}"?)`;
  const message = `No earlier stage is named "${name}"${question}, and no image of that name could be pulled`;
  return { cause: 'stage', message, missing: [name] };
}

/** Returns the name after `FROM` or `--from`, unless it has a registry, a tag or a variable. */
function findSourceStage({ text }: DockerfileInstruction): string | undefined {
  const pattern = /^(?:FROM (?:--\S+ )*|COPY (?:--\S+ )*--from=)([\w.-]+)(?:\s|$)/;
  return pattern.exec(text)?.[1]?.toLowerCase();
}

/** Returns nothing if the sources are in another stage or depend on a variable. */
function listMissingSources(text: string, reason: string): readonly string[] {
  const [, flags = '', paths = ''] = /^(?:COPY|ADD)((?: --\S+)*) (.*)/.exec(text) ?? [];
  if (flags.includes('--from=')) return [];
  const words = paths.match(paths.startsWith('[') ? /"[^"]*"/g : /\S+/g) ?? [];
  const sources = words.slice(0, -1).map((word) => word.replaceAll('"', ''));
  const named = sources.filter((source) => {
    const path = RegExp.escape(source.replace(/^(\.*\/)+|\/$/g, ''));
    return new RegExp(`[ /"]${path}/?[": ]`).test(reason);
  });
  const missing = named.length > 0 ? named : sources;
  return missing.some((source) => /\$|:\/\//.test(source)) ? [] : missing;
}
