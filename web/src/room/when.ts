// The poll under the event's time, and the owner's ways to set that time.
import { html, nothing } from "lit";
import { notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { isAnswering } from "./answer.js";
import { actionButton, panelButton, panelForm, post, type Context } from "./context.js";
import { canPlanNow } from "./organizing.js";
import { organizes, ownerName, slotsOf } from "./outline.js";
import type { Time } from "./overview-types.js";
import { eventZone } from "./overview-words.js";
import { pollTable } from "./overview.js";
import { pickedTimes } from "./time-picker.js";
import { timeInWords } from "./times.js";
import { zoneField } from "./zone-field.js";

/** Picking a time also closes the poll. */
function pickButton(context: Context, time: Time) {
  const { room } = context;
  const { when, state } = room.overview;
  if (time.id === when?.id && state !== "choosing") return nothing;
  const pick = async () => {
    await post(context, "/v1/room/times", { choose: time.id });
    if (canPlanNow(room)) await post(context, "/v1/room/begin", { now: true });
  };
  return actionButton(context, "times", "Pick", pick, { style: "small", about: timeInWords(time) });
}

export function dateForm(context: Context) {
  const { overview } = context.room;
  const zone = eventZone(overview);
  const fields = html`<dd-room-time-picker .given=${slotsOf(context.room).map((slot) => ({ ...slot, zone }))}>
    </dd-room-time-picker>
    ${zoneField(zone)}
    <p class="muted">Everybody is asked about a new time. Their answers about the others stay.</p>`;
  return panelForm(context, "Save the date", fields, (_, form) =>
    post(context, "/v1/room/times", { times: pickedTimes(form) }));
}

function clash(context: Context) {
  const { room } = context;
  const problem = room.when.state === "choose" ? "Too few answers to compare times" : "No time suits everybody";
  const who = organizes(room) ? "You" : text(ownerName(room));
  return html`${notice("warn", problem, html`${who} can pick a time anyway, or suggest others.`)}
    ${organizes(room) ? panelButton(context, "times", "Suggest other times") : nothing}`;
}

export function poll(context: Context) {
  const { room, actions } = context;
  const { overview } = room;
  const choosing = overview.state === "choosing";
  if (overview.times.length < 2 && !choosing) return nothing;
  const answering = isAnswering(context);
  const table = pollTable(overview, organizes(room) && !answering ? (time) => pickButton(context, time) : undefined);
  return html`<details ?open=${!answering && (choosing || !overview.when)}>
      <summary>Who can come when</summary>${table}</details>
    ${choosing && !answering ? clash(context) : nothing}${actions.error("times")}`;
}
