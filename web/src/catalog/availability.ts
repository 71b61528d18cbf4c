// AvailabilityGrid: days across and times down. A tap or a key chooses one cell, and a mouse can drag over several.
import { html, nothing } from "lit";
import { count } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { badge, notice } from "../ui/layout.js";
import { tableOf, withChoice, type Cell } from "./availability-cells.js";
import { frame } from "./frame.js";
import { eventButton } from "./parts.js";
import { say } from "./values.js";
import type { Design, View } from "./view.js";

const between = (value: number, a: number, b: number) => value >= Math.min(a, b) && value <= Math.max(a, b);

const idOf = (view: View, { row, column }: Cell) => `${view.uid}-${row}-${column}`;

/** Gives the rectangle between two cells the opposite of the first one's state. */
function paint(view: View, cells: Cell[], from: Cell, to: Cell) {
  const inside = ({ row, column }: Cell) => between(row, from.row, to.row) && between(column, from.column, to.column);
  const selects = (cell: Cell) => (inside(cell) && !cell.busy ? !from.selected : cell.selected);
  if (cells.every((cell) => selects(cell) === cell.selected)) return;
  const chosen = cells.filter(selects);
  view.set("slots", withChoice(view.list("slots"), chosen));
  view.emit("availability.paint", { selected: chosen.map(({ day, slot }) => ({ day: day.id, slot: slot.id })) });
}

/** The cells to which a key may lead, the best first, or undefined for a key that does not move. */
function targets(event: KeyboardEvent, cells: Cell[], from: Cell) {
  const row = cells.filter((cell) => cell.row === from.row);
  const before = row.filter(({ column }) => column < from.column).reverse();
  const after = row.filter(({ column }) => column > from.column);
  // Where a column has a gap, the nearest cell of the next row is taken, so that every cell can be reached.
  const distance = ({ column }: Cell) => Math.abs(column - from.column);
  const inRow = (at: number) => cells.filter((cell) => cell.row === at).sort((a, b) => distance(a) - distance(b));
  const mirrored = (event.target as Element).matches(":dir(rtl)");
  return {
    ArrowLeft: mirrored ? after : before,
    ArrowRight: mirrored ? before : after,
    ArrowUp: inRow(from.row - 1),
    ArrowDown: inRow(from.row + 1),
    Home: row,
    End: row.toReversed(),
  }[event.key];
}

function cellButton(view: View, cells: Cell[], cell: Cell, isTabStop: boolean) {
  const move = (event: KeyboardEvent) => {
    const found = event.altKey || event.metaKey ? undefined : targets(event, cells, cell);
    if (found) event.preventDefault();
    if (found?.[0]) document.getElementById(idOf(view, found[0]))?.focus();
  };
  const press = ({ pointerType, button }: PointerEvent) => {
    view.remember("dragged", false);
    if (pointerType !== "mouse" || button !== 0) return; // a finger that drags scrolls the page
    view.remember("pressed", cell);
    addEventListener("pointerup", () => view.remember("pressed", undefined), { once: true });
  };
  const drag = ({ buttons }: PointerEvent) => {
    const pressed = view.recall<Cell>("pressed");
    if (!pressed || buttons !== 1) return;
    view.remember("dragged", true);
    paint(view, cells, pressed, cell);
  };
  const click = ({ detail }: MouseEvent) => {
    const endsDrag = detail > 0 && view.recall("dragged");
    if (!endsDrag) paint(view, cells, cell, cell);
  };
  return html`<button type="button" id=${idOf(view, cell)} tabindex=${isTabStop ? 0 : -1}
    aria-label="${cell.day.label} at ${cell.slot.label}${cell.busy ? ", busy" : ""}"
    aria-pressed=${cell.selected} aria-disabled=${cell.busy}
    @click=${click} @keydown=${move} @pointerdown=${press} @pointerenter=${drag}
    @focus=${() => view.remember("focused", idOf(view, cell))}
  >${cell.busy ? "Busy" : cell.selected ? icon("check") : nothing}</button>`;
}

function grid(view: View) {
  const table = tableOf(view.list("days"), view.list("slots"));
  if (!table || !view.affords(table.days.length * table.rows.length)) {
    return notice("warn", "There are too many days and times to show");
  }
  const cells = table.rows.flatMap((row) => row.cells).filter((cell) => cell !== undefined);
  if (cells.length === 0) return html`<p class="muted">There are no times to choose from yet.</p>`;
  const tabStop = cells.find((cell) => idOf(view, cell) === view.recall("focused")) ?? cells[0];
  const chosen = cells.filter(({ selected }) => selected).length;
  const draw = (cell?: Cell) =>
    cell ? cellButton(view, cells, cell, cell === tabStop) : html`<span class="sr-only">Not offered</span>`;
  return html`<div class="scroll availability">
      <table role="grid" aria-label="Days and times">
        <thead><tr><td></td>${table.days.map(({ label }) => html`<th scope="col">${say(label)}</th>`)}</tr></thead>
        <tbody>${table.rows.map((row) => html`<tr>
          <th scope="row">${say(row.label)}</th>${row.cells.map((cell) => html`<td>${draw(cell)}</td>`)}
        </tr>`)}</tbody>
      </table>
    </div>
    <p class="muted" role="status">
      ${say(chosen > 0 ? `${count(chosen, "time")} chosen.` : "Choose every time that suits you.")}
    </p>`;
}

export const AvailabilityGrid: Design = (view) => {
  const aside = view.get("source") === "calendar" ? badge("From your calendar") : nothing;
  return frame(view, { title: "Availability", aside }, [grid(view), eventButton(view, "availability.import")]);
};
