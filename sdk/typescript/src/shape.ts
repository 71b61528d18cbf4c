// A snapshot of a value, with all that a function can observe of it.

/**
 * How much is hidden without being marked: nothing of plain arguments; credentials in an object's state, and in a
 * receiver or a context that the program has chosen; and in any other of those, all but identifiers, amounts and some
 * flags.
 */
export type Care = "none" | "object" | "chosen" | "surroundings";

export interface Shape {
  /** A Map is shown as an object. Bytes and a Blob are shown by size and hash. */
  value: null | boolean | number | string | Shape[] | Map<string, Shape> | Uint8Array | Blob;
  /** The exact type, if the JSON does not give it. */
  type?: string | undefined;
  /** Facts that nobody needs to read, such as the order of keys. */
  notes?: string[];
  /** The state that toJSON leaves out. It is bound, and never shown. */
  behind?: Shape;
  /** Only a keyed hash is shown. */
  secret?: boolean;
  /** The type of what marks it as secret, which may be shown. */
  wrapper?: string;
  /** Absent if it is that of the value around it. */
  care?: Care | undefined;
  /** Whether the names of the parts come from the program's code, and not from its data. */
  record?: boolean;
  /** Whether the credentials in the text are replaced by keyed hashes. */
  redacted?: boolean;
  /** The type of the object, if its identity is part of the shape. */
  instance?: string;
  /** Whether the value is the name of an instance, "TYPE RANDOM". */
  random?: boolean;
}

/** The parts of a shape, with their steps in a JSON pointer. */
export function partsOf({ value }: Shape): [string, Shape][] {
  if (value instanceof Map) return [...value];
  return Array.isArray(value) ? value.map((item, index) => [String(index), item]) : [];
}

/** A copy in which instances are given only by their type. Their names are added to `names`. */
export function anonymous(shape: Shape, names: string[]): Shape {
  const { value, behind } = shape;
  if (shape.random && typeof value === "string") {
    names.push(value);
    return { ...shape, value: value.slice(0, value.lastIndexOf(" ")) };
  }
  const copy = { ...shape, ...(behind && { behind: anonymous(behind, names) }) };
  if (Array.isArray(value)) copy.value = value.map((item) => anonymous(item, names));
  if (value instanceof Map) copy.value = new Map([...value].map(([name, part]) => [name, anonymous(part, names)]));
  return copy;
}

export function dropNotes(shape: Shape): void {
  delete shape.notes;
  if (shape.behind) dropNotes(shape.behind);
  for (const [, part] of partsOf(shape)) dropNotes(part);
}

export function sameShape(a: Shape | undefined, b: Shape | undefined): boolean {
  if (!a || !b) return a === b;
  if (a.type !== b.type || a.wrapper !== b.wrapper) return false;
  if (a.notes?.join("\n") !== b.notes?.join("\n") || !sameShape(a.behind, b.behind)) return false;
  const [first, second] = [a.value, b.value];
  if (first instanceof Uint8Array && second instanceof Uint8Array) {
    return first.length === second.length && first.every((byte, index) => byte === second[index]);
  }
  const bothLists = Array.isArray(first) && Array.isArray(second);
  if (!bothLists && !(first instanceof Map && second instanceof Map)) return first === second;
  const [parts, others] = [partsOf(a), partsOf(b)];
  if (parts.length !== others.length) return false;
  return parts.every(([step, part], index) => step === others[index]?.[0] && sameShape(part, others[index][1]));
}
