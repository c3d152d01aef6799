import {
  isDeferredValue,
  listEntries,
  listKnownStrings,
  toKnownString,
} from '../../../aws/resources/index.ts';
import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  parseObject,
  toArray,
} from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { readString, rejectIf } from '../generic/rules.ts';

/** Required and prohibited statement elements, each with the service's error message. */
interface PolicyGrammar {
  readonly empty: string;
  /** The error for a document in a string that is not JSON, if it is known. */
  readonly unparsable?: string;
  readonly hasUniqueIds: boolean;
  readonly required: { readonly [element: string]: string };
  readonly prohibited: { readonly [element: string]: string };
}

interface RawStatement {
  readonly value: JsonValue;
  readonly path: Path;
}

const SYNTAX_ERROR = 'Syntax errors in policy.';
const UNEXPECTED_PRINCIPAL = 'Policy document should not specify a principal.';

const IDENTITY_POLICY: PolicyGrammar = {
  empty: SYNTAX_ERROR,
  unparsable: SYNTAX_ERROR,
  hasUniqueIds: true,
  required: {
    Action: 'Policy statement must contain actions.',
    Resource: 'Policy statement must contain resources.',
  },
  prohibited: { Principal: UNEXPECTED_PRINCIPAL, NotPrincipal: UNEXPECTED_PRINCIPAL },
};

const TRUST_POLICY: PolicyGrammar = {
  empty: 'Policy has no statements',
  unparsable: 'This policy contains invalid Json',
  hasUniqueIds: true,
  required: {
    Principal: 'Missing required field Principal',
    Action: 'Missing required field Action',
  },
  prohibited: {
    Resource: 'Has prohibited field Resource',
    NotResource: 'Has prohibited field NotResource',
  },
};

const BUCKET_POLICY: PolicyGrammar = {
  empty: 'Missing required field Statement',
  hasUniqueIds: false,
  required: {
    Principal: 'Missing required field Principal',
    Action: 'Missing required field Action',
    Resource: 'Missing required field Resource',
  },
  prohibited: {},
};

const VERSIONS: ReadonlySet<string> = new Set(['2012-10-17', '2008-10-17']);
const EFFECTS: ReadonlySet<string> = new Set(['Allow', 'Deny']);
const CONDITION_OPERATOR =
  /^(for(all|any)values?:)?(string(not)?(equals(ignorecase)?|like)|(numeric|date)((not)?equals|(less|greater)than(equals)?)|bool|binaryequals|(not)?ipaddress|arn(not)?(equals|like))(ifexists)?$|^null$/i;
const TRUST_ACTION =
  /^sts:(AssumeRole(With(WebIdentity|SAML))?|TagSession|SetSourceIdentity|SetContext)$/i;

/**
 * Validates the inline and standalone policies of users, groups and roles.
 * Source: IAM user guide, "Grammar of the IAM JSON policy language" and the pages of its elements.
 */
export function validateIdentityPolicy(properties: JsonObject): readonly RuleViolation[] {
  return [
    ...validateNamedPolicy(properties, []),
    ...listEntries(properties['Policies']).flatMap(([index, policy]) =>
      validateNamedPolicy(policy, ['Policies', index]),
    ),
  ];
}

function validateNamedPolicy(policy: JsonValue, path: Path): readonly RuleViolation[] {
  const document = getMember(policy, 'PolicyDocument');
  const statements = getMember(document, 'Statement');
  return [
    ...rejectIf(
      /[^\w+=,.@-]/.test(readString(policy, 'PolicyName') ?? ''),
      'The specified value for policyName is invalid. It must contain only alphanumeric characters and/or the following: +=,.@_-',
      [...path, 'PolicyName'],
      'Remove spaces and other unsupported characters.',
    ),
    ...rejectIf(
      Array.isArray(statements) && statements.length === 0,
      SYNTAX_ERROR,
      [...path, 'PolicyDocument', 'Statement'],
      'Add a statement, or omit the policy when it has none.',
    ),
    ...validateDocument(document, [...path, 'PolicyDocument'], IDENTITY_POLICY),
  ];
}

/** Source: IAM user guide, "Grammar of the IAM JSON policy language". */
export function validateTrustPolicy({ AssumeRolePolicyDocument: document }: JsonObject) {
  return validateDocument(document, ['AssumeRolePolicyDocument'], TRUST_POLICY);
}

/** Source: S3 user guide, "Policies and permissions in Amazon S3". */
export function validateBucketPolicy({ PolicyDocument: document }: JsonObject) {
  return validateDocument(document, ['PolicyDocument'], BUCKET_POLICY);
}

