// What a repository deploys, as plain data. Discovery and `overcast-cfn.yml` both produce a
// `Project`, and `check` runs it. Paths are relative to the project's directory and use `/`.

import type {
  ContainerEntries,
  LocalSettings,
  Origin,
  ProjectChoice,
  SourceSpan,
} from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';

export type NamedValues = { readonly [name: string]: string };

export interface Project {
  /** Relative to the working directory, or absolute. */
  readonly directory: string;
  readonly apps: readonly ProjectApp[];
  /** A stack follows those that it depends on. */
  readonly stacks: readonly ProjectStack[];
  /** The stacks that nothing deploys, after those that they need. They cannot fail the project. */
  readonly unused?: readonly ProjectStack[];
  readonly images: readonly ProjectImage[];
  readonly containers?: ContainerEntries;
  /** Where the configuration has each key of `containers`. */
  readonly containerSpans?: { readonly [key: string]: SourceSpan };
  /** What the configuration gives containers beside their entries. */
  readonly local?: {
    readonly settings: LocalSettings;
    /** Like those of the project, with the stacks that only these settings need. */
    readonly stacks: readonly ProjectStack[];
    /** For each need of the settings, the names of the stacks whose templates have its resource. */
    readonly providers: readonly (readonly string[])[];
  };
  /** If set, no others are searched for. */
  readonly taskDefinitions?: readonly ProjectTaskDefinition[];
  readonly scenario?: string;
  readonly roleArn?: string;
  readonly account?: string;
  readonly region?: string;
  /** The codes of warnings to suppress. */
  readonly ignore: readonly string[];
  /** Reasons by subject of the checklist. */
  readonly waivers?: { readonly [subject: string]: string };
  readonly choices: readonly ProjectChoice[];
  /** The templates before they were linked, for a configuration that changes their links. */
  readonly candidates?: readonly ParsedStack[];
  /** What `stacks` were linked from, and the choices of that step, for linking them with a base. */
  readonly linking?: {
    readonly inputs: readonly ParsedStack[];
    readonly choices: readonly ProjectChoice[];
  };
  /** The templates that nothing deploys, and that share a name with a deployed one. */
  readonly copies?: readonly string[];
  /** The export names of all templates, as far as they are known before a deployment. */
  readonly exports?: readonly ProjectExport[];
  /** With a base, the deployed stacks that are not among `stacks` and keep their imports. */
  readonly otherImporters?: readonly OtherImporter[];
  /** All environments. Empty if the project has one unnamed deployment. */
  readonly deployments: readonly ProjectDeployment[];
  /** The environment that the stacks are for, also by default. Undefined if they are for no single one. */
  readonly environment?: string | undefined;
  /** If there are no stacks, a file with a service from which another tool generates a template. */
  readonly templateSource?: string;
  /** Set if the project has other stacks or apps than a named template needs. */
  readonly isPartial?: true;
  /** Set if only the apps give `environment` its name. */
  readonly isStage?: true;
  /** The input of the user that limits a check to one stage, such as `-c env`. */
  readonly selectedBy?: string | undefined;
}

/** An environment that the project deploys. */
export interface ProjectDeployment {
  readonly environment: string;
  readonly statedIn: { readonly file: string; readonly line?: number };
}

export interface OtherImporter {
  readonly stack: ProjectStack;
  /** The exports that it imports. */
  readonly names: readonly string[];
}

export interface ProjectExport {
  readonly name: string;
  readonly template: string;
}

/** A file that a reader had to skip, in whole or in part. */
export interface UnreadFile {
  readonly path: string;
  /** A short phrase that never quotes the content. */
  readonly reason: string;
  /** Set if the file is malformed, so that the tool for which it is written rejects it too. */
  readonly errorAt?: Pick<SourceSpan, 'line' | 'column'>;
}

