// Turns shapes into the JSON that the approvers see.
import { sha256, toHex } from "./bytes.js";
import { canonical } from "./canonical.js";
import { credentialsIn, hiddenPrefix } from "./credentials.js";
import { InputError } from "./errors.js";
import { partsOf, type Shape } from "./shape.js";

/** The pointers in it are relative to the value. */
export interface Shown {
  json: unknown;
  types: [pointer: string, type: string][];
  notes: [pointer: string, note: string][];
}

/** Returns the keyed hash of a text at a path of the call. */
export type Hide = (path: readonly string[], text: string) => Promise<string>;

export const pointerTo = (step: string): string => `/${step.replaceAll("~", "~0").replaceAll("/", "~1")}`;

export async function show(shape: Shape, path: readonly string[], hide: Hide): Promise<Shown> {
  if (shape.secret) return showHidden(shape, path, hide);
  if (typeof shape.value === "string" && shape.value.startsWith(hiddenPrefix)) {
    const message = `argument ${JSON.stringify(path[0])}: a value that is no secret starts with ${hiddenPrefix}`;
    throw new InputError("malformed", message, "pass the secret itself, and not its hash");
  }
  return showOpenly(await redact(shape, path, hide), path, hide, show);
}

/** Hides only the credentials in a text. Each hash covers all of the text. */
async function redact(shape: Shape, path: readonly string[], hide: Hide): Promise<Shape> {
  const text = shape.value;
  if (!shape.redacted || typeof text !== "string") return shape;
  let [shown, position] = ["", 0];
  for (const [index, [start, end]] of credentialsIn(text).entries()) {
    shown += text.slice(position, start) + (await hide([...path, String(index)], canonical(text)));
    position = end;
  }
  if (!shown) return shape;
  return { ...shape, value: shown + text.slice(position), type: `${shape.type ?? ""} partly hidden`.trimStart() };
}

/** The hash also covers what $types and `unseen` would say, because those are not keyed. */
async function showHidden(shape: Shape, path: readonly string[], hide: Hide): Promise<Shown> {
  const { json, types, notes } = await showOpenly(shape, path, hide, showInSecret);
  const more = types.length || notes.length ? `\n${canonical([Object.fromEntries(types), notes])}` : "";
  return {
    json: await hide(path, canonical(json) + more),
    types: shape.wrapper ? [["", shape.wrapper]] : [],
    notes: [],
  };
}

function showInSecret(shape: Shape, path: readonly string[], hide: Hide): Promise<Shown> {
  const type = shape.wrapper ? `${shape.wrapper}(${shape.type ?? ""})` : shape.type;
  return showOpenly({ ...shape, type }, path, hide, showInSecret);
}

async function showOpenly(shape: Shape, path: readonly string[], hide: Hide, showPart: typeof show): Promise<Shown> {
  const parts: [string, Shown][] = [];
  for (const [step, part] of partsOf(shape)) parts.push([step, await showPart(part, [...path, step], hide)]);
  const behind = shape.behind && (await showHidden(shape.behind, [...path, "$state"], hide));
  const type = behind ? `${shape.type} with ${String(behind.json)}` : shape.type;
  const types = Array.isArray(shape.value) ? typesOfItems(parts) : below(parts, "types");
  return {
    json: await jsonOf(shape, parts),
    types: type === undefined ? types : [["", type], ...types],
    notes: [...(shape.notes ?? []).map((note): [string, string] => ["", note]), ...below(parts, "notes")],
  };
}

async function jsonOf({ value }: Shape, parts: [string, Shown][]): Promise<unknown> {
  if (value instanceof Map) return Object.fromEntries(parts.map(([name, { json }]) => [name, json]));
  if (Array.isArray(value)) return parts.map(([, { json }]) => json);
  if (typeof value !== "object" || value === null) return value;
  const bytes = new Uint8Array(value instanceof Uint8Array ? value : await value.arrayBuffer());
  return { size: bytes.length, sha256: toHex(await sha256(bytes)) };
}

function below(parts: [string, Shown][], facts: "types" | "notes"): [string, string][] {
  return parts.flatMap(([step, part]) =>
    part[facts].map(([pointer, fact]): [string, string] => [pointerTo(step) + pointer, fact]),
  );
}

/** If all items of a list have the same types, the step * stands for each index. */
function typesOfItems(items: [string, Shown][]): Shown["types"] {
  const [first, ...others] = items.map(([, item]) => item);
  if (!first || !others.length) return below(items, "types");
  const types = JSON.stringify(first.types);
  return below(others.every((item) => JSON.stringify(item.types) === types) ? [["*", first]] : items, "types");
}
