// The calendar file, as ical.js reads it, and the times that go into it.
import { expect, test } from "@playwright/test";
import ICAL from "ical.js";
import { calendar } from "../src/room/calendar.js";
import { summary } from "../src/room/summary.js";
import { fromFields, localTime, timeInWords, toFields } from "../src/room/times.js";
import type { Room, Time } from "../src/room/types.js";

const evening = { start: "2031-03-01T19:00:00+01:00" };
const noEnd = "No end was given, so this entry lasts an hour.";
const when = { state: "set", slot: "s1", suggested: false, revision: 7 };

const mia = { seat: "p1", name: "Mia", coming: "yes", answered: true, times: {} };
const place = { need_id: "n", state: "agreed", seat: "p1", name: "Mia" };

function roomAt(time: Time, more: object = {}, shown: object = {}) {
  const slot = { id: "s1", end: time.start, ...time };
  const overview = {
    title: "Supper", place: "", state: "agreed", when: slot, times: [slot], people: [mia],
    jobs: [{ title: "Table", places: [place] }], you: { seat: "p1" }, ...shown,
  };
  return { overview, when, needs: [{ id: "n" }], results: [], mine: {}, ...more } as unknown as Room;
}

const fileOf = (room: Room) => calendar("R1", room, 0) ?? "";

function read(room: Room, ...names: string[]) {
  const events = ICAL.Component.fromString(fileOf(room)).getAllSubcomponents("vevent");
  expect(events).toHaveLength(1);
  return names.map((name) => events[0]?.getFirstPropertyValue(name)?.toString());
}

test("an entry lasts an hour unless somebody gave an end, and whole days keep their dates", () => {
  const end = "2031-03-02T01:00:00+01:00";
  const period = (time: Time, more?: object) => read(roomAt(time, more), "dtstart", "dtend");
  expect(period(evening)).toEqual(["2031-03-01T18:00:00Z", "2031-03-01T19:00:00Z"]);
  expect(period({ ...evening, end })).toEqual(["2031-03-01T18:00:00Z", "2031-03-02T00:00:00Z"]);
  expect(period({ ...evening, end }, { when: { ...when, suggested: true } })).toEqual(["2031-03-01T18:00:00Z", "2031-03-01T19:00:00Z"]);
  expect(period({ start: "2031-12-31T00:00:00+13:00", all_day: true })).toEqual(["2031-12-31", "2032-01-01"]);
  expect(period({ start: "2032-02-27T00:00:00-10:00", end: "2032-02-28T23:59:59-10:00", all_day: true })).toEqual(["2032-02-27", "2032-02-29"]);
  expect(fileOf(roomAt(evening, {}, { when: null, times: [evening, evening] }))).toBe("");
});

test("a cancellation updates the same entry", () => {
  const version = (more: object, shown?: object) => read(roomAt(evening, more, shown), "uid", "sequence", "status");
  expect(version({})).toEqual(["R1@deliberd", "7", "CONFIRMED"]);
  expect(version({}, { state: "choosing" })).toEqual(["R1@deliberd", "7", "TENTATIVE"]);
  expect(version({ ended: "cancelled" })).toEqual(["R1@deliberd", "8", "CANCELLED"]);
});

test("a job that is no longer one's own is cancelled, and nobody else's is", () => {
  const had = { mine: { dated: [{ job: "a", title: "Shop", time: evening }] } };
  const heldBy = (seat: string) => ({ jobs: [{ id: "a", title: "Shop", time: evening, places: [{ ...place, seat }] }] });
  const job = (more: object, shown: object) => {
    const event = ICAL.Component.fromString(fileOf(roomAt(evening, more, shown))).getAllSubcomponents("vevent")[1];
    return event && ["uid", "status"].map((name) => event.getFirstPropertyValue(name));
  };
  expect(job(had, heldBy("p2"))).toEqual(["R1-a@deliberd", "CANCELLED"]);
  expect(job(had, {})).toEqual(["R1-a@deliberd", "CANCELLED"]);
  expect(job(had, heldBy("p1"))).toEqual(["R1-a@deliberd", "CONFIRMED"]);
  expect(job({}, heldBy("p2"))).toBeUndefined();
});

test("a job for everybody is not confirmed for somebody who cannot come", () => {
  const jobs = [{ id: "a", title: "Sing", time: evening, everybody: true, places: [] }];
  expect(fileOf(roomAt(evening, {}, { jobs }))).not.toContain("TENTATIVE");
  expect(fileOf(roomAt(evening, {}, { jobs, people: [{ ...mia, coming: "no" }] }))).not.toContain("CONFIRMED");
});

test("any text comes back whole, from lines of at most 75 octets", () => {
  for (let shift = 0; shift < 8; shift++) {
    const title = `${"x".repeat(shift)}${"🎂é誕".repeat(20)} a;b,c\\n\nEND:VEVENT\nBEGIN:VEVENT ${"y".repeat(160)}`;
    const room = roomAt(evening, {}, { title: `${title}\r\n\0.` });
    expect(read(room, "summary")).toEqual([`${title}\n.`]);
    expect(fileOf(room).split("\r\n").filter((line) => Buffer.byteLength(line) > 75 || !line.isWellFormed() || /[\r\n]/.test(line))).toEqual([]);
  }
  expect(fileOf(roomAt(evening, {}, { title: "a;b,c" }))).toContain("SUMMARY:a\\;b\\,c\r\n");
});

