// The forms that mint a device or a resource.
import { html, nothing } from "lit";
import { ApiError } from "../api/errors.js";
import { text } from "../ui/text.js";
import { field } from "./actions.js";
import { call } from "./api.js";
import { toWav } from "./capture.js";
import { fold, type Context } from "./context.js";
import { eventZone } from "./overview-words.js";
import { timeInWords } from "./times.js";
import type { Room } from "./types.js";
import { zoneName } from "./zones.js";

/** The members of the request that describe the thing. */
type Description = Record<string, string | Blob | undefined>;
type Describe = (fields: FormData, room: Room) => Description | Promise<Description>;

function fileOf(fields: FormData, name: string) {
  const file = fields.get(name);
  return file instanceof File && file.size > 0 ? file : undefined;
}

async function describeDevice(fields: FormData): Promise<Description> {
  const [template, video, voice] = ["template", "video", "voice"].map((name) => fileOf(fields, name));
  if (template) return { template: await template.text() };
  if (!video && !voice) throw new ApiError("malformed", "nothing describes the sensor", "choose a template, or a video if the room has a model");
  return { video, voice: voice && (await toWav(voice)) };
}

function describeResource(fields: FormData, room: Room): Description {
  const minuteOf = (time: string) => time.split(":").reduce((sum, part) => sum * 60 + Number(part), 0);
  const [start, end, duration] = [field(fields, "from"), field(fields, "until"), Number(field(fields, "duration"))];
  const day = 24 * 60;
  const open = (minuteOf(end) - minuteOf(start) + day) % day; // an earlier end is on the next day
  if ((open === 0 && start === "00:00" ? day : open) < duration) {
    throw new ApiError("malformed", "no slot fits between these times", "choose a later end, or a shorter slot");
  }
  const config = {
    template: "resource", name: field(fields, "label"), windows: [{ start, end }], duration,
    limit: Number(field(fields, "limit")),
    prerequisites: field(fields, "prerequisite") ? [field(fields, "prerequisite")] : undefined,
  };
  return { template: JSON.stringify(config), time_zone: eventZone(room.overview) ?? zoneName() };
}

/** The need of one place stands for its whole job. */
function jobChoices({ overview }: Room) {
  const choices = overview.jobs.flatMap(({ title, time, places: [first] }) => !first ? [] : html`<label class="choice">
    <input type="checkbox" name="need" value=${first.need_id} />
    <span>${text(title)}${time && ` (${timeInWords(time)})`}</span></label>`);
  return choices.length > 0 ? html`<fieldset><legend>What needs it?</legend>${choices}</fieldset>` : nothing;
}

function mintForm({ room, seat, actions }: Context, kind: string, about: string, describe: Describe, inputs: unknown) {
  const name = `mint ${kind}`;
  const mint = actions.submit(name, async (fields, form) => {
    const body = new FormData();
    for (const [key, value] of Object.entries({ label: field(fields, "label"), needs: JSON.stringify(fields.getAll("need")), ...(await describe(fields, room)) })) if (value) body.set(key, value);
    await call("/v1/room/mint", { token: seat.token, body });
    form.reset();
  });
  return html`<form class="stack" aria-label="New ${kind}" @submit=${mint}>
    <p class="muted">${about} It is tested first, and takes part once you approve it.</p>
    <label>Name of the ${kind}<input name="label" required maxlength="40" /></label>
    ${jobChoices(room)}
    ${inputs}${actions.error(name)}<div class="actions"><button ?disabled=${actions.busy(name)}>${actions.busy(name) ? "Testing…" : `Add the ${kind}`}</button></div>
  </form>`;
}

const deviceInputs = ({ photo, voice }: Room) => html`
  <label>Template<input type="file" name="template" accept=".json,application/json" /><small>A JSON file that lists its readings and their thresholds.</small></label>
  ${photo ? html`<label>Or a short video of it<input type="file" name="video" accept="video/mp4,video/webm" /><small>MP4 or WebM, up to 20 MiB.</small></label>
    <label ?hidden=${!voice}>And a voice note<input type="file" name="voice" accept="audio/*" /></label>` : nothing}`;

const resourceInputs = html`
  <div class="pair"><label>Free from<input type="time" name="from" required value="09:00" /></label><label>Until<input type="time" name="until" required value="21:00" /></label></div>
  <small class="muted">Every day, in your time zone. One booking takes as many slots as the event needs.</small>
  <div class="pair"><label>Minutes a slot<input type="number" name="duration" required min="1" max="1440" value="60" /></label>
    <label>Most bookings<input type="number" name="limit" required min="1" value="2" /></label></div>
  <label>A condition that you vouch for<input name="prerequisite" maxlength="120" placeholder="Optional, such as: The key is back" /></label>`;

export function addSensor(context: Context) {
  if (!context.room.may_mint) return nothing;
  const about = "A sensor measures something, as a thermometer does.";
  return fold("Add a sensor", mintForm(context, "sensor", about, describeDevice, deviceInputs(context.room)));
}

export function addResource(context: Context) {
  if (!context.room.may_mint) return nothing;
  const about = `Do you manage a hall, a court or a van? Say when it is free, and the room books it for a job.
    The booking exists only in this room.`;
  return fold("Add something to book", mintForm(context, "resource", about, describeResource, resourceInputs));
}
