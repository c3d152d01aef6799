import { dirname } from 'node:path';
import { formatCommandLine, getMember, quoteShellWord } from '../../base/common/index.ts';
import { existsSync, join } from '../../base/host/index.ts';
import { maskNoEcho } from '../../input/language/index.ts';
import type { DecisiveAssumption, NextStep } from '../../output/result/index.ts';
import type { UnknownImage } from '../documents/proof.ts';
import type { StackReport } from '../documents/result-document.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';
import type { DeployContext } from '../planning/plan-stacks.ts';
import type { ResolvedDeploy } from '../requests/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { getDeclarations } from '../workspace/stored-parameters.ts';

interface StepContext extends DeployContext {
  /** Set if Docker was tried, and it is not available or cannot build. */
  readonly cannotRunContainers?: boolean;
  /** Set if Docker is available, but an image is not. */
  readonly lacksImage?: boolean;
}

type Report = StackReport & Partial<Pick<StackOutcome, 'plan' | 'settings'>>;
type Declaration = readonly [name: string, parameter: { readonly noEcho?: boolean }];
type Step = Omit<NextStep, 'command'>;

const RUN_APPLICATION = 'build and run your application (needs Docker)';

const READ_AWS: Step = {
  purpose: 'read what is outside the template from your AWS account (read-only)',
  options: ['--from-aws'],
};
const RUN_FUNCTIONS: Step = {
  purpose: 'run the handlers of custom resources on this machine',
  options: ['--run-functions'],
};

