// What may be published of a receiver or a context that the program has not chosen to show.
import { looksSecret } from "./credentials.js";
import type { Shape } from "./shape.js";

const things = new Set([
  ...["id", "ids", "uuid", "sku", "slug"],
  ...["account", "customer", "tenant", "user", "org", "organization", "team", "project", "workspace", "shop"],
  ...["order", "invoice", "ticket", "product", "plan", "currency", "country", "region", "zone", "stage"],
  ...["table", "schema", "bucket", "queue", "topic", "path", "file", "directory", "repo", "repository", "branch"],
  ...["host", "cluster", "namespace", "service", "status", "kind", "role"],
]);

/** These count alone or after a thing: orderNumber, but not passportNumber. */
const titles = new Set(["name", "number"]);

/** A whole context, or a part that a framework gives it. */
const groups = new Set([undefined, "context", "configurable", "state", "deps"]);

/** The types whose strings are no free text. */
const formal = /^(bigint|number|Date|Duration|Instant|ZonedDateTime|Plain(Date|DateTime|MonthDay|Time|YearMonth))$/;

const isField = (key: string) => /^[A-Za-z_$][\w$-]*$/.test(key);

/** Whether a name says which thing is meant, as order_id, sourceAccount and tableName do. */
function identifies(name: string): boolean {
  const words = (name.match(/[A-Z]?[a-z]+|[A-Z]+/g) ?? []).map((word) => word.toLowerCase());
  const [last = "", before] = words.reverse();
  if (titles.has(last)) return before === undefined || things.has(before);
  return things.has(last);
}

function hasNoText({ value, type = "", secret }: Shape): boolean {
  if (secret || value instanceof Map) return false;
  return Array.isArray(value) ? value.every(hasNoText) : typeof value !== "string" || formal.test(type);
}

/** Whether a value is published under a name; the whole has none. Its parts are then judged one by one. */
export function mayShow(shape: Shape, name: string | undefined): boolean {
  const { value } = shape;
  const labelled = name !== undefined && identifies(name);
  if (value instanceof Map) {
    const keys = [...value.keys()];
    if (keys.some(looksSecret)) return false;
    return shape.record === true || !keys.length || ((labelled || groups.has(name)) && keys.every(isField));
  }
  if (hasNoText(shape)) return true;
  // A list with a type may be the entries of a Map, whose keys are no names.
  if (Array.isArray(value)) return labelled && (shape.type === undefined || shape.type === "Set");
  return labelled && typeof value === "string" && !looksSecret(value);
}
