// How the arguments of two calls differ. changeLines in cmd/deliberd/internal/decidecmd agrees with it.
import { html, nothing } from "lit";
import { canonical } from "../api/index.js";
import "../ui/diff.js";
import { count } from "../ui/format.js";
import { text } from "../ui/text.js";
import { isObject, isSecret, jsonValue } from "../ui/value.js";

const shownChanges = 20;
/** How many levels of objects are compared field by field. */
const changeDepth = 4;
/** Longer values are shown as a diff. */
const shortValue = 60;

type Fields = Record<string, unknown>;

interface Change {
  name: string;
  before: unknown;
  after: unknown;
}

function changedFields(path: string, older: Fields, newer: Fields, depth: number): Change[] {
  const [old, now] = [new Map(Object.entries(older)), new Map(Object.entries(newer))];
  return [...new Set([...old.keys(), ...now.keys()])].sort().flatMap((field) => {
    const [name, before, after] = [path + field, old.get(field), now.get(field)];
    const same = old.has(field) && now.has(field) && canonical(before) === canonical(after);
    if (same || name === "$earlier") return [];
    if (depth > 1 && isObject(before) && isObject(after)) return changedFields(`${name}.`, before, after, depth - 1);
    return [{ name, before, after }];
  });
}

const isLong = (value: unknown) => value !== undefined && !isSecret(value) && JSON.stringify(value).length > shortValue;

const side = (value: unknown) => (value === undefined ? html`<span class="muted">absent</span>` : jsonValue(value));

function contrast({ before, after }: Change) {
  if (!isLong(before) && !isLong(after)) return html`${side(before)} → ${side(after)}`;
  const texts = typeof before === "string" && typeof after === "string";
  const [earlier, later] = [before, after].map((value) => (texts ? (value as string) : JSON.stringify(value, null, 2)));
  return html`<dd-diff fold .earlier=${earlier ?? ""} .later=${later ?? ""}></dd-diff>`;
}

export function changeList(older: Fields, newer: Fields) {
  const changes = changedFields("", older, newer, changeDepth);
  if (changes.length === 0) return html`<p>No argument has changed since.</p>`;
  const rows = changes.slice(0, shownChanges).map((c) => html`<dt>${text(c.name)}</dt><dd>${contrast(c)}</dd>`);
  const more = changes.length - shownChanges;
  return html`<strong>Changed since</strong><dl class="facts fields">${rows}</dl>
    ${more > 0 ? html`<p class="muted">And ${count(more, "more change")}</p>` : nothing}`;
}
