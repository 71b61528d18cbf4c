// Makes an answer name the call that the page shows, so that its signature holds for no other.
import { contentOf, hashesOf, namesTheCall, seenSince } from "../../../sdk/typescript/src/seen.js";
import { query } from "../api/index.js";
import type { Decision } from "../decisions/decision.js";
import type { Ask } from "../decisions/wire.js";

type Action = [kind: string, body: object];

function keepsRecord(d: Decision, asks: Ask[]): boolean {
  if (d.kind === "deliberatic") return d.view.state.approval !== undefined;
  if (d.kind === "agora" && d.view.proposal.approvals) return true;
  return contentOf(d.proposal) !== undefined || asks.some((ask) => ask.context?.rule);
}

/** The hashes are computed here from the proposal on the page, and never taken from a node. `approves` says that the answer is a yes. */
export async function naming([kind, body]: Action, shown: Decision | undefined, asks: Ask[], approves: boolean): Promise<Action> {
  if (!shown?.proposal || !namesTheCall(kind) || !keepsRecord(shown, asks)) return [kind, body];
  const { fsm_version: version } = await query<{ fsm_version: number }>("membership.members");
  if (version < seenSince) return [kind, body];
  const answer = approves && shown.kind === "deliberatic" ? "allow" : undefined;
  return [kind, { ...body, ...(await hashesOf(shown.proposal)), answer }];
}
