// Leaving or ending the room, and how long things are kept.
import { html, nothing } from "lit";
import { navigate } from "../router.js";
import { count } from "../ui/format.js";
import { card } from "../ui/layout.js";
import { actionButton, fold, post, stepButton, type Context } from "./context.js";
import "./log.js";
import { jobsOf, organizes } from "./outline.js";
import { forgetSeat, type Seat } from "./seats.js";
import { timeOf } from "./times.js";
import type { Room } from "./types.js";

function forget(seat: Seat) {
  forgetSeat(seat);
  navigate("/rooms");
}

export const forgetButton = (seat: Seat) => html`<div class="actions"><button class="danger" @click=${() => forget(seat)}>Forget this room in this browser</button></div>`;

const days = (n: number) => (n === 0 ? "less than a day" : count(n, "day"));

function keeping({ keeping: { readable_days, archive_after_days, bytes_limit }, phase, closes }: Room) {
  return html`<ul class="bullets">
    <li>${phase === "ended" ? "Private answers have been erased." : `The room ends by ${timeOf(closes)}. Private answers are erased when it ends.`}</li>
    <li>You can read the room for ${days(readable_days)} after its end.</li>
    ${archive_after_days === undefined ? nothing : html`<li>It moves to the server's archive ${days(archive_after_days)} after its end.</li>`}
    <li>Names, messages and notes stay on the server until whoever runs it erases them.</li>
    ${bytes_limit && phase !== "ended" ? html`<li>A room holds up to ${Math.round(bytes_limit / 2 ** 20)} MB.</li>` : nothing}</ul>`;
}

export const ended = ({ room }: Context) => room.phase !== "ended" ? nothing : card(room.ended === "cancelled" ? "This was cancelled" : "This room has ended",
  html`<p>You can read it for ${days(room.keeping.readable_days)} after its end, so copy what you want to keep.</p>`);

function end(context: Context) {
  const left = jobsOf(context.room).filter(({ status }) => status !== "done").length;
  const button = (label: string, reason: string) => stepButton(context, "end", label, "/v1/coalition/dissolve", { reason }, { style: "danger" });
  return fold("End the room", html`<p>This ends the room for everybody and erases the private answers. It cannot be undone. ${left > 0 ? `${count(left, "job is", "jobs are")} not done.` : ""}</p>
    ${context.actions.error("end")}<div class="actions">${button("End as finished", "completed")}${button("Call it off", "cancelled")}</div>`);
}

const leave = (context: Context) => fold("Leave the room", html`<p>Your jobs go back to the others, and you can no longer open the room.</p>${context.actions.error("leave")}
  <div class="actions">${actionButton(context, "leave", "Leave for good", () => post(context, "/v1/room/leave").then(() => forget(context.seat)), { style: "danger" })}</div>`);

export function housekeeping(context: Context) {
  const { room, seat } = context;
  return html`${fold("What is kept, and for how long", html`${keeping(room)}<dd-room-log .context=${context}></dd-room-log>`)}
    ${room.phase === "ended" ? forgetButton(seat) : organizes(room) ? end(context) : leave(context)}`;
}
