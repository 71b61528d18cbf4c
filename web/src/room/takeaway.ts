import { html, nothing } from "lit";
import { download } from "../ui/files.js";
import { icon } from "../ui/icons.js";
import { card } from "../ui/layout.js";
import { calendar } from "./calendar.js";
import type { Context } from "./context.js";
import { copy } from "./copy.js";
import { eventTime, jobsOf } from "./outline.js";
import { summary } from "./summary.js";

/** The summary and the calendar file, once anything is agreed. */
export function takeaway({ room, seat }: Context) {
  if (!["live", "ended"].includes(room.phase) && !jobsOf(room).some(({ assignee }) => assignee)) return nothing;
  const words = summary(room);
  const name = room.title.match(/[\p{L}\p{M}\p{N}]+/gu)?.join("-") ?? "plan";
  const save = () => download(`${name}.ics`, calendar(seat.room, room, Date.now()) ?? "", "text/calendar;charset=utf-8");
  return card("Take it with you", html`<div class="stack tight copyable">
    <textarea class="summary" readonly aria-label="Summary" rows=${Math.min(10, words.split("\n").length + 1)} .value=${words}></textarea>
    <div class="actions"><button @click=${copy}>Copy for a chat</button>
      ${eventTime(room) ? html`<button @click=${save}>${icon("download")}Add to calendar</button>` : nothing}</div></div>`);
}