test("only a result that its person stands by is taken away", () => {
  const withResult = (more: object) => roomAt(evening, { results: [{ need_id: "n", text: "Luigi's", ...more }] });
  expect(read(withResult({}), "description")).toEqual([`${noEnd}\nComing: Mia\n\n- Table: Mia\n  Luigi's`]);
  for (const room of [withResult({ draft: true }), withResult({ replaced_by: "n" })]) expect(summary(room) + fileOf(room)).not.toContain("Luigi");
});

test("those who cannot come are kept apart, and a job done for another date is marked", () => {
  const people = [mia, { ...mia, name: "Tom", coming: "no" }, { ...mia, name: "Zoe", coming: "" }];
  const room = roomAt(evening, { needs: [{ id: "n", status: "done", recheck: true }] }, { people });
  expect(read(room, "description")[0]?.split("\n")).toEqual([
    noEnd, "Coming: Mia", "Cannot come: Tom", "Answered privately: Zoe", "",
    "- Table: Mia (done for the earlier date, not checked yet)",
  ]);
});

test("the place, free places and booked times are taken away, and one's own timed job gets an entry", () => {
  const noon = { start: "2031-03-01T12:00:00Z" };
  const jobs = [
    { id: "a", title: "Shop", time: noon, places: [{ ...place, state: "wanted" }, { state: "open" }] },
    { id: "b", title: "Hall", time: evening, places: [{ ...place, seat: "r1", name: "Annex", booked: evening }] },
  ];
  const room = roomAt(evening, {}, { place: "Pier 4, Oslo", jobs });
  expect(summary(room)).toContain(`- Shop (${timeInWords(noon)}): Mia (signed up), 1 of 2 places free`);
  expect(summary(room)).toContain(`Annex for ${timeInWords(evening)}`);
  const events = ICAL.Component.fromString(calendar("R1", room, 0, 30) ?? "").getAllSubcomponents("vevent");
  const names = ["uid", "dtstart", "location", "status", "sequence"];
  expect(events.map((event) => names.map((name) => event.getFirstPropertyValue(name)?.toString()))).toEqual([
    ["R1@deliberd", "2031-03-01T18:00:00Z", "Pier 4, Oslo", "CONFIRMED", "37"],
    ["R1-a@deliberd", noon.start, "Pier 4, Oslo", "TENTATIVE", "37"],
  ]);
});

test("a form's time has the offset of its own day, and a whole day is the same date in every zone", () => {
  const zone = process.env.TZ ?? new Intl.DateTimeFormat().resolvedOptions().timeZone;
  process.env.TZ = "America/St_Johns";
  try {
    const night = { day: "2025-03-08", hour: "22:00", allDay: false, lastDay: "2025-03-09", lastHour: "04:00" };
    expect(fromFields(night)).toEqual({ start: "2025-03-08T22:00:00-03:30", end: "2025-03-09T04:00:00-02:30" });
    expect(toFields(fromFields(night))).toEqual(night);
    expect(() => fromFields({ ...night, lastHour: "02:30" })).toThrow("clocks skip");
    expect(fromFields({ ...night, lastDay: night.day })).toEqual(fromFields(night));
    expect(() => fromFields({ ...night, lastDay: "2020-01-01" })).toThrow("ends before");
    expect(fromFields({ ...night, allDay: true, lastDay: night.day })).toEqual({ start: "2025-03-08T00:00:00-03:30", all_day: true });
    expect(timeInWords({ start: "2025-03-18T00:00:00+13:00", all_day: true })).toContain("18");
  } finally {
    process.env.TZ = zone;
  }
});

test("a form's hours are in the chosen zone, also on the days when its clocks change", () => {
  const at = (day: string, hour: string) => ({ day, hour, allDay: false, lastDay: "", lastHour: "" });
  for (const [zone, day, hour, offset] of [
    ["Europe/Lisbon", "2025-03-30", "00:59", "+00:00"],
    ["Europe/Lisbon", "2025-03-30", "02:00", "+01:00"],
    ["Europe/Lisbon", "2025-10-26", "01:30", "+01:00"],
    ["Australia/Lord_Howe", "2025-04-06", "02:00", "+10:30"],
    ["Pacific/Kiritimati", "2025-01-01", "00:00", "+14:00"],
    ["Pacific/Pago_Pago", "2025-12-31", "23:30", "-11:00"],
  ] as const) {
    const time = fromFields(at(day, hour), zone);
    expect(time).toEqual({ start: `${day}T${hour}:00${offset}`, zone });
    expect(toFields(time)).toEqual(at(day, hour));
  }
  expect(() => fromFields(at("2025-03-30", "01:30"), "Europe/Lisbon")).toThrow("clocks skip");
  expect(localTime({ ...evening, zone: "Mars/Olympus" })).toBe(timeInWords(evening));
});
