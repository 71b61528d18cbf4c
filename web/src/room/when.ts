// The event's time in the plan, and the owner's ways to set it.
import { html, nothing } from "lit";
import { names } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { panelButton, post, stepButton, type Context } from "./context.js";
import { attendance, eventTime, me, organizes, ownerName, slotsOf, stayingAway, takesPart, whenInWords } from "./outline.js";
import { pickedTimes } from "./time-picker.js";
import { timeInWords } from "./times.js";
import type { Room, Slot } from "./types.js";

export const needsPick = (room: Room) => room.phase !== "ended" && ["clash", "choose"].includes(room.when.state);

const pickButton = (context: Context, verb: string, slot: Slot) => stepButton(context, "times", `${verb} ${timeInWords(slot)}`, "/v1/room/times", { choose: slot.id });

function candidate(context: Context, verb: string, slot: Slot) {
  const { can, cannot, unknown } = attendance(context.room, slot.id);
  const lines = Object.entries({ Can: can, Cannot: cannot, "Not known": unknown }).filter(([, who]) => who.length > 0);
  return html`<div class="stack tight inset" role="group" aria-label=${timeInWords(slot)}>${pickButton(context, verb, slot)}
    <div>${lines.map(([heading, who]) => html`<p>${heading}: ${text(names(who))}</p>`)}</div></div>`;
}

/** The other times that suit everybody. */
const alternatives = (room: Room) => slotsOf(room).filter(({ id }) => id !== room.when.slot && room.common?.slots.includes(id));

const cannotCome = ({ when, mine }: Room) => when.state === "set"
  && mine.brief.some(({ id, status, answer }) => id === "times" && status === "answered" && Array.isArray(answer) && !answer.includes(when.slot));

function dateForm(context: Context) {
  const { room, actions } = context;
  const save = actions.submit("times", async (_, form) => {
    await post(context, "/v1/room/times", { times: pickedTimes(form) });
    context.show("");
  });
  return html`<form class="stack tight" aria-label="Change the date" tabindex="-1" data-panel @submit=${save}>
    ${alternatives(room).map((slot) => pickButton(context, "Move to", slot))}
    <dd-room-time-picker .given=${slotsOf(room)}></dd-room-time-picker><p class="muted">Everybody is asked whether they can make a new time.</p>
    <div class="actions"><button class="primary" ?disabled=${actions.busy("times")}>Save the date</button>${panelButton(context, "", "Cancel")}</div></form>`;
}

function pick(context: Context) {
  const { room } = context;
  const single = room.slots.length === 1;
  const problem = room.when.state === "choose" ? "Too few answers to compare times" : single ? "Not everybody can make it" : "No time suits everybody";
  const remedy = html`${organizes(room) ? "You" : text(ownerName(room))} can ${single ? "keep the time" : "pick one"} anyway, or suggest others.`;
  return html`${notice("warn", problem, remedy)}
    ${organizes(room) ? html`<div class="stack tight">${slotsOf(room).map((slot) => candidate(context, single ? "Keep" : "Pick", slot))}${panelButton(context, "times", "Suggest other times")}</div>` : nothing}
    ${takesPart(room) ? panelButton(context, "answers", "Change when I can") : nothing}`;
}

export function when(context: Context) {
  const { room, panel, actions } = context;
  const chosen = eventTime(room);
  const away = needsPick(room) && organizes(room) ? [] : stayingAway(room);
  const others = needsPick(room) && organizes(room) ? [] : chosen ? alternatives(room) : slotsOf(room);
  return html`<div class="stack tight"><p class="when">${icon("clock")}${whenInWords(room)}</p>
    ${away.length > 0 ? html`<p class="asked">Cannot come: ${text(names(away))}</p>` : nothing}
    ${cannotCome(room) && !me(room)?.times ? html`<p class="asked">You said that you cannot make this time.</p>` : nothing}
    ${others.length > 0 ? html`<div class="muted">${chosen ? "Everybody could also make:" : "To choose from:"}
      <ul class="bullets">${others.map((slot) => html`<li>${timeInWords(slot)}</li>`)}</ul></div>` : nothing}
    ${panel === "times" && organizes(room) ? dateForm(context) : needsPick(room) ? pick(context) : nothing}${actions.error("times")}</div>`;
}
