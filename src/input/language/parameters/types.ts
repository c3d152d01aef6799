/** A parsed parameter type (CloudFormation rule P1). */
export interface ParameterKind {
  /** Type of one value: `String`, `Number`, `AWS::EC2::VPC::Id`. */
  readonly element: string;
  readonly list: boolean;
  /** Whether the value is the name of an SSM parameter to look up. */
  readonly fromSsm: boolean;
}

export const STRING_KIND: ParameterKind = { element: 'String', list: false, fromSsm: false };

const AWS_TYPES: ReadonlySet<string> = new Set([
  'AWS::EC2::AvailabilityZone::Name',
  'AWS::EC2::Image::Id',
  'AWS::EC2::Instance::Id',
  'AWS::EC2::KeyPair::KeyName',
  'AWS::EC2::SecurityGroup::GroupName',
  'AWS::EC2::SecurityGroup::Id',
  'AWS::EC2::Subnet::Id',
  'AWS::EC2::VPC::Id',
  'AWS::EC2::Volume::Id',
  'AWS::Route53::HostedZone::Id',
]);

/**
 * Returns undefined for an unknown type. Accepts `List <…>`, as in AWS's documentation. CloudFormation
 * accepts any type inside `Value<>` or `List<>`, except a list of `Value<>` (cfn-lint, rule E2002).
 */
export function parseParameterType(type: string): ParameterKind | undefined {
  const valueType = /^AWS::SSM::Parameter::Value<(.+)>$/.exec(type)?.[1]?.trim();
  if (valueType !== undefined) {
    const { element, list } = parseValueType(valueType) ?? STRING_KIND;
    // The value that is given is the name of a parameter, and so no number.
    return { element: element === 'Number' ? 'String' : element, list, fromSsm: true };
  }
  if (type === 'AWS::SSM::Parameter::Name') return { element: type, list: false, fromSsm: false };
  return parseValueType(type);
}

function parseValueType(type: string): ParameterKind | undefined {
  if (type === 'CommaDelimitedList') return { element: 'String', list: true, fromSsm: false };
  const inner = /^List\s*<(.+)>$/.exec(type)?.[1]?.trim();
  const element = inner ?? type;
  const isKnown = element === 'String' || element === 'Number' || AWS_TYPES.has(element);
  if (isKnown) return { element, list: inner !== undefined, fromSsm: false };
  const isList = inner !== undefined && !inner.startsWith('AWS::SSM::Parameter::Value');
  return isList ? { ...STRING_KIND, list: true } : undefined;
}

/** Whether the value must identify an existing resource (CloudFormation rule P11). */
export function isAwsType({ element, list, fromSsm }: ParameterKind): boolean {
  return AWS_TYPES.has(element) && !list && !fromSsm;
}

/** List items are comma-separated and trimmed (CloudFormation rule F8). */
export function splitListValue(text: string): string[] {
  return text.split(',').map((item) => item.trim());
}
