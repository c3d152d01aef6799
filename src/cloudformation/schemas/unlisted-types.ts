import { suggestName } from '../../base/common/index.ts';
import type { TypeFacts } from './type-facts.ts';

/** SAM types exist only before their transform. */
const AWS_TYPE = /^AWS::(?!Serverless::)[A-Z][A-Za-z0-9]+::[A-Z][A-Za-z0-9]+$/;

const EXTENSION_TYPE = /^[A-Za-z0-9]{2,64}(::[A-Za-z0-9]{2,64}){2}(::MODULE)?$/;
/** Source: CloudFormation API, RegisterType: TypeName. */
const RESERVED_ORGANIZATION = /^(Alexa|AMZN|Amazon|AWS|Custom|Dev)::/i;
const MISSPELLED_AWS = /^([aws]{2,3}|.?aws|aws.|.ws|a.s|aw.)::/i;

/** Whether an account could register or activate a resource type or module of this name. */
export function isExtensionType(typeName: string): boolean {
  return !RESERVED_ORGANIZATION.test(typeName) && EXTENSION_TYPE.test(typeName);
}

/** Describes a type that AWS may have added since the schemas were published, or an extension. */
export function createUnlistedFacts(
  typeName: string,
  known: readonly string[],
): TypeFacts | undefined {
  const mayExist = isExtensionType(typeName)
    ? !MISSPELLED_AWS.test(typeName) || suggestName(typeName, known) === undefined
    : AWS_TYPE.test(typeName) && suggestTypeName(typeName, known) === undefined;
  if (!mayExist) return undefined;
  const id = ['Id'];
  return {
    typeName,
    schema: { type: 'object', properties: { Id: { type: 'string' } } },
    primaryIdentifier: id,
    ref: id,
    attributes: id,
    readOnly: id,
    createOnly: [],
    conditionalCreateOnly: [],
    unlisted: true,
  };
}

export function describeUnlistedType({ typeName, schemaDate }: TypeFacts): string {
  if (typeName.endsWith('::MODULE')) return "the module's resources are unknown";
  if (isExtensionType(typeName)) return 'its type is assumed to be registered in the account';
  return `its type is unknown and may be newer than the resource schemas of ${schemaDate}`;
}

/** Finds the type that a misspelled or shortened name, or one with the wrong service, stands for. */
export function suggestTypeName(typeName: string, known: readonly string[]): string | undefined {
  const [, service = '', name = ''] = typeName.split('::');
  const sameName = known.filter((other) => other.endsWith(`::${name}`));
  return (
    suggestName(typeName, known) ??
    known.find((other) => name !== '' && other.startsWith(typeName)) ??
    sameName.find((other) => sameName.length === 1 || other.startsWith(`AWS::${service}`))
  );
}
