// What the person may do now, as the state machine says. Every button on a decision comes from here.
// A move has no body, because a node may lie: the page builds each action from what it shows.
import type { AgoraMovesResult, Filled } from "../api/generated.js";
import { query } from "../api/index.js";
import { current } from "../identity/index.js";
import type { Decision } from "./decision.js";
import type { Ask } from "./wire.js";

/** Every protocol's query has this result. */
export type Allowed = Filled<AgoraMovesResult>;
export type Move = Allowed["moves"][number];

export const may = (moves: Move[], kind: string, target?: string) =>
  moves.some((move) => move.kind === kind && (target === undefined || move.target === target));

/** The machines that have a query for the moves. A request of any other has one move, which is its own kind. */
const withMoves = ["acp", "agora", "bounce", "deliberatic", "registry"];

/** It leaves out the moves that would change nothing. */
export async function fetchMoves(shown: Decision | Ask): Promise<Allowed> {
  const [protocol = ""] = shown.kind.split(".");
  if (!withMoves.includes(protocol)) return { moves: [{ kind: shown.kind }] };
  const subject = "view" in shown ? shown.id : shown.subject;
  const { moves, blocked } = await query<Allowed>(`${protocol}.moves`, { subject, kid: current()?.jwk.kid });
  return { moves: moves.filter((move) => !move.idle), blocked };
}
