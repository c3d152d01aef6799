// Rules from the descriptions in the ELB API reference, and from the checks of the AWS CDK and the
// Terraform provider. A rule is a warning unless AWS's message for it has been quoted.

import {
  isDeferredValue,
  listEntries,
  toKnownNumber,
  toKnownString,
} from '../../../aws/resources/index.ts';
import {
  getAtPath,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type Path,
} from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { isTrueValue, readString, rejectIf } from '../generic/rules.ts';
import { withSource } from '../generic/sources.ts';

const ACTION_SETTINGS: { readonly [type: string]: string } = {
  forward: 'ForwardConfig',
  redirect: 'RedirectConfig',
  'fixed-response': 'FixedResponseConfig',
  'authenticate-oidc': 'AuthenticateOidcConfig',
  'authenticate-cognito': 'AuthenticateCognitoConfig',
  'jwt-validation': 'JwtValidationConfig',
};
const CONDITION_SETTINGS: { readonly [field: string]: string } = {
  'host-header': 'HostHeaderConfig',
  'path-pattern': 'PathPatternConfig',
  'http-header': 'HttpHeaderConfig',
  'http-request-method': 'HttpRequestMethodConfig',
  'query-string': 'QueryStringConfig',
  'source-ip': 'SourceIpConfig',
};

/** A test for a string at a dotted path, and the instruction if it fails. */
type Format = readonly [path: string, isValid: RegExp, hint: string];

