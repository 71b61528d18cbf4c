// Reads JavaScript's values into shapes. See docs/reference/sdk-calls.md.
import { isIndex, Unread, type Content } from "./builtins.js";
import { contentOf, isError, isProxy, kindOf, nearestClass, type Kind } from "./classes.js";
import { keysOf, propertyOf } from "./copy.js";
import { InputError } from "./errors.js";
import { addField, byInstance, isFieldName, labelsOf, noted, scalar, secret, typed, withInstance } from "./facts.js";
import { heldData, heldRequests, namedData, requestsIn } from "./held.js";
import * as live from "./live.js";
import { Secret } from "./secrets.js";
import { partsOf, textOf, type Shape, type Unnamed } from "./shape.js";

/** The key of a method that returns what the approvers see in place of its object. */
export const describeAs: unique symbol = Symbol.for("deliberd.describe");

/** Returns what the approvers see in place of an instance of a class, or undefined for one that it does not know. */
export type Converter = (value: object) => unknown;

/** That of canonical JSON. */
const maxDepth = 64;
/** The parts of one call. Shared parts count each time, so few objects can make very many. */
const maxParts = 200_000;

/** Where a value is. */
interface Place {
  /** The objects that contain it. */
  readonly above: readonly object[];
  /** Whether an instance of a class here shows its properties even if some of its state cannot be read. */
  readonly open: boolean;
  /** Whether the objects in a literal here are open too. Those of arguments are, and those of a receiver are not. */
  readonly opens: boolean;
  /** Whether an object around it is bound by its instance if this value has to be. */
  readonly enclosed: boolean;
  /** Whether the order of keys counts. */
  readonly ordered: boolean;
  /** Whether the program has named the value, or an instance of a class that holds it. */
  readonly named?: "itself" | "owner" | undefined;
}

/** Ends the reading of an object that is then bound by its instance. */
class Unreadable extends Error {}

class TooLarge extends InputError {
  constructor(what: string) {
    super("malformed", `a value that ${what} cannot be signed`, "pass less, or give it a describeAs method");
  }
}

/** Reads the values of one call, so that it can tell which objects they share. */
export class Reader {
  /** Numbers the objects in the order in which they were first met. */
  readonly #met = new Map<object, number>();
  #parts = 0;
  #inUnnamed = false;
  /** The objects that the call refers to more than once, other than through their own functions. */
  readonly shared = new Set<unknown>();

  constructor(
    private readonly converter: Converter | undefined,
    /** Without it, what JSON.stringify ignores is ignored: undefined fields, the sign of zero and a null prototype. */
    private readonly exact: boolean,
  ) {}

  arguments(value: object, ordered: boolean): Shape {
    return this.#read(value, { above: [], open: true, opens: true, enclosed: false, ordered });
  }

  /** Reads what the program has named as a receiver or a context. Nothing in it is refused. */
  named(value: unknown): Shape {
    const place: Place = { above: [], open: true, opens: false, enclosed: false, ordered: true, named: "itself" };
    if (Object(value) !== value) return this.#read(value, place);
    return this.#orInstance(value as object, () => this.#read(value, place));
  }

  /** Whether a converter or a describeAs method names the value. */
  isDescribed(value: unknown): boolean {
    return Object(value) === value && this.#convert(value as object, kindOf(value as object)) !== undefined;
  }

  /** Reads the object that a method is called on. The `ignored` properties do not tell it from another. */
  receiver(value: unknown, ignored: string[]): Shape {
    if (this.isDescribed(value)) return this.named(value);
    if (Object(value) !== value || value instanceof Secret) return { ...this.named(value), secret: true };
    const shape = this.#byName(value as object, live.nameOf(value as object), ignored);
    if (shape.unnamed) shape.unnamed.state += heldRequests(value as object);
    return { ...shape, wide: live.isWide(value as object) };
  }

  #byName(value: object, name: live.Name | undefined, ignored: string[] = []): Shape {
    const [kind, fields] = [kindOf(value), new Map<string, Shape>()];
    const type = kind.name && withoutToken(kind.name);
    if (name) fields.set(name.field, { ...this.named(name.value), secret: name.hidden });
    const isWhole = name && !kind.opaque && Reflect.ownKeys(value).length === 1;
    const partial = isWhole ? "" : (type ?? kind.base);
    return { type, value: fields, partial, unnamed: name ? undefined : this.#unnamed(value, ignored) };
  }

