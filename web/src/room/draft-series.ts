import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { notice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import type { DraftJobs } from "./draft-jobs.js";
import type { Series } from "./draft-types.js";
import "./time-picker.js";
import type { Time } from "./types.js";

type Choice = "first" | "rota";

/** Says that a room does not repeat, and asks what to do instead. A rota's job is the form's field "turn". */
@customElement("dd-draft-series")
export class DraftSeries extends Component {
  @property({ attribute: false }) series!: Series;
  /** The draft's time, which may be a stay of several days with something to do on each. */
  @property({ attribute: false }) once?: Time;
  /** Whether the room's jobs can have their own times. */
  @property({ type: Boolean }) offersRota = false;
  @property({ attribute: false }) otherwise: unknown = nothing;
  @state() private choice?: Choice;

  private choose(choice: Choice) {
    this.choice = choice;
    const jobs = this.closest("form")?.querySelector<DraftJobs>("dd-draft-jobs");
    if (jobs) jobs.inRota = jobs.given.find(({ title }) => choice === "rota" && title === this.series.job);
  }

  override render() {
    const option = (choice: Choice, label: string) => html`<label class="choice">
      <input type="radio" name="series" required @change=${() => this.choose(choice)} />${label}</label>`;
    return html`<div class="stack tight">
      ${notice("warn", html`“${text(this.series.span)}” is a series`, text(this.series.notice))}
      <div class="choices">
        ${option("first", this.once?.all_day && this.once.end ? "Plan these days as one event" : "Plan only the first date")}
        ${this.offersRota ? option("rota", "Make a rota: one job for each date") : nothing}
      </div>
      ${this.choice ? this.renderDates(this.choice) : nothing}
    </div>`;
  }

  private renderDates(choice: Choice) {
    const dates = this.series.dates.length > 0 ? this.series.dates : undefined;
    if (choice === "first") {
      const given = this.once ? [this.once] : dates?.slice(0, 1);
      return html`<dd-room-time-picker askHour .given=${given} .otherwise=${this.otherwise}></dd-room-time-picker>`;
    }
    return html`
      <label>The job on each date
        <input name="turn" required autocomplete="off" placeholder="Host" value=${this.series.job} />
        <small>People sign up for the dates that suit them. Check the dates, and tap to add or remove one.</small></label>
      <label>How many do it each time
        <input name="turnPlaces" type="number" required min="1" max="48" value=${this.series.places ?? 1} /></label>
      <dd-room-time-picker rota askHour .given=${dates}></dd-room-time-picker>`;
  }
}
