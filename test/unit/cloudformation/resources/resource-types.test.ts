import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { JsonObject, StackId } from '../../../../src/base/common/index.ts';
import { assertDefined, SIMULATION_START_MS } from '../../../../src/base/common/index.ts';
import {
  createGenericProvider,
  type GenericContext,
} from '../../../../src/cloudformation/resources/generic/provider.ts';
import type {
  HandlerRequest,
  ProgressEvent,
} from '../../../../src/cloudformation/schemas/index.ts';
import {
  getPhysicalId,
  getResourceAttribute,
  openRegistry,
} from '../../../../src/cloudformation/schemas/index.ts';
import { createGenericContexts, GENERIC_ENV } from '../../../support/generic-resources.ts';
import { ROOT } from '../../../support/root.ts';

/** A row of `data/resource-types.json`. Ref and attributes are those of the type's page in the template reference. */
interface Row {
  readonly type: string;
  readonly desired?: JsonObject;
  readonly ref: string;
  readonly attributes?: { readonly [name: string]: string };
  /** The scope in which these properties must be unique, or null. */
  readonly unique?: {
    readonly within: 'region' | 'account' | 'everywhere' | null;
    readonly properties: JsonObject;
  };
  /** The source of the uniqueness or naming rule. */
  readonly source: string;
}

const ROWS = JSON.parse(
  readFileSync(join(ROOT, 'data/resource-types.json'), 'utf8'),
) as readonly Row[];
const REGISTRY = openRegistry(ROOT);

/** Patterns for the names in angle brackets. */
const FORMS: { readonly [word: string]: string } = {
  name: 'demo-Thing-\\w{12}',
  'lower-name': 'demo-thing-[a-z0-9]{12}',
  hex16: '[0-9a-f]{16}',
  hex17: '[0-9a-f]{17}',
  hex32: '[0-9a-f]{32}',
  'hex-pairs': '[0-9a-f]{2}(:[0-9a-f]{2}){19}',
  uuid: '[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}',
  ip: '\\d+\\.\\d+\\.\\d+\\.\\d+',
  'dashed-ip': '\\d+-\\d+-\\d+-\\d+',
  digits: '\\d+',
  lower: '[a-z0-9]{6,}',
  upper: '[A-Z0-9]{13,}',
  suffix: '[A-Za-z0-9]{6,}',
};

function toPattern(form: string): RegExp {
  const parts = form.split(/<([\w-]+)>/).map((part, index) => {
    return index % 2 === 1
      ? assertDefined(FORMS[part], part)
      : part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  });
  return new RegExp(`^${parts.join('')}$`);
}

function create(context: GenericContext, type: string, desired: JsonObject): ProgressEvent {
  const facts = assertDefined(REGISTRY.facts(type), `${type} is known`);
  const request: HandlerRequest = {
    logicalId: 'Thing',
    stackId: 'arn:aws:cloudformation:us-east-1:123456789012:stack/demo/0' as StackId,
    stackName: 'demo',
    clientRequestToken: String(context.random), // unique per resource
    desired,
    startedAtMs: SIMULATION_START_MS,
    nowMs: SIMULATION_START_MS,
  };
  return createGenericProvider(facts, context).create(request);
}

for (const { type, desired = {}, ref, attributes = {}, unique, source } of ROWS) {
  test(`I-table: Ref and attributes of ${type}, ${ref}`, () => {
    const event = create(createGenericContexts()(), type, desired);
    assert(event.status === 'SUCCESS' && event.model !== undefined, JSON.stringify(event));
    const facts = assertDefined(REGISTRY.facts(type), type);
    assert.match(getPhysicalId(facts, event.model), toPattern(ref));
    for (const [name, form] of Object.entries(attributes)) {
      assert.match(String(getResourceAttribute(facts, event.model, name)), toPattern(form), name);
    }
  });

  if (unique === undefined) continue;
  const { within, properties } = unique;
  test(`${source}: ${type} is ${within ? `unique: ${within}` : 'not unique'}`, () => {
    const others = {
      region: GENERIC_ENV,
      account: { ...GENERIC_ENV, region: 'eu-west-1' },
      everywhere: { accountId: '210987654321', region: 'eu-west-1' },
    };
    const rejected = { region: 1, account: 2, everywhere: 3, null: 0 }[`${within}`];
    for (const [index, other] of Object.values(others).entries()) {
      const at = createGenericContexts();
      assert.equal(create(at(), type, { ...desired, ...properties }).status, 'SUCCESS');
      const second = create(at(other), type, { ...desired, ...properties });
      const code = second.status === 'FAILED' ? second.errorCode : second.status;
      assert.equal(code, index < rejected ? 'AlreadyExists' : 'SUCCESS', JSON.stringify(other));
    }
  });
}
