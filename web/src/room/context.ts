// What the sections of a room's page share.
import { html, nothing } from "lit";
import type { Door } from "../catalog/index.js";
import { duration, words } from "../ui/format.js";
import type { Tone } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { ago } from "../ui/time.js";
import type { Actions } from "./actions.js";
import { step } from "./api.js";
import { flash } from "./flash.js";
import type { Seat } from "./seats.js";
import type { FeedState, Room } from "./types.js";

export interface Context {
  room: Room;
  state: FeedState;
  seat: Seat;
  actions: Actions;
  door: Door;
  /** Whether the consent buttons have been as they are for long enough to be pressed on purpose. */
  armed: boolean;
}

export const me = (room: Room) => room.seats.find((member) => member.you);

export const labelOf = (room: Room, seat: string) => room.seats.find((member) => member.seat === seat)?.label || (seat === "host" ? "The host" : seat);

export const nameOf = (room: Room, seat: string) => text(labelOf(room, seat));

export const namesOf = (room: Room, seats: string[]) => seats.map((seat, i) => html`${i > 0 ? ", " : ""}${nameOf(room, seat)}`);

export const titleOf = (room: Room, need: string) => room.needs.find(({ id }) => id === need)?.title ?? "Another task";

/** The plural of a term of the protocol, in the pack's words. */
export function term(room: Room, key: string): string {
  const word = room.vocabulary?.[key] ?? key;
  return typeof word !== "string" ? word.other : /\s.*\s|s$/.test(word) ? word : `${word}s`;
}

/** Whether people and devices can still join. */
export const admits = (room: Room) => room.phase !== "ended" && room.plans.length === 0;

const slotTime = new Intl.DateTimeFormat(undefined, { weekday: "short", day: "numeric", month: "short", hour: "numeric", minute: "2-digit", timeZoneName: "short" });

/** A time in the viewer's time zone. */
export const timeOf = (at: string) => slotTime.format(Date.parse(at)).replace(/\s/g, " ");

export const slotsOf = (room: Room) => room.slots.map(({ id, start }) => ({ id, label: timeOf(start) }));

export const minutes = (n: number) => (n > 0 ? duration(n * 60_000) : "0 min");

export const since = (at: string) => (Date.parse(at) ? ago(Date.parse(at)) : nothing);

const tones: Record<string, Tone> = {
  done: "good", ready: "good", signed: "good", seated: "good", confirmed: "good", held: "accent", committed: "accent", working: "accent", answering: "warn", deciding: "warn", tested: "warn", failed: "bad", error: "bad",
};

export const stateBadge = (state: string) => html`<span class="badge ${tones[state] ?? "neutral"}" ${flash(state)}>${text(words(state))}</span>`;

export function avatar(room: Room, seat: string) {
  const at = room.seats.findIndex((member) => member.seat === seat);
  const open = room.seats[at]?.state === "open";
  const initial = /[\p{L}\p{N}]/u.exec(labelOf(room, seat))?.[0].toUpperCase() ?? "?";
  return html`<span class="face ${open ? "neutral vacant" : (["accent", "good", "warn", "bad"][at % 4] ?? "neutral")}" aria-hidden="true" data-initial=${open ? "" : initial}></span>`;
}

/** A button that takes one step. Buttons with the same name share their busy state and their error. */
export const stepButton = ({ actions, seat }: Context, name: string, label: unknown, path: string, body: object, style = "", about = "", disabled = false) =>
  html`<button type="button" class=${style} aria-description=${about || nothing} ?disabled=${disabled || actions.busy(name)}
    @click=${() => void actions.run(name, () => step(path, seat.token, body))}>${label}</button>`;
