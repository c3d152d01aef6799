/** Where an input value comes from. */
export interface Origin {
  /** Set for a Dockerfile that no file ties to the image, if nothing else can produce that image. */
  readonly inferred?: true;
  /**
   * - `given`: an option, a file or a setting that the user named, or a deployed stack.
   * - `default`: the template's default.
   * - `discovered`: a file of the project that `check` found.
   * - `invented`: a generated placeholder.
   * - `assumed`: a lookup's dummy value, or something that `check` had to guess.
   */
  readonly kind: 'given' | 'default' | 'discovered' | 'invented' | 'assumed';
  readonly input:
    | 'parameter'
    | 'export'
    | 'output'
    | 'attribute'
    | 'ssm'
    | 'image'
    | 'token'
    | 'lookup'
    | 'link'
    | 'dockerfile'
    | 'variable'
    | 'context'
    | 'file';
  /** Names the input. A `link` is named after the other stack, a `dockerfile` after its container. */
  readonly name: string;
  /** The file or stack that supplied the value. */
  readonly source?: string;
  /** Set only for a value that the user did not supply. */
  readonly value?: string;
  /** The stack that has the input, if it is not the stack of the finding. */
  readonly stackName?: string;
}

const VALUE_SHOWN_MAX = 100;

/** Origins by the key of their input. */
export type Origins = { readonly [key: string]: Origin };

/** A value that a CDK app received in place of the real one. */
export interface StandIn {
  readonly origin: Origin;
  /** Absent for a file. */
  readonly text?: string;
  /** Whether the text cannot occur by chance, and does not select among the app's settings. */
  readonly isDistinct: boolean;
}

/** Identifies an input within its stack, such as `parameter Size`. */
export function toInputKey({ input, name }: Pick<Origin, 'input' | 'name'>): string {
  return `${input} ${name}`;
}

export function indexOrigins(origins: readonly Origin[]): Origins {
  return Object.fromEntries(origins.map((origin) => [toInputKey(origin), origin]));
}

/** Whether the real value can be a different one. */
export function isGuess(origin: Origin | undefined): boolean {
  return origin?.kind === 'invented' || origin?.kind === 'assumed';
}

/** Whether the input is one of a CDK app, which all its stacks share. */
export function isAppInput(origin: Origin | undefined): boolean {
  return origin?.input === 'variable' || origin?.input === 'context' || origin?.input === 'file';
}

/** Returns a noun phrase, such as `invented parameter Size = 80`. */
export function describeOrigin({ kind, input, name, source, value, stackName }: Origin): string {
  const subject = {
    ssm: `SSM parameter ${name}`,
    lookup: `context lookup (${name})`,
    link: `link to stack ${name}`,
    dockerfile: `Dockerfile of ${name}`,
  }[input as string];
  return [
    kind === 'default' ? 'default of' : kind,
    subject ?? `${input} ${name}`,
    value !== undefined && `= ${formatValue(value)}`,
    source !== undefined && `from ${source}`,
    stackName !== undefined && `in stack ${stackName}`,
  ]
    .filter(Boolean)
    .join(' ');
}

function formatValue(value: string): string {
  if (value === '') return '""';
  return value.length > VALUE_SHOWN_MAX ? `${value.slice(0, VALUE_SHOWN_MAX)}…` : value;
}
