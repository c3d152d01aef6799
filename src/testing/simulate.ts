import { UserError } from '../base/common/index.ts';
import { deployInMemory } from '../features/index.ts';
import type { ResultDocument } from '../output/result/index.ts';
import { copyAsJson } from './arguments.ts';
import { addHints } from './errors.ts';
import { type ResolvedInput, resolveInput, type SimulateInput } from './input.ts';
import { parseOptions, type SimulateOptions } from './options.ts';
import type { ParameterValues } from './scenario.ts';

/** All capabilities are acknowledged, as with `cdk deploy`. */
const CAPABILITIES = ['CAPABILITY_NAMED_IAM', 'CAPABILITY_AUTO_EXPAND'];

/**
 * Simulates the deployment of a stack or app into a new account and returns the result document.
 * A `Stack` is deployed with the stacks that it depends on. Calls share no state.
 *
 * @example
 * expect(await simulate(stack)).toStabilize();
 *
 * @throws UserError if an argument is invalid. A failed deployment is a result.
 */
export async function simulate(
  input: SimulateInput,
  options: SimulateOptions = {},
): Promise<ResultDocument> {
  try {
    const { result } = await deployInMemory(createRequest(input, parseOptions(options)));
    if (result.stacks.length === 0) {
      throw new UserError('InvalidTarget', 'simulate(): input has no resources', {
        hint: 'Add the constructs to the stack before you call simulate().',
      });
    }
    // In Jest, cloned objects have another realm's prototypes, which `toStrictEqual` rejects.
    return JSON.parse(JSON.stringify(result));
  } catch (error) {
    throw addHints(error);
  }
}

function createRequest(input: unknown, options: SimulateOptions) {
  const { scenario, parameters = {}, base, baseParameters, ...others } = options;
  const head = resolveInput(input, 'input');
  return {
    ...(base !== undefined && describeBase(resolveInput(base, 'base'), head)),
    ...others,
    target: head.target,
    ...(head.templateBody && { templateBody: head.templateBody }),
    ...(head.stack && { stacks: [head.stack.artifactId] }),
    ...(scenario !== undefined && {
      scenario: typeof scenario === 'string' ? scenario : copyAsJson(scenario, 'scenario'),
    }),
    parameterOverrides: formatParameters(parameters),
    ...(baseParameters && { baseParameters: formatParameters(baseParameters) }),
    capabilities: CAPABILITIES,
  };
}

/** If one version is a stack of an app and the other a template object, both get the same name. */
function describeBase(base: ResolvedInput, head: ResolvedInput) {
  const [before, after] = [base.stack?.stackName, head.stack?.stackName];
  if (before !== undefined && after !== undefined && before !== after) {
    const message = `simulate(): stack ${after} cannot be an update of stack ${before}`;
    throw new UserError('InvalidOption', message, {
      hint: 'Create both versions with the same ID, each in its own App.',
    });
  }
  if (base.stage && head.stage && base.stage !== head.stage && base.target === head.target) {
    throw new UserError('InvalidOption', `simulate(): both apps write to ${head.target}`, {
      hint: 'Give each App its own outdir, or omit outdir and unset CDK_OUTDIR.',
    });
  }
  if (base.templateBody) return { base: after ?? 'base', baseTemplateBody: base.templateBody };
  return { base: base.target, ...(head.templateBody && before && { stackName: before }) };
}

function formatParameters(values: ParameterValues): { readonly [name: string]: string } {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
}
