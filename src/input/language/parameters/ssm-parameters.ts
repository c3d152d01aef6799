import { appendChoices, MASK } from '../../../base/common/index.ts';
import { toTemplateError } from '../errors.ts';
import {
  assumeSsmValue,
  createSsmPlaceholder,
  type ParameterContext,
} from '../placeholders/generate.ts';
import { assumeSsmParameter, isPublicParameter } from './assumed-ssm.ts';
import type { ParameterDeclaration } from './declarations.ts';

/** The default qualifier of `cdk bootstrap`. */
const DEFAULT_QUALIFIER = 'hnb659fds';

/** Accepts `name` or `name:version`. Lists are comma-separated (CloudFormation rules P13, P14). */
export function resolveSsmParameter(
  name: string,
  declaration: ParameterDeclaration,
  sources: ParameterContext,
): string {
  const { template, inputs, lookups } = sources;
  const found = name === '' ? undefined : lookups.ssmParameter(name);
  const displayName = declaration.noEcho ? MASK : name;
  if (found === 'assumed' && !inputs.invent) return assumeSsmValue(name, declaration, sources);
  // A placeholder stands in for the value, but the parameter must still exist.
  if (
    found === 'assumed' &&
    !isPublicParameter(name) &&
    !isInventedName(name, declaration, sources)
  )
    assumeSsmParameter(
      sources.report,
      name,
      `SSM parameter ${displayName} exists and has a valid value`,
    );
  if (found === undefined || typeof found === 'string') {
    const isMissing = found === undefined && lookups.isParameterMissing?.(name) === true;
    if (inputs.invent && !isMissing) return createSsmPlaceholder(name, declaration, sources);
    const isListable = name !== '' && !name.startsWith('/cdk-bootstrap/');
    const known = (isListable && lookups.listSsmParameters?.()) || [];
    const hint =
      found === 'later'
        ? CREATED_LATER_HINT
        : appendChoices(
            formatMissingHint(name, displayName, isMissing),
            'Known parameters',
            displayName,
            known,
          );
    throw toTemplateError(
      template,
      formatMissingMessage(displayName, declaration),
      declaration.at,
      hint,
    );
  }
  if (found.type === 'SecureString') {
    const message = `Parameters [${displayName}] referenced by template have types not supported by CloudFormation.`;
    const hint = 'Use a dynamic reference instead: {{resolve:ssm-secure:name:version}}.';
    throw toTemplateError(template, message, declaration.at, hint);
  }
  if (found.type !== 'Any' && (found.type === 'StringList') !== declaration.kind.list) {
    const message = `Types for SSM parameters [${displayName}] defined in CFN template and SSM are incompatible`;
    const hint = `The SSM parameter is a ${found.type}, but the template expects ${declaration.type}. Change one of the types.`;
    throw toTemplateError(template, message, declaration.at, hint);
  }
  if (found.origin !== undefined) {
    const hidden = { name: MASK, ...(found.origin.value !== undefined && { value: MASK }) };
    const origin = declaration.noEcho ? { ...found.origin, ...hidden } : found.origin;
    sources.report.ssmOrigins.set(declaration.name, origin);
  }
  return found.value;
}

function isInventedName(
  name: string,
  declaration: ParameterDeclaration,
  { inputs: { invented = [] }, report: { inventions } }: ParameterContext,
): boolean {
  return (
    invented.includes(name) ||
    inventions.some((one) => one.kind === 'parameter' && one.name === declaration.name)
  );
}

/** AWS was observed to use two messages, depending on whether the parameter has a default. */
function formatMissingMessage(
  displayName: string,
  { name, defaultValue }: ParameterDeclaration,
): string {
  return (defaultValue ?? '') === ''
    ? `Parameter ${name} should either have input value or default value`
    : `Unable to fetch parameters [${displayName}] from parameter store for this account.`;
}

const CREATED_LATER_HINT =
  'The SSM parameter is read before it is created. Deploy the stack that creates it first (addDependency in the CDK), or reference the resource directly.';

/** Returns the command that creates a parameter, if it is the version of a CDK bootstrap stack. */
export function findBootstrapCommand(name: string): string | undefined {
  const qualifier = /^\/cdk-bootstrap\/([\w-]+)\/version$/.exec(name)?.[1];
  if (qualifier === undefined) return undefined;
  return `cdk bootstrap${qualifier === DEFAULT_QUALIFIER ? '' : ` --qualifier ${qualifier}`}`;
}

function formatMissingHint(name: string, displayName: string, isMissing: boolean): string {
  if (name === '') return 'Provide the name of an SSM parameter.';
  const command = findBootstrapCommand(name);
  if (command !== undefined)
    return `The account is not bootstrapped in this region. Run \`${command}\` first.`;
  if (isMissing)
    return `The account has no SSM parameter ${displayName} in this Region. Correct the name, or create the parameter first.`;
  return `SSM parameter ${displayName} does not exist in the account. Define it in the scenario, or use --invent to generate a placeholder.`;
}
