import type { ContainerEntries, JsonObject, LocalSettings } from '../../base/common/index.ts';
import type { AgreementCheck } from '../../input/discovery/index.ts';
import type {
  DeleteRequest,
  DeployRequest,
  DiffRequest,
  ExecuteRequest,
  RollbackRequest,
  ValidateRequest,
} from './operations.ts';
import type { Purpose } from './purpose.ts';
import type { DoctorRequest } from './queries.ts';
import type { SetupProject } from './setup-project.ts';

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
  /** @internal */
  readonly purpose?: Purpose;
  /** Set if `deploy` runs the stacks in Docker with the builds and test values of their project. */
  readonly usesProject?: true;
  /** What the configuration gives containers. Set, even if empty, for a command that reads one. */
  readonly localContainers?: ContainerEntries;
  readonly localSettings?: LocalSettings | undefined;
  /** Set if `check` or `run` starts the containers of a project. */
  readonly openSetup?: (() => SetupProject) | undefined;
  /** Set to compare the containers of an update with their source. */
  readonly agreements?: AgreementCheck;
};
export type ResolvedExecute = WithDefaults<ExecuteRequest, typeof DEFAULTS.execute>;
export type ResolvedDelete = WithDefaults<DeleteRequest, typeof DEFAULTS.delete>;
export type ResolvedRollback = WithDefaults<RollbackRequest, typeof DEFAULTS.rollback>;
export type ResolvedValidate = WithDefaults<ValidateRequest, typeof DEFAULTS.validate>;
export type ResolvedDiff = WithDefaults<DiffRequest, typeof DEFAULTS.diff>;
export type ResolvedDoctor = WithDefaults<DoctorRequest, typeof DEFAULTS.doctor>;