const HTTPS_URL = [/^https:\/\//, 'Use a full URL that starts with https://.'] as const;
const ACTION_FORMATS: readonly Format[] = [
  ['RedirectConfig.Path', /^\//, 'Start the path with /.'],
  ['RedirectConfig.Port', /^(\d+|#\{port\})$/, 'Use a port number or #{port}.'],
  [
    'FixedResponseConfig.ContentType',
    /^(text\/(plain|css|html)|application\/(javascript|json))?$/,
    'Use text/plain, text/css, text/html, application/javascript or application/json.',
  ],
  ['AuthenticateOidcConfig.Issuer', ...HTTPS_URL],
  ['AuthenticateOidcConfig.AuthorizationEndpoint', ...HTTPS_URL],
  ['AuthenticateOidcConfig.TokenEndpoint', ...HTTPS_URL],
  ['AuthenticateOidcConfig.UserInfoEndpoint', ...HTTPS_URL],
  ['JwtValidationConfig.JwksEndpoint', ...HTTPS_URL],
];
const VALUE_FORMATS: { readonly [field: string]: readonly [isValid: RegExp, hint: string] } = {
  'host-header': [
    /^[^\s:/,]{1,128}$/,
    'Use one host name of up to 128 characters, without a scheme, port or path.',
  ],
  'path-pattern': [/^\S+$/, 'Remove or percent-encode the spaces.'],
  'http-header': [/^.{1,128}$/su, 'Use at most 128 characters.'],
  'http-request-method': [
    /^[A-Z_-]{1,40}$/,
    'Use the name of a method in uppercase, without wildcards.',
  ],
  'source-ip': [/^[\da-f.:]+\/\d+$/i, 'Use a CIDR block, such as 192.0.2.1/32 for one address.'],
};

const MAX_WEIGHT = 999;
const MAX_STICKINESS_SECONDS = 604_800;
/** A token of RFC 7230 without the wildcard, of up to 40 characters. */
const HEADER_NAME = /^[\w!#$%&'+.^`|~-]{1,40}$/;

function warnIf(
  condition: boolean,
  message: string,
  path: Path,
  hint: string,
): readonly RuleViolation[] {
  return withSource('documented', rejectIf(condition, message, path, hint));
}

function isGiven(value: JsonValue | undefined): boolean {
  return isObject(value) && !isDeferredValue(value) && Object.keys(value).length > 0;
}

/** Accepts the properties of a listener or of a listener rule. */
export function checkActions(properties: JsonObject): readonly RuleViolation[] {
  const member = 'Actions' in properties ? 'Actions' : 'DefaultActions';
  return listEntries(properties[member]).flatMap(([index, action]) => {
    const type = readString(action, 'Type') ?? '';
    if (!isObject(action) || !Object.hasOwn(ACTION_SETTINGS, type)) return [];
    const at = [member, index];
    return [
      ...checkActionSettings(action, type, at),
      ...(type === 'forward' ? checkForward(action, at) : []),
      ...ACTION_FORMATS.flatMap(([dotted, isValid, hint]) => {
        const path = dotted.split('.');
        const text = toKnownString(getAtPath(action, path));
        return warnIf(
          text !== undefined && !isValid.test(text),
          `${dotted} does not have the documented format`,
          [...at, ...path],
          hint,
        );
      }),
    ];
  });
}

/** Message from https://github.com/awslabs/landing-zone-accelerator-on-aws/issues/336 */
function checkActionSettings(action: JsonObject, type: string, at: Path): readonly RuleViolation[] {
  const own = ACTION_SETTINGS[type] ?? '';
  const group = action['TargetGroupArn'] ?? '';
  // Fn::If can yield AWS::NoValue.
  const hasGroup = group !== '' && getMember(group, 'Fn::If') === undefined;
  const misplaced = rejectIf(
    type !== 'forward' && hasGroup,
    `You cannot specify 'target group ARN' for actions of type '${type}'`,
    [...at, 'TargetGroupArn'],
    'Remove TargetGroupArn from this action. Only a forward action has one.',
  );
  const needed = type === 'forward' ? 'TargetGroupArn or ForwardConfig' : own;
  return [
    ...(type === 'redirect' ? misplaced : withSource('documented', misplaced)),
    ...warnIf(
      action[own] === undefined && (type !== 'forward' || group === ''),
      `An action of type ${type} has no ${needed}`,
      at,
      `Add ${needed}.`,
    ),
    ...Object.values(ACTION_SETTINGS).flatMap((other) =>
      warnIf(
        other !== own && isGiven(action[other]),
        `An action of type ${type} has ${other}`,
        [...at, other],
        `Remove ${other}, or change Type.`,
      ),
    ),
  ];
}

function checkForward(
  { ForwardConfig, TargetGroupArn }: JsonObject,
  action: Path,
): readonly RuleViolation[] {
  const at = [...action, 'ForwardConfig'];
  const groups = listEntries(getMember(ForwardConfig, 'TargetGroups'));
  const count = groups.filter(([, group]) => isGiven(group)).length;
  const stickiness = getMember(ForwardConfig, 'TargetGroupStickinessConfig');
  const duration = toKnownNumber(getMember(stickiness, 'DurationSeconds')) ?? 1;
  return [
    ...warnIf(
      count > 1 &&
        TargetGroupArn !== undefined &&
        getMember(TargetGroupArn, 'Fn::If') === undefined,
      'A forward action has TargetGroupArn and several target groups in ForwardConfig',
      [...action, 'TargetGroupArn'],
      'Remove TargetGroupArn.',
    ),
    ...groups.flatMap(([index, group]) => {
      const weight = toKnownNumber(getMember(group, 'Weight')) ?? 0;
      return warnIf(
        weight < 0 || weight > MAX_WEIGHT,
        `A target group has the weight ${weight}`,
        [...at, 'TargetGroups', index, 'Weight'],
        `Use a weight from 0 to ${MAX_WEIGHT}.`,
      );
    }),
    ...warnIf(
      count > 1 &&
        isTrueValue(getMember(stickiness, 'Enabled')) &&
        getMember(stickiness, 'DurationSeconds') === undefined,
      'Target group stickiness has no duration',
      [...at, 'TargetGroupStickinessConfig'],
      'Add DurationSeconds.',
    ),
    ...warnIf(
      isTrueValue(getMember(stickiness, 'Enabled')) &&
        (duration < 1 || duration > MAX_STICKINESS_SECONDS),
      `Target group stickiness lasts ${duration} seconds`,
      [...at, 'TargetGroupStickinessConfig', 'DurationSeconds'],
      `Use 1 to ${MAX_STICKINESS_SECONDS}.`,
    ),
  ];
}

export function checkConditions({ Conditions }: JsonObject): readonly RuleViolation[] {
  return listEntries(Conditions).flatMap(([index, condition]) => {
    const field = readString(condition, 'Field') ?? '';
    if (!isObject(condition) || !Object.hasOwn(CONDITION_SETTINGS, field)) return [];
    const own = CONDITION_SETTINGS[field] ?? '';
    const at = ['Conditions', index];
    const header = readString(condition[own], 'HttpHeaderName');
    return [
      ...[['Values'], [own, 'Values']].flatMap((path) =>
        listEntries(getAtPath(condition, path)).flatMap(([item, value]) =>
          checkConditionValue(field, toKnownString(value), [...at, ...path, item]),
        ),
      ),
      ...Object.values(CONDITION_SETTINGS).flatMap((other) =>
        warnIf(
          other !== own && isGiven(condition[other]),
          `A ${field} condition has ${other}`,
          [...at, other],
          `Use ${own}, or change Field.`,
        ),
      ),
      ...warnIf(
        condition[own] === undefined && !/^(host-header|path-pattern)$/.test(field),
        `A ${field} condition has no ${own}`,
        at,
        `Put the values in ${own}. Only host-header and path-pattern conditions accept Values directly.`,
      ),
      ...warnIf(
        header !== undefined && !HEADER_NAME.test(header),
        'HttpHeaderName does not have the documented format',
        [...at, own, 'HttpHeaderName'],
        'Use a header name of up to 40 characters, without spaces, colons or wildcards.',
      ),
      ...warnIf(
        header?.toLowerCase() === 'host',
        'An http-header condition names the Host header',
        [...at, own, 'HttpHeaderName'],
        'Use a host-header condition.',
      ),
    ];
  });
}

function checkConditionValue(
  field: string,
  text: string | undefined,
  path: Path,
): readonly RuleViolation[] {
  if (text === undefined) return [];
  if (text === '') {
    const hint =
      'Give the condition a value. If it comes from an optional parameter, use Fn::If with AWS::NoValue to omit the condition.';
    return [{ message: 'A condition value cannot be empty', path, hint }];
  }
  const [isValid, hint = ''] = VALUE_FORMATS[field] ?? [];
  return warnIf(
    isValid?.test(text) === false,
    `A ${field} value does not have the documented format`,
    path,
    hint,
  );
}

export function checkListenerSettings(listener: JsonObject): readonly RuleViolation[] {
  const protocol = toKnownString(listener['Protocol']);
  if (protocol === undefined) return [];
  // AWS::NoValue can leave an item without members.
  const count = (member: string) =>
    listEntries(listener[member]).filter(
      ([, item]) => !isDeferredValue(item) && !jsonEquals(item, {}),
    ).length;
  const mutual = listener['MutualAuthentication'];
  return [
    ...warnIf(
      count('Certificates') > 0 && protocol !== 'HTTPS' && protocol !== 'TLS',
      `A listener with the ${protocol} protocol has a certificate`,
      ['Certificates'],
      'Remove Certificates, or set Protocol to HTTPS or TLS.',
    ),
    ...warnIf(
      count('Certificates') > 1,
      'A listener has more than one default certificate',
      ['Certificates'],
      'Keep one, and add the others with AWS::ElasticLoadBalancingV2::ListenerCertificate.',
    ),
    ...warnIf(
      count('AlpnPolicy') > 0 && protocol !== 'TLS',
      `A listener with the ${protocol} protocol has an ALPN policy`,
      ['AlpnPolicy'],
      'Only TLS listeners have one. Remove AlpnPolicy.',
    ),
    ...warnIf(
      readString(mutual, 'Mode') === 'verify' && getMember(mutual, 'TrustStoreArn') === undefined,
      'Mutual authentication in verify mode has no trust store',
      ['MutualAuthentication'],
      'Add TrustStoreArn, or set Mode to passthrough.',
    ),
  ];
}
