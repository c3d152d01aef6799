/** The configuration of an App Runner service, with every live value written out. */
import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { type Attributes, type Block, block } from '../terraform/hcl.ts';

/** The members of an API structure that the provider has. A nested table is a block. */
interface Shape {
  readonly [member: string]: Shape | true;
}

const SERVICE: Shape = {
  SourceConfiguration: {
    AutoDeploymentsEnabled: true,
    AuthenticationConfiguration: { AccessRoleArn: true, ConnectionArn: true },
    ImageRepository: {
      ImageIdentifier: true,
      ImageRepositoryType: true,
      ImageConfiguration: {
        Port: true,
        StartCommand: true,
        RuntimeEnvironmentSecrets: true,
        RuntimeEnvironmentVariables: true,
      },
    },
  },
  InstanceConfiguration: { Cpu: true, Memory: true, InstanceRoleArn: true },
  HealthCheckConfiguration: {
    Protocol: true,
    Path: true,
    Interval: true,
    Timeout: true,
    HealthyThreshold: true,
    UnhealthyThreshold: true,
  },
  NetworkConfiguration: {
    IpAddressType: true,
    EgressConfiguration: { EgressType: true, VpcConnectorArn: true },
    IngressConfiguration: { IsPubliclyAccessible: true },
  },
  ObservabilityConfiguration: { ObservabilityEnabled: true, ObservabilityConfigurationArn: true },
  EncryptionConfiguration: { KmsKey: true },
};

/** Returns the nested blocks of `aws_apprunner_service`, `source_configuration` first. */
export function createServiceBlocks(service: JsonObject): readonly Block[] {
  return toBlock('Service', service, SERVICE).blocks;
}

function toBlock(name: string, live: JsonValue, shape: Shape): Block {
  const attributes: { [name: string]: Attributes[string] } = {};
  const nested: Block[] = [];
  for (const [member, inner] of Object.entries(shape)) {
    const value = getMember(live, member);
    if (inner === true) attributes[toSnakeCase(member)] = value;
    else if (isObject(value)) nested.push(toBlock(member, value, inner));
  }
  return block(toSnakeCase(name), attributes, ...nested);
}

/** Also replaces the characters that a Terraform name cannot contain. */
export function toSnakeCase(text: string): string {
  return text
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, '_')
    .replace(/[^a-z\d]+/gi, '_')
    .replace(/^_|_$/g, '')
    .toLowerCase();
}
