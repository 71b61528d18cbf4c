// What the person may do now, as the state machine says. Every button on a decision comes from here.
// A move has no body, because a node may lie: the page builds each action from what it shows.
import type { AgoraMovesResult, Filled } from "../api/generated.js";
import { ApiError, query } from "../api/index.js";
import { current } from "../identity/index.js";
import { assumedMoves } from "./assumed-moves.js";
import type { Decision } from "./decision.js";
import type { Ask } from "./wire.js";

/** Every protocol's query has this result. */
export type Allowed = Filled<AgoraMovesResult>;
export type Move = Allowed["moves"][number];

export const may = (moves: Move[], kind: string, target?: string) =>
  moves.some((move) => move.kind === kind && (target === undefined || move.target === target));

/** It leaves out the moves that would change nothing. */
export async function fetchMoves(shown: Decision | Ask): Promise<Allowed> {
  const [protocol, subject] = "view" in shown ? [shown.kind, shown.id] : [shown.kind.split(".")[0], shown.subject];
  try {
    const { moves, blocked } = await query<Allowed>(`${protocol}.moves`, { subject, kid: current()?.jwk.kid });
    return { moves: moves.filter((move) => !move.idle), blocked };
  } catch (error) {
    if (!(error instanceof ApiError) || error.transient) throw error;
    return { moves: await assumedMoves(shown) };
  }
}
