import type { JsonObject } from '../../base/common/index.ts';

export type HandlerOperation = 'create' | 'update' | 'delete';

/** Metadata of a resource type, as stored in the schema pack. */
export interface TypeFacts {
  readonly typeName: string;
  /** The limits of the API model that can be wider than the schema's, by dotted path and keyword. */
  readonly apiLimits?:
    | { readonly [path: string]: { readonly [keyword: string]: string | number } }
    | undefined;
  /** JSON Schema (draft-07) of `Properties`, including read-only properties. */
  readonly schema: JsonObject;
  /** Property names whose values, joined with `|`, are the primary identifier. */
  readonly primaryIdentifier: readonly string[];
  /** Property names whose values, joined with `|`, are the physical ID that `Ref` returns. */
  readonly ref: readonly string[];
  /** `Fn::GetAtt` names, with dots for nested ones (`Endpoint.Address`). */
  readonly attributes: readonly string[];
  /** Properties the user may not set, as dotted paths. */
  readonly readOnly: readonly string[];
  /** JSON pointers of properties whose update requires replacement. `*` matches any element. */
  readonly createOnly: readonly string[];
  readonly conditionalCreateOnly: readonly string[];
  /** Absent if the type does not support tags. */
  readonly tagProperty?: string;
  /** The ARN format with `${…}` variables, if known. */
  readonly arnTemplate?: string;
  /** Unknown properties only cause a warning (CloudFormation rule R23). */
  readonly lenient?: true;
  /** Enums that the service enforces but the schema omits, from `data/service-values.tsv`. */
  readonly values?: { readonly [pointer: string]: readonly string[] };
  /** The format of validation errors, if nonstandard (CloudFormation rules R24 to R26). */
  readonly refusal?: 'listed' | 'plain' | 'model';
  /** The date of the schema. AWS may have added properties since. */
  readonly schemaDate?: string;
  /** The type may be an extension or newer than the schemas, so any property is accepted. */
  readonly unlisted?: true;
}

/** Resource type metadata, read from the schema pack on demand. */
export interface Registry {
  /** Returns undefined for a misspelled or malformed type. */
  facts(typeName: string): TypeFacts | undefined;
  /** Returns all type names, sorted. */
  typeNames(): readonly string[];
  /** The typical duration on AWS, from `data/durations.json`. May be fractional. */
  typicalSeconds(typeName: string, operation: HandlerOperation): number;
  /** Defaults to 120 minutes. */
  handlerTimeoutMinutes(typeName: string, operation: HandlerOperation): number;
}
