// The components with a design of their own. The others are composed: see layouts.ts.
import { html, nothing } from "lit";
import { icon, isIcon } from "../ui/icons.js";
import { badge } from "../ui/layout.js";
import { AvailabilityGrid } from "./availability.js";
import { consentDesigns } from "./consent.js";
import { gantt, meter, picture } from "./figures.js";
import { frame, pixels } from "./frame.js";
import { form, inputDesigns } from "./inputs.js";
import { List } from "./list.js";
import { avatar, badges, eventButton, parts, stepper, timeline } from "./parts.js";
import { richText } from "./richtext.js";
import { Table } from "./table.js";
import { caption, isEmpty, Item, itemsOf, link, listOf, nameOf, pairs, personKeys, safe, say, show, status, stringOf, toneOf } from "./values.js";
import type { Design, View } from "./view.js";
import { CalendarWeek } from "./week.js";

const glyph = (name: string) => (isIcon(name) ? icon(name) : nothing);
const marks = (view: View) => badges(view, ["status", "provenance", "scope"], []);
const gap = (view: View) => view.string("gap") || nothing;

const box = (kind: string): Design => (view) => {
  const style = ["live", "ask", "dashed"].find((tone) => tone === view.get("tone"));
  return frame(view, { title: view.string("title"), aside: marks(view), style }, html`${pairs(view.get("fields"))}${parts.slot(view, ["children"])}
    ${kind === "card" && view.handles("open", false) ? eventButton(view, "open") : nothing}`, kind);
};

const Grid: Design = (view) => frame(view, { aside: marks(view) }, html`${parts.tiles(view, ["fields"], [])}
  <div class="grid" data-columns=${view.number("columns") ?? 3} data-gap=${gap(view)}>${view.children("children").map((child) => html`<div class="stack">${child}</div>`)}</div>`, "plain");

const Button: Design = (view) => {
  const style = toneOf(view.string("tone")) === "bad" ? "danger" : { primary: "primary", ink: "primary", ghost: "quiet" }[view.string("variant")];
  return html`<button type="button" class="${typeof style === "string" ? style : ""} ${view.get("size") === "sm" ? "small" : ""}" ?disabled=${view.flag("disabled") || view.flag("busy")} aria-busy=${view.flag("busy")}
    data-size=${view.string("size") || nothing}
    @click=${() => view.act("action")}>${view.flag("busy") ? html`<span class="spinner"></span>` : glyph(view.string("icon"))}${say(view.string("label"))}${glyph(view.string("trailingIcon"))}</button>`;
};

const IconButton: Design = (view) => {
  const [name, label] = [view.string("icon"), safe(view.string("ariaLabel"))];
  return html`<button type="button" aria-label=${label} title=${label} @click=${() => view.act("action")}>${isIcon(name) ? icon(name) : label}</button>`;
};

const Chip: Design = (view) => html`<button type="button" class="chip ${view.flag("dashed") ? "dashed" : ""}" aria-pressed=${view.flag("selected")} ?disabled=${view.flag("disabled")}
  @click=${() => view.raise("select", view.string("label"))}>${say(view.string("label"))}${view.string("seat") ? badge(say(view.string("seat"))) : nothing}</button>`;

const Avatar: Design = (view) => {
  const label = [view.string("label"), view.string("seat") && `seat ${view.string("seat")}`, view.string("presence")].filter(Boolean).join(", ");
  return html`<span class=${view.flag("ring") ? "ringed" : ""} role="img" aria-label=${safe(label)} title=${safe(label)}>${avatar(view.string("label"), view.string("presence"), view.string("size"))}</span>`;
};

const Icon: Design = (view) => {
  const name = view.string("name");
  return html`<span class=${view.get("tone") === "blue" ? "toned accent" : ""} data-size=${view.string("size")} role="img" aria-label=${safe(view.string("label") || name)}>${icon(isIcon(name) ? name : "info")}</span>`;
};

const label: Design = (view) => html`<span title=${nameOf(view.string("kind")) || nothing}>${badge(say(view.string("label")), toneOf(view.string("kind")))}</span>`;

