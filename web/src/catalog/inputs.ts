// The primitives that take input, and the components made of them.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { dropZone } from "../ui/files.js";
import { duration, number } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { notice } from "../ui/layout.js";
import { badges, eventButton, eventLabel, parts, titled, type Part } from "./parts.js";
import { caption, Item, itemsOf, listOf, nameOf, numberOf, record, safe, say, show, stringOf, timeOf } from "./values.js";
import type { Design, View } from "./view.js";

const input = (event: Event) => event.target as HTMLInputElement;

/** Stores a value, and raises the component's event for it. */
function change(view: View, value: unknown, event = "change") {
  view.set("value", value);
  view.raise(event, value);
}

const hint = (value: unknown) => (stringOf(value) ? html`<small>${show(value)}</small>` : nothing);

function field(view: View, control: unknown, label = view.string("label"), error = view.string("error")) {
  return html`<label><span class="row tight">${say(label)}${badges(view, ["private"], [])}</span>${control}${hint(view.get("help"))}</label>
    ${error ? html`<div class="toned bad" role="alert" id="${view.uid}-error">${say(error)}</div>` : nothing}`;
}

const TextField: Design = (view) => field(view, html`<input type="text" dir="auto" .value=${live(view.string("value"))} placeholder=${view.string("placeholder") || nothing}
  maxlength=${view.number("maxLength") ?? nothing} ?readonly=${view.flag("readOnly")} autocomplete=${view.flag("private") ? "off" : nothing}
  aria-invalid=${view.string("error") !== ""} aria-describedby=${view.string("error") ? `${view.uid}-error` : nothing} @input=${(event: Event) => change(view, input(event).value)}
  @keydown=${(event: KeyboardEvent) => event.key === "Enter" && !event.isComposing && view.raise("submit")} />`);

const TextArea: Design = (view) => html`${field(view, html`<textarea dir="auto" rows="3" .value=${live(view.string("value"))} placeholder=${view.string("placeholder") || nothing}
  maxlength=${view.number("maxLength") ?? nothing} aria-invalid=${view.string("error") !== ""} aria-describedby=${view.string("error") ? `${view.uid}-error` : nothing}
  @input=${(event: Event) => change(view, input(event).value)}></textarea>`)}${parts.chips(view, ["decorations"], [])}`;

/** A number enters the data model as a string, since a bare number is not allowed there. */
const numeric = (view: View, type: string) => html`<input type=${type} min=${view.number("min") ?? nothing} max=${view.number("max") ?? nothing} step=${view.number("step") ?? (type === "range" ? 1 : "any")}
  .value=${view.string("value")} @input=${(event: Event) => change(view, input(event).value)} />`;

function rangeError(view: View) {
  const [value, min = -Infinity, max = Infinity] = ["value", "min", "max"].map(view.number);
  if (value !== undefined && value < min) return `Enter at least ${min}.`;
  return value !== undefined && value > max ? `Enter at most ${max}.` : "";
}

const NumberField: Design = (view) => field(view, html`<span class="row nowrap">
  ${numeric(view, "number")}${show(view.get("currency"))} ${show(view.get("unit"))}
</span>`, view.string("label"), rangeError(view));

/** The catalog lists no values for a slider's `format`. Any but these shows the number as it is. */
function formatted(view: View) {
  const [value, format] = [view.number("value"), view.string("format")];
  if (value !== undefined && format === "percent") return `${number((view.number("max") ?? 100) <= 1 ? value * 100 : value)}%`;
  return value !== undefined && /^(duration|minutes)$/.test(format) ? duration(value * 60_000) : show(view.get("value"));
}

const Slider: Design = (view) => html`${field(view, html`<span class="row nowrap">${numeric(view, "range")}<strong>${formatted(view)} ${show(view.get("unit"))}</strong></span>`, view.string("valueLabel") || "Value")}
  <div class="row marks muted">${view.list("marks").map((mark) => html`<span>${say(caption(mark))}</span>`)}</div>`;

