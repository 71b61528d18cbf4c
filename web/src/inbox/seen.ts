// Makes an answer name the call that the page shows, so that its signature holds for no other.
import { Verifier } from "../../../sdk/typescript/src/proof.js";
import { downgraded, hashesOf, namesTheCall, sendNamed } from "../../../sdk/typescript/src/seen.js";
import { clusterId, query } from "../api/index.js";
import { clusterVersion } from "../api/version.js";
import type { Decision } from "../decisions/decision.js";
import type { Move } from "../decisions/moves.js";
import { act } from "../identity/index.js";
import { actWithPasskey } from "../identity/passkeys.js";

/** A genesis of another cluster shows nothing, and so permits no answer without the hashes. */
async function firstVersion(): Promise<number> {
  const { genesis } = await query<{ genesis: unknown }>("membership.genesis");
  const verifier = await Verifier.create(genesis);
  return verifier.cluster === (await clusterId()) ? verifier.firstVersion : Infinity;
}

interface Answering {
  shown: Decision | undefined;
  /** The answer is a yes. */
  approves: boolean;
  /** Called before the answer is sent without the hashes. */
  warn: () => void;
}

/** The hashes are computed here from the proposal on the page, and never taken from a node. */
export async function sendAnswer({ kind, passkeys }: Move, body: object, how: Answering): Promise<void> {
  const { shown, approves, warn } = how;
  const pin = passkeys?.length === 1 ? passkeys[0] : undefined;
  const answer = approves && kind.startsWith("deliberatic.") ? "allow" : undefined;
  const named = namesTheCall(kind) ? { ...(await hashesOf(shown?.proposal)), answer } : undefined;
  await sendNamed(named, {
    send: (fields) => (passkeys ? actWithPasskey(kind, { ...body, ...fields }, pin) : act(kind, { ...body, ...fields })),
    sendDowngraded: () => act(kind, body, { mark: downgraded }),
    // The console uses one node at a time. If that node lies about the version, the cluster refuses the marked id.
    cluster: { firstVersion, canvass: async () => [(await clusterVersion()).now] },
    warn,
  });
}
