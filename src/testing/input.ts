import { fileURLToPath } from 'node:url';
import { type JsonObject, UserError } from '../base/common/index.ts';
import { copyAsJson, describeType, hasMembers, isPlainObject, type Members } from './arguments.ts';

/** A CDK `App` or `Stage`. */
interface CdkStage {
  synth(): { readonly directory: string };
}

/** A CDK `Stack`. */
interface CdkStack {
  readonly artifactId: string;
  readonly stackName: string;
  readonly node: { readonly scopes: readonly object[] };
}

/** A `Template` of `aws-cdk-lib/assertions`. */
interface CdkTemplate {
  toJSON(): object;
}

/**
 * A CDK `App`, `Stage`, `Stack` or `Template`, a template as an object, or the path of a template
 * file or cloud assembly.
 */
export type SimulateInput =
  | CdkStage
  | CdkStack
  | CdkTemplate
  | { readonly Resources: object }
  | { readonly [section: string]: unknown }
  | string;

/** An input in the terms of a deploy request. */
export interface ResolvedInput {
  readonly target: string;
  readonly templateBody?: JsonObject;
  /** The stack to select from `target`. */
  readonly stack?: CdkStack;
  /** The app or stage that was synthesized into `target`. */
  readonly stage?: object;
}

// The CDK marks its classes with these symbols, so that its own copies recognize each other.
const STAGE = Symbol.for('@aws-cdk/core.Stage');
const STACK = Symbol.for('@aws-cdk/core.Stack');

const INPUT_HINT =
  'Pass a CDK App, Stage, Stack or Template, an object with Resources, or the path of a template or cloud assembly.';

/**
 * Synthesizes a construct into the output directory of its app, as `Template.fromStack` does.
 *
 * @param name - the name of the argument, for messages
 */
export function resolveInput(input: unknown, name: string): ResolvedInput {
  const reject = (problem: string, hint = INPUT_HINT) =>
    new UserError('InvalidTarget', `simulate(): ${name} ${problem}`, { hint });
  if (typeof input === 'string' && input !== '') {
    if (!/\n|^\s*\{/.test(input)) return { target: input };
    throw reject('is the text of a template', 'Pass its path, or parse it and pass the object.');
  }
  if (!hasMembers(input)) throw reject(`is ${describeType(input)}`);
  if (input['protocol'] === 'file:') return { target: fileURLToPath(String(input['href'])) };
  if (isStage(input)) return synthesize(input);
  if (isStack(input)) {
    const stage = input.node.scopes.findLast(isStage);
    if (input['nested'] === true) throw reject('is a nested stack', 'Pass its top-level stack.');
    if (stage === undefined) throw reject('is a stack outside an app', 'Create it in an App.');
    return { ...synthesize(stage), stack: input };
  }
  if (hasMembers(input['node'])) {
    throw reject('is a construct, but not a stack', 'Pass Stack.of(construct).');
  }
  if (typeof input['then'] === 'function') throw reject('is a promise', 'Await it first.');
  const isTemplate = typeof input['toJSON'] === 'function';
  const templateBody = isTemplate || isPlainObject(input) ? copyAsJson(input, name) : undefined;
  if (!hasMembers(templateBody)) throw reject(`is ${describeType(input)}`);
  if (!Object.hasOwn(templateBody, 'Resources')) throw reject('has no Resources');
  return { target: 'template', templateBody };
}

function synthesize(stage: CdkStage): ResolvedInput {
  return { target: stage.synth().directory, stage };
}

function isStage(value: object): value is CdkStage {
  return STAGE in value;
}

function isStack(value: Members): value is Members & CdkStack {
  return STACK in value;
}
