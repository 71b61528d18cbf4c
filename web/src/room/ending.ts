// Ending the room, its log, and moving or forgetting a seat.
import { html, nothing } from "lit";
import { connection } from "../api/nodes.js";
import { navigate } from "../router.js";
import { count } from "../ui/format.js";
import { card } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { fold } from "./aside.js";
import { me, stepButton, type Context } from "./context.js";
import "./log.js";
import { forgetSeat, seatLink, type Seat } from "./seats.js";
import { linkField } from "./share.js";

const log = (context: Context) => html`<dd-room-log .context=${context}></dd-room-log>`;

export function forgetButton(seat: Seat) {
  const forget = () => {
    forgetSeat(seat);
    navigate("/rooms");
  };
  return html`<div class="actions"><button class="danger" @click=${forget}>Remove the seat from this browser</button></div>`;
}

export const ended = (context: Context) => context.room.phase !== "ended" ? nothing : card("This room has ended", html`
  <p>The private answers are erased. You can read the room for 7 more days, so download its log if you want to keep it.</p>${log(context)}`,
html`<span class="muted">${text(context.room.ended ?? "")}</span>`);

function end(context: Context) {
  const left = context.room.needs.filter(({ status }) => !["done", "replaced"].includes(status)).length;
  const button = (label: string, reason: string) => stepButton(context, "end", label, "/v1/coalition/dissolve", { reason }, "danger");
  return fold("End the room", html`<p>This ends the room for everybody and erases the private answers. It cannot be undone. ${left > 0 ? `${count(left, "need is", "needs are")} not done.` : ""}</p>
    ${context.actions.error("end")}<div class="actions">${button("End as completed", "completed")}${button("Cancel the room", "cancelled")}</div>`);
}

export function housekeeping(context: Context) {
  const { room, seat } = context;
  const running = room.phase !== "ended";
  return html`${running ? fold("Log", log(context)) : nothing}
    ${fold("Your seat", html`<p>This link opens your seat on another device. Whoever has it can answer and sign as you, so do not share it.</p>
      ${linkField("Link to your seat", seatLink(seat, connection().origin))}${running ? nothing : forgetButton(seat)}`)}
    ${running && me(room)?.owner ? end(context) : nothing}`;
}
