// What the person may do now, as the state machine says. Every button on a decision comes from here.
// A move has no body, because a node may lie: the page builds each action from what it shows.
import { codeOf, query } from "../api/index.js";
import { current } from "../identity/index.js";
import { assumedMoves } from "./assumed-moves.js";
import type { Decision } from "./decision.js";

export interface Move {
  kind: string;
  choice?: string;
  target?: string;
  needs?: string[];
  passkeys?: string[];
  ends?: boolean;
  idle?: boolean;
}

export interface Allowed {
  moves: Move[];
  /** What the person could do with another key, or with a passkey. */
  blocked?: { kind: string; code: string; message: string; fix?: string }[];
}

export const may = (moves: Move[], kind: string, target?: string) =>
  moves.some((move) => move.kind === kind && (target === undefined || move.target === target));

/** It leaves out the moves that would change nothing. */
export async function fetchMoves(protocol: string, subject: string, shown?: Decision): Promise<Allowed> {
  try {
    const { moves, blocked } = await query<Allowed>(`${protocol}.moves`, { subject, kid: current()?.kid });
    return { moves: moves.filter((move) => !move.idle), blocked };
  } catch (error) {
    if (!["unknown_kind", "method_not_found"].includes(codeOf(error))) throw error;
    return { moves: await assumedMoves(protocol, subject, shown) };
  }
}