const toggle = (role: string): Design => (view) => html`<label class="choice">
  <input type="checkbox" role=${role || nothing} .checked=${live(view.flag("value"))} ?disabled=${view.flag("disabled")} @change=${(event: Event) => change(view, input(event).checked)} />
  <span class="record">${say(view.string("label"))}<span class="muted">${show(view.get("description"))}</span></span>
</label>`;

/** A time as the value of an input, in the browser's time zone. */
function localTime(value: unknown, type: string) {
  const at = timeOf(value);
  if (!at) return stringOf(value);
  const local = new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString();
  return type === "time" ? local.slice(11, 16) : local.slice(0, type === "date" ? 10 : 16);
}

const DateTimeInput: Design = (view) => {
  const type = ["date", "time"].find((mode) => mode === view.get("mode")) ?? "datetime-local";
  const read = ({ value }: HTMLInputElement) => (value && type === "datetime-local" ? new Date(value).toISOString() : value);
  const control = (label: string, value: unknown, store: (entered: string) => unknown) => html`<label>${label}<input type=${type} .value=${localTime(value, type)}
    min=${localTime(view.get("min"), type) || nothing} max=${localTime(view.get("max"), type) || nothing} @change=${(event: Event) => change(view, store(read(input(event))))} /></label>`;
  const { start, end } = new Item(view.get("value")).fields;
  return html`<div class="grid" data-columns="2">${view.flag("range")
    ? [control("From", start, (entered) => ({ start: entered, end })), control("Until", end, (entered) => ({ start, end: entered }))]
    : control(type === "datetime-local" ? "Date and time" : nameOf(type), view.get("value"), (entered) => entered)}</div>
    ${view.string("tz") ? html`<span class="muted"><bdi>Enter your local time. The event's time zone is ${say(view.string("tz"))}.</bdi></span>` : nothing}${parts.chips(view, ["busy"], [])}`;
};

const same = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/** Options of which one or several are chosen. They are native radio buttons or check boxes, whatever they look like. */
function options(view: View, all: unknown[], chosen: unknown, several: boolean, style: string, choose: (value: unknown) => void, label = "Options") {
  const isChosen = (item: Item) => (several ? listOf(chosen) : [chosen, ...listOf(chosen)]).some((value) => same(value, item.id));
  const items = itemsOf(all);
  const pick = (item: Item) => choose(several ? items.filter((other) => (other === item) !== isChosen(other)).map(({ id }) => id) : item.id);
  return html`<div class="options ${style}" role=${several ? "group" : "radiogroup"} aria-label=${label}>${items.map((item) => html`<label class="choice">
    <input type=${several ? "checkbox" : "radio"} name="${view.uid} ${label}" .checked=${live(isChosen(item))} ?disabled=${item.fields.disabled === true} @change=${() => pick(item)} />
    <span class="record">${say(caption(item.source))}${hint(new Item(item.source).take("description", "detail", "why"))}</span>
  </label>`)}</div>`;
}

const picker = (style: string, event: string): Design => (view) =>
  options(view, view.list("options"), view.get("value"), view.flag("multiple"), style, (value) => change(view, value, event));

const ChoicePicker: Design = (view) => {
  if (view.get("display") !== "menu" || view.flag("multiple")) return picker("pills", "select")(view);
  const items = itemsOf(view.get("options"));
  return html`<select aria-label="Options" @change=${(event: Event) => change(view, items[Number(input(event).value)]?.id, "select")}>
    <option value="" disabled .selected=${!items.some(({ id }) => same(id, view.get("value")))}>Choose…</option>
    ${items.map((item, i) => html`<option value=${i} .selected=${same(item.id, view.get("value"))}>${caption(item.source)}</option>`)}
  </select>`;
};

const FileDrop: Design = (view) => {
  const [kinds, most] = [view.list("accept").map(stringOf), view.number("maxBytes")];
  const accepts = ({ name, type }: File) => kinds.length === 0 || kinds.some((kind) => (kind.startsWith(".") ? name.toLowerCase().endsWith(kind) : kind.endsWith("/*") ? type.startsWith(kind.slice(0, -1)) : kind === type));
  const take = (file: File) => {
    const problem = !accepts(file) ? "The file is not of an accepted type" : most !== undefined && file.size > most ? "The file is too large" : "";
    view.remember("problem", problem);
    if (problem) return;
    view.set("target", file.name);
    view.raise("file.add", file);
  };
  const problem = view.recall<string>("problem");
  return html`${dropZone("Choose or drop a file", safe([...kinds, ...(most === undefined ? [] : [`up to ${number(most / 1000)} kB`])].join(", ")), take)}
    ${view.list("target").map((file) => html`<span class="row tight" role="status">${icon("check")}${say(caption(file))}</span>`)}${problem ? notice("bad", problem) : nothing}`;
};

