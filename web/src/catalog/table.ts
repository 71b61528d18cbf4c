import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { isObject } from "../ui/value.js";
import { cell, columnsOf, eventButton, type Column } from "./parts.js";
import { caption, distinctItemsOf, Item, nameOf, numberOf, say, stringOf, timeOf } from "./values.js";
import type { Design, View } from "./view.js";

interface Order {
  key: string;
  down: boolean;
}

function columnOf(value: unknown): Column {
  const { key, id, field, label, title } = isObject(value) ? value : ({ key: value } as Record<string, unknown>);
  const name = stringOf(key ?? id ?? field ?? label);
  return { key: name, label: stringOf(label ?? title) || nameOf(name) };
}

/** A row's value in a column. A row is an object, or a list in the order of the columns. */
const valueAt = (row: Item, columns: Column[], key: string): unknown =>
  Array.isArray(row.source) ? row.source[columns.findIndex((column) => column.key === key)] : Object.hasOwn(row.fields, key) ? row.fields[key] : row.fields[key.toLowerCase()];

function compare(a: unknown, b: unknown) {
  const [x, y] = [numberOf(a) ?? timeOf(a), numberOf(b) ?? timeOf(b)];
  return x !== undefined && y !== undefined ? x - y : stringOf(a).localeCompare(stringOf(b));
}

function heading(view: View, { key, label }: Column, numeric: boolean) {
  const order = view.recall<Order>("order");
  const sort = () => {
    view.remember("order", { key, down: order?.key === key && !order.down });
    view.raise("sort", key);
  };
  return html`<th scope="col" class=${numeric ? "numeric" : ""} aria-sort=${order?.key === key ? (order.down ? "descending" : "ascending") : nothing}>
    ${view.flag("sortable") ? html`<button type="button" class="opener" @click=${sort}>${say(label)}</button>` : say(label)}</th>`;
}

function selector(view: View, row: Item) {
  const chosen = view.list("selected");
  const toggle = () => {
    const ids = chosen.includes(row.id) ? chosen.filter((id) => id !== row.id) : view.get("selection") === "single" ? [row.id] : [...chosen, row.id];
    view.set("selected", ids);
    view.raise("select", ids);
  };
  return html`<td><div class="row nowrap"><input type="checkbox" aria-label="Select ${caption(row.source)}" .checked=${live(chosen.includes(row.id))} @change=${toggle} />
    ${eventButton(view, "open", row.id, caption(row.source))}</div></td>`;
}

/** Pages are cut here if the table has all its rows. If `total` is larger, the host sends each page. */
function pager(view: View, page: number, pages: number) {
  const turn = (label: string, to: number) => html`<button type="button" class="small" ?disabled=${to < 1 || to > pages} @click=${() => {
    view.set("page", to);
    view.raise("table.page", to);
  }}>${label}</button>`;
  return pages > 1 ? html`<div class="row aside">${turn("Previous", page - 1)}<span class="muted">Page ${page} of ${pages}</span>${turn("Next", page + 1)}</div>` : nothing;
}

export const Table: Design = (view) => {
  const all = distinctItemsOf(view.get("rows"));
  const columns = view.list("columns").length > 0 ? view.list("columns").map(columnOf) : columnsOf(view.list("rows"));
  const order = view.recall<Order>("order");
  if (order) all.sort((a, b) => compare(valueAt(a, columns, order.key), valueAt(b, columns, order.key)) * (order.down ? -1 : 1));
  const [size, total] = [Math.max(1, view.number("pageSize") ?? all.length), Math.max(all.length, view.number("total") ?? 0)];
  const pages = Math.ceil(total / size);
  const page = Math.max(1, Math.min(pages, view.number("page") ?? 1));
  const shown = total > all.length ? all : all.slice((page - 1) * size, page * size);
  const numeric = columns.map(({ key }) => all.length > 0 && all.every((row) => numberOf(valueAt(row, columns, key)) !== undefined));
  const selectable = !["", "none"].includes(view.string("selection"));
  const action = view.get("action");
  return html`<div class="scroll" role="group" aria-label="Table of ${columns.map(({ label }) => label).join(", ")}" tabindex="0"><table>
      <thead><tr>${columns.map((column, i) => heading(view, column, numeric[i] === true))}${selectable ? html`<th scope="col">Select</th>` : nothing}</tr></thead>
      <tbody>${shown.map((row) => html`<tr>${columns.map(({ key }, i) => html`<td class=${numeric[i] ? "numeric" : ""}>${cell(key, valueAt(row, columns, key))}</td>`)}${selectable ? selector(view, row) : nothing}</tr>`)}</tbody>
    </table></div>
    ${all.length === 0 ? html`<p class="muted">Nothing here yet.</p>` : nothing}
    ${isObject(action) || pages > 1 ? html`<div class="row">${isObject(action) ? html`<button type="button" class="small" @click=${() => view.act("table.action", { ids: view.list("selected") })}>${say(stringOf(action.label) || "Apply")}</button>` : nothing}${pager(view, page, pages)}</div>` : nothing}`;
};
