// Names for objects that only their identity tells apart.
import { random, toHex } from "./bytes.js";

const instances = new WeakMap<WeakKey, string>();
const living = new Map<string, WeakRef<WeakKey>>();
const collected = new FinalizationRegistry<string>((instance) => living.delete(instance));
const warned = new Set<string>();

/** A random name that an object keeps for its life, and that no other gets. */
export function instanceOf(value: WeakKey): string {
  let instance = instances.get(value);
  if (instance === undefined) {
    instance = toHex(random(12));
    instances.set(value, instance);
    living.set(instance, new WeakRef(value));
    collected.register(value, instance);
  }
  return instance;
}

/** Whether the object with the name "TYPE RANDOM" has not been collected. */
export const isAlive = (name: string): boolean => living.get(name.split(" ").at(-1) ?? "")?.deref() !== undefined;

/** Says once for each `what` that its calls cannot be continued elsewhere, and how to change that. */
export function warnOfInstance(what: string, advice: string): void {
  if (warned.has(what)) return;
  warned.add(what);
  const effect = "approvers cannot see what it is, and another process cannot continue its requests";
  console.warn(`deliberd: ${what} is bound by its instance, so ${effect}; ${advice}`);
}
