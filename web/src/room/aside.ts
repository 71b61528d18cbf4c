// Who is in the room, what they have in common, and what their agents did.
import { html, nothing } from "lit";
import { count, number, words } from "../ui/format.js";
import { badge, card } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { answers } from "./brief.js";
import { avatar, nameOf, since, slotsOf, stateBadge, type Context } from "./context.js";
import type { Member, Room } from "./types.js";

export const fold = (title: unknown, body: unknown) => html`<details class="card fold"><summary>${title}</summary><div class="card-body">${body}</div></details>`;

function memberRow(room: Room, member: Member) {
  const notes = [member.you && "you", member.owner && "started the room", member.kind !== "person" && !member.label.endsWith(")") && member.kind, room.pack && member.role].filter(Boolean).join(" · ");
  const state = room.phase === "gather" && member.signed ? "signed" : member.state;
  return html`<li>${avatar(room, member.seat)}
    <span class="grow">${member.state === "open" ? html`<span class="muted">Open seat</span>` : html`<strong>${nameOf(room, member.seat)}</strong><small>${text(notes)}</small>`}</span>
    ${member.state === "open" || room.phase === "ended" ? nothing : stateBadge(state)}</li>`;
}

export const members = ({ room }: Context) => card("Seats", html`<ul class="rows">${room.seats.map((member) => memberRow(room, member))}</ul>`,
  html`<span class="muted">${room.seats.filter(({ state }) => state !== "open" && state !== "left").length} of ${room.seats.length}</span>`);

const overlap = (title: unknown, shared: unknown[], { compared, count_private }: { compared: number; count_private: number }) => html`<div class="stack tight">
  <h3>${title}</h3>${shared.length > 0 ? html`<ul class="shared">${shared.map((value) => html`<li>${value}</li>`)}</ul>` : html`<p>None fits everybody.</p>`}
  <p class="muted">${count(compared, "seat")} compared without showing their lists. ${count_private > 0 ? `${count_private} of yours stayed private.` : ""}</p></div>`;

export function common({ room }: Context) {
  if (!room.common && room.sets.length === 0) return nothing;
  const times = slotsOf(room).filter(({ id }) => room.common?.slots.includes(id)).map(({ label }) => text(label));
  return card("In common", html`${room.common ? overlap("Times", times, room.common) : nothing}
    ${room.sets.map((set) => overlap(text(set.label), set.values.length === 0 && set.count > 0 ? [`${set.count} in common`] : set.values.map(text), set))}`);
}

export function agent({ room }: Context) {
  const given = answers(room);
  if (!given && room.mine.feed.length === 0) return nothing;
  return card("Your agent", html`${room.mine.feed.length > 0 ? html`<ul class="rows">${room.mine.feed.slice(-5).map((line) => html`<li>${text(line.text)}</li>`)}</ul>` : nothing}
    ${given ? html`<details><summary>Your answers</summary>${given}</details>` : nothing}`, badge("Only you see this", "good"));
}

export const stops = ({ room }: Context) => room.stops.length === 0 ? nothing : card("Held back", html`<ul class="rows">${room.stops.map((stop) => html`<li>
  <span class="grow">A ${stop.to === "search" ? "search" : stop.to === "image" ? "request for a picture" : "message"} from ${nameOf(room, stop.seat)}<small>${text(stop.explain)}</small><small><code>${text(stop.policy)}</code> · ${since(stop.at)}</small></span></li>`)}</ul>`);

export function activity({ room, state: { cost_meter: cost } }: Context) {
  if (room.activity.length === 0) return nothing;
  return fold(`Activity (${room.activity.length})`, html`
    ${cost?.calls ? html`<p class="muted">${count(cost.calls, "model call")}, for ${number(cost.spent)} ${text(cost.currency)}</p>` : nothing}
    <ul class="rows">${room.activity.toReversed().map((call) => html`<li><span class="grow">${nameOf(room, call.seat)}: ${text(words(call.tool.replace(":", ", ")))}
        <small>${text([call.args, call.result].filter(Boolean).join(" → "))}</small><small>${since(call.at)}</small></span>${stateBadge(call.status)}</li>`)}</ul>`);
}
