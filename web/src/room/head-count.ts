// The organizer's controls for a head count that is a limit.
import { html } from "lit";
import { field } from "./actions.js";
import { panelForm, post, type Context } from "./context.js";

const rule = "Further guests go on a waiting list, and move up when a place is free.";

export const limitBox = html`<div>
  <label class="choice"><input type="checkbox" name="limited" />No more than that can come</label>
  <small class="muted">${rule}</small></div>`;

/** The limit that a draft's form asks for, given what it has for each role. */
export function limitIn(fields: FormData, counts: string[]): number | undefined {
  if (!fields.has("limited")) return undefined;
  if (counts.includes("")) throw new Error("Enter how many people can come, or clear “No more than that can come”.");
  return counts.reduce((sum, count) => sum + Number(count), 0);
}

export function limitForm(context: Context) {
  const input = html`<label>The most people who can come, including you
    <input name="limit" type="number" min="1" value=${context.room.overview.limit ?? ""} />
    <small>${rule} Leave it empty for no limit.</small></label>`;
  return panelForm(context, "Save the limit", input, (fields) =>
    post(context, "/v1/room/limit", { limit: Number(field(fields, "limit")) }));
}
