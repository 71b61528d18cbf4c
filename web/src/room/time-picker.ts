import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";
import { Component } from "../ui/component.js";
import { icon } from "../ui/icons.js";
import { fromFields, today, toFields, zoneName, type TimeFields } from "./times.js";
import type { Time } from "./types.js";

const maxTimes = 12;
const blank: TimeFields = { day: "", hour: "", allDay: false, lastDay: "", lastHour: "" };

interface Row extends TimeFields { ends?: boolean }

const inputOf = (event: Event) => event.target as HTMLInputElement;

/** The part of a form that asks for the event's time, for several to choose from, or for none. */
@customElement("dd-room-time-picker")
export class TimePicker extends Component {
  /** What the fields start with. An empty list means no fixed time, and undefined that nobody has said. */
  @property({ attribute: false }) given?: Time[];
  /** Whether a given day still lacks its hour, and is not known to be a whole day. */
  @property({ type: Boolean }) askHour = false;
  /** Further fields, for when there is no fixed time. */
  @property({ attribute: false }) otherwise: unknown = nothing;
  @state() private rows: Row[] = [];
  @state() private none = false;

  get times(): Time[] {
    return this.none ? [] : this.rows.map(fromFields);
  }

  override willUpdate() {
    if (this.hasUpdated) return;
    const rows = (this.given ?? []).map(toFields).map((row) => ({ ...row, allDay: row.allDay && (!this.askHour || row.lastDay !== ""), ends: row.lastDay !== "" }));
    this.rows = rows.length > 0 ? rows : [{ ...blank }];
    this.none = this.given?.length === 0;
  }

  private change(row: Row, changes: Partial<Row>) {
    // An end on the same day moves with its start.
    if (changes.day !== undefined && row.ends && row.lastDay === row.day) row.lastDay = changes.day;
    Object.assign(row, changes);
    this.requestUpdate();
  }

  private add = () => {
    const { hour, allDay } = this.rows.at(-1) ?? blank;
    this.rows = [...this.rows, { ...blank, hour, allDay }];
  };

  override render() {
    return html`<div class="stack tight">
      ${this.none ? nothing : html`${repeat(this.rows, (row) => row, (row, i) => this.renderRow(row, i))}
        <small class="muted">In your time zone, ${zoneName().replaceAll("_", " ")}. The others see it in theirs.</small>
        <div class="actions" ?hidden=${this.rows.length >= maxTimes}><button type="button" @click=${this.add}>${icon("plus")}Add a time to choose from</button></div>`}
      <label class="choice"><input type="checkbox" .checked=${this.none} @change=${(event: Event) => (this.none = inputOf(event).checked)} />No fixed time</label>
      ${this.none ? this.otherwise : nothing}</div>`;
  }

  private renderRow(row: Row, at: number) {
    const input = (label: string, type: "date" | "time", key: Exclude<keyof TimeFields, "allDay">) => html`<label>${label}
      <input type=${type} required min=${type === "date" && (key === "lastDay" || !row.ends) ? today() : nothing} .value=${row[key]}
        @input=${(event: Event) => this.change(row, { [key]: inputOf(event).value })} /></label>`;
    const toggleEnd = () => this.change(row, { ends: !row.ends, lastDay: row.ends ? "" : row.day, lastHour: "" });
    return html`<div class="stack tight inset" role="group" aria-label="Option ${at + 1}">
      <div class="pair">${input("Day", "date", "day")}${row.allDay ? nothing : input("Time", "time", "hour")}</div>
      ${row.ends ? html`<div class="pair">${input("Last day", "date", "lastDay")}${row.allDay ? nothing : input("Ends at", "time", "lastHour")}</div>` : nothing}
      <div class="row">
        <label class="choice grow"><input type="checkbox" .checked=${row.allDay} @change=${(event: Event) => this.change(row, { allDay: inputOf(event).checked })} />All day</label>
        <button type="button" class="small" @click=${toggleEnd}>${row.ends ? "No end" : "Add an end"}</button>
        <button type="button" class="small" ?hidden=${this.rows.length === 1} @click=${() => (this.rows = this.rows.toSpliced(at, 1))}>Remove</button>
      </div></div>`;
  }
}

export const pickedTimes = (form: HTMLFormElement) => form.querySelector<TimePicker>("dd-room-time-picker")?.times ?? [];
