// Finds the resources and exports outside the project that hold a name which the deployment needs.

import {
  asString,
  containsPlaceholder,
  isObject,
  type JsonObject,
  type JsonValue,
  MASK,
  STACK_TYPE,
  UserError,
} from '../../../base/common/index.ts';
import { readAll } from '../../../base/sdk/index.ts';
import {
  getResourceDefinition,
  listNamedItems,
  type NamedItem,
} from '../../../cloudformation/resources/index.ts';
import { findPhysicalId } from '../../../deploy/targets/deployed-resources.ts';
import { getRegistry } from '../../../deploy/workspace/transaction.ts';
import {
  createPendingToken,
  hasPendingToken,
  isCustomType,
  type ResourceModel,
  resolve,
} from '../../../input/language/index.ts';
import { canReadName, listCommonActions, readHolders } from './cloud-control-names.ts';
import type { CompiledStack } from './compile-stacks.ts';
import { listConnectNames } from './discovery-names.ts';
import { type Facts, toScenario } from './facts.ts';
import { type Claim, describeClaim } from './name-claim.ts';
import { NAME_LOOKUPS } from './name-lookups.ts';
import { ABSENT, type Reader, readFact } from './reader.ts';
import { normalizeName } from './taken-records.ts';

interface Candidate extends NamedItem {
  readonly stack: CompiledStack;
  readonly logicalId: string;
}

const LOOKUPS = Object.values(NAME_LOOKUPS);

/** Unlike the exports that templates import, these are optional. */
const allExportsReader: Reader<null, readonly JsonObject[]> = {
  actions: ['cloudformation:ListExports'],
  describe: () => 'the export names of other stacks',
  async read({ reader }) {
    const { Exports = [] } = await readAll(reader, 'cloudformation', 'ListExports', {});
    return Exports.map(({ Name = '', Value = '', ExportingStackId = '' }) => ({
      Name,
      Value,
      ExportingStackId,
    }));
  },
};

const holderReader: Reader<Claim> = {
  actions: ['cloudcontrol:GetResource', ...new Set(LOOKUPS.flatMap(({ actions }) => actions))],
  get impliedActions() {
    return listCommonActions();
  },
  describe: describeClaim,
  async read(facts, claim) {
    const holders = await (NAME_LOOKUPS[claim.type]?.list ?? readHolders)(facts, claim);
    if (holders === undefined) return undefined;
    const others = holders.filter(({ physicalId }) => !isOwnName(facts, claim.type, physicalId));
    for (const { differences } of others)
      addTaken(facts, claim.type, { ...claim.key, ...differences });
    return others.length === 0 ? ABSENT : others;
  },
};

const takenNamesReader: Reader<null> = {
  actions: [],
  describe: () => 'the names that are taken',
  // The resources of a stack that could not be read would look like those of others.
  find: ({ unread, own }) => (unread.stacks.length > 0 || own.world['taken'] ? [] : [null]),
  async read(facts) {
    const { head, base } = facts.templates;
    const deployed = new Set(listCandidates(base).map(identify));
    const added = listCandidates(head).filter((one) => !deployed.has(identify(one)));
    const { world } = toScenario(facts);
    await Promise.all([
      readTakenExports(facts),
      ...added.map((one) => readName(facts, world, one)),
    ]);
    return undefined;
  },
};

export const NAME_READERS = [allExportsReader, holderReader, takenNamesReader];

function addTaken({ taken: { resources } }: Facts, type: string, entry: JsonObject): void {
  const all = [...(resources.get(type) ?? []), entry];
  const byText = new Map(all.map((one) => [JSON.stringify(one), one]));
  resources.set(
    type,
    [...byText].sort(([a], [b]) => a.localeCompare(b)).map(([, one]) => one),
  );
}

function listCandidates(stacks: readonly CompiledStack[]): readonly Candidate[] {
  return stacks.flatMap((stack) =>
    Object.values(stack.compiled.model.resources).flatMap(({ logicalId, type, properties }) => {
      const facts = getRegistry().facts(type);
      const items = facts === undefined ? [] : listNamedItems(facts, properties);
      const all = [...items, ...listConnectNames(type, properties)];
      return all.map((item) => ({ ...item, stack, logicalId }));
    }),
  );
}

/** A name that refers to a logical ID means something else in each stack. */
function identify({ type, parts, properties, stack }: Candidate): string {
  const key = parts.map((part) => properties[part] ?? '');
  const scope = key.some(isObject) ? stack.target.stackName : '';
  return JSON.stringify([type, scope, key.map((part) => (isObject(part) ? part : String(part)))]);
}

/** Compares like DNS, because IAM and RDS also ignore case. */
function isOwnName({ owned }: Facts, type: string, name: string): boolean {
  const isExact = !/^AWS::(IAM|RDS|ElastiCache|Route53)::/.test(type);
  const ids = [...(owned.get(type) ?? [])];
  return isExact ? ids.includes(name) : ids.map(normalizeName).includes(normalizeName(name));
}

