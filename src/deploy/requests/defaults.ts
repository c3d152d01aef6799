import type { ContainerEntries, JsonObject } from '../../base/common/index.ts';
import type { AgreementCheck } from '../../input/discovery/index.ts';
import type { ReplayedCall, StartedImages } from '../../runtime/world/index.ts';
import type {
  DeleteRequest,
  DeployRequest,
  DiffRequest,
  ExecuteRequest,
  RollbackRequest,
  ValidateRequest,
} from './operations.ts';
import type { DoctorRequest } from './queries.ts';

const COMMON = { stateDir: '.overcast-cfn', lockTimeoutMs: 60_000 };

const TARGET = { ...COMMON, stacks: [], parameterOverrides: {}, capabilities: [], invent: false };

export const DEFAULTS = {
  common: COMMON,
  deploy: {
    ...TARGET,
    disableRollback: false,
    importExistingResources: false,
    runtime: 'auto',
    images: {},
    follow: false,
    runFunctions: false,
    checkImages: false,
    predict: true,
    watchMs: 40_000,
    remove: false,
    execute: true,
  },
  delete: { ...COMMON, retainResources: [], predict: true },
  execute: { ...COMMON, predict: true, watchMs: 40_000 },
  rollback: { ...COMMON, resourcesToSkip: [], predict: true },
  doctor: { ...COMMON, clean: false },
  serve: { ...COMMON, port: 4566, runtime: 'simulation', speed: 60 },
  validate: TARGET,
  diff: { ...TARGET, importExistingResources: false },
} as const;

/** The path of a scenario file, or the content of one as an object. */
export type ScenarioInput = string | JsonObject;

/** The internal form of a request: the workspace holds the state, and inputs may be objects. */
export type WorkspaceRequest<Request> = Omit<Request, 'scenario' | 'stateDir'> & {
  /** The template as an object or as text. `target` then only names it and is not read. */
  readonly templateBody?: JsonObject | string;
  /** The same for `base`. */
  readonly baseTemplateBody?: JsonObject | string;
  readonly scenario?: ScenarioInput;
};

/** A request with its defaults applied. */
export type WithDefaults<Request, Defaults> = WorkspaceRequest<Request> & {
  readonly [Key in keyof Defaults & keyof Request]-?: NonNullable<Request[Key]>;
};
export type ResolvedDeploy = WithDefaults<DeployRequest, typeof DEFAULTS.deploy> & {
  /** The caller deploys the stacks behind a failed one separately, so no note calls them skipped. */
  readonly retriesSkipped?: true;
  /** The caller has further stacks for the scenario, and reports its unused entries. */
  readonly sharesScenario?: true;
  /** No note names the runtime. */
  readonly omitsSteps?: true;
  /** Adds notes on what would stop a later update or deletion. */
  readonly notesLaterOperations?: true;
  /** Sets `affects` on each error and warning, and offers no `--base`. */
  readonly isForExplain?: true;
  /** Set if `deploy` runs the stacks in Docker with the builds and test values of their project. */
  readonly usesProject?: true;
  /** What the configuration gives containers. Set, even if empty, for a command that reads one. */
  readonly localContainers?: ContainerEntries;
  /** @internal The AWS calls that the containers of each version made when they started. */
  readonly observedCalls?: { readonly [version in 'base' | 'head']: readonly ReplayedCall[] };
  /** Set for a trial, whose findings need no fixes. */
  readonly skipsFixes?: true;
  /** Set if the caller suppresses the findings that it keeps. */
  readonly skipsSuppression?: true;
  /** Set for the base of an update, which is either taken as `deployed` or `examined` for findings. */
  readonly baseRole?: 'deployed' | 'examined';
  /** Called if a plan cannot keep a placeholder of the deployed stack. */
  readonly onChangedValue?: () => void;
  /**
   * How the new version's images behaved in containers, which outranks what their files suggest.
   *
   * @internal
   */
  readonly startedImages?: StartedImages;
  /** Set if the caller runs the containers. Without `startedImages`, they are assumed to work. */
  readonly precedesStarts?: true;
  /** Set to compare the containers of an update with their source. */
  readonly agreements?: AgreementCheck;
};
export type ResolvedExecute = WithDefaults<ExecuteRequest, typeof DEFAULTS.execute>;
export type ResolvedDelete = WithDefaults<DeleteRequest, typeof DEFAULTS.delete>;
export type ResolvedRollback = WithDefaults<RollbackRequest, typeof DEFAULTS.rollback>;
export type ResolvedValidate = WithDefaults<ValidateRequest, typeof DEFAULTS.validate>;
export type ResolvedDiff = WithDefaults<DiffRequest, typeof DEFAULTS.diff>;
export type ResolvedDoctor = WithDefaults<DoctorRequest, typeof DEFAULTS.doctor>;