const Text: Design = (view) => html`<p class="prose ${view.get("tone") === "blue" ? "toned accent" : view.get("tone") === "muted" ? "muted" : ""} ${view.get("variant") === "caption" ? "time muted" : ""}"
  >${say(view.string("text"))}${view.string("provenance") ? html` ${status(view.get("provenance"))}` : nothing}</p>`;

const Tabs: Design = (view) => {
  const items = itemsOf(view.get("options"));
  const at = Math.max(0, items.findIndex(({ id }) => id === view.get("value")));
  const select = (i: number) => {
    view.set("value", items[i]?.id);
    view.raise("select", items[i]?.id);
  };
  const move = (event: KeyboardEvent) => {
    const strip = event.currentTarget as HTMLElement;
    const step = Number(event.key === "ArrowRight") - Number(event.key === "ArrowLeft");
    const next = (at + (strip.matches(":dir(rtl)") ? -step : step) + items.length) % items.length;
    if (step === 0) return;
    select(next);
    strip.querySelectorAll("button")[next]?.focus();
  };
  if (items.length === 0) return view.children("panels");
  return html`<div class="tabs" role="tablist" @keydown=${move}>${items.map((item, i) => html`<button type="button" role="tab" id="${view.uid}-${i}" aria-selected=${i === at} tabindex=${i === at ? 0 : -1}
    @click=${() => select(i)}>${say(caption(item.source))}</button>`)}</div><div class="stack" role="tabpanel" aria-labelledby="${view.uid}-${at}">${view.children("panels")[at]}</div>`;
};

const fieldSchema = ({ source, fields: { id, name, type, kind, options, required } }: Item) => ({
  label: stringOf(id ?? name) || caption(source),
  value: `${isEmpty(options) ? stringOf(type ?? kind) || "text" : listOf(options).map(caption).join(" or ")}${required === true ? ", required" : ""}`,
});

const Form: Design = (view) => frame(view, { title: view.string("title"), aside: marks(view) }, html`${parts.note(view, ["description"], [])}${parts.thread(view, ["conversation"], [])}
  ${form(view, view.list("fields"), view.string("submit_label") || "Send", (values) => view.emit(view.string("submit_event") || "form.submit", { values }),
    eventButton(view, "form.later"))}
  ${view.flag("show_schema") ? html`<details><summary>What this form sends</summary>${pairs(itemsOf(view.get("fields")).map(fieldSchema))}</details>` : nothing}`);

const Progress: Design = (view) => html`${meter(view, ["value", view.number("max") === undefined ? "steps" : "max", "min", "unit", "label"], [])}
  ${isEmpty(view.get("stepLabels")) ? nothing : stepper(itemsOf(view.get("stepLabels")), view.number("value") ?? 0)}`;

const Meter: Design = (view) => html`${meter(view, ["value", "max", "min", "unit", "label"], [])}${parts.note(view, ["caption"], [])}${parts.chips(view, ["bands"], [])}`;

const Timeline: Design = (view) =>
  isEmpty(view.get("items")) ? html`<p class="muted">Nothing is scheduled.</p>` : timeline(view, ["items", "now"], []);

const DecisionLog: Design = (view) => frame(view, { title: "Decisions" }, view.list("entries").length === 0 ? html`<p class="muted">Nothing has been decided yet.</p>` : timeline(view, ["entries"], ["entry.open"]));

const EvidenceCard: Design = (view) => frame(view, {
  title: `Evidence${view.string("kind") && `: ${view.string("kind")}`}`, lead: html`<span class="toned ${view.string("verified_by") ? "good" : "neutral"}">${icon("shield")}</span>`,
  aside: view.string("verified_by") ? badge(html`<bdi>Verified by ${say(view.string("verified_by"))}</bdi>`, "good") : badge("Not verified", "warn"),
}, html`${pairs({ task: view.get("task"), captured: view.get("captured_at") })}${parts.code(view, ["ref"], [])}${parts.chips(view, ["masks"], [])}
  <div class="actions">${eventButton(view, "evidence.open", view.get("ref"))}</div>`);

