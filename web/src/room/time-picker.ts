import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { icon } from "../ui/icons.js";
import { fromRepeats, timeGrid, toRepeats, type Repeat } from "./time-grid.js";
import { commonDay, movedTo, timeRow, toRow, type TimeRow } from "./time-row.js";
import { fromFields } from "./times.js";
import type { Time } from "./types.js";
import { chosenZone } from "./zone-field.js";

const maxTimes = 12;
/** More given times than this open in the calendar. */
const maxRows = 3;

const tooMany = (n: number) => `These are ${n} times, and a room takes up to ${maxTimes}. Remove some.`;

/** The part of a form that asks for the event's time, for several to choose from, or for none. */
@customElement("dd-room-time-picker")
export class TimePicker extends Component {
  /** What the fields start with. An empty list means no fixed time, and undefined that nobody has said. */
  @property({ attribute: false }) given?: Time[];
  /** Whether a given day still lacks its hour, and is not known to be a whole day. */
  @property({ type: Boolean }) askHour = false;
  /** How long the event lasts, if that is known. Entering a start then fills in the end. */
  @property({ type: Number }) minutes = 0;
  /** Whether the times are the dates of a rota, and so no alternatives. */
  @property({ type: Boolean }) rota = false;
  /** Further fields, for when there is no fixed time. */
  @property({ attribute: false }) otherwise: unknown = nothing;
  @state() private rows: TimeRow[] = [];
  /** Replaces the rows while the calendar is open. */
  @state() private repeats?: Repeat[];
  @state() private none = false;

  /** Throws if the fields give no usable times. */
  get times(): Time[] {
    if (this.none) return [];
    const rows = this.picked;
    if (rows.length === 0) throw new Error("Tap at least one day in the calendar.");
    if (rows.length > maxTimes) throw new Error(tooMany(rows.length));
    return rows.map((row) => fromFields(row, chosenZone(this)));
  }

  /** The event's first day, even while its hour is missing. It is empty if there are several to choose from. */
  get day(): string {
    return this.none ? "" : commonDay(this.picked);
  }

  private get picked() {
    return this.repeats ? fromRepeats(this.repeats) : this.rows;
  }

  override willUpdate() {
    if (this.hasUpdated) return;
    const rows = (this.given ?? []).map(toRow);
    this.showRows(rows.map((row) => ({ ...row, allDay: row.allDay && (!this.askHour || row.ends) })));
    if (this.rota || rows.length > maxRows) this.repeats = toRepeats(this.rows);
    this.none = this.given?.length === 0;
  }

  private showRows(rows: TimeRow[]) {
    this.rows = rows.length > 0 ? rows : [toRow()];
    this.repeats = undefined;
  }

  private complete = (before: TimeRow, row: TimeRow): TimeRow => {
    if (!this.minutes || !row.hour || row.hour === before.hour) return row;
    const end = new Date(Date.parse(`1970-01-01T${row.hour}Z`) + this.minutes * 60_000);
    return { ...row, ends: true, lastDay: row.day, lastHour: end.toISOString().slice(11, 16) };
  };

  private add = () => (this.rows = [...this.rows, movedTo(this.rows.at(-1) ?? toRow(), "")]);

  override render() {
    const setNone = (event: Event) => (this.none = (event.target as HTMLInputElement).checked);
    return html`<div class="stack tight">
      ${this.none ? nothing : html`${this.repeats ? this.renderCalendar(this.repeats) : this.renderRows()}
        ${this.picked.length > 1 && !this.rota ? html`<small>This is a poll: one of these times is chosen.</small>` : nothing}`}
      ${this.rota ? nothing : html`<label class="choice">
        <input type="checkbox" .checked=${this.none} @change=${setNone} />No fixed time</label>`}
      ${this.none ? this.otherwise : nothing}</div>`;
  }

  private renderCalendar(repeats: Repeat[]) {
    const rows = this.picked;
    return html`${timeGrid(repeats, (next) => (this.repeats = next), this.complete)}
      ${rows.length > maxTimes ? html`<small class="asked" role="status">${tooMany(rows.length)}</small>` : nothing}
      <div class="actions"><button type="button" @click=${() => this.showRows(rows)}>Edit them one by one</button></div>`;
  }

  private renderRows() {
    const { rows } = this;
    return html`
      ${rows.map((row, i) => html`<div class="stack tight inset" role="group" aria-label="Option ${i + 1}">
        ${timeRow(row, (next) => (this.rows = rows.with(i, this.complete(row, next))), html`
          <button type="button" class="small" ?hidden=${rows.length === 1}
            @click=${() => (this.rows = rows.toSpliced(i, 1))}>Remove</button>`)}
      </div>`)}
      <div class="actions">
        <button type="button" ?hidden=${rows.length >= maxTimes} @click=${this.add}>
          ${icon("plus")}${this.rota ? "Add a date" : "Add a time to choose from"}
        </button>
        <button type="button" @click=${() => (this.repeats = toRepeats(rows))}>Pick days in a calendar</button>
      </div>`;
  }
}

export const pickedTimes = (form: HTMLFormElement) => form.querySelector<TimePicker>("dd-room-time-picker")?.times ?? [];
