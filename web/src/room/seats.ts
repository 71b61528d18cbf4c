// The seats that this browser holds. Each has its own entry, so that tabs never overwrite each other's.
import type { Joined } from "./types.js";

export interface Seat {
  room: string;
  participant: string;
  token: string;
  /** The x of the host's key, as pinned when joining. */
  hostKey: string;
  /** The room's title, or the goal of a room without one. */
  goal?: string;
  name?: string;
  /** The code or invitation that leads to the room. The node no longer knows it once nobody can join. */
  code?: string;
  /** Whether the person has said that they saved their own link. */
  linkSaved?: boolean;
  /** The name that the person joined with, until they say that a namesake is somebody else. */
  typedName?: string;
  /** Whether they last let the others see their times. The room forgets that when the date changes. */
  sharesTimes?: boolean;
}

const prefix = "deliberd.seat.";
const keyOf = (room: string, participant: string, shelf = prefix) => `${shelf}${room}/${participant}`;

/** A token is shown once, so it must outlive a storage that is full. */
const unsaved = new Map<string, Seat>();

function read(key: string): Seat | undefined {
  try {
    const seat = unsaved.get(key) ?? (JSON.parse(localStorage.getItem(key) ?? "") as Seat);
    return [seat.room, seat.participant, seat.token, seat.hostKey].every((field) => typeof field === "string") ? seat : undefined;
  } catch {
    return undefined;
  }
}

export const findSeat = (room: string, participant: string) => read(keyOf(room, participant));

/** The newest room first, since a room's id begins with its time. A shelf is the prefix of the entries. */
export const allSeats = (shelf = prefix) =>
  Object.keys(localStorage).filter((key) => key.startsWith(shelf)).sort().reverse().flatMap((key) => read(key) ?? []);

export function keepSeat(seat: Seat, shelf = prefix): Seat {
  const key = keyOf(seat.room, seat.participant, shelf);
  try {
    localStorage.setItem(key, JSON.stringify(seat));
  } catch {
    unsaved.set(key, seat);
  }
  return seat;
}

export const forgetSeat = (seat: Seat) => localStorage.removeItem(keyOf(seat.room, seat.participant));

export const seatOf = (joined: Joined): Seat => ({ room: joined.coalition_id, participant: joined.participant, token: joined.token, hostKey: joined.host_key.x });

export const pathOf = (seat: Seat) => `/room/${encodeURIComponent(seat.room)}/${encodeURIComponent(seat.participant)}`;

/** Reads what seatLink has written. */
export function seatInLink(link: string): Seat | undefined {
  const [, room, participant, query] = /#\/room\/(\w+)\/([\w-]+)\?(.*)/.exec(link) ?? [];
  const { token, host } = Object.fromEntries(new URLSearchParams(query));
  return room && participant && token && host ? { room, participant, token, hostKey: host, linkSaved: true } : undefined;
}

/** A link that opens the seat in another browser or at another node. The token is in the fragment, which no server gets. */
export const seatLink = (seat: Seat, origin: string) => `${origin}/#${pathOf(seat)}?${new URLSearchParams({ token: seat.token, host: seat.hostKey }).toString()}`;