/** A document in a string is only parsed. */
function validateDocument(
  document: JsonValue | undefined,
  path: Path,
  grammar: PolicyGrammar,
): readonly RuleViolation[] {
  const text = toKnownString(document);
  if (grammar.unparsable && text?.trimStart().startsWith('{') && !parseObject(text)) {
    return [{ message: grammar.unparsable, path, hint: 'Correct the JSON syntax of the policy.' }];
  }
  if (!isObject(document) || isDeferredValue(document)) return [];
  const { Version: version, Statement: statement } = document;
  if (statement === undefined) {
    return [{ message: grammar.empty, path, hint: 'Add a Statement to the policy.' }];
  }
  const isVersion = isDeferredValue(version) || VERSIONS.has(toKnownString(version) ?? '');
  const message = 'The policy must contain a valid version string.';
  const hint = "Use Version: '2012-10-17'.";
  return [
    ...(version === undefined || isVersion ? [] : [{ message, path: [...path, 'Version'], hint }]),
    ...toStatements(statement, [...path, 'Statement']).flatMap((item) =>
      validateStatement(item, grammar),
    ),
    ...(grammar.hasUniqueIds ? validateUniqueSids(statement, [...path, 'Statement']) : []),
  ];
}

function toStatements(value: JsonValue, path: Path): readonly RawStatement[] {
  if (!Array.isArray(value)) return [{ value, path }];
  return value.map((item, index) => ({ value: item, path: [...path, index] }));
}

function validateStatement(
  { value, path }: RawStatement,
  grammar: PolicyGrammar,
): readonly RuleViolation[] {
  if (isDeferredValue(value)) return [];
  if (!isObject(value)) {
    const hint =
      'Write the statement as a map with Effect, Action and the other required elements.';
    return [{ message: SYNTAX_ERROR, path, hint }];
  }
  const { Effect: effect } = value;
  const isEffect = isDeferredValue(effect) || EFFECTS.has(toKnownString(effect) ?? '');
  const missing = Object.entries(grammar.required).filter(
    ([element]) => value[element] === undefined && value[`Not${element}`] === undefined,
  );
  const prohibited = Object.entries(grammar.prohibited).filter(
    ([element]) => value[element] !== undefined && !isDeferredValue(value[element]),
  );
  const effectError =
    effect === undefined && grammar === TRUST_POLICY
      ? 'Missing required field Effect'
      : SYNTAX_ERROR;
  return [
    ...rejectIf(!isEffect, effectError, [...path, 'Effect'], 'Use Effect: Allow or Effect: Deny.'),
    ...validatePrincipal(value, path),
    ...prohibited.map(([element, message]) => {
      return { message, path: [...path, element], hint: `Remove ${element}.` };
    }),
    ...missing.map(([element, message]) => ({ message, path, hint: `Add ${element}.` })),
    ...(grammar === BUCKET_POLICY
      ? []
      : validateIamElements(value, path, grammar === TRUST_POLICY)),
  ];
}

/** `*` is the only string principal. Others are maps: `{ Service: ecs-tasks.amazonaws.com }`. */
function validatePrincipal({ Principal: principal }: JsonObject, path: Path) {
  const name = toKnownString(principal);
  if (name === undefined || name === '*' || isDeferredValue(principal)) return [];
  const type = /\.amazon(aws)?\.com/.test(name) ? 'Service' : 'AWS';
  const hint = `Specify the principal type, as in Principal: { ${type}: ${name} }.`;
  return [{ message: SYNTAX_ERROR, path: [...path, 'Principal'], hint }];
}

/** Reports a duplicate at its first occurrence. */
function validateUniqueSids(statements: JsonValue, path: Path): readonly RuleViolation[] {
  const ids = toArray(statements).map((item) => readString(item, 'Sid') ?? '');
  return ids.flatMap((id, index) => {
    const isFirst = id !== '' && ids.indexOf(id) === index && ids.lastIndexOf(id) !== index;
    if (!isFirst) return [];
    const message = 'Statement IDs (SID) in a single policy must be unique.';
    const hint = `Several statements use the Sid ${id}. Give each a unique Sid.`;
    return [{ message, path: [...path, index, 'Sid'], hint }];
  });
}

/**
 * Source: IAM user guide, "IAM JSON policy elements: Sid, Condition operators"; messages observed
 * on AWS.
 */
function validateIamElements(
  statement: JsonObject,
  path: Path,
  isTrustPolicy: boolean,
): readonly RuleViolation[] {
  const { Sid: id, Condition: condition, Action: action } = statement;
  const operators =
    isObject(condition) && !isDeferredValue(condition) ? Object.keys(condition) : [];
  const unknown = operators.find((name) => !CONDITION_OPERATOR.test(name));
  const actions = listKnownStrings([action ?? []].flat());
  return [
    ...rejectIf(
      !/^[0-9a-z]*$/i.test(toKnownString(id) ?? ''),
      'Statement IDs (SID) must be alpha-numeric. Check that your input satisfies the regular expression [0-9A-Za-z]*',
      [...path, 'Sid'],
      'Use only letters and digits.',
    ),
    ...rejectIf(
      unknown !== undefined,
      SYNTAX_ERROR,
      [...path, 'Condition', unknown ?? ''],
      'This condition operator does not exist. Use one such as StringEquals, StringLike, ArnLike or Bool.',
    ),
    ...rejectIf(
      isTrustPolicy && actions.some((name) => !TRUST_ACTION.test(name)),
      'AssumeRole policy may only specify STS AssumeRole actions.',
      [...path, 'Action'],
      "Use sts:AssumeRole here, and grant the role's permissions in Policies.",
    ),
  ];
}
