// What the sections of a room's page share.
import { html, nothing } from "lit";
import type { Door } from "../catalog/index.js";
import { duration, names, words } from "../ui/format.js";
import { card, type Tone } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { ago } from "../ui/time.js";
import type { Actions } from "./actions.js";
import { step } from "./api.js";
import { flash } from "./flash.js";
import { labelOf } from "./outline.js";
import type { Seat } from "./seats.js";
import type { FeedState, Room } from "./types.js";

/** A part of the page that opens on request. One is open at a time. */
export type Panel = "" | "answers" | "changes" | "times" | "place" | "phone" | "jobs" | "new job"
  | "limit" | "title" | "note" | `job ${string}` | `edit ${string}` | `person ${string}` | `name ${string}`;

export interface Context {
  room: Room;
  state: FeedState;
  seat: Seat;
  actions: Actions;
  door: Door;
  /** Whether the consent buttons have been as they are for long enough to be pressed on purpose. */
  armed: boolean;
  panel: Panel;
  /** Opens a panel, and moves the focus to the element with data-panel. */
  show(panel: Panel): void;
}

/** A card that waits for the viewer. */
export const turn = (title: unknown, body: unknown, aside?: unknown) => html`<div class="turn">${card(title, body, aside)}</div>`;

export const fold = (title: unknown, body: unknown) => html`<details class="card fold"><summary>${title}</summary><div class="card-body">${body}</div></details>`;

export const nameOf = (room: Room, seat: string) => text(labelOf(room, seat));

export const namesOf = (room: Room, seats: string[]) => text(names(seats.map((seat) => labelOf(room, seat))));

/** The heading over the jobs, in the pack's word if it has one. */
export function jobsHeading(room: Room) {
  const word = room.vocabulary?.need ?? "job";
  return text(words(typeof word !== "string" ? word.other : /\s.*\s|s$/.test(word) ? word : `${word}s`));
}

export const minutes = (n: number) => duration(n * 60_000);

export const since = (at: string) => (Date.parse(at) ? ago(Date.parse(at)) : nothing);

const tones: Record<string, Tone> = { done: "good", seated: "good", confirmed: "good", held: "accent", tested: "warn", failed: "bad", error: "bad" };

export const stateBadge = (state: string, tone = tones[state] ?? "neutral") => html`<span class="badge ${tone}" ${flash(state)}>${text(words(state))}</span>`;

/** Without a seat, it is an empty circle. */
export function avatar(room: Room, seat?: string) {
  const at = room.seats.findIndex((member) => member.seat === seat);
  const initial = seat ? (/[\p{L}\p{N}]/u.exec(labelOf(room, seat))?.[0].toUpperCase() ?? "?") : "";
  return html`<span class="face ${seat ? (["accent", "good", "warn", "bad"][at % 4] ?? "neutral") : "neutral vacant"}" aria-hidden="true" data-initial=${initial}></span>`;
}

export const post = ({ seat }: Context, path: string, body: object = {}) => step(path, seat.token, body);

export interface Look { style?: string; about?: string; disabled?: boolean }

/** Buttons with the same name share their busy state and their error. */
export const actionButton = ({ actions }: Context, name: string, label: unknown, work: () => Promise<unknown>, { style = "", about, disabled }: Look = {}) =>
  html`<button type="button" class=${style} aria-description=${about || nothing} ?disabled=${disabled || actions.busy(name)} @click=${() => void actions.run(name, work)}>${label}</button>`;

/** A button that takes one step, which closes the open panel. */
export const stepButton = (context: Context, name: string, label: unknown, path: string, body: object, look?: Look) =>
  actionButton(context, name, label, () => post(context, path, body).then(() => context.show("")), look);

export const panelButton = (context: Context, panel: Panel, label: unknown, { style = "", about }: Look = {}) =>
  html`<button type="button" class=${style} aria-description=${about || nothing} aria-expanded=${panel ? context.panel === panel : nothing}
    @click=${() => context.show(context.panel === panel ? "" : panel)}>${label}</button>`;

type Save = (fields: FormData, form: HTMLFormElement) => Promise<unknown>;

/** A panel's form, which is named after its button and closes once it is saved. */
export function panelForm(context: Context, label: string, body: unknown, save: Save) {
  const { actions, panel } = context;
  const name = `panel ${panel}`;
  const submit = actions.submit(name, async (fields, form) => {
    await save(fields, form);
    context.show("");
  });
  return html`<form class="stack tight" aria-label=${label} tabindex="-1" data-panel @submit=${submit}>
    ${body}${actions.error(name)}
    <div class="actions"><button class="primary" ?disabled=${actions.busy(name)}>${label}</button>
      ${panelButton(context, "", "Cancel")}</div></form>`;
}
