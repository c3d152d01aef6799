import { createRequire } from 'node:module';
import { join } from 'node:path';
import { findPackageRoot } from '../data/index.ts';
import type { ServiceName } from './services.ts';

export interface SdkClient {
  readonly config: { region(): Promise<string> };
  send(command: object): Promise<object>;
  destroy(): void;
}

export interface ClientModule {
  readonly Client: new (config: object) => SdkClient;
  readonly commands: { readonly [operation: string]: new (input: unknown) => object };
  readonly paginators: {
    readonly [operation: string]: (config: object, input: unknown) => AsyncIterable<object>;
  };
}

export interface ServiceSchemas {
  readonly protocol: {
    readonly name: 'Query' | 'Ec2Query' | 'Json1_0' | 'Json1_1' | 'RestXml';
    readonly version: string;
    /** The prefix of the `X-Amz-Target` header. */
    readonly target: string;
    readonly xmlNamespace: string;
  };
  readonly [name: string]: unknown;
}

/** Each function evaluates its part of the bundle on first use. */
export interface SdkBundle {
  readonly clients: { readonly [Service in ServiceName]?: () => ClientModule };
  /** Smithy schemas of operations, structures and errors, such as `DescribeStacks$`. */
  readonly schemas: {
    readonly [Service in ServiceName]?: () => ServiceSchemas;
  };
  config(): Pick<typeof import('@smithy/core/config'), 'getProfileName' | 'loadSharedConfigFiles'>;
  credentials(): Pick<typeof import('@aws-sdk/credential-provider-node'), 'defaultProvider'>;
  http(): Pick<typeof import('@smithy/node-http-handler'), 'NodeHttpHandler'>;
  protocols(): typeof import('@aws-sdk/core/protocols');
  schema(): typeof import('@smithy/core/schema');
}

let bundle: SdkBundle | undefined;

/** Loads the file that `scripts/build/bundle-sdk.mjs` writes. */
export function loadSdk(): SdkBundle {
  bundle ??= createRequire(import.meta.url)(
    join(findPackageRoot(), 'dist/sdk/index.cjs'),
  ) as SdkBundle;
  return bundle;
}
