import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import type { TemplateErrors } from '../collect-errors.ts';
import { toTemplateError } from '../errors.ts';
import { scalarToString } from '../intrinsics/functions.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import {
  getSectionEntries,
  readEntries,
  requireObjectEntry,
  type SectionEntry,
  validateEntryKeys,
  validateEntryName,
} from './entries.ts';
import { readCondition } from './resources.ts';

export interface OutputDeclaration {
  readonly name: string;
  readonly at: LinkedPath;
  readonly value: JsonValue;
  readonly exportName?: JsonValue;
  readonly description?: string;
  readonly condition?: string;
}

const MAX_DESCRIPTION_BYTES = 1_024;

const KEYS: ReadonlySet<string> = new Set(['Condition', 'Description', 'Export', 'Value']);

export function readOutputs(
  template: Template,
  errors: TemplateErrors,
): ReadonlyMap<string, OutputDeclaration> {
  const members = getSectionEntries(template, 'Outputs');
  return readEntries(members, errors, {
    read: (member) => readOutput(template, member),
    fallback: ({ name, at }) => ({ name, at, value: '' }),
  });
}

function readOutput(template: Template, member: SectionEntry): OutputDeclaration {
  validateEntryName(template, 'Output', member);
  const body = requireObjectEntry(template, 'Outputs', member);
  const { name, at } = member;
  validateEntryKeys(template, 'output', { value: body, at }, KEYS);
  const value = body['Value'];
  if (value === undefined) {
    const message = 'Template format error: Every Outputs member must contain a Value object';
    throw toTemplateError(template, message, at, 'Add a Value to the output.');
  }
  const condition = readCondition(template, body, at);
  const description = readDescription(template, body, at);
  const exportName = readExport(template, name, body, at);
  return {
    name,
    at,
    value,
    ...(exportName === undefined ? {} : { exportName }),
    ...(description === undefined ? {} : { description }),
    ...(condition === undefined ? {} : { condition }),
  };
}

/** A description must be a literal string of limited size (CloudFormation rules T4, T8). */
export function readDescription(
  template: Template,
  body: JsonObject,
  at: LinkedPath,
  maxBytes = MAX_DESCRIPTION_BYTES,
): string | undefined {
  const declared = body['Description'];
  if (declared === undefined) return undefined;
  const text = scalarToString(declared);
  if (text !== undefined && Buffer.byteLength(text) > maxBytes) {
    const message = `Template format error: 'Description' length is greater than ${maxBytes}.`;
    const hint = 'Shorten the description, or move part of it to a comment.';
    throw toTemplateError(template, message, descend(at, 'Description'), hint);
  }
  if (text !== undefined) return text;
  const message = 'Template format error: Every Description member must be a string.';
  const hint = 'Descriptions do not support functions. Use a literal string.';
  throw toTemplateError(template, message, descend(at, 'Description'), hint);
}

function readExport(
  template: Template,
  name: string,
  body: JsonObject,
  at: LinkedPath,
): JsonValue | undefined {
  const declared = body['Export'];
  if (declared === undefined) return undefined;
  const exportName = isObject(declared) ? declared['Name'] : undefined;
  if (exportName !== undefined) return exportName;
  throw createOutputError(template, name, descend(at, 'Export'), 'Add a Name under Export.');
}

export function createOutputError(
  template: Template,
  name: string,
  at: LinkedPath,
  hint: string,
): Error {
  return toTemplateError(template, `Template format error: Output ${name} is malformed`, at, hint);
}
