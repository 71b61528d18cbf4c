// Makes an answer name the call that the page shows, so that its signature holds for no other.
import { hashesOf, namesTheCall } from "../../../sdk/typescript/src/seen.js";
import type { Decision } from "../decisions/decision.js";
import type { Move } from "../decisions/moves.js";
import { act } from "../identity/index.js";
import { actWithPasskey } from "../identity/passkeys.js";

interface Answering {
  shown: Decision | undefined;
  /** The answer is a yes. */
  approves: boolean;
}

/** The hashes are computed here from the proposal on the page, and never taken from a node. */
export async function sendAnswer({ kind, passkeys }: Move, body: object, how: Answering): Promise<void> {
  const { shown, approves } = how;
  const pin = passkeys?.length === 1 ? passkeys[0] : undefined;
  const answer = approves && kind.startsWith("deliberatic.") ? "allow" : undefined;
  const named = namesTheCall(kind) ? { ...(await hashesOf(shown?.proposal)), answer } : undefined;
  const whole = { ...body, ...named };
  await (passkeys ? actWithPasskey(kind, whole, pin) : act(kind, whole));
}
