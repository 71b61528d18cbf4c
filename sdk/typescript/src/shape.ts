// A snapshot of a value, with all that a function can observe of it.

/** How much is hidden unmarked: nothing of plain arguments, and credentials in objects and in what a program names. */
export type Care = "none" | "object" | "chosen";

/** An object that the program has not named. Neither field is published. */
export interface Unnamed {
  instance: string;
  /** What another object must have in order to continue its call. It is the instance if no other can. */
  state: string;
}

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
  /** The type of the object, if the shape is not of all its state. It is empty if an id is all that there is. */
  partial?: string | undefined;
  /** For a receiver that goes by its id: whether that is hidden only because of its other properties. */
  wide?: boolean;
  /** For a named receiver with outputs: the shape that it had before it got them. */
  beforeOutputs?: Shape;
  unnamed?: Unnamed | undefined;
}

/** The parts of a shape, with their steps in a JSON pointer. */
export function partsOf({ value }: Shape): [string, Shape][] {
  if (value instanceof Map) return [...value];
  return Array.isArray(value) ? value.map((item, index) => [String(index), item]) : [];
}

/** A shape and all the shapes in it. */
export function* within(shape: Shape): Generator<Shape> {
  yield shape;
  if (shape.behind) yield* within(shape.behind);
  for (const [, part] of partsOf(shape)) yield* within(part);
}

/** The names and values in some shapes, for a hash. */
export function textOf(shapes: Shape[]): string {
  const parts = [...within({ value: shapes })];
  return JSON.stringify(parts.map((part) => (partsOf(part).length ? partsOf(part).map(([step]) => step) : part.value)));
}

/** Unreadable data has changed if it is another object. */
const tokenOf = ({ unnamed }: Shape) => (unnamed?.state === unnamed?.instance ? unnamed?.instance : undefined);

export function sameShape(a: Shape | undefined, b: Shape | undefined): boolean {
  if (!a || !b) return a === b;
  if (a.type !== b.type || a.wrapper !== b.wrapper || tokenOf(a) !== tokenOf(b)) return false;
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
