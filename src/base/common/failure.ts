import type { Path } from './json.ts';

/** Machine-readable cause of a failure. It is stored with recorded events. */
export interface FailureDetail {
  /** Stable identifier in kebab case, such as `name-conflict`. */
  readonly kind: string;
  /** Property to change, relative to the `Properties` of the failed resource. */
  readonly path?: Path;
  /** For a failure of the stack itself: what to change, from the template root. */
  readonly templatePath?: Path;
  /** What is wrong, for a title, if AWS's message does not say it clearly. */
  readonly summary?: string;
  /** Names and numbers that appear in the message. */
  readonly values?: { readonly [name: string]: string };
  readonly hint?: string;
  /** The name that the hint asks about. */
  readonly meant?: string | undefined;
  /** What causes the failure, if the message omits it: physical IDs, an attribute or a port. */
  readonly blockers?: readonly string[];
  /** The resource that holds a unique value until the update has replaced or removed it. */
  readonly outgoing?: string;
  /** AWS rejects the request for a new resource, but keeps running those that exist. */
  readonly isCreationOnly?: true;
}

/** An AWS error message and its cause. */
export interface DetailedFailure {
  readonly message: string;
  readonly detail: FailureDetail;
}

/** Recognizes a failure in external text: AWS output, or a record from an earlier release. */
export interface FailureParser {
  readonly kind: string;
  /** The message, with `{name}` for each value. */
  readonly template: string;
  readonly variants?: RegExp | undefined;
  parse(text: string): FailureDetail | undefined;
}

/** One kind of failure. Its formatter and parser derive from the same message template. */
export interface FailureFormat<Name extends string> extends FailureParser {
  create(
    ...values: [Name] extends [never] ? [] : [Readonly<Record<Name, string | number>>]
  ): DetailedFailure;
}

type Placeholders<Template> = Template extends `${string}{${infer Name}}${infer Rest}`
  ? Name | Placeholders<Rest>
  : never;

interface FailureOptions extends Pick<FailureDetail, 'path' | 'hint' | 'summary'> {
  /** Other wordings that AWS uses for this failure. Named groups become values. */
  readonly variants?: RegExp;
}

const PLACEHOLDER = /\{(\w+)\}/g;

/** Defines a kind of failure by its AWS message, in which `{name}` stands for a value. */
export function defineFailure<Template extends string>(
  kind: string,
  template: Template,
  { variants, ...advice }: FailureOptions = {},
): FailureFormat<Placeholders<Template>> {
  const toDetail = (values: FailureDetail['values'] = {}): FailureDetail => ({
    kind,
    ...advice,
    ...(Object.keys(values).length > 0 && { values: { ...values } }),
  });
  return {
    kind,
    template,
    variants,
    create(...args) {
      const given: Readonly<Record<string, string | number>> = args[0] ?? {};
      const values: Record<string, string> = {};
      const message = template.replace(PLACEHOLDER, (_, name: string) => {
        values[name] = String(given[name]);
        return values[name];
      });
      return { message, detail: toDetail(values) };
    },
    parse(text) {
      const values = matchTemplate(template, text);
      if (values !== undefined) return toDetail(values);
      const match = variants?.exec(text);
      return match ? toDetail(match.groups) : undefined;
    },
  };
}

/** Finds the template's literal parts in order, without backtracking, and returns the values between them. */
function matchTemplate(template: string, text: string): Record<string, string> | undefined {
  // Most templates do not match, and splitting costs more than searching.
  const brace = template.indexOf('{');
  if (!text.includes(brace < 0 ? template : template.slice(0, brace))) return undefined;
  const [prefix = '', ...parts] = template.split(PLACEHOLDER);
  if (!text.includes(prefix)) return undefined;
  let start = text.indexOf(prefix) + prefix.length;
  const values: Record<string, string> = {};
  for (let index = 0; index < parts.length; index += 2) {
    const [name = '', literal = ''] = parts.slice(index);
    const end = index + 2 < parts.length ? text.indexOf(literal, start) : text.lastIndexOf(literal);
    if (end < start) return undefined;
    values[name] = text.slice(start, end);
    start = end + literal.length;
  }
  return values;
}

/** Names what causes a failure. The message stays as AWS words it. */
export function withBlockers<Failure extends { readonly detail?: FailureDetail | undefined }>(
  failure: Failure,
  blockers: readonly string[],
): Failure {
  const { detail } = failure;
  return detail === undefined ? failure : { ...failure, detail: { ...detail, blockers } };
}

/** Adds what only the producer of a failure knows, such as its location or the valid choices. */
export function withDetail(
  { message, detail }: DetailedFailure,
  added: Omit<FailureDetail, 'kind'>,
): DetailedFailure {
  return { message, detail: { ...detail, ...added } };
}
