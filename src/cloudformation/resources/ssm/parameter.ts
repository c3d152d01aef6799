import { toKnownString } from '../../../aws/resources/index.ts';
import { recordReplacedValue, STANDARD_MAX_LENGTH } from '../../../aws/ssm/index.ts';
import { assertDefined, type JsonObject } from '../../../base/common/index.ts';
import type {
  ProviderDecorator,
  ResourceDefinition,
  RuleViolation,
  UpdateRule,
} from '../definition.ts';
import { readString, rejectIf } from '../generic/rules.ts';

const ADVANCED_MAX_LENGTH = 8192;
const MAX_LEVELS = 15;
const SEE_TIERS =
  'For more information, see https://docs.aws.amazon.com/systems-manager/latest/userguide/parameter-store-advanced-parameters.html';
const USE_ADVANCED = 'Use Tier: Advanced, which incurs charges, or Intelligent-Tiering.';
const TOO_LONG = `Standard tier parameters support a maximum parameter value of ${STANDARD_MAX_LENGTH} characters. To create a larger parameter value, upgrade the parameter to use the advanced-parameter tier. ${SEE_TIERS}`;
const INVALID_FORMAT =
  'Parameter name: can\'t be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_';

/** Source: Systems Manager API, PutParameter: Name, Value, Tier; messages observed on AWS. */
function validateParameter({ Name, Value, Tier, Policies }: JsonObject): readonly RuleViolation[] {
  const isStandard = (Tier ?? 'Standard') === 'Standard';
  const { length } = toKnownString(Value) ?? '';
  const name = toKnownString(Name) ?? '';
  const policies = toKnownString(Policies) ?? '';
  const [message, hint] = findNameError(name) ?? [];
  return [
    ...rejectIf(message !== undefined, message ?? '', ['Name'], hint ?? ''),
    ...rejectIf(
      Value === '',
      "1 validation error detected: Value '' at 'value' failed to satisfy constraint: Member must have length greater than or equal to 1",
      ['Value'],
      'A parameter cannot be empty. Use a value such as "none".',
    ),
    ...rejectIf(isStandard && length > STANDARD_MAX_LENGTH, TOO_LONG, ['Tier'], USE_ADVANCED),
    ...rejectIf(
      length > ADVANCED_MAX_LENGTH,
      `The specified parameter value is too large. Advanced-tier parameters support a maximum parameter value of ${ADVANCED_MAX_LENGTH} characters.`,
      ['Value'],
      'Split the value into several parameters, or store it in Amazon S3.',
    ),
    ...rejectIf(
      isStandard && policies.includes('"Type"'),
      `You can't assign parameter policies to a standard-parameter tier. You must upgrade the parameter to use the advanced-parameter tier. ${SEE_TIERS}`,
      ['Tier'],
      USE_ADVANCED,
    ),
    ...rejectIf(
      policies.includes('"ExpirationNotification"') && !/"Expiration"/i.test(policies),
      'Expiration notification policies are missing expiration policy',
      ['Policies'],
      'Remove the ExpirationNotification policy, or add an Expiration policy, which deletes the parameter when it expires.',
    ),
  ];
}

/** An omitted tier is the account's default, which is unknown. The message is verified on AWS. */
const rejectDowngrade: UpdateRule = (before, desired) => {
  if (before['Tier'] !== 'Advanced' || desired['Tier'] !== 'Standard') return undefined;
  const hint = 'Keep Tier: Advanced, or change Name in the same update to create a new parameter.';
  return {
    message: `This parameter uses the advanced-parameter tier. You can't downgrade a parameter from the advanced-parameter tier to the standard-parameter tier. If necessary, you can delete the advanced parameter and recreate it as a standard parameter. Be aware that standard parameters have a value limit of ${STANDARD_MAX_LENGTH} characters.`,
    detail: { kind: 'invalid-request', path: ['Tier'], hint },
  };
};

/**
 * The pattern uses Java's syntax, so one that JavaScript may read differently is skipped. A partial
 * match is assumed to be enough. The message, and the check of each item of a list, are verified on AWS.
 */
function validateAllowedPattern(parameter: JsonObject): readonly RuleViolation[] {
  const [pattern, value] = ['AllowedPattern', 'Value'].map((name) => readString(parameter, name));
  if (!pattern || value === undefined) return [];
  const items = parameter['Type'] === 'String' ? [value] : value.split(',').filter(Boolean);
  const isPortable = !/\\[^dDwWsS\W]|\[[^\]]*(\[|&&)|\n/.test(pattern) && !value.includes('\n');
  return rejectIf(
    isPortable && items.some((item) => compilePattern(pattern)?.test(item) === false),
    `Parameter value, cannot be validated against allowedPattern: ${pattern}`,
    ['Value'],
    'Use a value that matches AllowedPattern, or correct the pattern.',
  );
}

/** Returns undefined for syntax that only Java has, such as possessive quantifiers. */
function compilePattern(pattern: string): RegExp | undefined {
  try {
    return new RegExp(pattern);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function findNameError(name: string): readonly [message: string, hint: string] | undefined {
  if (/^[^/]+\//.test(name)) {
    return ['Parameter name must be a fully qualified name.', `Use /${name}.`];
  }
  const prefixHint = 'Use a name that does not start with aws or ssm.';
  if (/^\/aws/i.test(name)) {
    return [`No access to reserved parameter name: ${name.slice(1)}.`, prefixHint];
  }
  if (/^(aws|ssm)/i.test(name)) {
    return [
      'Parameter name: can\'t be prefixed with "aws" or "ssm" (case-insensitive).',
      prefixHint,
    ];
  }
  if (/^\/ssm/i.test(name)) return [INVALID_FORMAT, prefixHint];
  if (name.endsWith('/')) {
    return [
      'Parameter name must not end with slash.',
      'Remove the slash, or add the last segment.',
    ];
  }
  // The first part is empty, and the last one is not a level.
  if (name.split('/').length - 2 > MAX_LEVELS) {
    return [`Depth of the tree cannot exceed ${MAX_LEVELS}`, 'Use fewer path segments.'];
  }
  return /[^\w./-]|\/\//.test(name)
    ? [
        INVALID_FORMAT,
        'Use only letters, digits, periods, hyphens and underscores, with one / between path segments.',
      ]
    : undefined;
}

/** Each update of the value is a new version, which a dynamic reference can select. */
const withVersions: ProviderDecorator = (base, { account }) => ({
  ...base,
  create(request) {
    const event = base.create(request);
    if (event.status === 'SUCCESS')
      recordReplacedValue(account.ssm, String(event.model?.['Name']), undefined);
    return event;
  },
  update(request) {
    const event = assertDefined(base.update, 'a parameter can be updated')(request);
    const { Name, Value } = request.previous ?? {};
    if (event.status === 'SUCCESS' && Value !== request.desired['Value']) {
      recordReplacedValue(account.ssm, String(Name), String(Value));
    }
    return event;
  },
});

export const ssmParameter: ResourceDefinition = {
  type: 'AWS::SSM::Parameter',
  namePrefix: 'CFN-',
  requestRules: [validateParameter, validateAllowedPattern],
  updateRule: rejectDowngrade,
  provider: withVersions,
  existingNames: { property: 'Name', list: ({ ssm }) => ssm.parameters },
};
