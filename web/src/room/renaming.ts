// Correcting a name: one's own, or as the organizer a guest's.
import { html, nothing } from "lit";
import { field } from "./actions.js";
import { panelButton, panelForm, post, type Context } from "./context.js";
import type { Member } from "./types.js";

export function renameButton(context: Context, member?: Member) {
  if (member?.kind !== "person" || context.room.phase === "ended") return nothing;
  const label = member.you ? "Correct my name" : "Correct the name";
  return panelButton(context, `name ${member.seat}`, label, { style: member.you ? "small" : "" });
}

export function renameForm(context: Context) {
  const member = context.room.seats.find(({ seat }) => context.panel === `name ${seat}`);
  if (!member) return nothing;
  const input = html`<label>Name
    <input name="name" required maxlength="40" autocomplete="off" .value=${member.label} />
    <small>The list of people still shows the earlier name.</small></label>`;
  return panelForm(context, "Save the name", input, (fields) =>
    post(context, "/v1/room/name", { seat: member.seat, name: field(fields, "name") }));
}