  /** The members that the program has named also tell an unnamed object from another. */
  #unnamed(value: object, ignored: string[]): Unnamed {
    const { instance, state } = live.stateOf(value, ignored);
    if (this.#inUnnamed) return { instance, state }; // a member's name may lead back to its owner
    const reader = new Reader(this.converter, true);
    reader.#inUnnamed = true;
    const members = live.storedIn(value).filter((part) => typeof part === "object" && !isProxy(part as object));
    const names = members.filter((part) => this.isDescribed(part)).map((part) => reader.named(part));
    return { instance, state: state + textOf(names) };
  }

  /** An argument is data even if it holds a connection, and so is a context or a named receiver. */
  #isLive(value: object, { above, open, opens }: Place): boolean {
    if (above.length === 1) return opens && (live.isWebRequest(value) || live.isRow(value));
    if (live.isWebRequest(value) || live.isRow(value) || value instanceof EventTarget) return true;
    const isData = open && opens && !requestsIn(value).length;
    return [value, ...(isData ? [] : live.storedIn(value))].some((part) => live.isResource(part) && !this.isDescribed(part));
  }

  #live(value: object, place: Place): Shape {
    if (place.enclosed) throw new Unreadable();
    const [name, type] = [live.nameOf(value), withoutToken(nearestClass(value))];
    if (name?.hidden) name.hidden = !live.serializesId(value, name);
    const shape = { ...this.#byName(value, name), type, partial: type };
    addField(shape, "$instance", { value: type, care: "none" });
    // Only a row's id says all that it holds.
    if (!live.isRow(value) && place.named !== "itself") shape.unnamed ??= this.#unnamed(value, []);
    if (shape.unnamed) shape.unnamed.state += heldData(value);
    // A stream is data that cannot be read, so no other stream can stand in for it.
    const isStream = Symbol.asyncIterator in value && !live.isWebRequest(value);
    if (isStream && !name && shape.unnamed) shape.unnamed.state = shape.unnamed.instance;
    return place.above.length === 1 ? shape : this.#withFields(value, { ...shape, type: "instance" }, place);
  }

  /** An object that holds a connection shows its public scalars. If the program names it, its data is bound too. */
  #withFields(value: object, shape: Shape, place: Place): Shape {
    const isResource = value instanceof EventTarget || live.isResource(value);
    if (isProxy(value) || live.isWebRequest(value) || live.isRow(value)) return shape;
    if (isResource && place.named !== "itself") return shape;
    const fields = new Map([...partsOf(shape), ...labelsOf(value)]);
    const state: Shape = { ...shape, value: fields, care: "object", record: true };
    if (!isResource && place.named === "itself") state.behind = { value: namedData(value) };
    return this.#instance(value, state, place);
  }

  #read(value: unknown, place: Place): Shape {
    this.#count(1);
    if (typeof value === "symbol") return this.#symbol(value, place);
    if (Object(value) !== value) return scalar(value, this.exact);
    const object = value as object;
    const cycle = place.above.lastIndexOf(object);
    const isByOwnFunction = cycle >= 0 && typeof place.above[cycle + 1] === "function";
    if (this.#met.has(object) && !isByOwnFunction) this.shared.add(object);
    if (cycle >= 0) return cycleOf(place.above.length - cycle);
    if (place.above.length >= maxDepth) throw new TooLarge(`is nested more than ${maxDepth} levels deep`);
    const earlier = this.#met.get(object);
    if (earlier === undefined) this.#met.set(object, this.#met.size);
    const shape = this.#object(object, { ...place, above: [...place.above, object] });
    return earlier === undefined ? shape : noted(shape, `same as ${earlier}`);
  }

  #count(parts: number): void {
    this.#parts += parts;
    if (this.#parts > maxParts) throw new TooLarge(`has more than ${maxParts} parts`);
  }

  #symbol(symbol: symbol, place: Place): Shape {
    const key = Symbol.keyFor(symbol);
    if (key !== undefined) return typed("Symbol.for", scalar(key, true));
    const name = symbol.description?.replace(/^Symbol\./, "") ?? "";
    if (Reflect.get(Symbol, name) === symbol) return { type: "symbol", value: `Symbol.${name}` };
    return bound(symbol, symbol.toString().toWellFormed(), place);
  }

  #object(value: object, place: Place): Shape {
    if (value instanceof Unread) return { value: value.blob };
    if (value instanceof Secret) return secret(this.#read(value.value, place));
    const kind = kindOf(value);
    const replacement = this.#convert(value, kind);
    if (replacement !== undefined) {
      const shape = typed(`${nameOf(kind)} described`, this.#read(replacement, { ...place, named: "itself" }));
      return { ...shape, care: shape.care === "object" ? "chosen" : (shape.care ?? "none") };
    }
    if ((kind.custom || kind.opaque) && this.#isLive(value, place)) return this.#live(value, place);
    if (isProxy(value)) return bound(value, "Proxy", place);
    if (kind.custom) return this.#instance(value, this.#properties(value, kind, place), place);
    return kind.opaque ? bound(value, nameOf(kind), place) : this.#state(value, kind, { ...place, open: place.opens });
  }

  #convert(value: object, kind: Kind): unknown {
    let replacement = kind.name === undefined ? undefined : this.converter?.(value);
    const method: unknown = Reflect.get(value, describeAs);
    if (replacement === undefined && typeof method === "function") replacement = method.call(value);
    return replacement === value ? undefined : replacement;
  }

  /** An instance of one of the program's classes shows its state, unless it has toJSON. */
  #instance(value: object, state: Shape, place: Place): Shape {
    const kind = kindOf(value);
    const toJSON: unknown = Reflect.get(value, "toJSON");
    if (typeof toJSON !== "function" || kind.builtin) return state;
    const json: unknown = toJSON.call(value);
    if (json === value) return state;
    return { ...typed(nameOf(kind), this.#read(json, { ...place, open: false })), behind: state };
  }

  #properties(value: object, kind: Kind, place: Place): Shape {
    const inside: Place = { ...place, open: false, opens: false, named: place.named && "owner" };
    if (!place.open) {
      if (kind.opaque) return bound(value, nameOf(kind), place);
      const read = () => this.#state(value, kind, { ...inside, enclosed: true });
      return place.enclosed ? read() : this.#orInstance(value, read);
    }
    if (!kind.opaque) return this.#state(value, kind, inside);
    if (kind.base !== "Object" || Array.isArray(value)) return bound(value, nameOf(kind), place);
    return withInstance(this.#state(value, kind, inside), value, nameOf(kind));
  }

  /** If `read` fails, what it has met so far must leave no trace, because that may differ from call to call. */
  #orInstance(value: object, read: () => Shape): Shape {
    const [parts, met] = [this.#parts, this.#met.size];
    try {
      return read();
    } catch (error) {
      if (!(error instanceof Unreadable || error instanceof TooLarge)) throw error;
      for (const [object, number] of this.#met) if (number >= met) this.#met.delete(object);
      this.#parts = parts;
      return byInstance(value, nameOf(kindOf(value)));
    }
  }

  /** Reads the content and the own properties of an object. */
  #state(value: object, kind: Kind, place: Place): Shape {
    const content = contentOf(value, kind);
    if (content === undefined && kind.builtin) return bound(value, nameOf(kind), place);
    const keys = keysOf(value, kind);
    let shape: Shape;
    if (Array.isArray(value))
      shape = this.#beside(
        this.#items(value, kind, place),
        value,
        keys.filter((key) => !isIndex(key)),
        place,
      );
    else if (content !== undefined) shape = this.#beside(this.#content(content, place), value, keys, place);
    else shape = this.#fields(value, keys, place);
    const name = kind.name === "null prototype" && !this.exact ? undefined : kind.name;
    if (name) shape = typed(name, shape);
    if (kind.custom || kind.builtin?.sensitive) shape.care = "object";
    if (kind.custom && content === undefined) shape.record = true;
    return Object.isExtensible(value) ? shape : noted(shape, "not extensible");
  }

  #items(list: unknown[], kind: Kind, place: Place): Shape {
    this.#count(list.length - Object.keys(list).length); // holes
    const item = (index: number): Shape => {
      return Object.hasOwn(list, index)
        ? this.#property(list, String(index), kind, place)
        : { type: "hole", value: null };
    };
    return { value: Array.from({ length: list.length }, (_, index) => item(index)) };
  }

  #content(content: Content, place: Place): Shape {
    if (typeof content === "string") return scalar(content, true);
    if (content instanceof Uint8Array) return { value: content };
    if (Array.isArray(content)) return { value: content.map((item) => this.#read(item, place)) };
    return this.#entries(
      [...content].map(([key, item]) => [key, this.#read(item, place)]),
      place,
    );
  }

  /** Adds the properties that a program has put on an object with content. */
  #beside(content: Shape, value: object, keys: (string | symbol)[], place: Place): Shape {
    if (!keys.length) return content;
    const parts = new Map([
      ["content", content],
      ["properties", this.#fields(value, keys, place)],
    ]);
    return { type: "content and properties", value: parts };
  }

  #fields(value: object, keys: (string | symbol)[], place: Place): Shape {
    const kind = kindOf(value);
    const entries: [unknown, Shape][] = [];
    const notes: string[] = [];
    for (const key of keys) {
      const field = this.#property(value, key, kind, place);
      if (key === "stack" && isError(kind)) notes.push(`stack ${JSON.stringify(field.value)}`);
      else if (this.exact || field.type !== "undefined") entries.push([key, field]);
    }
    return noted(this.#entries(entries, place), ...notes);
  }

  #property(owner: object, key: string | symbol, kind: Kind, place: Place): Shape {
    const descriptor = propertyOf(owner, key, kind);
    const { writable, enumerable, configurable } = descriptor;
    let shape =
      "value" in descriptor ? this.#read(descriptor.value, place) : this.#accessor(owner, key, descriptor, place);
    if (!(writable && enumerable && configurable))
      shape = noted(shape, `flags ${[writable, enumerable, configurable].join()}`);
    // Programs make a property non-enumerable to keep it out of logs.
    return enumerable || isError(kind) ? shape : { ...shape, secret: true };
  }

  #accessor(owner: object, key: string | symbol, descriptor: PropertyDescriptor, place: Place): Shape {
    const { get, set, enumerable } = descriptor as Record<string, unknown>;
    const behind = this.#read([get, set], place);
    return { ...typed("accessor", this.#read(enumerable ? Reflect.get(owner, key) : null, place)), behind };
  }

  /** An object with these fields. Those whose key JSON cannot have are listed as pairs in one more field. */
  #entries(entries: [unknown, Shape][], place: Place): Shape {
    const [fields, pairs] = [new Map<string, Shape>(), [] as Shape[]];
    for (const [key, field] of entries) {
      if (isFieldName(key)) fields.set(key, field);
      else pairs.push({ value: [this.#read(key, place), field] });
    }
    const shape: Shape = { value: fields };
    const order = entries.map(([key]) => (isFieldName(key) ? key : null));
    if (place.ordered && !isAscending(order)) shape.notes = [orderNote + JSON.stringify(order)];
    if (pairs.length) addField(shape, "$entries", { type: "entries", value: pairs });
    return shape;
  }
}

const cycleOf = (levels: number): Shape => ({
  type: "cycle",
  value: new Map([["$cycle", { value: levels }]]),
  care: "none",
  record: true,
});

const nameOf = (kind: Kind) => kind.name ?? kind.base;

/** The class of a live object may be declared anew for each call. */
const withoutToken = (name: string) => name.replace(/ [\da-f]{24}$/, "");

const orderNote = "order ";

/** The notes that an object would have if it lacked some of its keys. */
export function notesWithout({ notes = [] }: Shape, keys: readonly (string | null)[]): string[] {
  return notes.flatMap((note) => {
    if (!note.startsWith(orderNote)) return note;
    const order = (JSON.parse(note.slice(orderNote.length)) as (string | null)[]).filter((key) => !keys.includes(key));
    return isAscending(order) ? [] : orderNote + JSON.stringify(order);
  });
}

function isAscending(keys: (string | null)[]): boolean {
  return keys.every((key, index) => key !== null && (index === 0 || (keys[index - 1] ?? "") < key));
}

function bound(value: WeakKey, name: string, place: Place): Shape {
  if (place.enclosed) throw new Unreadable();
  return byInstance(value, name);
}
