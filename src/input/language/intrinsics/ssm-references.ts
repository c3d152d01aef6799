import {
  appendChoices,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { reportPreflightFailure, toTemplateError } from '../errors.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import { assumeSsmParameter } from '../parameters/assumed-ssm.ts';
import type { Scope } from '../scope.ts';
import { type DynamicReference, replaceDynamicReferences } from './dynamic-references.ts';

interface EvaluatedResource {
  readonly type: string;
  readonly at: LinkedPath;
  readonly properties: JsonObject;
}

/**
 * Resolves `{{resolve:ssm:…}}` in properties and rejects invalid references (CloudFormation rules
 * D2 to D5). References to assumed parameters remain in place. So do references to secrets, which
 * are never persisted and are checked when the handler runs.
 */
export function resolveSsmReferences(
  { type, at, properties }: EvaluatedResource,
  scope: Scope,
): JsonObject {
  const members = Object.entries(properties).map(([key, value]): [string, JsonValue] => {
    const property = { type, key, value, at: descend(at, 'Properties', key) };
    return [
      key,
      replaceDynamicReferences(value, (reference, source, path) => {
        const located = { ...property, at: descend(property.at, ...path) };
        return resolveReference(reference, source, located, scope);
      }),
    ];
  });
  const isSame = members.every(([key, value]) => value === properties[key]);
  return isSame ? properties : Object.fromEntries(members);
}

interface PropertyContext {
  readonly type: string;
  readonly key: string; // top-level property name
  readonly value: JsonValue;
  readonly at: LinkedPath;
}

function resolveReference(
  reference: DynamicReference,
  source: string,
  property: PropertyContext,
  scope: Scope,
): string | undefined {
  switch (reference.service) {
    case 'ssm':
      return lookupSsmValue(reference, property, scope);
    case 'ssm-secure':
      if (!allowsSecureReference(property, source))
        rejectSecureReference(reference.version, property, scope);
      return undefined;
    case 'secretsmanager':
      return undefined;
    case 'malformed':
      throw createMalformedError(source, property, scope);
  }
}

/** AWS's message for a malformed Secrets Manager reference is unverified. */
function createMalformedError(source: string, { at }: PropertyContext, { template }: Scope): Error {
  const isSecret = source.startsWith('{{resolve:secretsmanager:');
  const kind = isSecret ? 'Secrets Manager' : 'SSM';
  const message = `Incorrect format is used in the following ${kind} reference: [${source}]`;
  const hint = isSecret
    ? 'Use the format {{resolve:secretsmanager:name:SecretString:key}}.'
    : 'Use the format {{resolve:ssm:name:version}}. Labels are not supported.';
  return toTemplateError(template, message, at, hint);
}

function lookupSsmValue(
  { name, version }: { readonly name: string; readonly version?: string },
  { at }: PropertyContext,
  { template, lookups, report }: Scope,
): string | undefined {
  const found = lookups.ssmParameter(version === undefined ? name : `${name}:${version}`);
  if (found === 'assumed' || found === 'later') {
    const text = `SSM parameter ${name} exists and has a valid value`;
    if (found === 'later') report.assumptions.push(text);
    else assumeSsmParameter(report, name, text);
    return undefined;
  }
  if (found === undefined) {
    const message = `Unable to fetch parameters [${name}] from parameter store for this account.`;
    throw toTemplateError(
      template,
      message,
      at,
      appendChoices(
        'Correct the name, or define the parameter under world.ssm in the scenario.',
        'Known parameters',
        name,
        lookups.listSsmParameters?.() ?? [],
      ),
    );
  }
  if (found.origin) report.otherUses.push({ input: 'ssm', name, at, origin: found.origin });
  if (found.type !== 'SecureString') return found.value;
  const message = `Non-secure ssm prefix was used for secure parameter ${name}`;
  throw toTemplateError(template, message, at, 'Use {{resolve:ssm-secure:name:version}}.');
}

/** Fails the request if the reference has a version, else the stack (CloudFormation rule D5). */
function rejectSecureReference(
  version: string | undefined,
  { type, key, at }: PropertyContext,
  scope: Scope,
): void {
  const message = `SSM Secure reference is not supported in: [${type}/Properties/${key}]`;
  const hint = 'Use a Secrets Manager secret instead: {{resolve:secretsmanager:name}}.';
  if (version !== undefined) throw toTemplateError(scope.template, message, at, hint);
  reportPreflightFailure(scope, message, at, hint);
}

/** The string properties that support `ssm-secure` (CloudFormation rule D7). */
const SECURE_PROPERTIES: Readonly<Record<string, readonly string[]>> = {
  'AWS::DirectoryService::MicrosoftAD': ['Password'],
  'AWS::DirectoryService::SimpleAD': ['Password'],
  'AWS::ElastiCache::ReplicationGroup': ['AuthToken'],
  'AWS::IAM::User': ['LoginProfile.Password'],
  'AWS::KinesisFirehose::DeliveryStream': ['RedshiftDestinationConfiguration.Password'],
  'AWS::OpsWorks::App': ['AppSource.Password'],
  'AWS::OpsWorks::Stack': ['CustomCookbooksSource.Password', 'RdsDbInstances.*.DbPassword'],
  'AWS::RDS::DBCluster': ['MasterUserPassword'],
  'AWS::RDS::DBInstance': ['MasterUserPassword'],
  'AWS::Redshift::Cluster': ['MasterUserPassword'],
};

function allowsSecureReference({ type, key, value }: PropertyContext, source: string): boolean {
  const paths = (SECURE_PROPERTIES[type] ?? []).map((path) => path.split('.'));
  return findOccurrences(source, value, [key]).every((occurrence) =>
    paths.some(
      (path) =>
        path.length === occurrence.length &&
        path.every((step, index) => step === '*' || step === occurrence[index]),
    ),
  );
}

/** Returns the path of each string that contains the reference. */
function findOccurrences(source: string, value: JsonValue, path: readonly string[]): string[][] {
  if (typeof value === 'string') return value.split(source).length > 1 ? [[...path]] : [];
  const members = isObject(value) || Array.isArray(value) ? Object.entries(value) : [];
  return members.flatMap(([step, member]) => findOccurrences(source, member, [...path, step]));
}
