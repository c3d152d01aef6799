/**
 * The types of read operations, from the SDK's declarations. The SDK is a development dependency,
 * so the public API must not refer to this file.
 */
import type { ReadOperation, ServiceName } from './services.ts';

interface Packages {
  acm: typeof import('@aws-sdk/client-acm');
  'application-autoscaling': typeof import('@aws-sdk/client-application-auto-scaling');
  apprunner: typeof import('@aws-sdk/client-apprunner');
  cloudcontrol: typeof import('@aws-sdk/client-cloudcontrol');
  cloudformation: typeof import('@aws-sdk/client-cloudformation');
  cloudtrail: typeof import('@aws-sdk/client-cloudtrail');
  cloudwatch: typeof import('@aws-sdk/client-cloudwatch');
  ec2: typeof import('@aws-sdk/client-ec2');
  ecr: typeof import('@aws-sdk/client-ecr');
  'ecr-public': typeof import('@aws-sdk/client-ecr-public');
  ecs: typeof import('@aws-sdk/client-ecs');
  elasticloadbalancing: typeof import('@aws-sdk/client-elastic-load-balancing-v2');
  iam: typeof import('@aws-sdk/client-iam');
  kms: typeof import('@aws-sdk/client-kms');
  logs: typeof import('@aws-sdk/client-cloudwatch-logs');
  route53: typeof import('@aws-sdk/client-route-53');
  s3: typeof import('@aws-sdk/client-s3');
  secretsmanager: typeof import('@aws-sdk/client-secrets-manager');
  servicediscovery: typeof import('@aws-sdk/client-servicediscovery');
  ssm: typeof import('@aws-sdk/client-ssm');
  sts: typeof import('@aws-sdk/client-sts');
  wafv2: typeof import('@aws-sdk/client-wafv2');
}

export type ReadService = ServiceName & keyof Packages;

/** A value of the SDK after conversion to JSON. Any member of a structure can be missing. */
export type AsJson<T> = T extends Date
  ? string
  : T extends readonly (infer Item)[]
    ? AsJson<Item>[]
    : T extends object
      ? string extends keyof T
        ? { [key: string]: AsJson<T[keyof T]> }
        : { [Member in Exclude<keyof T, '$metadata'>]?: AsJson<NonNullable<T[Member]>> }
      : T;

type Command<
  Service extends ReadService,
  Operation extends ReadOperation<Service>,
> = Packages[Service] extends { [Name in `${Operation}Command`]: { prototype: infer Instance } }
  ? Instance
  : never;

export type ReadInput<Service extends ReadService, Operation extends ReadOperation<Service>> =
  Command<Service, Operation> extends { input: infer Input } ? Input : never;

export type ReadOutput<Service extends ReadService, Operation extends ReadOperation<Service>> =
  Command<Service, Operation> extends {
    resolveMiddleware(...args: never): (input: never) => Promise<{ output: infer Output }>;
  }
    ? AsJson<Output>
    : never;
