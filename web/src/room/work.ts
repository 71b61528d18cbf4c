// The needs, what the agents made for them, and the viewer's own tasks.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import "../catalog/index.js";
import { count, words } from "../ui/format.js";
import { badge, card, notice } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { callWith } from "./api.js";
import { turn } from "./consent.js";
import { minutes, nameOf, stateBadge, stepButton, term, titleOf, type Context } from "./context.js";
import type { Need, Result, Room } from "./types.js";

/** The owner's way to start without waiting for everybody. */
export function begin(context: Context) {
  const { can, open_seats } = context.room.begin;
  if (!can) return nothing;
  const button = (label: string, helpers: boolean) => stepButton(context, "begin", label, "/v1/room/begin", { helpers });
  return card("Begin", html`
    <p>The room begins by itself when all seats have signed.
      ${open_seats > 0 ? `${count(open_seats, "seat is", "seats are")} still open. If you begin now, the people who are here sign a new charter. Helpers are agents that take the open seats: they do tasks, and never decide.` : ""}</p>
    ${context.actions.error("begin")}
    <div class="actions">${open_seats > 0 ? [button("Begin with helpers", true), button("Begin without them", false)] : button("Begin now", false)}</div>`);
}

function needRow(room: Room, need: Need) {
  const offers = need.offers.toSorted((a, b) => a.minutes - b.minutes).map((offer, i) =>
    html`${i > 0 ? " · " : "Offers: "}${nameOf(room, offer.seat)}&nbsp;<span class="nowrap">${minutes(offer.minutes)}</span>`);
  return html`<li><span class="grow job"><strong>${text(need.title)}</strong>
      ${need.detail && need.detail !== need.title ? html`<small>${text(need.detail)}</small>` : nothing}
      <small>${need.assignee ? html`With ${nameOf(room, need.assignee)}` : offers}</small></span>${stateBadge(need.status)}</li>`;
}

export const needs = ({ room }: Context) => card(text(words(term(room, "need"))),
  room.needs.length > 0 ? html`<ul class="rows">${room.needs.map((need) => needRow(room, need))}</ul>` : html`<p class="muted">They appear when the room begins.</p>`);

export function change({ room }: Context) {
  if (!room.change || room.phase === "ended") return nothing;
  const reopened = room.change.needs.map((need) => titleOf(room, need)).join(", ");
  return notice("warn", html`${nameOf(room, room.change.seat)} reported a change`, html`${text(room.change.text)}${reopened ? html`<p class="muted">It affects: ${text(reopened)}</p>` : nothing}`);
}

export function tasks(context: Context) {
  const { room, actions } = context;
  if (room.mine.tasks.length === 0 || room.phase === "ended") return nothing;
  const rows = repeat(room.mine.tasks, ({ task_id }) => task_id, ({ task_id, title, status, can_done }) => html`<li><span class="grow job">${text(title)}</span>
    ${can_done ? stepButton(context, task_id, "Mark done", "/v1/room/done", { task_id }, "primary", plain(title)) : stateBadge(status)}${actions.error(task_id)}</li>`);
  return (room.mine.tasks.some(({ can_done }) => can_done) ? turn : card)("Your part", html`<ul class="rows">${rows}</ul>`);
}

function result({ room, seat, door }: Context, made: Result) {
  // A tree may name any path, so the token goes only to the route for pictures.
  const media = (path: string) =>
    /^\/v1\/room\/media\/\w+$/.test(path) ? callWith(path, { token: seat.token }, (response) => response.blob()) : Promise.reject(new Error("not a picture of this room"));
  return html`<article class="stack tight result" aria-label=${plain(made.title)}>
    <dd-surface .messages=${made.messages} .door=${door} .level=${3} .events=${[]} .media=${media}></dd-surface>
    <p class="row muted"><span>For ${nameOf(room, made.by)}</span>${badge(made.source === "model" ? "Drafted by a model" : "Drafted by rules")}</p></article>`;
}

export function results(context: Context) {
  const list = (all: Result[]) => repeat(all, ({ id }) => id, (made) => result(context, made));
  const { results } = context.room;
  const replaced = results.filter((made) => made.replaced_by);
  if (results.length === 0) return nothing;
  return card("Results", html`${list(results.filter((made) => !made.replaced_by))}
    ${replaced.length > 0 ? html`<details><summary>${count(replaced.length, "replaced result")}</summary><div class="stack">${list(replaced)}</div></details>` : nothing}`);
}
