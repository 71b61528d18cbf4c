/** A calendar day in a time zone, counted from today, as goals, fields and the pages write it. */
export function dayIn(days: number, timeZone = "UTC") {
  const date = new Date(Date.parse(new Date().toLocaleDateString("sv", { timeZone })) + days * 86_400_000);
  const written = (locale: string, parts: Intl.DateTimeFormatOptions) => date.toLocaleDateString(locale, { ...parts, timeZone: "UTC" });
  const shown = written("en-US", { weekday: "short", month: "short", day: "numeric" });
  return {
    iso: date.toISOString().slice(0, 10),
    weekday: written("en-GB", { weekday: "long" }),
    english: written("en-GB", { day: "numeric", month: "long" }),
    german: written("de", { day: "numeric", month: "long" }),
    short: written("en-US", { month: "short", day: "numeric" }),
    /** Matches the day on a page, at an hour such as "7:00 PM" or without one. A range across New Year has its years. */
    at: (hour?: string) => new RegExp(`${shown}(, \\d{4})?${hour ? `, ${hour}` : "(?![\\d,])"}`),
  };
}

/** A zone in which it is about noon now, so that neither "tonight" nor today ends during a test. */
export function middayZone() {
  const west = new Date().getUTCHours() - 12;
  return `Etc/GMT${west < 0 ? "" : "+"}${west}`;
}
