// How the classes of JavaScript and of the web platform are read and copied.

/** The state of an object apart from its properties. The items of a list and the entries of a Map are any values. */
export type Content = string | unknown[] | Map<unknown, unknown> | Uint8Array;

/** Both functions throw for an object that only inherits from the class. */
export interface Builtin {
  read(value: never): Content;
  /** Absent if the objects are immutable. `fill` copies the items later, because they may refer to the object. */
  copy?: (value: never) => object;
  fill?: (copied: never, value: never, copy: (item: unknown) => unknown) => void;
  /** Whether an own property is part of the content, or belongs to the runtime. */
  covers?: (key: string | symbol, value: never) => boolean;
  /** Whether the content often has credentials. */
  sensitive?: boolean;
}

/** A longer array of numbers is shown as bytes. */
const maxNumbers = 256;

/** Reads through the class's own getter, which a subclass cannot override. */
const slot = <T extends object, K extends keyof T>(prototype: T, name: K, value: T): T[K] =>
  Reflect.get(prototype, name, value);

export const isIndex = (key: string | symbol) => typeof key === "string" && /^(0|[1-9]\d{0,8})$/.test(key);

const isSymbol = (key: string | symbol) => typeof key === "symbol";

const bytesOf = (view: ArrayBufferView) => new Uint8Array(view.buffer, view.byteOffset, view.byteLength).slice();

const date: Builtin = {
  read(value: Date) {
    const time = Date.prototype.getTime.call(value);
    return Number.isNaN(time) ? "Invalid Date" : new Date(time).toISOString();
  },
  copy: (value: Date) => new Date(Date.prototype.getTime.call(value)),
};

const regExp: Builtin = {
  read: (value: RegExp) => `/${slot(RegExp.prototype, "source", value)}/${slot(RegExp.prototype, "flags", value)}`,
  copy: (value: RegExp) => Object.assign(new RegExp(value), { lastIndex: value.lastIndex }),
  covers: (key, value: RegExp) => key === "lastIndex" && Object.is(value.lastIndex, 0),
};

const entriesOf = (value: Map<unknown, unknown>): [unknown, unknown][] => [...Map.prototype.entries.call(value)];

const map: Builtin = {
  read(value: Map<unknown, unknown>) {
    const entries = entriesOf(value);
    return entries.every(([key]) => typeof key === "string") ? new Map(entries) : entries;
  },
  copy: () => new Map(),
  fill(copied: Map<unknown, unknown>, value: Map<unknown, unknown>, copy) {
    for (const [key, item] of entriesOf(value)) Map.prototype.set.call(copied, copy(key), copy(item));
  },
};

const membersOf = (value: Set<unknown>): unknown[] => [...(Set.prototype.values.call(value) as Iterable<unknown>)];

const set: Builtin = {
  read: membersOf,
  copy: () => new Set(),
  fill(copied: Set<unknown>, value: Set<unknown>, copy) {
    for (const item of membersOf(value)) Set.prototype.add.call(copied, copy(item));
  },
};

const arrayBuffer: Builtin = {
  read: (value: ArrayBuffer) => new Uint8Array(ArrayBuffer.prototype.slice.call(value, 0)),
  copy: (value: ArrayBuffer) => ArrayBuffer.prototype.slice.call(value, 0),
};

const dataView: Builtin = { read: bytesOf, copy: (value: DataView) => new DataView(bytesOf(value).buffer) };

/** A copy has a buffer of its own, so that a function cannot reach the bytes around the view. */
const bytes: Builtin = { read: bytesOf, copy: bytesOf };

function numbers(name: string): Builtin {
  const create = (value: ArrayBufferView) => {
    const kind = Reflect.get(globalThis, name) as new (buffer: ArrayBuffer) => ArrayLike<number | bigint>;
    return new kind(bytesOf(value).buffer);
  };
  return {
    read(value: ArrayBufferView) {
      const items = create(value);
      const readable = items.length <= maxNumbers && !Array.from(items).some(Number.isNaN); // NaNs differ in their bits
      return readable ? Array.from(items) : bytesOf(value);
    },
    copy: create,
  };
}

const url: Builtin = {
  read: (value: URL) => slot(URL.prototype, "href", value),
  copy: (value: URL) => new URL(slot(URL.prototype, "href", value)),
  covers: isSymbol,
  sensitive: true,
};

const paramsOf = (value: URLSearchParams) => [...URLSearchParams.prototype.entries.call(value)];

const params: Builtin = {
  read: paramsOf,
  copy: (value: URLSearchParams) => new URLSearchParams(paramsOf(value)),
  covers: isSymbol,
};

const headersOf = (value: Headers) => [...Headers.prototype.entries.call(value)];

const headers: Builtin = {
  read: headersOf,
  copy: (value: Headers) => new Headers(headersOf(value)),
  covers: isSymbol,
  sensitive: true,
};

function blobOf(value: Blob, names: readonly (keyof File)[]): Content {
  const facts = names.map((name): [string, unknown] => [name, Reflect.get(value, name)]);
  return new Map([...facts, ["content", new Unread(value)]]);
}

/** The bytes of a Blob, which can only be read asynchronously. */
export class Unread {
  constructor(readonly blob: Blob) {}
}

const blob: Builtin = { read: (value: Blob) => blobOf(value, ["type"]), covers: isSymbol };

const file: Builtin = { read: (value: File) => blobOf(value, ["name", "type", "lastModified"]), covers: isSymbol };

/** The text of a Temporal value has all of its state, including its calendar and time zone. */
const temporal: Builtin = { read: (value: { toJSON(): string }) => value.toJSON() };

const numberArrays = [
  ...["Int8", "Int16", "Int32", "Uint16", "Uint32", "BigInt64", "BigUint64"],
  ...["Uint8Clamped", "Float16", "Float32", "Float64"],
].map((kind) => `${kind}Array`);

const temporals = [
  ...["Duration", "Instant", "ZonedDateTime"],
  ...["PlainDate", "PlainDateTime", "PlainMonthDay", "PlainTime", "PlainYearMonth"],
];

export const builtins: ReadonlyMap<string, Builtin> = new Map([
  ...Object.entries({ Date: date, RegExp: regExp, Map: map, Set: set }),
  ...Object.entries({ ArrayBuffer: arrayBuffer, DataView: dataView, Uint8Array: bytes, Buffer: bytes }),
  ...Object.entries({ URL: url, URLSearchParams: params, Headers: headers, Blob: blob, File: file }),
  ...numberArrays.map((name) => [name, numbers(name)] as const),
  ...temporals.map((name) => [name, temporal] as const),
]);
