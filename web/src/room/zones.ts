// Time zones, from the browser's own data. Without a zone, each function uses the browser's.

const day = 86_400_000;

export const zoneName = () => new Intl.DateTimeFormat().resolvedOptions().timeZone;

const offsetFormats = new Map<string, Intl.DateTimeFormat>();

function offsetFormat(timeZone: string) {
  const format = offsetFormats.get(timeZone) ?? new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
  offsetFormats.set(timeZone, format);
  return format;
}

/** Undefined for a zone that this browser does not know, whose times are then shown in its own. */
export function knownZone(zone?: string): string | undefined {
  try {
    return zone ? offsetFormat(zone).resolvedOptions().timeZone : undefined;
  } catch {
    return undefined;
  }
}

/** Such as "+05:30". */
export const offsetAt = (at: number, zone = zoneName()) =>
  /[+-]\d\d:\d\d/.exec(offsetFormat(zone).format(at))?.[0] ?? "+00:00";

/** RFC 3339 with the offset that the zone has at that time. */
export function stampIn(at: number, zone?: string): string {
  const offset = offsetAt(at, zone);
  return new Date(at - Date.parse(`1970-01-01T00:00${offset}`)).toISOString().slice(0, 19) + offset;
}

/** When the zone's clocks first read "2030-01-05T18:00:00". If they skip it, the result has a later reading. */
export function whenClocksRead(reading: string, zone?: string): string {
  const withOffsetOf = (days: number) =>
    stampIn(Date.parse(reading + offsetAt(Date.parse(`${reading}Z`) + days * day, zone)), zone);
  return [-1, 1].map(withOffsetOf).find((stamp) => stamp.startsWith(reading)) ?? withOffsetOf(-1);
}