/** A CDK app, or only its assembly. */
export interface ProjectApp {
  /** Where the app runs, or the directory of the assembly if `isAssembly` is set. */
  readonly directory: string;
  readonly isAssembly?: true;
  /** The script or command of `--app`, unless this is the app of `cdk.json`. */
  readonly entry?: string;
  readonly selector?: StageSelector | undefined;
  /** The value that the app's source uses wherever the selector is unset. */
  readonly selectorDefault?: string;
  /** Starts with the one that is closest to production. */
  readonly stages?: readonly AppStage[];
  readonly defaultStage?: string | undefined;
  /** The stage to check. */
  readonly stage?: AppStage | undefined;
  readonly account?: string;
  readonly region?: string;
  /** Set if the account and the Region come from cached lookups, and the user did not select them. */
  readonly isPlaceChosen?: true;
  /** A settings file of the app that cannot be read. */
  readonly unread?: UnreadFile;
  readonly context?: NamedValues;
  /** Defaults for the app's environment variables. */
  readonly variables?: NamedValues;
  /** The distinct ways in which the project's `cdk` commands run the app, the preferred one first. */
  readonly commands?: readonly AppCommand[];
  /** The environment variables whose values a workflow supplies at deployment. */
  readonly suppliedVariables?: readonly string[];
  /** Selects stacks as `deploy` does. By default, all are checked. */
  readonly stacks?: readonly string[];
  readonly parameters?: NamedValues;
}

/** The input whose value selects the stage of an app. */
export interface StageSelector {
  readonly kind: 'context' | 'variable';
  readonly name: string;
}

export interface AppStage {
  readonly name: string;
  /** The value of the selector. */
  readonly value?: string;
  /** Absent if only the app's source or the user names the stage. */
  readonly file?: string | undefined;
  readonly isRequested?: true;
  readonly commands: readonly AppCommand[];
}

/** What a `cdk` command of the project passes to an app, as far as the values are known. */
export interface AppCommand {
  readonly file: string;
  /** Whether it is `cdk deploy`. */
  readonly deploys: boolean;
  /** The value of `--app`, unless it is that of `cdk.json`. */
  readonly app?: string;
  readonly context: NamedValues;
  readonly variables: NamedValues;
  /** The parts of its values that come from a sourced file. */
  readonly sourced?: readonly string[];
  /** The context keys and variables whose values are only known at deployment. */
  readonly computed: readonly string[];
}

/** A stack from a CloudFormation or SAM template. */
export interface ProjectStack {
  /** Unique in the project. */
  readonly name: string;
  /** Set if no file states the name, which is then only a label of the template. */
  readonly isNameGuessed?: true;
  readonly template: string;
  readonly parametersFile?: string;
  /** The chosen source of its parameters, if that cannot be read. */
  readonly unread?: UnreadFile;
  /** The parameters whose unknown values, which a command passes, switch a service on. */
  readonly enabling?: readonly string[];
  /** The parameters that its deploy command certainly leaves as they are. */
  readonly keptParameters?: readonly string[];
  /** @internal The variables from which its command computes the unknown value of a parameter. */
  readonly parameterVariables?: { readonly [parameter: string]: string };
  /** In a base, the name under which the change deploys the template. This stack then stays beside it. */
  readonly renamedTo?: string;
  /** Set if only a guessed link or an attachment brings it in. */
  readonly isOptional?: true;
  /** Set if no service needs its values, but it adds to what one uses, or such a stack needs it. */
  readonly isAttached?: true;
  /**
   * Set if some stacks have the environment only from others: whether its own files have it, or
   * else whether its template allows the name.
   */
  readonly environmentIs?: 'own' | 'borrowed' | 'rejected';
  /** These override the file. */
  readonly parameters?: NamedValues;
  /** The parameters and links that discovery found or guessed. */
  readonly origins?: readonly Origin[];
  /** Parameters that take an output of another stack. */
  readonly parameterSources?: { readonly [parameter: string]: ParameterSource };
  /** The names of the stacks that must be deployed first, in the same account. */
  readonly dependsOn?: readonly string[];
  /** @internal Those of `dependsOn` that only the base needs. */
  readonly formerDependencies?: readonly string[];
  /**
   * Separates linked stacks that cannot exist together. Each group has an account of its own, with
   * its stacks and all that they depend on. A stack is reported only from its own group.
   */
  readonly group?: string;
  /** The linked stacks of other groups that state the same name, port or priority. */
  readonly rivals?: readonly string[];
  readonly account?: string;
  readonly region?: string;
}

export interface StackOutputName {
  readonly stack: string;
  readonly output: string;
}

export interface ParameterSource extends StackOutputName {
  /** Further outputs of the stack, which form a list with the first. */
  readonly more?: readonly string[];
  /** Set if only the names suggest the link. */
  readonly isGuess?: true;
}