const inputTypes = new Map(Object.entries({ number: "number", integer: "number", amount: "number", date: "date", time: "time", datetime: "datetime-local", email: "email", url: "url" }));

/** A field of a form: {id, label, type, options, multiple, required, value, placeholder, help}. */
function formField(view: View, item: Item, value: unknown, store: (value: unknown) => void) {
  const { type = item.fields.kind, options: choices, required, placeholder, help, multiple } = item.fields;
  const label = caption(item.source);
  if (listOf(choices).length > 0) {
    return html`<div class="stack tight"><strong>${say(label)}</strong>${options(view, listOf(choices), value, multiple === true || type === "slots", "pills", store, label)}${hint(help)}</div>`;
  }
  if (type === "boolean" || type === "bool") {
    return html`<label class="choice"><input type="checkbox" .checked=${value === true} @change=${(event: Event) => store(input(event).checked)} />${say(label)}${hint(help)}</label>`;
  }
  const enter = (event: Event) => store(input(event).value);
  return html`<label>${say(label)}${type === "textarea"
    ? html`<textarea dir="auto" rows="3" ?required=${required === true} .value=${stringOf(value)} @input=${enter}></textarea>`
    : html`<input dir="auto" type=${inputTypes.get(stringOf(type)) ?? "text"} step="any" ?required=${required === true} placeholder=${stringOf(placeholder) || nothing} .value=${stringOf(value)} @input=${enter} />`}${hint(help)}</label>`;
}

/** Fields and a button. The button's click submits, because a sandboxed frame raises no submit event. */
export function form(view: View, fields: unknown[], label: string, submit: (values: Record<string, unknown>) => void, more: unknown = nothing) {
  const items = itemsOf(fields);
  const keyOf = (item: Item) => stringOf(item.fields.id ?? item.fields.name) || caption(item.source);
  const valueOf = (item: Item) => view.recall(`field ${keyOf(item)}`) ?? item.fields.value;
  const send = (event: Event) => {
    event.preventDefault();
    const missing = items.find((item) => item.fields.required === true && listOf(valueOf(item)).length === 0);
    if (!(event.currentTarget as HTMLButtonElement).form?.reportValidity()) return;
    view.remember("missing", missing && caption(missing.source));
    if (!missing) submit(Object.fromEntries(items.flatMap((item) => (valueOf(item) === undefined ? [] : [[keyOf(item), valueOf(item)]]))));
  };
  const missing = view.recall<string>("missing");
  return html`<form class="stack">${items.map((item) => formField(view, item, valueOf(item), (value) => view.remember(`field ${keyOf(item)}`, value)))}
    ${missing ? notice("bad", html`${say(missing)} needs an answer`) : nothing}<div class="actions"><button class="primary" @click=${send}>${say(label)}</button>${more}</div></form>`;
}

/** A line of text and the buttons that send it. Props: the text, and its placeholder. An event named change follows each key. */
const write: Part = (view, [prop = "draft", placeholder], events) => {
  const buttons = events.filter((event) => !event.endsWith("change"));
  const send = (event?: string) => {
    if (!event || view.string(prop).trim() === "") return;
    view.raise(event, view.string(prop));
    if (prop !== "query") view.set(prop, "");
  };
  const enter = (event: Event) => {
    view.set(prop, input(event).value);
    for (const name of events) if (!buttons.includes(name)) view.raise(name, input(event).value);
  };
  const label = prop === "query" ? "Search" : "Your text";
  return html`<div class="row write"><input type=${prop === "query" ? "search" : "text"} dir="auto" aria-label=${label} placeholder=${view.string(placeholder) || label} .value=${live(view.string(prop))}
    @input=${enter} @keydown=${(event: KeyboardEvent) => event.key === "Enter" && !event.isComposing && send(buttons[0])} />
    ${buttons.map((event, i) => html`<button type="button" class=${i ? "" : "primary"} @click=${() => send(event)}>${eventLabel(event)}</button>`)}</div>`;
};