const WiringDrawer: Design = (view) => html`<details class="frame card" open><summary>The message behind this</summary><div class="stack">
  ${parts.code(view, ["event_ref"], [])}${pairs(view.get("projection"))}
  <div class="actions">${["wiring.verify", "wiring.copy"].map((event) => eventButton(view, event, view.get("event_ref")))}</div>
</div></details>`;

const CostSplit: Design = (view) => {
  const line = (item: Item) => {
    const [who, amount, source] = [item.take(...personKeys), item.take("amount", "value", "cost"), item.take("provenance")];
    return html`<li><div class="record"><div class="row"><span class="name">${show(item.label())}</span><span class="muted">${show(who)}</span>${status(source)}
      <strong class="aside">${show(amount)} ${show(item.take("currency", "unit"))}</strong></div>${item.rest()}</div></li>`;
  };
  return frame(view, { title: "Costs", aside: status(view.get("rule")) }, html`<ul class="records">${itemsOf(view.get("items")).map(line)}</ul>${parts.list(view, ["settlements"], [])}`);
};

/** Placeholders until there is a value. In the state "skeleton" that value is an old one, and the new one is on its way. */
const Skeleton: Design = (view) => {
  const [state, room] = [view.string("state") || "skeleton", pixels("min-height", view.number("reserves"), 0, 600)];
  return isEmpty(view.get("previous"))
    ? html`<div class="skeleton" data-shape=${view.string("shape")} .style=${room} role="status" aria-label="Loading">${Array.from({ length: Math.min(12, Math.max(1, view.number("lines") ?? 1)) }, () => html`<i></i>`)}</div>`
    : html`<div class=${state === "skeleton" ? "muted" : ""} .style=${room} aria-busy=${state === "skeleton"}>${show(view.get("previous"))} ${status(view.get("provenance"))} ${/live|changed/.test(state) ? status(state) : nothing}</div>`;
};

export const designs = new Map<string, Design>(Object.entries({
  ...inputDesigns, ...consentDesigns,
  AvailabilityGrid, CalendarWeek, Timeline,
  Card: box("card"), Panel: box("well"), Badge: label, Tag: label,
  Grid, Button, IconButton, Chip, Avatar, Icon, Text, List, Table, Tabs, Form, Progress, Meter, DecisionLog, EvidenceCard, WiringDrawer, CostSplit, Skeleton,
  Column: (view) => html`<div class="stack" data-gap=${gap(view)} .style=${pixels("gap", view.number("spacing"), 0, 64)}>${view.children("children")}</div>`,
  Row: (view) => html`<div class="row" data-gap=${gap(view)} data-align=${view.string("align")}>${view.children("children").map((child) => html`<div class="stack">${child}</div>`)}</div>`,
  ButtonGroup: (view) => html`<div class="actions" role="group" aria-label="Actions">${view.children("children")}</div>`,
  Heading: (view) => view.heading(say(view.string("text")), `${["h1", "h3"].find((size) => size === view.get("variant")) ?? "h2"} ${view.get("tone") === "blue" ? "toned accent" : ""}`),
  Divider: (view) => (view.string("label") ? html`<div class="divider">${say(view.string("label"))}</div>` : html`<hr />`),
  Link: (view) => html`<span>${link(view.string("href"), say(view.string("text")), () => view.raise("link.open"))}</span>`,
  RichText: (view) => richText(view.string("markdown"), view.string("allow"), (href) => view.raise("link.open", href)),
  Image: (view) => html`${picture(view.mediaURL("src"), view.string("alt"))}${parts.code(view, ["evidence"], [])}`,
  KeyValue: (view) => pairs(view.get("pairs")),
  Spinner: (view) => html`<div class="row" role="status"><span class="spinner"></span>${say(view.string("label") || "Working…")}</div>`,
  Gantt: (view) => frame(view, { title: "Schedule" }, gantt(view, ["rows", "now", "deadlines", "criticalPath", "zoom"], ["task.open"])),
} satisfies Record<string, Design>));
