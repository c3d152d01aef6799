import { assertDefined } from '../../../base/common/index.ts';
import { restrictReader, tryRead } from '../../../base/sdk/index.ts';
import type { Facts } from './facts.ts';
import { classifyFailure, type Permissions } from './policy.ts';

/** What `read` returns for a resource that does not exist. */
export const ABSENT: unique symbol = Symbol('absent');

/** How one kind of resource is read. An `Id` is a JSON value. */
export interface Reader<Id = string, Found = unknown> extends Permissions {
  /** For example, `role web`. */
  describe(id: Id): string;
  /** Lists the resources that the templates name. */
  find?(facts: Facts): Iterable<Id>;
  /** Records the resource in the facts. Returns undefined if it makes no statement. */
  read(facts: Facts, id: Id): Promise<Found | typeof ABSENT | undefined>;
  /** Lists what a resource that is present refers to. */
  follows?(found: Found, id: Id): readonly Reference[];
}

export type AnyReader = Reader<unknown, unknown>;

interface Reference {
  readonly reader: AnyReader;
  readonly id: unknown;
}

export type Outcome<Found> =
  { readonly state: 'present'; readonly value: Found } | { readonly state: 'absent' | 'unknown' };

export function refer<Id, Found>(reader: Reader<Id, Found>, id: Id): Reference {
  return { reader, id };
}

/** Reads a resource unless that has begun, and starts to read what it refers to. */
export function readFact<Id, Found>(
  facts: Facts,
  reader: Reader<Id, Found>,
  id: Id,
): Promise<Outcome<Found>> {
  const started = facts.reads.get(reader) ?? new Map<string, Promise<unknown>>();
  facts.reads.set(reader, started);
  const key = JSON.stringify(id);
  if (!started.has(key)) started.set(key, readAndFollow(facts, reader, id));
  return assertDefined(started.get(key), 'the read has begun') as Promise<Outcome<Found>>;
}

/** Reads all that the templates name, and all that it refers to. */
export async function readNamedFacts(facts: Facts, readers: readonly AnyReader[]): Promise<void> {
  for (const reader of readers)
    for (const id of reader.find?.(facts) ?? []) startRead(facts, { reader, id });
  const listReads = () => [...facts.reads.values()].flatMap((started) => [...started.values()]);
  for (let count = 0; count < listReads().length;) count = (await Promise.all(listReads())).length;
}

/** `readNamedFacts` throws the error of a read that nothing else waits for. */
function startRead(facts: Facts, { reader, id }: Reference): void {
  void Promise.allSettled([readFact(facts, reader, id)]);
}

async function readAndFollow<Id, Found>(
  facts: Facts,
  reader: Reader<Id, Found>,
  id: Id,
): Promise<Outcome<Found>> {
  const outcome = await runReader(facts, reader, id);
  if (outcome.state === 'present')
    for (const reference of reader.follows?.(outcome.value, id) ?? []) startRead(facts, reference);
  return outcome;
}

/** Reads one resource, without what it refers to. */
export async function runReader<Id, Found>(
  shared: Facts,
  reader: Reader<Id, Found>,
  id: Id,
): Promise<Outcome<Found>> {
  const restricted = restrictReader(shared.account, reader.actions, (error) =>
    classifyFailure(error, reader, shared.unchecked),
  );
  const facts = { ...shared, reader: restricted };
  const value = await tryRead(reader.describe(id), facts.unread.resources, () =>
    reader.read(facts, id),
  );
  if (value === undefined) return { state: 'unknown' };
  if (value === ABSENT) return { state: 'absent' };
  return { state: 'present', value };
}
