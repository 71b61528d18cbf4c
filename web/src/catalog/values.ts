// The catalog types a prop as an array or an object without saying what is in it. These functions read such values by their keys.
import { html, nothing } from "lit";
import { number, words } from "../ui/format.js";
import { badge, facts, type Tone } from "../ui/layout.js";
import { plain } from "../ui/text.js";
import { isObject } from "../ui/value.js";
import type { Subject } from "./types.js";

export type Fields = Record<string, unknown>;

const isBound = (value: unknown): value is { value: number; event_ref: string } => isObject(value) && typeof value.value === "number" && "event_ref" in value;

export const isSubject = (value: unknown): value is Subject => isObject(value) && typeof value.kind === "string" && typeof value.id === "string" && typeof value.revision === "number";

export const isEmpty = (value: unknown) => value === undefined || value === null || value === "" || (typeof value === "object" && Object.keys(value).length === 0);

export function stringOf(value: unknown): string {
  if (isBound(value)) return String(value.value);
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}

/** A number, whether it is bound to an event or written as a string. */
export const numberOf = (value: unknown) => (stringOf(value).trim() !== "" && Number.isFinite(Number(stringOf(value))) ? Number(stringOf(value)) : undefined);

export const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : isEmpty(value) ? [] : [value]);

export const timeOf = (value: unknown) => (typeof value === "string" && /^\d{4}-\d\d-\d\dT\d\d:\d\d[\d:.]*(Z|[+-]\d\d:\d\d)$/.test(value) && Date.parse(value)) || undefined;

const spelled = new Map(Object.entries({ id: "ID", ids: "IDs", kid: "key ID", uri: "URI", eta: "expected at", seq: "log entry", deps: "depends on", args: "arguments", params: "parameters", diff: "changes", ms: "(ms)" }));

/** A key such as decision_deadline or yourPart as a label. */
export const nameOf = (key: string) => words(key.replace(/([a-z])([A-Z])/g, "$1 $2").toLowerCase().replace(/[a-z]+/g, (word) => spelled.get(word) ?? word));

/**
 * Text with invisible and direction-changing characters made visible, except the joiners that emoji and some scripts need.
 * The host sends < and & in full width where they would count as HTML.
 */
export const safe = (value: string) => value.replaceAll("＜", "<").replaceAll("＆", "&").replace(/(?:(?!\u200c|\u200d|\ufe0f).)+/gsu, plain);

/** Users' text, in its own direction. */
export const say = (value: string) => (value === "" ? nothing : html`<bdi>${safe(value)}</bdi>`);

/** A link if the address is http(s), and otherwise only its text. */
export function link(address: string, content: unknown, opened?: () => void) {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (!url || !/^https?:$/.test(url.protocol) || url.username || url.password) return content;
  return html`<a href=${url.href} title=${url.href} target="_blank" rel="noopener noreferrer" @click=${opened}>${content}</a>`;
}

const times = new Intl.DateTimeFormat(undefined, { weekday: "short", day: "numeric", month: "short", hour: "numeric", minute: "2-digit" });

export function when(start: unknown, end?: unknown): unknown {
  const [from, to] = [timeOf(start), timeOf(end)];
  if (from) return html`<time datetime=${stringOf(start)}><bdi>${to && to >= from ? times.formatRange(from, to) : times.format(from)}</bdi></time>`;
  return say([stringOf(start), stringOf(end)].filter(Boolean).join(" – "));
}

const tones: [Tone, RegExp][] = [
  ["good", /^(agreed|done|ok|live|signed|approved|accepted|fulfilled|decided|committed|delivered|seen|reached|measured|pass(ed)?|verified|yes|matched|seated)$/],
  ["warn", /^(needs(.you)?|ask|pending|owes|away|reconnecting|suspended|split|partly|estimate|changed?|redacted|stale|paused|waiting)$/],
  ["bad", /^(blocked|error|bad|fail(ed)?|refused|expired|offline|no|not|over|danger)$/],
  ["accent", /^(info|blue|open|private|vault|model|running|acting|listening|answering|proposed|negotiating|search)$/],
];

export const toneOf = (word: string): Tone => tones.find(([, pattern]) => pattern.test(word))?.[0] ?? "neutral";

export const status = (value: unknown) => (stringOf(value) ? badge(say(words(stringOf(value))), toneOf(stringOf(value))) : nothing);

const labelKeys = ["label", "title", "name", "text", "summary", "what", "key", "message", "question"];
const detailKeys = ["detail", "description", "why", "body", "snippet", "reason", "note", "text", "summary"];
export const personKeys = ["who", "by", "from", "speaker", "actor", "assignee", "participant", "decider"];

/** An item of a list. Each part is taken once, so that `rest` has what is still to be shown. */
export class Item {
  readonly fields: Fields;
  /** What events report for it. */
  readonly id: unknown;

  constructor(readonly source: unknown) {
    this.fields = isObject(source) && !isBound(source) ? { ...source } : { label: source };
    const key = ["id", "option_id", "plan_id", "value", "seq", ...Object.keys(this.fields).filter((name) => name.endsWith("_id")), ...labelKeys, ...personKeys, "start"].find((name) => !isEmpty(this.fields[name]));
    this.id = key ? this.fields[key] : source;
  }

