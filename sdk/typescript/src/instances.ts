// Tokens for objects that only their identity tells apart, and the warning that they have no name.
import { random, toHex } from "./bytes.js";

const instances = new WeakMap<WeakKey, string>();
const warned = new Set<string>();

/** A random token that an object keeps for its life, and that no other gets. */
export function instanceOf(value: WeakKey): string {
  const instance = instances.get(value) ?? toHex(random(12));
  instances.set(value, instance);
  return instance;
}

/** Says once for each tool that its approvals do not cover something, and how to name that. */
export function warnUnbound(tool: string, what: string, advice: string): void {
  if (warned.has(tool)) return;
  warned.add(tool);
  console.warn(`deliberd: an approval of ${tool} does not cover ${what}; to name what decides the call, ${advice}`);
}
