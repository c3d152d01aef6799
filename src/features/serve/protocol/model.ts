import type { NormalizedSchema } from '@smithy/core/schema';
import {
  loadSdk,
  SDK_SERVICES,
  type ServiceName,
  type ServiceSchemas,
} from '../../../base/sdk/index.ts';
import type { ApiError } from './api.ts';

export type Schema = NormalizedSchema;

export interface Operation {
  readonly name: string;
  readonly input: Schema;
  readonly output: Schema;
  /** The method, URI pattern and success status of a REST operation. */
  readonly http: readonly [string, string, number] | undefined;
}

interface ErrorType {
  /** The code on the wire, which for Query services often differs from the error's name. */
  readonly code: string;
  readonly status: number;
}

/** What the SDK's schemas say about one service. */
export interface ServiceModel {
  readonly name: ServiceName;
  readonly protocol: ServiceSchemas['protocol'];
  readonly operations: ReadonlyMap<string, Operation>;
  readonly errors: ReadonlyMap<string, ErrorType>;
}

/** The first element of a static schema identifies its kind. */
const OPERATION = 9;
const ERROR = -3;

const models = new Map<ServiceName, ServiceModel | undefined>();

/** Returns undefined for a service whose schemas are not bundled. */
export function findModel(service: string): ServiceModel | undefined {
  if (!isServiceName(service)) return undefined;
  if (!models.has(service)) models.set(service, loadModel(service));
  return models.get(service);
}

export function findModelBy(test: (model: ServiceModel) => boolean): ServiceModel | undefined {
  for (const service of Object.keys(SDK_SERVICES)) {
    const model = findModel(service);
    if (model !== undefined && test(model)) return model;
  }
  return undefined;
}

function isServiceName(name: string): name is ServiceName {
  return Object.hasOwn(SDK_SERVICES, name);
}

function loadModel(name: ServiceName): ServiceModel | undefined {
  const sdk = loadSdk();
  const schemas = sdk.schemas[name]?.();
  if (schemas === undefined) return undefined;
  const { NormalizedSchema: Normalized } = sdk.schema();
  const operations = new Map<string, Operation>();
  const errors = new Map<string, ErrorType>();
  for (const schema of Object.values(schemas).filter(Array.isArray)) {
    const [kind, , id, traits, input, output] = schema;
    if (kind === OPERATION) {
      operations.set(id, {
        name: id,
        input: Normalized.of(input),
        output: Normalized.of(output),
        http: traits.http,
      });
    } else if (kind === ERROR) {
      const fallback = traits.httpError ?? (traits.error === 'server' ? 500 : 400);
      // Some JSON services, such as App Runner, declare Query codes that they do not send.
      const queryError = schemas.protocol.name === 'Query' ? traits.awsQueryError : undefined;
      const [code = id, status = fallback] = queryError ?? [];
      errors.set(id, { code, status }).set(code, { code, status });
    }
  }
  return { name, protocol: schemas.protocol, operations, errors };
}

export function getErrorType(model: ServiceModel | undefined, error: ApiError): ErrorType {
  const type = model?.errors.get(error.code);
  return { code: type?.code ?? error.code, status: error.status ?? type?.status ?? 400 };
}

const memberMaps = new Map<unknown, ReadonlyMap<string, Schema>>();

/** A response sets few of a structure's members, so a lookup is faster than an iteration. */
export function getMembers(schema: Schema): ReadonlyMap<string, Schema> {
  const structure = schema.getSchema();
  const members = memberMaps.get(structure) ?? new Map(schema.structIterator());
  memberMaps.set(structure, members);
  return members;
}

/** A static structure lists its required members first, and then gives their number. */
export function listRequiredMembers(schema: Schema): readonly string[] {
  const structure: unknown = schema.getSchema();
  return Array.isArray(structure) ? structure[4].slice(0, structure[6] ?? 0) : [];
}