async function readName(facts: Facts, world: JsonObject, candidate: Candidate): Promise<void> {
  const { type, parts, stack, logicalId } = candidate;
  const skip = (reason: string) =>
    void facts.unchecked.push({
      subject: `whether the name of ${logicalId} in stack ${stack.target.stackName} is taken`,
      reason,
    });
  const properties = await resolveDeployed(facts, world, candidate);
  const entries = parts.flatMap((part) => (part in properties ? [[part, properties[part]]] : []));
  // A name that is built from a new resource, or is within one, is free.
  if (entries.some(([, value]) => isObject(value))) return;
  const key: Claim['key'] = Object.fromEntries(entries.map(([part, one]) => [part, String(one)]));
  const name = key[parts.at(-1) ?? ''] ?? '';
  if (name === '' || isOwnName(facts, type, name)) return;
  if (!Object.values(key).every((value) => isKnown(facts, value))) return skip('it is not known');
  if (!Object.hasOwn(NAME_LOOKUPS, type) && !canReadName(type, key)) {
    if (hasUniqueName(type, parts)) skip(`names of ${type} are not read`);
    return;
  }
  await readFact(facts, holderReader, { type, name, key, properties });
}

/** Many types have a name that is only a label. */
function hasUniqueName(type: string, parts: readonly string[]): boolean {
  const { ref = [], arnTemplate = '' } = getRegistry().facts(type) ?? {};
  const isIdentifier = ref.includes(parts.at(-1) ?? '') || arnTemplate.endsWith('Name}');
  return isIdentifier || getResourceDefinition(type).unique !== undefined;
}

function isKnown({ templates }: Facts, value: string): boolean {
  const invented = templates.head.flatMap(({ target, compiled }) => [
    ...(compiled.model.invented ?? []),
    ...(target.fromAssembly ? (target.invented ?? []) : []),
  ]);
  return value !== MASK && !value.includes('{{') && !containsPlaceholder(value, invented);
}

/**
 * Fills in the physical IDs and exports of deployed stacks. Other values of a deployed resource
 * become tokens, so that only the references to new resources remain.
 */
async function resolveDeployed(
  facts: Facts,
  world: JsonObject,
  { properties, parts, stack }: Candidate,
): Promise<JsonObject> {
  const { resources } = stack.compiled.model;
  const findId = (id: string) => findPhysicalId(world, stack.target.stackName, id);
  const needsExports = parts.some((part) => hasPendingToken(String(properties[part])));
  const read = needsExports ? await readFact(facts, allExportsReader, null) : undefined;
  const exports = read?.state === 'present' ? read.value : [];
  const resolveValue = (value: JsonValue): JsonValue => {
    const exported = exports.find(({ Name }) => createPendingToken(String(Name)) === value);
    if (exported !== undefined) return exported['Value'] ?? value;
    let isNew = false;
    const refer = (id: string, found: string | undefined) => {
      // These types can return any value, also when they are new.
      const { type = '' } = resources[id] ?? {};
      const isOpaque = isCustomType(type) || [STACK_TYPE, 'AWS::SSM::Parameter'].includes(type);
      isNew ||= found === undefined && findId(id) === undefined && !isOpaque;
      return found ?? createPendingToken(id);
    };
    try {
      const resolved = resolve(value, {
        ref: (id) => refer(id, findCustomName(resources[id]) ?? findId(id)),
        getAtt: (id) => refer(id, undefined),
        isPlaceholder: () => false,
      });
      return isNew ? value : resolved;
    } catch (error) {
      // The function needs the real value. If it also fails with that, the deployment reports it.
      if (error instanceof UserError) return createPendingToken('unknown');
      throw error;
    }
  };
  const needed = [...parts, 'Path', 'Type', 'SetIdentifier', 'AliasTarget', 'ResourceRecords'];
  return Object.fromEntries(
    Object.entries(properties)
      .filter(([name]) => needed.includes(name))
      .map(([name, value]) => [name, resolveValue(value)]),
  );
}

/** Returns the value of `Ref`, if the template states it. */
function findCustomName(resource: ResourceModel | undefined): string | undefined {
  const ref = resource && getRegistry().facts(resource.type)?.ref;
  return asString(resource?.properties[String(ref)]);
}

async function readTakenExports(facts: Facts): Promise<void> {
  const listNames = (stacks: readonly CompiledStack[]) =>
    stacks.flatMap(({ compiled }) =>
      Object.values(compiled.model.outputs).flatMap(({ exportName }) => exportName ?? []),
    );
  const deployed = listNames(facts.templates.base);
  const added = listNames(facts.templates.head).filter(
    (name) => !deployed.includes(name) && isKnown(facts, name),
  );
  const read = added.length > 0 ? await readFact(facts, allExportsReader, null) : undefined;
  for (const { Name, ExportingStackId: id } of read?.state === 'present' ? read.value : []) {
    if (added.includes(String(Name)) && !facts.roots.has(String(id)))
      facts.taken.exports.set(String(Name), String(id).split('/')[1] ?? '');
  }
}
