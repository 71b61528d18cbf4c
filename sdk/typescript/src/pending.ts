// Remembers the guarded calls that this process has left pending, in order to recognize them when they return.
/// <reference types="node" />
import type { Described } from "./arguments.js";
import { hashOf } from "./canonical.js";
import { InputError } from "./errors.js";
import { isAlive } from "./instances.js";

const maxCalls = 4096;
/** For this long, a request that nothing can continue keeps its like from being opened. */
const lostForMs = 3_600_000;

export interface Asked {
  readonly described: Described;
  /** Identifies the call without the counters and logs that it only adds to. */
  readonly key: string;
  /** Identifies it also without its instances. */
  readonly outline: string;
  /** Each is "TYPE RANDOM". */
  readonly instances: readonly string[];
  /** Identifies the description together with the object that owns its tallies. Empty if there are none. */
  readonly place: string;
  readonly since: number;
}

const calls = new Map<string, Asked>();
const refused = new Map<string, Asked>();

function keep(kept: Map<string, Asked>, call: Asked): void {
  kept.set(call.key, call);
  const [oldest] = kept.keys();
  if (kept.size > maxCalls && oldest !== undefined) kept.delete(oldest);
}

export const leave = (call: Asked): void => keep(calls, call);

export const forget = (call: Asked): boolean => calls.delete(call.key);

export const earlier = (call: Asked): Asked | undefined => calls.get(call.key);

/** A new call whose receiver has got another log must not continue the request for an equal one. */
export async function apart(call: Asked): Promise<Asked> {
  if (!call.place || [...calls.values()].every(({ place }) => place !== call.place)) return call;
  return { ...call, described: { ...call.described, unseen: await hashOf([call.described.unseen, call.key]) } };
}

/**
 * Refuses a call that is like a pending one whose objects are gone, because its own would go the same way. A call that
 * comes a second time with the same objects has shown that they last.
 */
export async function checkRepeatable(call: Asked): Promise<void> {
  const alike = [...calls.values()].filter(
    ({ outline, instances, since }) =>
      outline === call.outline && instances.join() !== call.instances.join() && since > call.since - lostForMs,
  );
  if (Number.isInteger(Math.log2(alike.length))) await collectGarbage(); // many live objects cost few collections
  const lost = alike.filter(({ instances }) => !instances.every(isAlive));
  if (!lost.length || refused.delete(call.key)) return lost.forEach(forget);
  keep(refused, call);
  const gone = lost.flatMap(({ instances }) => instances.filter((name) => !isAlive(name)));
  const kinds = [...new Set(gone.map((name) => name.slice(0, name.lastIndexOf(" "))))].join(", ");
  throw new InputError(
    "unnamed_instance",
    `each call of ${call.described.tool} has a new ${kinds}, so no call can use an earlier one's approval`,
    "keep it between calls, or name it: a function with guard's option receiver, an object with a describeAs method",
  );
}

/** Only a collection shows that an object is gone. Without Node's inspector, the runtime's next one has to do. */
async function collectGarbage(): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve)); // a WeakRef holds its object until the current job ends
  try {
    const session = new (process.getBuiltinModule("node:inspector/promises").Session)();
    session.connect();
    const awake = setInterval(() => undefined, 10); // the inspector's answer keeps no process alive
    await session.post("HeapProfiler.collectGarbage").finally(() => clearInterval(awake));
    setTimeout(() => session.disconnect()); // not from inside its callback
  } catch {
    return;
  }
}
