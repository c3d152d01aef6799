import { getMember, isObject, type JsonObject } from '../../../base/common/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { getS3Files, readS3Url } from '../../../deploy/targets/nested-template.ts';
import { type StackModel, summarizeTemplate } from '../../../input/language/index.ts';
import { parseTemplate, type Template } from '../../../input/template/index.ts';
import { requireChangeSet } from './change-set-descriptions.ts';
import {
  createConstraintError,
  createValidationError,
  getEnum,
  getString,
  requireString,
  toAscii,
} from './input.ts';
import { type CallScope, findReviewStack, requireStack } from './scope.ts';

const BODY_BYTES_MAX = 51_200;
const OBJECT_BYTES_MAX = 1_000_000;
/** Names the template in findings. */
const BODY_NAME = 'TemplateBody';

/** Reads TemplateBody or TemplateURL (CloudFormation rules T9, T11, T12). */
export function readTemplate({ input, world }: CallScope): Template {
  const [body, url] = [getString(input, 'TemplateBody'), getString(input, 'TemplateURL')];
  if (body !== undefined && url !== undefined) {
    throw createValidationError('Specify exactly one of TemplateBody or TemplateUrl');
  }
  if (body !== undefined) {
    if (Buffer.byteLength(body) <= BODY_BYTES_MAX) return parseTemplate(body, BODY_NAME);
    const rule = `have length less than or equal to ${BODY_BYTES_MAX}`;
    throw createConstraintError(
      'TemplateBody',
      `${body.slice(0, 100)}...<${body.length} chars total>`,
      rule,
    );
  }
  if (url === undefined) {
    throw createValidationError('Either Template URL or Template Body must be specified.');
  }
  const { text, file } = readS3Url(url, getS3Files(world));
  if (Buffer.byteLength(text) <= OBJECT_BYTES_MAX) return parseTemplate(text, file);
  throw createValidationError(`Template may not exceed ${OBJECT_BYTES_MAX} bytes in size.`);
}

type Deployed = Pick<Stack, 'stackName' | 'model'>;

function requireBody({ stackName, model }: Deployed): NonNullable<StackModel['body']> {
  if (model.body !== undefined) return model.body;
  throw createValidationError(
    `An earlier release of overcast-cfn deployed stack ${stackName} without saving its template. Run "overcast-cfn deploy" for it once more.`,
  );
}

export function readPreviousTemplate(stack: Deployed): Template {
  return parseTemplate(requireBody(stack).original, BODY_NAME);
}

export function getTemplate(scope: CallScope): JsonObject {
  const stages = ['Original', 'Processed'];
  const stage = getEnum(scope.input, 'TemplateStage', stages) ?? 'Processed';
  const source = findTemplateOwner(scope);
  if (source === undefined) return { TemplateBody: '', StagesAvailable: stages };
  const { original, processed } = requireBody(source);
  const body =
    stage === 'Original' || processed === undefined ? original : omitTransform(processed);
  return { TemplateBody: toAscii(body), StagesAvailable: stages };
}

function omitTransform(processed: string): string {
  return JSON.stringify({ ...JSON.parse(processed), Transform: undefined });
}

/** A stack in REVIEW_IN_PROGRESS has no template yet. */
function findTemplateOwner(scope: CallScope): Deployed | undefined {
  if (getString(scope.input, 'ChangeSetName') !== undefined) {
    const { root, nested } = requireChangeSet(scope);
    return nested ?? root;
  }
  const name = requireString(scope.input, 'StackName');
  return findReviewStack(scope, name) ? undefined : requireStack(scope, name, 'id');
}

export function getTemplateSummary(scope: CallScope): JsonObject {
  const name = getString(scope.input, 'StackName');
  if (name === undefined) return validateTemplate(scope);
  const stack = findReviewStack(scope, name) ?? requireStack(scope, name, 'id');
  return summarize(scope, readPreviousTemplate(stack));
}

export function validateTemplate(scope: CallScope): JsonObject {
  return summarize(scope, readTemplate(scope));
}

function quoteScalar(_key: string, value: unknown): unknown {
  return typeof value === 'object' ? value : String(value);
}

/** Returns the members of both GetTemplateSummary and ValidateTemplate. */
function summarize({ session: { registry } }: CallScope, template: Template): JsonObject {
  const { parameters, capabilities, transforms, resources } = summarizeTemplate(template, {
    isKnownType: (type) => registry.facts(type) !== undefined,
    suggestType: () => undefined,
  });
  const { Description, Metadata, AWSTemplateFormatVersion: version, Parameters } = template.body;
  const types = [...new Set(resources.map(({ type }) => type))];
  const iam = types.filter((type) => type.startsWith('AWS::IAM::'));
  return {
    Parameters: parameters.map(({ name, type, noEcho, defaultValue, allowedValues }) => ({
      ParameterKey: name,
      ParameterType: type,
      NoEcho: noEcho,
      DefaultValue: noEcho && defaultValue !== undefined ? '****' : (defaultValue ?? null),
      Description: getMember(getMember(Parameters, name), 'Description') ?? null,
      ParameterConstraints: allowedValues && !noEcho ? { AllowedValues: [...allowedValues] } : {},
    })),
    Description: Description ?? null,
    Version: String(version ?? '2010-09-09'),
    Metadata: isObject(Metadata) ? JSON.stringify(Metadata, quoteScalar) : null,
    ...(capabilities.length > 0 && { Capabilities: [...capabilities] }),
    ...(iam.length > 0 && {
      CapabilitiesReason: `The following resource(s) require capabilities: [${iam.join(', ')}]`,
    }),
    ...(transforms.length > 0 && { DeclaredTransforms: [...transforms] }),
    ResourceTypes: resources.map(({ type }) => type),
    ResourceIdentifierSummaries: types.flatMap((type) => {
      const facts = registry.facts(type);
      if (facts === undefined) return [];
      return {
        ResourceType: type,
        LogicalResourceIds: resources
          .filter((one) => one.type === type)
          .map((one) => one.logicalId),
        ResourceIdentifiers: [...facts.primaryIdentifier],
      };
    }),
  };
}
