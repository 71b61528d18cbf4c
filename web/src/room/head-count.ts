// The organizer's form for the limit on the head count.
import { html } from "lit";
import { field } from "./actions.js";
import { panelForm, post, type Context } from "./context.js";

export function limitForm(context: Context) {
  const input = html`<label>The most people who can come, including you
    <input name="limit" type="number" min="1" value=${context.room.overview.limit ?? ""} />
    <small>Further guests go on a waiting list. Leave it empty for no limit.
      If a guest brings too many, ask them to change their answer, or remove them under People.</small></label>`;
  return panelForm(context, "Save the limit", input, (fields) =>
    post(context, "/v1/room/limit", { limit: Number(field(fields, "limit")) }));
}