/** One of the values of an enum. */
const choose: Part = (view, [prop = ""], [event]) => {
  const values = view.definition.props?.find(({ name }) => name === prop)?.values ?? [];
  const pick = (value: unknown) => {
    view.set(prop, value);
    if (event) view.raise(event, value);
  };
  return html`<div class="stack tight"><span class="eyebrow">${nameOf(prop)}</span>
    ${options(view, values.map((value) => ({ value, label: nameOf(value) })), view.get(prop), false, "pills", pick, nameOf(prop))}</div>`;
};

/** Items that are ticked. The event has the item's id and its new state. */
const checks: Part = (view, [prop = ""], [event = ""]) =>
  titled(view, prop, () => html`<ul class="records">${itemsOf(view.get(prop)).map((item, i) => {
    const given = item.take("done", "checked", "selected") === true;
    const key = `${prop} ${i} ${stringOf(item.id)} ${given}`;
    const tick = (changed: Event) => {
      view.remember(key, input(changed).checked);
      view.emit(event, { id: item.id, checked: input(changed).checked });
    };
    return html`<li><label class="choice"><input type="checkbox" .checked=${live(view.recall<boolean>(key) ?? given)} @change=${tick} />${record(item)}</label></li>`;
  })}</ul>`);

/** Times by day: {label, slots}, or times alone. Pressing the chosen one again raises the second event. */
const slots: Part = (view, [prop, selected = "selected"], [hold = "", release]) => {
  const slot = (value: unknown) => {
    const { fields, id } = new Item(value);
    const start = fields.start ?? id;
    const held = same(start, view.get(selected));
    const press = () => {
      view.set(selected, held ? "" : start);
      view.raise(held && release ? release : hold, start);
    };
    return html`<button type="button" class="chip" aria-pressed=${held} ?disabled=${fields.busy === true} @click=${press}>${say(caption(value))}</button>`;
  };
  const [days, single] = [true, false].map((grouped) => view.list(prop).filter((day) => "slots" in new Item(day).fields === grouped));
  return html`${days?.map((day) => html`<div class="stack tight"><span class="eyebrow">${say(caption(day))}</span><div class="row tight">${listOf(new Item(day).fields.slots).map(slot)}</div></div>`)}
    ${single?.length ? html`<div class="row tight">${single.map(slot)}</div>` : nothing}
    <div class="muted" role="status" ?hidden=${!view.string(selected)}><bdi>Held: ${show(view.get(selected))}</bdi></div>`;
};

/** Items whose value can be changed. */
const amounts: Part = (view, [prop], [event = ""]) =>
  itemsOf(view.get(prop)).map(({ source, id, fields }) => html`<label>${say(caption(source))}<span class="row nowrap"><input dir="auto" type=${numberOf(fields.value) === undefined ? "text" : "number"} step="any"
    .value=${stringOf(fields.value)} @change=${(changed: Event) => view.emit(event, { id: fields.id ?? fields.label ?? id, value: input(changed).value })} />${show(fields.unit)}</span></label>`);

export const controls = {
  form: (view, [prop], [event = ""]) => form(view, view.list(prop), eventLabel(event), (values) => view.raise(event, values)),
  buttons: (view, [prop], events) => events.map((event) => eventButton(view, event, view.get(prop))),
  /** A button for what a prop names, if it names something. */
  opens: (view, [prop], [event = ""]) => (view.string(prop) ? eventButton(view, event, view.get(prop)) : nothing),
  write, choose, checks, slots, amounts,
} satisfies Record<string, Part>;

export const inputDesigns: Record<string, Design> = {
  TextField, TextArea, NumberField, Slider, DateTimeInput, ChoicePicker, FileDrop,
  CheckBox: toggle(""), Switch: toggle("switch"), RadioGroup: picker("", "change"), SegmentedControl: picker("pills", "select"),
};
