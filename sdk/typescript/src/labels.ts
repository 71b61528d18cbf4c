// What may be published of a receiver or a context that the program has not chosen to show.
import { looksSecret } from "./credentials.js";
import type { Shape } from "./shape.js";

const ids = new Set(["id", "ids", "uuid", "sku", "slug"]);
const people = new Set(["account", "customer", "tenant", "user"]);
const things = new Set([
  ...["org", "organization", "team", "project", "workspace", "shop", "order", "invoice", "ticket", "product"],
  ...["currency", "region", "zone", "stage", "action", "table", "schema", "bucket", "queue", "topic", "path"],
  ...["file", "directory", "repo", "repository", "branch", "host", "cluster", "namespace", "service"],
]);
const amounts = new Set(["amount", "cents", "price", "total", "fee", "quantity", "limit", "limits"]);
const flags = new Set([
  ...["dry", "dryrun", "simulate", "live", "livemode", "testmode", "sandbox", "production"],
  ...["force", "recursive", "overwrite", "cascade", "readonly"],
]);
const privateWords = new Set([
  ...["salary", "wage", "income", "tax", "national", "passport", "license", "social", "health", "medical"],
]);

/** A whole context, or a part that a framework gives it. */
const groups = new Set([undefined, "context", "configurable", "state", "deps"]);

/** A date, a telephone number, and any other number of 9 digits, or of 7 in groups. */
const personal = [/^\d{4}-\d\d-\d\d/, /\+\d{7}/, /(?<![\w-])(?!\d{7,8}(?![\d().-]))\d([().-]{0,2}\d){6,}(?![\w-])/];

const isPrivate = (text: string) => looksSecret(text) || personal.some((form) => form.test(text));

const isField = (key: string) => /^[A-Za-z_$][\w$-]*$/.test(key);

/** Whether a name says which thing is meant, as order_id, sourceAccount and tableName do. */
function identifies(words: string[]): boolean {
  const [before, last] = [words.at(-2) ?? "", words.at(-1) ?? ""];
  if (last === "name") return things.has(before);
  if (last === "number") return things.has(before) || people.has(before);
  return ids.has(last) || things.has(last) || people.has(last);
}

/** Whether a value is published under a name; the whole has none. Its parts are then judged one by one. */
export function mayShow({ value, type, record }: Shape, name: string | undefined): boolean {
  const words = (name?.match(/[A-Z]?[a-z]+|[A-Z]+/g) ?? []).map((word) => word.toLowerCase());
  if (words.some((word) => privateWords.has(word))) return false;
  const [labelled, isAmount] = [identifies(words), amounts.has(words.at(-1) ?? "")];
  if (value instanceof Map) {
    const keys = [...value.keys()];
    if (keys.some(isPrivate)) return false;
    return record === true || !keys.length || ((labelled || groups.has(name)) && keys.every(isField));
  }
  // A list with a type may be the entries of a Map, whose keys are no names.
  if (Array.isArray(value)) return !value.length || ((labelled || isAmount) && (type === undefined || type === "Set"));
  if (typeof value === "object") return value === null;
  if (typeof value === "boolean") return flags.has(words.join("").replace(/^is/, ""));
  if (isAmount) return typeof value === "number" || type === "bigint";
  return labelled && /^\S{1,200}$/.test(String(value)) && !isPrivate(String(value));
}
