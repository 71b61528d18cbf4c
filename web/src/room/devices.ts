// Minting a device, approving it, and showing it a picture to read.
import { html, nothing } from "lit";
import { ApiError } from "../api/errors.js";
import { number } from "../ui/format.js";
import { badge, card } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { field } from "./actions.js";
import { call } from "./api.js";
import { fold } from "./aside.js";
import { toJpeg, toWav } from "./capture.js";
import { admits, nameOf, stateBadge, stepButton, type Context } from "./context.js";
import { needsModel } from "./reader.js";
import type { Device } from "./types.js";

function fileOf(fields: FormData, name: string) {
  const file = fields.get(name);
  return file instanceof File && file.size > 0 ? file : undefined;
}

async function mintBody(fields: FormData) {
  const [template, video, voice] = ["template", "video", "voice"].map((name) => fileOf(fields, name));
  if (!template && !video) throw new ApiError("malformed", "nothing describes the device", "choose a template, or a video if the room has a model");
  const body = new FormData();
  body.set("label", field(fields, "label"));
  body.set("needs", JSON.stringify(fields.getAll("need")));
  if (template) body.set("template", await template.text());
  if (video) body.set("video", video);
  if (voice) body.set("voice", await toWav(voice), "voice.wav");
  return body;
}

function mintForm({ room, seat, actions }: Context) {
  const mint = actions.submit("mint", async (fields, form) => {
    await call("/v1/room/mint", { token: seat.token, body: await mintBody(fields) });
    form.reset();
  });
  return html`<form class="stack" @submit=${mint}>
    <p class="muted">A thing that measures, such as a thermometer, can take a seat. It is tested first, and joins when you approve it.</p>
    <label>Name of the device<input name="label" required maxlength="40" /></label>
    ${room.needs.length > 0 ? html`<fieldset><legend>What needs it?</legend>${room.needs.filter(({ status }) => status !== "replaced").map((need) =>
      html`<label class="choice"><input type="checkbox" name="need" value=${need.id} />${text(need.title)}</label>`)}</fieldset>` : nothing}
    <label>Template<input type="file" name="template" accept=".json,application/json" /><small>A JSON file that lists its readings and their thresholds.</small></label>
    ${room.model ? html`<label>Or a short video of it<input type="file" name="video" accept="video/*" /></label><label>And a voice note<input type="file" name="voice" accept="audio/*" /></label>`
      : needsModel("Minting from a video", "A template works without one.")}
    ${actions.error("mint")}<div class="actions"><button ?disabled=${actions.busy("mint")}>${actions.busy("mint") ? "Testing…" : "Mint the device"}</button></div>
  </form>`;
}

function deviceRow(context: Context, { device, label, owner, state, readings }: Device) {
  const { room, seat, actions } = context;
  const mine = owner === room.mine.seat && room.phase !== "ended";
  const show = actions.submit(device, async (fields, form) => {
    fields.set("frame", await toJpeg(fields.get("frame") as File), "frame.jpg");
    fields.set("device", device);
    await call("/v1/room/mint/frame", { token: seat.token, body: fields });
    form.reset();
  });
  return html`<div class="stack tight">
    <div class="row"><span class="grow"><strong>${text(label)}</strong><small>Owner: ${nameOf(room, owner)}</small></span>${stateBadge(state)}</div>
    ${readings.map((reading) => html`<p>${text(`${reading.field}: ${number(reading.value)} ${reading.unit}`)} ${reading.over ? badge("Over its threshold", "bad") : nothing}</p>`)}
    ${mine && state === "tested" ? stepButton(context, device, "Approve and seat it", "/v1/room/mint/approve", { device }, "primary") : nothing}
    ${mine && state === "seated" && room.model ? html`<form class="link-field" @submit=${show}>
      <label>A photo of its display<input type="file" name="frame" required accept="image/*" /></label><button ?disabled=${actions.busy(device)}>Read</button></form>` : nothing}
    ${actions.error(device)}</div>`;
}

export const devices = (context: Context) => html`
  ${context.room.devices.length > 0 ? card("Devices", context.room.devices.map((device) => deviceRow(context, device))) : nothing}
  ${admits(context.room) ? fold("Add a device", mintForm(context)) : nothing}`;
