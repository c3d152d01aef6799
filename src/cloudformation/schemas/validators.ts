import type { Ajv } from 'ajv';
import type { JsonObject } from '../../base/common/index.ts';
import type { TypeFacts } from './type-facts.ts';

/** The fields of an ajv error that messages use. */
export interface SchemaError {
  readonly keyword: string;
  /** JSON pointer of the offending value; empty for the properties as a whole. */
  readonly instancePath: string;
  /** JSON pointer, after `#`, of the keyword in its schema or definition. */
  readonly schemaPath: string;
  readonly params: { readonly [name: string]: unknown };
}

/** A schema compiled by ajv, which stores errors on the function. */
interface Validator {
  (value: JsonObject): unknown;
  errors?: readonly SchemaError[] | null;
}

// ajv loads on demand: it has about a hundred files, and most runs need only precompiled
// validators. The CLI supplies its own `require`, which caches compiled code.
const load =
  typeof require === 'function'
    ? require
    : process.getBuiltinModule('node:module').createRequire(import.meta.url);
const precompiled = new WeakMap<TypeFacts, string>();
const compiled = new WeakMap<TypeFacts, Validator>();

export function registerValidator(facts: TypeFacts, file: string): void {
  precompiled.set(facts, file);
}

export function findSchemaErrors(facts: TypeFacts, properties: JsonObject): readonly SchemaError[] {
  const validate = getValidator(facts);
  return validate(properties) === true ? [] : [...(validate.errors ?? [])];
}

function getValidator(facts: TypeFacts): Validator {
  const cached = compiled.get(facts);
  if (cached !== undefined) return cached;
  const file = precompiled.get(facts);
  const validate: Validator =
    file === undefined ? createAjv('function').compile<JsonObject>(facts.schema) : load(file);
  compiled.set(facts, validate);
  return validate;
}

/**
 * Skips meta-schema validation, because the schemas ship with the package.
 *
 * @param output - `source` also retains the generated code, for precompilation
 */
export function createAjv(output: 'function' | 'source'): Ajv {
  const { Ajv }: typeof import('ajv') = load('ajv');
  return new Ajv({
    allErrors: true,
    strict: false,
    meta: false,
    validateSchema: false,
    validateFormats: false,
    inlineRefs: false,
    logger: false,
    code: { optimize: output === 'source', source: output === 'source' },
  });
}
