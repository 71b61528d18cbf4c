import { html, nothing } from "lit";
import { download } from "../ui/files.js";
import { card } from "../ui/layout.js";
import { calendar, calendarEntries } from "./calendar.js";
import type { Context } from "./context.js";
import { copy } from "./copy.js";
import { lastSeq } from "./history.js";
import { isRota } from "./overview-words.js";
import { summary } from "./summary.js";

const rotaHint = (dated: boolean) => html`<small class="muted">${dated
  ? "Only the dates of your own jobs go into your calendar."
  : "You have no job with a date, so there is nothing to add to your calendar."}</small>`;

/** The summary and the calendar file, as soon as the time is known. */
export function takeaway(context: Context) {
  const { room, seat } = context;
  const dated = calendarEntries(room).length > 0;
  if (!dated && room.overview.times.length > 0 && room.phase !== "ended") return nothing;
  const words = summary(room);
  const name = room.title.match(/[\p{L}\p{M}\p{N}]+/gu)?.join("-") ?? "plan";
  const file = () => calendar(seat.room, room, Date.now(), lastSeq(context)) ?? "";
  const save = () => download(`${name}.ics`, file(), "text/calendar;charset=utf-8");
  return card("Take it with you", html`<div class="stack tight copyable">
    <textarea class="summary" readonly aria-label="Summary" rows="2" .value=${words}></textarea>
    <div class="actions"><button @click=${copy}>Copy for a chat</button>
      ${dated ? html`<button @click=${save}>Add to calendar</button>` : nothing}</div>
    ${isRota(room.overview) ? rotaHint(dated) : nothing}</div>`);
}
