// The fields of one time, for an event or a job.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { addDays, daysBetween, overnight, today, toFields, type TimeFields } from "./times.js";
import type { Time } from "./types.js";

export interface TimeRow extends TimeFields { ends: boolean }

export function toRow(time?: Time): TimeRow {
  const fields = time ? toFields(time) : { day: "", hour: "", allDay: false, lastDay: "", lastHour: "" };
  // A night is kept as hours of one day, so that an earlier end does not make it last until the next evening.
  const night = { ...fields, lastDay: fields.day, ends: true };
  if (daysBetween(fields.day, fields.lastDay) === 1 && overnight(night)) return night;
  return { ...fields, ends: fields.lastDay !== "" };
}

/** The day on which all the rows start, or "". */
export const commonDay = ([first, ...others]: TimeRow[]) =>
  first && others.every(({ day }) => day === first.day) ? first.day : "";

/** The same hours and number of days, from another day. */
export function movedTo(row: TimeRow, day: string): TimeRow {
  const length = Math.max(0, daysBetween(row.day, row.lastDay) || 0);
  return { ...row, day, lastDay: row.ends ? addDays(day, length) : "" };
}

export function timeRow(row: TimeRow, change: (row: TimeRow) => void, buttons: unknown = nothing) {
  const inputOf = (event: Event) => event.target as HTMLInputElement;
  const input = (label: string, type: "date" | "time", key: Exclude<keyof TimeFields, "allDay">) => {
    const min = type === "date" && (key === "lastDay" || !row.ends) ? today() : nothing;
    const set = (value: string) => change(key === "day" ? movedTo(row, value) : { ...row, [key]: value });
    const value = key === "lastDay" && overnight(row) ? addDays(row.day, 1) : row[key];
    return type === "time" && row.allDay ? nothing : html`<label>${label}
      <input type=${type} required min=${min} .value=${live(value)}
        @input=${(event: Event) => set(inputOf(event).value)} /></label>`;
  };
  const toggleEnd = () => change({ ...row, ends: !row.ends, lastDay: row.ends ? "" : row.day, lastHour: "" });
  const end = html`<div class="pair">${input("Last day", "date", "lastDay")}${input("Ends at", "time", "lastHour")}</div>`;
  return html`
    <div class="pair">${input("Day", "date", "day")}${input("Time", "time", "hour")}</div>
    ${row.ends ? end : nothing}
    ${overnight(row) ? html`<small class="muted">It ends on the next day.</small>` : nothing}
    <div class="row">
      <label class="choice grow"><input type="checkbox" .checked=${row.allDay}
        @change=${(event: Event) => change({ ...row, allDay: inputOf(event).checked })} />All day</label>
      <button type="button" class="small" @click=${toggleEnd}>${row.ends ? "No end" : "Add an end"}</button>
      ${buttons}
    </div>`;
}