/** What the commands of a project say about a stack, apart from its name and its values. */
export interface StackDeployment {
  readonly file: string;
  /** Identifies the script, target or job. */
  readonly entry: string;
  /** The index of its first command among all deploy commands. */
  readonly position: number;
  readonly outputs: { readonly [parameter: string]: PassedOutputs };
  /** The other parameters that get an unknown value. */
  readonly computed: readonly string[];
  /** Those of them that switch a service on. */
  readonly enabling: readonly string[];
  /** Whether it passes parameters whose names cannot be read. */
  readonly hasUnreadValues: boolean;
  /** Set if a part of the file was not understood, so that all it says is a guess. */
  readonly isPartlyRead?: true;
  /** The variables from which the command computes each such value. */
  readonly variables?: { readonly [parameter: string]: string };
  /** The parameters that certainly keep their values in an update. */
  readonly kept: readonly string[];
}

export interface PassedOutputs {
  /** Set if the same script deploys the template under another name too. */
  readonly hasSibling?: true;
  readonly template: string;
  readonly stackName: string | undefined;
  /** Several outputs form a list. */
  readonly outputs: readonly string[];
}

/** How an image of the project is built. */
export interface ProjectImage {
  /** An image or a container name, as in `--dockerfile`. */
  readonly image: string;
  /** Limits the entry to one stack. */
  readonly stack?: string;
  readonly dockerfile: string;
  /** The build context. By default, the directory of the Dockerfile. */
  readonly context?: string;
  readonly target?: string;
  readonly buildArgs?: NamedValues;
  /** The files that describe the build. */
  readonly valuesFrom?: readonly string[];
  /** Further build arguments, whose values are unknown. */
  readonly unknownArgs?: readonly string[];
  /** Set by discovery: whether the project's files establish that this build produces the image. */
  readonly match?: 'stated' | 'guessed';
  /** Set if no file states the match, but nothing else can produce the image. */
  readonly isInferred?: true;
  /** Set by discovery if `image` would select another image in another stack. */
  readonly needsStack?: true;
}

/** A configured task definition file, which a pipeline deploys to a service. */
export interface ProjectTaskDefinition {
  readonly file: string;
  /** A service name, or the end of `<stack>/<nested stack>/<logical ID>`. */
  readonly service: string;
  /** Where the configuration names the service. */
  readonly span: SourceSpan;
}

export type { ProjectChoice };

/** The files of a project that Git does not ignore. */
export interface ProjectFiles {
  readonly directory: string;
  /** The template that the user named. It is checked, whatever it contains and wherever it is. */
  readonly named?: readonly string[] | undefined;
  /** Set for the copy of an earlier revision. */
  readonly isEarlier?: true;
  /** Sorted. */
  readonly paths: readonly string[];
  /** Returns the decoded text, or undefined if the file is missing, too large or unreadable. */
  read(path: string): string | undefined;
  /** Makes the directory of an installed package available, in a revision that has none. */
  providePackage?(folder: string): void;
  /** What the readers have skipped so far, by path. Add to it with `markUnread`. */
  readonly unread: Map<string, UnreadFile>;
}

/** A stack whose template could be parsed. */
export interface ParsedStack {
  readonly stack: ProjectStack;
  readonly template: Template;
  /** All known parameter values, including those of the file. */
  readonly parameters: NamedValues;
  /** Whether it, or a stack nested in it, has a container service. */
  readonly hasService: boolean;
  /** Whether the name was only derived from the path, so that another name is as likely. */
  readonly isNameDerived: boolean;
  /** Whether linking may replace the name that a command states. A link to it is then a guess. */
  readonly isRenamed?: boolean;
  /** The name that it would have without a deploy command. A configuration can use either. */
  readonly alias?: string | undefined;
  /** The sources of its values, as in `valuesFrom`. */
  readonly sources?: readonly string[];
  readonly deployment?: StackDeployment | undefined;
  /** Whether it is checked even if no service needs it. */
  readonly isDeployed?: boolean;
  /** The names of the stacks that it depends on in the base. */
  readonly earlierProviders?: readonly string[];
  /** Whether it has a service that nothing deploys. `hasService` is then false. */
  readonly isUnused?: boolean;
  /** Whether its path, or each of its commands and parameter files, names another environment. */
  readonly isElsewhere?: boolean;
  /** Whether a parameter without a value may take an output of the same name. */
  readonly guessesOutputs?: boolean;
}
