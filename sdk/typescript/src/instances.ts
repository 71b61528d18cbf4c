// Names for objects that only their identity tells apart.
import { random, toHex } from "./bytes.js";

const instances = new WeakMap<WeakKey, string>();
const warned = new Set<string>();

/** A random name that an object keeps for its life, and that no other gets. */
export function instanceOf(value: WeakKey): string {
  const instance = instances.get(value) ?? toHex(random(12));
  instances.set(value, instance);
  return instance;
}

/** Says once for each `what` that its calls cannot be continued elsewhere, and how to change that. */
export function warnOfInstance(what: string, advice: string): void {
  if (warned.has(what)) return;
  warned.add(what);
  const effect = "approvers cannot see what it is, and another process cannot continue its requests";
  console.warn(`deliberd: ${what} is bound by its instance, so ${effect}; ${advice}`);
}
