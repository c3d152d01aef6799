/**
 * Records when the members of an object are accessed, by turning them into accessors. Unlike a
 * proxy, the object keeps its identity and can be passed to `structuredClone`.
 */

export type Members = Record<string, unknown>;

/** The storage of a watched member. */
export interface Slot {
  value: unknown;
  /** The period in which the member was last read or assigned. */
  period: number;
}

let period = 0;
let isInspecting = false;
/** The slot of the member that was read last while inspecting. */
let inspected: Slot | undefined;

/** Returns the number of the new period, which is greater than that of every earlier access. */
export function startPeriod(): number {
  period += 1;
  return period;
}

/**
 * Runs a synchronous function whose reads are not recorded, so that the next save need not compare
 * what it visited. It must not change what it reads, or return a part of it.
 */
export function inspect<T>(read: () => T): T {
  const wasInspecting = isInspecting;
  isInspecting = true;
  try {
    return read();
  } finally {
    isInspecting = wasInspecting;
  }
}

/**
 * Returns the slot of an own member, and starts to watch it if it holds an object. Any other member
 * gets a new slot on every call. Call this within `inspect`.
 */
export function watchMember(object: Members, key: string): Slot {
  inspected = undefined;
  const value = object[key];
  if (inspected !== undefined) return inspected;
  const slot: Slot = { value, period };
  if (typeof value === 'object' && value !== null) defineAccessors(object, key, slot);
  return slot;
}

/** Has no effect on a frozen object, whose members therefore always count as accessed. */
function defineAccessors(object: Members, key: string, slot: Slot): void {
  Reflect.defineProperty(object, key, {
    get() {
      if (isInspecting) inspected = slot;
      else slot.period = period;
      return slot.value;
    },
    set(value: unknown) {
      slot.value = value;
      slot.period = period;
    },
  });
}
