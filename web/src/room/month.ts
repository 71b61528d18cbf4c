import { html } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { addDays, today } from "./times.js";

/** A room's times are at most this many days ahead. */
const horizon = 365;

const firstOfMonth = (day: string) => `${day.slice(0, 8)}01`;

const written = (day: string, parts: Intl.DateTimeFormatOptions) =>
  new Date(day).toLocaleDateString(undefined, { ...parts, timeZone: "UTC" });

/** 1 for Monday to 7 for Sunday. Not every browser knows it. */
function firstWeekday(): number {
  const locale = new Intl.Locale(new Intl.DateTimeFormat().resolvedOptions().locale);
  return (locale as { getWeekInfo?: () => { firstDay: number } }).getWeekInfo?.().firstDay ?? 1;
}

/** A month whose days are switches. It shows six whole weeks, so the next month's first days need no paging. */
@customElement("dd-room-month")
export class Month extends Component {
  @property({ attribute: false }) chosen: string[] = [];
  @property({ attribute: false }) toggle!: (day: string) => void;
  @state() private month = "";

  override willUpdate() {
    this.month ||= firstOfMonth(this.chosen.toSorted()[0] ?? today());
  }

  override render() {
    const { month } = this;
    const last = addDays(today(), horizon);
    const next = firstOfMonth(addDays(month, 31));
    const lead = (new Date(month).getUTCDay() - firstWeekday() + 7) % 7;
    const days = Array.from({ length: 42 }, (_, i) => addDays(month, i - lead));
    const cell = (day: string) => {
      const chosen = this.chosen.includes(day);
      return html`<button type="button" class=${firstOfMonth(day) === month ? "" : "outside"}
        aria-label=${written(day, { dateStyle: "full" })} aria-pressed=${chosen}
        ?disabled=${!chosen && (day < today() || day > last)}
        @click=${() => this.toggle(day)}>${written(day, { day: "numeric" })}</button>`;
    };
    return html`
      <div class="month-head">
        <button type="button" aria-label="Earlier month" ?disabled=${month <= today()}
          @click=${() => (this.month = firstOfMonth(addDays(month, -1)))}>‹</button>
        <strong aria-live="polite">${written(month, { month: "long", year: "numeric" })}</strong>
        <button type="button" aria-label="Later month" ?disabled=${next > last}
          @click=${() => (this.month = next)}>›</button>
      </div>
      <div class="month-days">
        ${days.slice(0, 7).map((day) => html`<small aria-hidden="true">${written(day, { weekday: "short" })}</small>`)}
        ${days.map(cell)}
      </div>`;
  }
}
