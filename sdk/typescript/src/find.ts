// Proves one event among those of a subject, at a cost that no node can raise without bound.
import { ignoreRefusal, type Caller } from "./caller.js";
import { DeliberdError, reading } from "./errors.js";
import type { LogEvent, Verified } from "./proof.js";

/** Milliseconds for which one node's events are searched. */
const searchTime = 5000;
/** Milliseconds for a proof, after which the next node is used. */
const slow = 1000;

export interface Sought<D> {
  type: string;
  subject: string;
  stampMs: number;
  /** Whether this is the data of the event. */
  fits: (data: D) => boolean;
  callSha256?: string;
}

const selectorOf = <D>({ type, subject, stampMs }: Sought<D>) => ({ type, subject, since_ms: stampMs });

function isIt<D>({ type, subject, fits }: Sought<D>, event: LogEvent | undefined): Promise<boolean> {
  return reading("an event", () => event?.type === type && event.subject === subject && fits(event.data as D));
}

/** The timestamp usually names the event. If it names another, each node gets one turn to choose among them. */
export async function find<D>(caller: Caller, sought: Sought<D>): Promise<Verified | undefined> {
  const { session } = caller;
  const [position, began] = [session.position, performance.now()];
  const found = await caller.prove(selectorOf(sought)).catch(ignoreRefusal);
  if (!found) return undefined; // the timestamp is false
  if (performance.now() - began > slow) session.leave(position);
  if (await isIt(sought, found.event)) return found;
  for (const node of session.byReliability()) {
    try {
      const chosen = await choose(caller, node, sought);
      if (chosen) return chosen;
    } catch (error) {
      if (!(error instanceof DeliberdError)) throw error;
    }
    session.demote(node);
  }
  return undefined;
}

/** Goes through the events that have the timestamp. This also reaches archived ones. */
async function choose<D>({ session, signal }: Caller, node: string, sought: Sought<D>): Promise<Verified | undefined> {
  const selector = { ...selectorOf(sought), ...(sought.callSha256 && { call_sha256: sought.callSha256 }) };
  const verifier = await session.verifier({ signal });
  const deadline = performance.now() + searchTime;
  for (let skip = 0, last = -1; performance.now() < deadline; skip++) {
    const found = await verifier.verify(await session.ask(node, "node.proof", { ...selector, skip }, 3000, signal));
    const { event } = found;
    if (await isIt(sought, event)) return found;
    if (!event || event.index <= last || event.stamp_ms !== sought.stampMs) break;
    last = event.index;
  }
  return undefined;
}