/** Functions and parameter types that read what other stacks created. */
const READS_ACCOUNT = /ImportValue|GetStackOutput|AWS::SSM::Parameter::|\{\{resolve:|TemplateURL/;
/** Arguments that may hold a secret: a URL with a user, or text that a terminal cannot show. */
const UNPRINTABLE = /:\/\/[^/]*@|\p{C}/u;

/** Chooses the options that would remove the largest unknown of a stable deployment. */
export function suggestNextStep(
  context: StepContext,
  targets: readonly StackTarget[],
  done: readonly Report[],
  decisive: readonly DecisiveAssumption[] = [],
): NextStep | undefined {
  const { request } = context;
  const docker = suggestDocker(context, targets, done);
  const settling =
    docker?.purpose === RUN_APPLICATION ? undefined : settleAssumption(request, decisive);
  if (docker !== undefined && settling === undefined) {
    const command = extendCommand(request, done, docker.options);
    return { ...docker, ...(command && { command }) };
  }
  if (!canRepeat(context, targets, done)) return undefined;
  const step = settling ?? chooseStep(context, done);
  if (step === undefined) return undefined;
  // A saved stack is not deployed again without a change.
  const isSaved = !request.ephemeral && !step.options.includes('--from-aws');
  const options = [...step.options, ...(isSaved ? ['--ephemeral'] : [])];
  const command = extendCommand(request, done, options);
  return { purpose: step.purpose, options, ...(command && { command }) };
}

/** Returns the command with more options, or undefined if it could reveal a secret. */
export function extendCommand(
  request: ResolvedDeploy,
  done: readonly Report[],
  options: readonly string[],
): string | undefined {
  const declared = done.flatMap(({ compiled }) => Object.entries(compiled?.model.parameters ?? {}));
  return canPrint(request, declared) ? formatCommand(request.command ?? [], options) : undefined;
}

/** Like `extendCommand`, for a stack that is not planned yet. Drops the `replaced` options. */
export function rewriteCommand(
  request: ResolvedDeploy,
  target: StackTarget,
  options: readonly string[],
  replaced: readonly string[] = [],
): string | undefined {
  const declared = Object.entries(getDeclarations(target)).map(
    ([name, one]): Declaration => [
      name,
      { noEcho: /^true$/i.test(String(getMember(one, 'NoEcho'))) },
    ],
  );
  const { command = [] } = request;
  return canPrint(request, declared) ? formatCommand(command, options, replaced) : undefined;
}

/** Whether the same command would work in an empty account. */
function canRepeat(
  { request, tx }: DeployContext,
  targets: readonly StackTarget[],
  done: readonly Report[],
): boolean {
  const { changeSet, resourcesToImport, importExistingResources, scenario } = request;
  if ((changeSet ?? resourcesToImport) !== undefined || importExistingResources) return false;
  if (request.ephemeral) return true;
  const usesSavedInputs = done.some(
    ({ plan, settings }) =>
      (plan?.target.retainedParameters ?? []).length > 0 ||
      (scenario === undefined && Boolean(settings?.scenario)),
  );
  const names = new Set(targets.map(({ stackName }) => stackName));
  const hasOtherStacks = tx.worlds.some(({ engine }) =>
    Object.values(engine.stacks).some(
      ({ stackName, parentId, deletedAtMs }) =>
        parentId === undefined && deletedAtMs === null && !names.has(stackName),
    ),
  );
  const readsAccount = () =>
    targets.some(({ template }) => READS_ACCOUNT.test(JSON.stringify(template.body)));
  return !usesSavedInputs && !(hasOtherStacks && readsAccount());
}

/** Takes the first option that can be added to the command. `check` gets no such step. */
function settleAssumption(
  request: ResolvedDeploy,
  decisive: readonly DecisiveAssumption[],
): Step | undefined {
  if (request.command?.[0] === 'check') return undefined;
  const steps = decisive.flatMap(({ option }) => {
    if (option === '--run-functions') return RUN_FUNCTIONS;
    return option === '--from-aws' && canReadAws(request) ? READ_AWS : [];
  });
  return steps[0];
}

function canReadAws({ runtime, fromAws, base, account, scenario }: ResolvedDeploy): boolean {
  const isSimulated = runtime === 'auto' || runtime === 'simulation';
  return isSimulated && !fromAws && (base ?? account ?? scenario) === undefined;
}

/** A saved stack moves to Docker with its values and with the stacks that it needs. */
function suggestDocker(
  { request, cannotRunContainers, lacksImage }: StepContext,
  targets: readonly StackTarget[],
  done: readonly Report[],
): Step | undefined {
  const { command, scenario, fromAws, changeSet, resourcesToImport, importExistingResources } =
    request;
  const isCheck = command?.[0] === 'check';
  const hasScenario =
    scenario !== undefined ||
    (!request.ephemeral && done.some(({ settings }) => settings?.scenario));
  if (
    hasScenario ||
    (fromAws && !isCheck) ||
    cannotRunContainers ||
    command?.includes('--no-synth')
  )
    return undefined;
  if ((changeSet ?? resourcesToImport) !== undefined || importExistingResources) return undefined;
  const coverage = done.flatMap((outcome) => outcome.coverage ?? []);
  if (coverage.some(({ isRealTime }) => isRealTime)) return undefined;
  const images = coverage.flatMap(({ unknownImages }) => unknownImages);
  const isOwn =
    !isCheck &&
    (images.length > 0
      ? images.some((one) => one.hasDockerfile)
      : targets.some((one) => one.projectBuilds) &&
        done.some((one) => one.plan?.step === 'nothing'));
  const canRun = ({ image, source, hasDockerfile, isLinux }: UnknownImage): boolean =>
    isLinux &&
    (isOwn ||
      hasDockerfile ||
      source === 'build' ||
      source === 'public' ||
      Object.hasOwn(request.images, image));
  if (!images.every(canRun) || (!isOwn && (images.length === 0 || lacksImage))) return undefined;
  const readsSecrets = targets.some(({ template }) =>
    /ValueFrom|RuntimeEnvironmentSecrets|\{\{resolve:/i.test(template.text),
  );
  const invents =
    !request.invent && readsSecrets && coverage.some((one) => one.usesExternalResources);
  return {
    purpose: isOwn ? RUN_APPLICATION : 'run the containers (needs Docker)',
    options: ['--runtime', 'docker', ...(invents ? ['--invent'] : [])],
  };
}

function chooseStep({ request }: StepContext, done: readonly Report[]): Step | undefined {
  const coverage = done.flatMap((outcome) => outcome.coverage ?? []);
  const images = coverage.flatMap(({ unknownImages }) => unknownImages);
  const isCheck = request.command?.[0] === 'check';

  const isReal = coverage.some(({ isRealTime }) => isRealTime);
  if (isReal && !request.predict) return undefined;
  if (isCheck) return undefined;
  const inferred = suggestDockerfile(request, images);
  if (inferred !== undefined) return inferred;
  if (canReadAws(request) && coverage.some(({ usesExternalResources }) => usesExternalResources))
    return READ_AWS;
  if (!request.checkImages && images.some(({ source }) => source === 'public'))
    return { purpose: 'ask the registries whether the images exist', options: ['--check-images'] };
  return undefined;
}

/** Names a Dockerfile only if one image of the user's own lacks it. The purpose states the guess. */
function suggestDockerfile(
  { target, dockerfiles, builds }: ResolvedDeploy,
  images: readonly UnknownImage[],
): Step | undefined {
  const own = images.filter(({ source }) => source === 'private' || source === 'invented');
  const [image, ...others] = new Set(own.map((item) => item.image));
  if (image === undefined || others.length > 0 || (dockerfiles ?? builds) !== undefined)
    return undefined;
  const file = [join(dirname(target), 'Dockerfile'), 'Dockerfile'].find((path) => existsSync(path));
  if (file === undefined || maskNoEcho(image) !== image) return undefined;
  return {
    purpose: `infer how the image starts, if ${file} builds it`,
    options: ['--dockerfile', `${image}=${file}`],
  };
}

function canPrint(request: ResolvedDeploy, declared: readonly Declaration[]): boolean {
  const { command, target, base, baseParameters, parameterOverrides } = request;
  if (command === undefined || target === '-' || base === '-') return false;
  const isPublic = (key: string) => {
    const matches = declared.filter(([name]) => name === key.slice(key.lastIndexOf(':') + 1));
    return matches.length > 0 && matches.every(([, { noEcho }]) => !noEcho);
  };
  return (
    Object.keys({ ...parameterOverrides, ...baseParameters }).every(isPublic) &&
    !request.app?.includes('=') && // It may set an environment variable to a secret.
    !command.some((arg) => UNPRINTABLE.test(arg))
  );
}

/** Drops the options that the new ones replace, and keeps what follows `--` last. */
function formatCommand(
  argv: readonly string[],
  options: readonly string[],
  dropped: readonly string[] = [],
): string {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  const isUnsaved = options.includes('--ephemeral') || options.includes('--from-aws');
  const replaced = [
    ...dropped,
    ...(isUnsaved ? ['--state-dir'] : []),
    ...(options.includes('--runtime') ? ['--runtime'] : []),
  ];
  const kept = argv
    .slice(0, end)
    .filter(
      (arg, index) =>
        !replaced.some(
          (flag) => arg === flag || arg.startsWith(`${flag}=`) || argv[index - 1] === flag,
        ),
    )
    .filter((arg) => !(arg.startsWith('--no-') && options.includes(arg.replace('no-', ''))));
  const words = ['overcast-cfn', ...kept, ...options, ...argv.slice(end)];
  return formatCommandLine(words.map(quoteShellWord).join(' '));
}
