// Days and times of day, in the browser's time zone.
import { stringOf } from "./values.js";

export const dayFormat = new Intl.DateTimeFormat(undefined, { weekday: "short", day: "numeric", month: "short" });
export const clockFormat = new Intl.DateTimeFormat(undefined, { hour: "numeric", minute: "2-digit" });

/** Whether a value is a date without a time, which is the same day in every time zone. */
export const isDate = (value: unknown) => /^\d{4}-\d\d-\d\d$/.test(stringOf(value));

/** An ISO 8601 time, or the local start of a date. */
export function dateOf(value: unknown): Date | undefined {
  const text = stringOf(value) + (isDate(value) ? "T00:00" : "");
  if (!/^\d{4}-\d\d-\d\dT/.test(text) || Number.isNaN(Date.parse(text))) return undefined;
  // Date reads 30 February as a day in March.
  const day = text.slice(0, 10);
  return new Date(day).toISOString().startsWith(day) ? new Date(text) : undefined;
}

/** The start of a time's day, or of a later one. Days are not all 24 hours long. */
export const dayStart = (at: Date, later = 0) => new Date(at.getFullYear(), at.getMonth(), at.getDate() + later);

/** A time's day as YYYY-MM-DD. */
export const dayId = (at: Date) =>
  new Date(Date.UTC(at.getFullYear(), at.getMonth(), at.getDate())).toISOString().slice(0, 10);

/** What a clock shows, in hours. */
export const hourOf = (at: Date) => at.getHours() + at.getMinutes() / 60;
