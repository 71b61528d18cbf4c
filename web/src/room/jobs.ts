// The list of who does what, and the steps that move a job.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { plain, prose } from "../ui/text.js";
import { avatar, minutes, nameOf, namesOf, panelButton, stateBadge, stepButton, type Context } from "./context.js";
import { doubtOf, holderOf, isHelpers, jobsOf, party, takesPart, vacancy, wishOf } from "./outline.js";
import { redoButton, sharedResult } from "./results.js";
import type { Need, Plan, Room } from "./types.js";

/** Who has asked for a job or refused it, except for one seat. */
export function wishes(room: Room, need: Need, except?: string) {
  const line = (all: string[], words: string) => {
    const seats = all.filter((seat) => seat !== except);
    return seats.length > 0 ? html`<small>${namesOf(room, seats)} ${words}</small>` : nothing;
  };
  return [line(need.takers, "would do it"), line(need.refusers, "can't")];
}

function steps(context: Context, need: Need, plan?: Plan) {
  const { room } = context;
  const look = { about: plain(need.title) };
  if (need.status === "done") return redoButton(context, need.id, need);
  const button = (label: unknown, body: object) => stepButton(context, need.id, label, "/v1/room/job", { need_id: need.id, ...body }, look);
  const [holder, wish] = [holderOf(need, plan), wishOf(room, need)];
  const mine = holder === room.mine.seat;
  const swappable = !mine && party(room).some(({ seat, kind }) => seat === holder && kind === "person");
  const own = jobsOf(room).filter((other) => swappable && other.status !== "done" && holderOf(other, plan) === room.mine.seat);
  const helped = room.model && room.seats.some(({ kind, owner }) => kind === "helper" && !owner) && !isHelpers(room, need);
  return [
    mine || (wish === "take" && !holder) ? nothing : button("I'll do it", { want: "take" }),
    wish === "any" ? nothing : button("Only if needed", { want: "any" }),
    wish === "refuse" ? nothing : button("I can't", { want: "refuse" }),
    own.map((other) => button(html`<span>Swap for “${prose(other.title)}”</span>`, { need_id: other.id, want: "swap", for: need.id })),
    helped ? button("Have an AI helper write a draft", { want: "helper" }) : nothing,
  ];
}

function holderLine(room: Room, need: Need, plan?: Plan) {
  const holder = holderOf(need, plan);
  if (!holder) return html`<small>${plan?.jobs.some(({ need_id }) => need_id === need.id) ? "Somebody else" : vacancy(room)}</small>`;
  const given = need.offers.find(({ seat }) => seat === holder)?.minutes;
  return html`<span class="row tight"><span class="holder">${nameOf(room, holder)}${holder === room.mine.seat ? " (you)" : ""}</span>
    ${given ? html`<span class="muted">· ${minutes(given)}</span>` : nothing}
    ${need.recheck ? html`<span class="asked job">${doubtOf(need)}</span>`
      : ["committed", "done"].includes(need.status) ? stateBadge(need.status === "done" ? "done" : "confirmed", need.status === "done" ? "good" : "accent") : nothing}</span>`;
}

function jobRow(context: Context, need: Need, plan?: Plan) {
  const { room, panel, actions } = context;
  const [holder, about] = [holderOf(need, plan), plain(need.title)];
  const unclaimed = !holder && need.status !== "proposed" && room.plan_notes.length > 0;
  const open = takesPart(room) && (unclaimed || panel === "jobs" || panel === `job ${need.id}`);
  return html`<li aria-label=${about}>${avatar(room, holder)}
    <div class="grow"><div class="job"><strong>${prose(need.title)}</strong></div>${holderLine(room, need, plan)}${open || !holder ? wishes(room, need, holder) : nothing}</div>
    ${takesPart(room) && !unclaimed && panel !== "jobs" ? panelButton(context, `job ${need.id}`, "Change", { style: "quiet", about }) : nothing}
    ${sharedResult(context, need)}${open ? html`<div class="actions below">${steps(context, need, plan)}</div>` : nothing}${actions.error(need.id)}</li>`;
}

export const jobList = (context: Context, plan?: Plan) => html`<ul class="rows" aria-label="Who does what" tabindex="-1" ?data-panel=${context.panel === "jobs"}>
  ${repeat(jobsOf(context.room), ({ id }) => id, (need) => jobRow(context, need, plan))}</ul>`;
