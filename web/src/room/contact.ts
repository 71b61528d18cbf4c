// Sharing contact details, which the room holds back unless they are addressed to its people.
import { html, nothing } from "lit";
import { notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { field } from "./actions.js";
import { panelButton, panelForm, post, type Context } from "./context.js";
import { myself } from "./outline.js";

export const contactPolicy = "no-contact-details-in-room";

/** It goes inside the form that was held back. Its button sends that form again, with the field "share". */
export const shareQuestion = (value = "") => notice("accent", "Share this with everybody in the room?", html`
  <div class="stack tight">It has contact details, so it was not sent yet. Once shared, it stays in the room's log.
    <div class="actions"><button name="share" value=${value}>Yes, share it</button></div></div>`);

/** Anything but a plain number, such as one with an extension, stays text so that nobody dials the wrong digits. */
export const phoneLink = (phone: string) => /^\+?[\d ()./-]+$/.test(phone) && !phone.includes("(0)")
  ? html`<a class="phone" href="tel:${phone.replace(/[^\d+]/g, "")}">${text(phone)}</a>`
  : text(phone);

export function ownPhone(context: Context) {
  const { room, panel } = context;
  if (room.phase === "ended") return nothing;
  const phone = myself(room)?.phone ?? "";
  const label = `${phone ? "Change" : "Share"} my phone number`;
  if (panel !== "phone") return panelButton(context, "phone", label, { style: "small" });
  const input = html`<label>Your phone number<input name="phone" type="tel" autocomplete="tel" value=${phone} />
    <small>Everybody in the room sees it, also those who join later.
      Empty the field to hide it again; it stays in the room's log.</small></label>`;
  return panelForm(context, "Save the number", input, (fields) =>
    post(context, "/v1/room/phone", { phone: field(fields, "phone") }));
}