  /** The first of these fields that has a value. */
  take(...keys: string[]): unknown {
    const key = keys.find((name) => !isEmpty(this.fields[name]));
    if (key === undefined) return undefined;
    const value = this.fields[key];
    delete this.fields[key];
    return value;
  }

  /** What the item is called. Its ids are shown only if it has no other name. */
  label(): unknown {
    const label = this.take(...labelKeys, ...personKeys);
    if (label !== undefined) for (const key of Object.keys(this.fields)) if (/^id$|_id$/.test(key)) delete this.fields[key];
    return label ?? this.take("id", "value");
  }

  detail = () => this.take(...detailKeys);
  state = () => this.take("status", "state", "outcome");

  time() {
    const start = this.take("start", "at", "time");
    return start === undefined ? nothing : when(start, this.take("end"));
  }

  /** The remaining fields, in one line. */
  rest() {
    const entries = Object.entries(this.fields).filter(([, value]) => !isEmpty(value));
    if (entries.length === 0) return nothing;
    return html`<div class="details">${entries.map(([key, value]) => html`<div><span class="muted">${say(nameOf(key))}</span> ${show(value)}</div>`)}</div>`;
  }
}

export const itemsOf = (value: unknown) => listOf(value).map((item) => new Item(item));

/** Items that can be told apart. If two would have the same id, each has its position as its id. */
export function distinctItemsOf(value: unknown): Item[] {
  const items = itemsOf(value);
  const ids = new Set(items.map(({ id }) => stringOf(id)).filter(Boolean));
  return ids.size === items.length ? items : items.map((item, i) => Object.assign(item, { id: String(i) }));
}

/** Any value as a short string, for options and accessible names. */
export function caption(value: unknown): string {
  const item = new Item(value);
  const label = item.label() ?? item.take("start");
  const [from, to] = [timeOf(label), timeOf(item.take("end"))];
  if (from) return to && to >= from ? times.formatRange(from, to) : times.format(from);
  return typeof label === "boolean" ? (label ? "Yes" : "No") : safe(stringOf(label));
}

/** An item with its name, state, time, description and remaining fields. `wrap` may make the name a button. */
export function record(item: Item, wrap = (label: unknown) => label) {
  const [url, label, state, source, time, detail] = [item.take("url", "href"), item.label(), item.state(), item.take("provenance"), item.time(), item.detail()];
  const name = label === undefined ? time : link(stringOf(url), show(label));
  return html`<div class="record">
    <div class="row"><span class="name">${wrap(name)}</span>${status(state)}${status(source)}${label === undefined || time === nothing ? nothing : html`<span class="muted time">${time}</span>`}</div>
    ${detail === undefined ? nothing : html`<div class="muted prose">${show(detail)}</div>`}${item.rest()}
  </div>`;
}

/** Named values, given as a list of {label, value} or as an object. */
export function pairs(value: unknown) {
  if (isEmpty(value)) return nothing;
  const rows = isObject(value)
    ? Object.entries(value).map(([key, given]): [unknown, unknown] => [say(nameOf(key)), isEmpty(given) ? undefined : show(given)])
    : itemsOf(value).map((item): [unknown, unknown] => [show(item.label()), html`${show(item.take("value"))} ${show(item.take("unit"))} ${status(item.take("provenance"))}${item.rest()}`]);
  return facts(rows);
}

const audiences = new Map([["coalition", "Everyone in the Coalition"], ["self", "Only you"], ["host", "Only the host"]]);

/** Who may see something. */
export function audience(scope: unknown): string {
  const { audience: to, participants, roles, redact } = isObject(scope) ? scope : ({ audience: scope } as Fields);
  const named = audiences.get(stringOf(to)) ?? (listOf(participants ?? roles).map(stringOf).join(", ") || stringOf(to));
  return isEmpty(redact) ? named : `${named}, without ${listOf(redact).map(stringOf).join(", ")}`;
}

/** Any value, as text that a person can read. */
export function show(value: unknown): unknown {
  if (isEmpty(value)) return nothing;
  if (typeof value === "boolean") return value ? "Yes" : "No";
  if (typeof value === "number") return say(number(value));
  if (typeof value === "string") return timeOf(value) ? when(value) : /^https?:\/\/\S+$/.test(value) ? link(value, say(value)) : say(value);
  if (isBound(value)) return html`<data value=${value.value} title="From event ${stringOf(value.event_ref)}">${say(number(value.value))}</data>`;
  if (isSubject(value)) return html`<span title=${value.id}>${say(`${words(value.kind)}, revision ${value.revision}`)}</span>`;
  if (Array.isArray(value)) {
    if (value.every((item) => !isObject(item) || isBound(item))) return value.map((item, i) => html`${i ? ", " : ""}${show(item)}`);
    return html`<ul class="records">${itemsOf(value).map((item) => html`<li>${record(item)}</li>`)}</ul>`;
  }
  const fields = value as Fields;
  const keys = Object.keys(fields).sort().join();
  if (/^audience(,participants)?(,redact)?(,roles)?$/.test(keys)) return say(audience(fields));
  if (keys === "end,start") return when(fields.start, fields.end);
  return labelKeys.some((key) => key in fields) ? record(new Item(fields)) : new Item(fields).rest();
}
