import { html, nothing } from "lit";
import { definitions } from "./model.js";
import { eventButton, opener } from "./parts.js";
import { caption, distinctItemsOf, record, say, type Item } from "./values.js";
import type { Design, View } from "./view.js";

function selectButton(view: View, { id, source }: Item) {
  const select = () => {
    view.remember("selected", JSON.stringify(id));
    view.raise("select", id);
  };
  return html`<button type="button" class="chip" aria-label="Select: ${caption(source)}"
    aria-pressed=${view.recall("selected") === JSON.stringify(id)} @click=${select}>Select</button>`;
}

/** Its `template` may name a component, whose props are each item's fields. */
export const List: Design = (view) => {
  const items = distinctItemsOf(view.get("items"));
  if (items.length === 0) return html`<p class="muted">${say(view.string("empty") || "Nothing here yet.")}</p>`;
  const shown = items.slice(0, view.recall("all") ? undefined : Math.max(1, view.number("max") ?? items.length));
  const template = view.string("template");
  const opens = view.handles("open", view.flag("selectable"));
  const selects = view.flag("selectable") && view.handles("select");
  const plain = (item: Item) => html`<li>
    ${record(item, opener(view, opens ? "open" : undefined, item))}${selects ? selectButton(view, item) : nothing}
  </li>`;
  const templated = (item: Item, i: number) => html`<li class="stack tight">${view.item(template, item.fields, i)}
    ${opens || selects ? html`<div class="actions">
      ${eventButton(view, "open", item.id, caption(item.source))}${selects ? selectButton(view, item) : nothing}
    </div>` : nothing}
  </li>`;
  const list = definitions.has(template)
    ? html`<ul class="stack">${shown.map(templated)}</ul>`
    : html`<ul class="records">${shown.map(plain)}</ul>`;
  return html`${list}${shown.length < items.length
    ? html`<button type="button" class="small" @click=${() => view.remember("all", true)}>Show all ${items.length}</button>`
    : nothing}`;
};
