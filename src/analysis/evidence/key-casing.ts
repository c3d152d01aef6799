import { isObject, type JsonObject, type JsonValue } from '../../base/common/index.ts';

/** The keys of these maps are data, not API members. */
const FREE_FORM = /^(options|dockerLabels|driverOpts|labels|TemplateBody)$/i;

/** The casing of ECS and CloudWatch Logs responses. */
export function toCamelCase(object: JsonObject): JsonObject {
  return renameKeys(object, (letter) => letter.toLowerCase());
}

/** The casing of CloudFormation and Elastic Load Balancing responses, and of template properties. */
export function toPascalCase(object: JsonObject): JsonObject {
  return renameKeys(object, (letter) => letter.toUpperCase());
}

/** Accepts camel, Pascal, snake and kebab case. Null members are dropped, as in the AWS CLI. */
function renameKeys(object: JsonObject, toInitial: (letter: string) => string): JsonObject {
  const convert = (value: JsonValue): JsonValue => {
    if (Array.isArray(value)) return value.map(convert);
    if (!isObject(value)) return value;
    // The .NET SDK and PowerShell write an enumeration as {"Value": "STOPPED"}.
    const isEnumeration = Object.keys(value).length === 1 && typeof value['Value'] === 'string';
    return isEnumeration ? String(value['Value']) : renameKeys(value, toInitial);
  };
  return Object.fromEntries(
    Object.entries(object)
      .filter(([, value]) => value !== null)
      .map(([key, value]) => {
        const name = key
          .replace(/[-_]([a-z])/g, (_, letter: string) => letter.toUpperCase())
          .replace(/^./, toInitial);
        return [name, FREE_FORM.test(name) ? value : convert(value)];
      }),
  );
}
