// The page's side of giving an MCP client a hosted seat; node/internal/oauth/seats.go is the other.
import { call, callHome } from "../room/api.js";
import { allSeats, keepSeat, seatOf, type Seat } from "../room/seats.js";
import type { Door, Joined } from "../room/types.js";

/** A seat as the node describes it, whether or not it has been taken. */
export interface Place {
  coalition_id: string;
  participant: string;
  goal: string;
  roles: string[];
  room: boolean;
}

export interface Invitation extends Place {
  door?: Door;
  redeem: { code?: string; invitation?: string };
}

export interface HeldSeat extends Place {
  joined: boolean;
  /** How many MCP clients have the seat at this node. */
  clients: number;
}

/** The shelf for seats in Coalitions that are not rooms, which the pages of rooms cannot open. */
const coalitionShelf = "deliberd.coalition-seat.";

export const heldSeats = () => [...allSeats(), ...allSeats(coalitionShelf)];

const routeOf = (seat: Seat) => `/oauth/seats/${encodeURIComponent(seat.room)}`;

export const lookUp = (invitation: string) =>
  callHome<Invitation>("/oauth/consent/invitation", { body: { invitation } });

export const describeSeat = (seat: Seat) => callHome<HeldSeat>(routeOf(seat), { token: seat.token });

export const disconnect = (seat: Seat) => callHome(`${routeOf(seat)}/revoke`, { token: seat.token, body: {} });

/**
 * Uses the invitation. The browser keeps the seat, so it is not lost if the client never fetches its token.
 * key is the same on every try.
 */
export async function takeSeat(to: Invitation, name: string, role: string | undefined, key: string): Promise<Seat> {
  const { code, invitation } = to.redeem;
  const known = { goal: to.door?.title ?? to.goal, code: code ?? invitation };
  if (!to.room) {
    const { participant, token } = await call<Omit<Joined, "host_key">>("/invitations/redeem", { body: to.redeem, key });
    const seat = { ...known, room: to.coalition_id, participant, name: participant, token, hostKey: "" };
    return keepSeat(seat, coalitionShelf);
  }
  const joined = code
    ? await call<Joined>("/v1/door/join", { body: { code, role, display_name: name }, key })
    : await call<Joined>("/v1/invitations/accept", { body: { invitation, display_name: name }, key });
  return keepSeat({ ...seatOf(joined), ...known, name, typedName: name });
}

/** Returns the URL that gives the client its code. The roles count only for a seat that has yet to join. */
export async function allowSeat(seat: Seat, query: string, roles: string[]): Promise<string> {
  const options = { token: seat.token, body: { roles } };
  return (await callHome<{ redirect: string }>(`${routeOf(seat)}/code?${query}`, options)).redirect;
}
