// Many times at once: days that are tapped in a calendar, and the hours that are offered on them.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { icon } from "../ui/icons.js";
import "./month.js";
import { movedTo, toRow, type TimeRow } from "./time-row.js";
import { fieldsInWords, timeInWords, today } from "./times.js";

/** The same hours on several days. The row's own day only anchors its length. */
export interface Repeat { row: TimeRow; days: string[] }

export function toRepeats(rows: TimeRow[]): Repeat[] {
  const repeats = new Map<string, Repeat>();
  for (const given of rows) {
    const row = movedTo(given, today());
    const key = [row.allDay, row.hour, row.lastDay, row.lastHour].join();
    const days = new Set([...(repeats.get(key)?.days ?? []), given.day]);
    repeats.set(key, { row, days: [...days].filter(Boolean) });
  }
  return [...repeats.values()];
}

const slotsOf = (repeats: Repeat[]) => repeats
  .flatMap((repeat) => repeat.days.map((day) => ({ repeat, row: movedTo(repeat.row, day) })))
  .sort((a, b) => (a.row.day + a.row.hour).localeCompare(b.row.day + b.row.hour));

export const fromRepeats = (repeats: Repeat[]) => slotsOf(repeats).map(({ row }) => row);

/** Only the day, while its hours are incomplete. */
function inWords(row: TimeRow): string {
  try {
    return fieldsInWords(row);
  } catch {
    return timeInWords({ start: row.day, all_day: true });
  }
}

function hours(row: TimeRow, change: (row: TimeRow) => void, buttons: unknown) {
  const inputOf = (event: Event) => event.target as HTMLInputElement;
  const setEnd = (lastHour: string) => change({ ...row, lastHour, ends: lastHour !== "" || row.lastDay > row.day });
  return html`
    ${row.allDay ? nothing : html`<div class="pair">
      <label>Time<input type="time" required .value=${live(row.hour)}
        @input=${(event: Event) => change({ ...row, hour: inputOf(event).value })} /></label>
      <label>Ends at (optional)<input type="time" ?required=${row.lastDay > row.day} .value=${live(row.lastHour)}
        @input=${(event: Event) => setEnd(inputOf(event).value)} /></label>
    </div>`}
    <div class="row">
      <label class="choice grow"><input type="checkbox" .checked=${row.allDay}
        @change=${(event: Event) => change({ ...row, allDay: inputOf(event).checked })} />All day</label>
      ${buttons}
    </div>`;
}

/** complete may fill in what follows from an edit of a row. */
export function timeGrid(
  repeats: Repeat[],
  change: (repeats: Repeat[]) => void,
  complete: (before: TimeRow, after: TimeRow) => TimeRow,
) {
  const days = [...new Set(repeats.flatMap((repeat) => repeat.days))];
  const without = (repeat: Repeat, day: string) => ({ ...repeat, days: repeat.days.filter((other) => other !== day) });
  const replace = (old: Repeat, ...next: Repeat[]) => change(repeats.toSpliced(repeats.indexOf(old), 1, ...next));
  const toggle = (day: string) => change(repeats.map((repeat) =>
    days.includes(day) ? without(repeat, day) : { ...repeat, days: [...repeat.days, day] }));
  const add = () => change([...repeats, { row: movedTo(toRow(), today()), days }]);
  return html`
    <dd-room-month .chosen=${days} .toggle=${toggle}></dd-room-month>
    ${repeats.map((repeat, i) => html`<div class="stack tight inset" role="group" aria-label="Hours ${i + 1}">
      ${hours(repeat.row, (row) => replace(repeat, { ...repeat, row: complete(repeat.row, row) }), html`
        <button type="button" class="small" ?hidden=${repeats.length === 1}
          @click=${() => replace(repeat)}>Remove</button>`)}
    </div>`)}
    <div class="actions"><button type="button" @click=${add}>${icon("plus")}Add another time on these days</button></div>
    <ul class="picked" aria-label="Picked times">${slotsOf(repeats).map(({ repeat, row }) => html`<li>
      <span class="grow">${inWords(row)}</span>
      <button type="button" class="small quiet" aria-label="Remove ${inWords(row)}"
        @click=${() => replace(repeat, without(repeat, row.day))}>${icon("cross")}</button>
    </li>`)}</ul>`;
}
