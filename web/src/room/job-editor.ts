import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { within } from "./actions.js";
import { timeRow, toRow, type TimeRow } from "./time-row.js";
import { fieldsInWords, fromFields } from "./times.js";
import type { Time } from "./types.js";
import { chosenZone } from "./zone-field.js";

/** A job as a draft and POST /v1/room/jobs take it. It has either places or everybody. */
export interface JobDraft { title: string; places?: number; everybody?: boolean; time?: Time }

const maxTitle = 500;
const maxPlaces = 48;
const everybody = 0;
const choices = [1, everybody, ...Array.from({ length: maxPlaces - 1 }, (_, i) => i + 2)];

const placesInWords = (n: number) => (n === everybody ? "Everybody" : n === 1 ? "1 person" : `${n} people`);

export const ownTimeHint = html`<small class="muted">A time in a job's name does not go into calendars.
  For a slot or a shift, give the job its own time.</small>`;

/** The part of a form that describes one job. */
@customElement("dd-job-editor")
export class JobEditor extends Component {
  /** What the fields start with. Setting an equal job again keeps what the person has typed. */
  @property({ attribute: false, hasChanged: (a, b) => JSON.stringify(a) !== JSON.stringify(b) })
  job?: JobDraft;
  /** Further buttons, beside the one for the time. */
  @property({ attribute: false }) buttons: unknown = nothing;
  /** Shown under an opened time, in a form that has no field for the zone elsewhere. */
  @property({ attribute: false }) zoneField: unknown = nothing;
  /** Gives the day on which a new time starts, or "". */
  @property({ attribute: false }) eventDay = () => "";
  /** Whether the fields of the time start open. */
  @property({ attribute: false }) timed = false;
  @state() private name = "";
  @state() private places = 1;
  /** The given time, until the person opens it as a row of fields. */
  @state() private time?: Time;
  @state() private row?: TimeRow;

  /** Throws if the fields describe no job. */
  get value(): JobDraft {
    const title = within(maxTitle, "A job's name", this.name.trim());
    if (!title) throw new Error("A job has no name. Say what needs doing.");
    const who = this.places === everybody ? { everybody: true } : { places: this.places };
    const zone = chosenZone(this);
    const row = this.row ?? (zone && this.time && toRow(this.time));
    return { title, ...who, time: row ? fromFields(row, zone) : this.time };
  }

  override willUpdate(changed: PropertyValues) {
    if (!changed.has("job")) return;
    const time = this.job?.time;
    this.name = this.job?.title ?? "";
    this.places = this.job?.everybody ? everybody : this.job?.places || 1;
    this.time = time && { start: time.start, end: time.end, all_day: time.all_day, zone: time.zone };
    this.row = undefined;
    if (this.timed) this.toggleTime();
  }

  private toggleTime = () => {
    const opened = this.time ? toRow(this.time) : { ...toRow(), day: this.eventDay() };
    this.row = this.row ? undefined : opened;
    this.time = undefined;
  };

  override render() {
    const valueOf = (event: Event) => (event.target as HTMLInputElement).value;
    const option = (n: number) => html`<option value=${n} .selected=${n === this.places}>${placesInWords(n)}</option>`;
    return html`<div class="stack tight">
      <div class="job-fields">
        <label>What needs doing
          <input required autocomplete="off" .value=${this.name}
            @input=${(event: Event) => (this.name = valueOf(event))} /></label>
        <label>Who
          <select @change=${(event: Event) => (this.places = Number(valueOf(event)))}>${choices.map(option)}</select>
        </label>
      </div>
      ${this.row ? [timeRow(this.row, (row) => (this.row = row)), this.zoneField] : nothing}
      ${this.time ? html`<strong>${fieldsInWords(toRow(this.time))}</strong>` : nothing}
      <div class="row">
        <button type="button" class="small" @click=${this.toggleTime}>
          ${this.row ? "No time of its own" : this.time ? "Change its time" : "Give it its own time"}
        </button>
        ${this.buttons}
      </div>
    </div>`;
  }
}
