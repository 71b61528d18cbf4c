// The minted devices and resources: what their owners approve, their readings and their bookings.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { ApiError } from "../api/errors.js";
import { count, number } from "../ui/format.js";
import { badge, card, facts } from "../ui/layout.js";
import { plain, text } from "../ui/text.js";
import { isObject } from "../ui/value.js";
import { field } from "./actions.js";
import { call } from "./api.js";
import { toJpeg } from "./capture.js";
import { signButton } from "./consent.js";
import { minutes, nameOf, stateBadge, type Context } from "./context.js";
import { flash } from "./flash.js";
import { titleOf } from "./outline.js";
import { timeInWords } from "./times.js";
import type { Device, Field } from "./types.js";

/** What a device measures. Its id is that of the event in which it was minted, whose content has its configuration. */
function fieldsOf({ state }: Context, { device }: Device): Field[] {
  const content = (state.events?.[device]?.payload as { content?: string } | undefined)?.content;
  // A member wrote it, and the host may have read other keys than these: it ignores their case.
  const fields = (JSON.parse(content ?? "{}") as { config?: { fields?: unknown } }).config?.fields;
  return (Array.isArray(fields) ? fields : []).filter((one): one is Field => isObject(one) && typeof one.id === "string" && typeof (one.unit ?? "") === "string");
}

const amount = (value: number, unit = "") => `${number(value)} ${unit}`.trim();

function measured(device: Device, { id, unit, threshold, lower_threshold: lower }: Field) {
  const reading = device.readings.find(({ field }) => field === id);
  const bound = (side: string, value: unknown) =>
    (typeof value === "number" ? html`<small>Alarm ${side} ${text(amount(value, unit))}</small>` : nothing);
  const alarm = reading?.under ? "Under its threshold" : "Over its threshold";
  return html`<li><span class="grow">${text(id)}${bound("below", lower)}${bound("above", threshold)}</span>
    ${reading ? html`<strong ${flash(String(reading.value))}>${text(amount(reading.value, unit))}</strong>` : html`<span class="muted">No reading</span>`}${reading?.over ? badge(alarm, "bad") : nothing}</li>`;
}

const bookings = ({ room }: Context, { hours, minutes: slot = 0, limit = 0, prerequisites, holds, time_zone: zone }: Device) => html`
  ${facts([["Open", hours.join(", ")], ["Time zone", zone?.replaceAll("_", " ")],
    ["Slots", `${minutes(slot)}, at most ${count(limit, "booking")}`], ["Conditions", prerequisites.length > 0 ? text(prerequisites.join("; ")) : undefined]])}
  ${holds.length > 0 ? html`<ul class="rows" aria-label="Bookings">${holds.map((hold) =>
    html`<li><span class="grow job">${text(titleOf(room, hold.need_id))}<small>${timeInWords({ ...hold, zone })}</small></span>${stateBadge(hold.status)}</li>`)}</ul>` : nothing}`;

/** The owner's ways to report a reading: as numbers, or as a photo that the model reads. */
function report({ room, seat, actions }: Context, { device }: Device, fields: Field[]) {
  const send = (name: string, valueOf: (given: FormData) => string | Promise<Blob>) => actions.submit(device, async (given, form) => {
    const body = new FormData();
    body.set("device", device);
    body.set(name, await valueOf(given));
    const { accepted } = await call<{ accepted: boolean }>("/v1/room/mint/frame", { token: seat.token, body });
    if (!accepted) throw new ApiError("no_reading", "the model found no reading in the photo", "take another, or enter the values");
    form.reset();
  });
  const values = (given: FormData) => JSON.stringify(Object.fromEntries(fields.filter(({ id }) => field(given, id)).map(({ id }) => [id, Number(field(given, id))])));
  return html`<details><summary>Report a reading</summary><div class="stack">
    <form class="link-field" @submit=${send("values", values)}><div class="stack tight">${fields.map(({ id, unit }) =>
      html`<label>${text(unit ? `${id} (${unit})` : id)}<input type="number" step="any" name=${id} ?required=${fields.length === 1} /></label>`)}</div><button ?disabled=${actions.busy(device)}>Report it</button></form>
    ${room.photo ? html`<form class="link-field" @submit=${send("frame", (given) => toJpeg(given.get("frame") as File))}>
      <label>Or a photo of its display<input type="file" name="frame" required accept="image/*" /></label><button ?disabled=${actions.busy(device)}>Read</button></form>` : nothing}
  </div></details>`;
}

function thing(context: Context, device: Device) {
  const { room, actions } = context;
  const { device: id, label, owner, state, needs } = device;
  const [mine, bookable, fields] = [owner === room.mine.seat && room.phase !== "ended", device.template === "resource", fieldsOf(context, device)];
  const jobs = new Set(needs.map((need) => titleOf(room, need)));
  const status = state === "seated" ? stateBadge("in use", "good") : stateBadge(state);
  return html`<div class="stack tight thing" role="group" aria-label=${plain(label)}>
    <div class="row"><span class="grow"><strong>${text(label)}</strong><small>Owner: ${nameOf(room, owner)}</small>
      ${needs.length > 0 ? html`<small>For ${text([...jobs].join(", "))}</small>` : nothing}</span>
      ${room.phase === "ended" ? nothing : status}</div>
    ${bookable ? bookings(context, device) : html`<ul class="rows">${fields.map((one) => measured(device, one))}</ul>`}
    ${state === "late" ? html`<p class="muted">It was not approved in time, so it takes no part.</p>` : nothing}
    ${mine && state === "tested" ? html`${bookable ? html`<p>If you approve it, the room signs its bookings, their conditions and their cancellations in your name.</p>` : nothing}
      ${signButton(context, id, "Approve it", "/v1/room/mint/approve", [{ device: id }], { style: "primary", about: plain(label) })}` : nothing}
    ${mine && state === "seated" && !bookable ? report(context, device, fields) : nothing}${actions.error(id)}</div>`;
}

export const devices = (context: Context) =>
  (context.room.devices.length === 0 ? nothing : card("Sensors and bookings", repeat(context.room.devices, ({ device }) => device, (device) => thing(context, device))));
