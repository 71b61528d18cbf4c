// Reads the days and slots of an AvailabilityGrid as a table, and writes a person's choice back into the slots.
import { clockFormat, dateOf, dayFormat, dayId, hourOf, isDate } from "./days.js";
import { caption, Item, listOf, stringOf } from "./values.js";

/** Days times slots is not bounded by the size of a tree. */
const maxCells = 2000;

interface Day {
  id: string;
  label: string;
}

export interface Cell {
  row: number;
  column: number;
  day: Day;
  slot: Slot;
  selected: boolean;
  busy: boolean;
}

type Slot = ReturnType<typeof slotOf>;

function dayOf(value: unknown): Day {
  const { id, fields } = new Item(value);
  const [date, named] = [dateOf(fields.date ?? id), dateOf(fields.label ?? fields.date ?? id)];
  return { id: date ? dayId(date) : stringOf(id), label: named ? dayFormat.format(named) : caption(value) };
}

/** A slot is on every day, unless it names a day or has a date. */
function slotOf(value: unknown, index: number) {
  const { id, fields } = new Item(value);
  const time = fields.start ?? fields.time ?? id;
  const at = dateOf(time);
  const day = at ? time : fields.day;
  const clock = at && (isDate(time) ? "All day" : clockFormat.format(at));
  return {
    index,
    fields,
    id: stringOf(fields.id ?? time),
    label: clock ?? caption(fields.label ?? fields.start ?? fields.time ?? value),
    hour: at && hourOf(at),
    day: day === undefined ? undefined : dayOf(day),
  };
}

/** `selected` and `busy` are true, or list the days on which they hold. */
const holdsOn = (flag: unknown, day: Day) =>
  flag === true || listOf(flag).some((named) => named !== false && dayOf(named).id === day.id);

/** The table, or undefined if it is too large. A time that a day does not offer has no cell. */
export function tableOf(givenDays: unknown[], givenSlots: unknown[]) {
  const slots = givenSlots.map(slotOf);
  if (slots.every(({ hour }) => hour !== undefined)) slots.sort((a, b) => (a.hour ?? 0) - (b.hour ?? 0));
  const named = [...givenDays.map(dayOf), ...slots.flatMap(({ day }) => day ?? [])];
  const days = [...Map.groupBy(named, ({ id }) => id).values()].flatMap((same) => same.slice(0, 1));
  if (days.every(({ id }) => isDate(id))) days.sort((a, b) => a.id.localeCompare(b.id));
  if (days.length === 0) days.push({ id: "", label: "Any day" });
  const times = Map.groupBy(slots, ({ label }) => label);
  if (days.length * times.size > maxCells) return undefined;
  const rows = [...times].map(([label, same], row) => ({
    label,
    cells: days.map((day, column): Cell | undefined => {
      const slot = same.find((one) => one.day?.id === day.id) ?? same.find((one) => !one.day);
      const busy = holdsOn(slot?.fields.busy, day);
      return slot && { row, column, day, slot, busy, selected: !busy && holdsOn(slot.fields.selected, day) };
    }),
  }));
  return { days, rows };
}

/** The slots with exactly these cells selected. */
export function withChoice(slots: unknown[], chosen: Cell[]) {
  const bySlot = Map.groupBy(chosen, ({ slot }) => slot.index);
  return slots.map(slotOf).map(({ index, fields, day }) => {
    const days = (bySlot.get(index) ?? []).map((cell) => cell.day.id);
    return { ...fields, selected: day ? days.length > 0 : days };
  });
}
