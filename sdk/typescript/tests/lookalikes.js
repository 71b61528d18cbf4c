// Generates pairs of calls that are easy to confuse, and records what a function can observe of a call.
// Nothing here uses the SDK's own way to read a value.
import { Secret } from "deliberd";
import fc from "fast-check";

const digest = { size: 1, sha256: "4bf5122f344554c53bde2ebb8cd2b7e3d1600ad631c385a5d7cce23c7785459a" }; // of the byte 1
const epoch = "1970-01-01T00:00:00.000Z";
const symbols = [Symbol("a"), Symbol("a")];
const functions = [1, 2].map((n) => () => n);

/** Each group makes values that some conversion to JSON, or some comparison, takes for the same. */
const groups = [
  [() => 0, () => -0, () => "0", () => 0n, () => false, () => new Number(0), () => ""],
  [() => null, () => undefined, () => NaN, () => "NaN", () => Infinity, () => new Date(NaN), () => "Invalid Date"],
  [() => 1e16, () => 10n ** 16n, () => "10000000000000000", () => 1e16 + 2, () => 10n ** 16n + 1n, () => 1e21],
  [() => new Date(0), () => epoch, () => new Date(1), () => new (class Day extends Date {})(0)],
  [() => "\ud800", () => "\ud801", () => "\ufffd", () => '"\\ud800"', () => "é", () => "e\u0301"],
  [() => /a/, () => /a/g, () => "/a/", () => Object.assign(/a/g, { lastIndex: 1 })],
  [() => new URL("x://a/b"), () => "x://a/b", () => new URL("x://u:p@a/b"), () => new URL("x://u:q@a/b")],
  [
    () => new URLSearchParams("a=1"),
    () => new Headers({ a: "1" }),
    () => [["a", "1"]],
    () => new URLSearchParams("a=2"),
  ],
  [
    () => Uint8Array.of(1),
    () => Buffer.from([1]),
    () => Int8Array.of(1),
    () => Uint8Array.of(2),
    () => ({ ...digest }),
  ],
  [() => Uint8Array.of(1).buffer, () => new DataView(Uint8Array.of(1).buffer), () => Uint8Array.of(0, 1).subarray(1)],
  [
    () => Float64Array.of(0),
    () => Float64Array.of(-0),
    () => Float32Array.of(0),
    () => [0],
    () => BigInt64Array.of(0n),
  ],
  [
    () => symbols[0],
    () => symbols[1],
    () => Symbol.for("a"),
    () => "a",
    () => Symbol.iterator,
    () => "Symbol.iterator",
  ],
  [() => functions[0], () => functions[1], () => ({}), () => new WeakMap(), () => new Proxy({}, {})],
  [() => [], () => new Array(1), () => [undefined], () => [null], () => new Set(), () => new Map()],
];

const keys = ["a", "b", "0", "1", "*", "a/b", "a~1b", "", "__proto__", "_a", "password", "name", "value", "\ud800"];
const reserved = ["$self", "$$self", "$types", "$instance", "$entries", "$cycle", "$earlier", "content"];

class Order {}
class Invoice {}
class Rush extends Order {}
class Lines extends Array {}
class Index extends Map {}
const OtherOrder = class Order {};

class Summary {
  toJSON() {
    return "a summary";
  }
}

class Vault {
  #content;

  constructor(content) {
    this.#content = content;
  }

  open() {
    return this.#content;
  }
}

const stored = new WeakMap();

/** What a compiler makes of Vault. */
class CompiledVault {
  constructor(content) {
    stored.set(this, content);
  }

  open() {
    return stored.get(this);
  }
}

const ordinary = { writable: true, enumerable: true, configurable: true };

function fill(target, entries, flags) {
  for (const [key, value] of entries) Object.defineProperty(target, key, { ...ordinary, ...flags, value });
  return target;
}

const valuesOf = (entries) => entries.map(([, value]) => value);

function withStack(error) {
  error.stack = "the same everywhere";
  return error;
}

/** Each makes a value of the same entries. */
const containers = [
  (entries) => fill({}, entries),
  (entries) => fill(Object.create(null), entries),
  (entries) => fill({}, entries.toReversed()),
  (entries) => Object.freeze(fill({}, entries)),
  (entries) =>
    fill(
      {},
      entries.map(([key, value]) => [Symbol.for(key), value]),
    ),
  (entries) => Object.create(fill({}, entries)),
  ...[Order, OtherOrder, Invoice, Rush, Summary].map((Class) => (entries) => fill(new Class(), entries)),
  (entries) => fill(new Order(), entries, { enumerable: false }),
  (entries) => fill(new Order(), entries, { writable: false }),
  (entries) => fill(new Vault(1), entries),
  (entries) => fill(new Index(), entries),
  (entries) => fill(new Date(0), entries),
  (entries) => fill(withStack(new TypeError("a")), entries),
  (entries) => withStack(new Error("a", { cause: valuesOf(entries) })),
  (entries) => new Map(entries),
  (entries) => new Map(entries.toReversed()),
  (entries) => new Index(entries),
  (entries) => new Map(entries.map(([key, value]) => [value, key])),
  (entries) => entries,
  valuesOf,
  (entries) => Lines.from(valuesOf(entries)),
  (entries) => new Set(valuesOf(entries)),
  (entries) => new Secret(fill({}, entries)),
  (entries) => new Vault(valuesOf(entries)),
  (entries) => new CompiledVault(valuesOf(entries)),
];

/** Recipes of every value in the groups, and of every container. */
export const basics = [
  ...groups.flatMap((members, group) => members.map((_, member) => ({ group, member }))),
  ...containers.flatMap((_, container) => {
    const entries = (member) =>
      ["a", "b"].map((key) => ({ key, value: { group: 0, member: key === "a" ? 2 : member } }));
    return [0, 1].map((member) => ({ container, entries: entries(member) }));
  }),
];

const key = fc.constantFrom(...keys, ...reserved);
const leaf = fc.record({ group: fc.nat(groups.length - 1), member: fc.nat(6) });

/** A recipe is a leaf, a container with entries, a part that is there twice, or a list that contains a list. */
const { recipe } = fc.letrec((tie) => ({
  recipe: fc.oneof(
    { maxDepth: 3 },
    leaf,
    fc.record({ container: fc.nat(containers.length - 1), entries: tie("entries") }),
    fc.record({ container: fc.constant(0), entries: tie("entries") }),
    fc.record({ twice: tie("recipe"), shared: fc.boolean() }),
    fc.record({ cycle: tie("recipe"), shared: fc.boolean() }),
  ),
  entries: fc.uniqueArray(fc.record({ key, value: tie("recipe") }), { maxLength: 3, selector: (entry) => entry.key }),
}));

export function build(recipe) {
  if ("group" in recipe) return groups[recipe.group][recipe.member % groups[recipe.group].length]();
  if ("entries" in recipe)
    return containers[recipe.container](recipe.entries.map(({ key, value }) => [key, build(value)]));
  if ("twice" in recipe) {
    const first = build(recipe.twice);
    return [first, recipe.shared ? first : build(recipe.twice)];
  }
  const [outer, inner] = [[build(recipe.cycle)], []];
  outer.push(inner);
  inner.push(recipe.shared ? outer : inner);
  return outer;
}

function nodesOf(node) {
  const children = [node.twice, node.cycle, node.value, node.args, node.receiver, ...(node.entries ?? [])];
  return [node, ...children.filter(Boolean).flatMap(nodesOf)];
}

/** Changes one choice in the recipe of a call. */
function nearMiss(call, where, how) {
  const changed = JSON.parse(JSON.stringify(call));
  const nodes = nodesOf(changed).filter((node) => node !== changed && node !== changed.args);
  const node = nodes[where % nodes.length];
  if ("group" in node) node.member += 1 + (how % 3);
  else if ("key" in node) node.key = [...keys, ...reserved][how % (keys.length + reserved.length)];
  else if ("shared" in node) node.shared = !node.shared;
  else node.container = how % containers.length;
  return changed;
}

const args = fc.record({
  container: fc.constant(0),
  entries: fc.uniqueArray(fc.record({ key, value: recipe }), {
    minLength: 1,
    maxLength: 2,
    selector: (entry) => entry.key,
  }),
});

const call = fc.record({ args, receiver: recipe }, { requiredKeys: ["args"] });

/** Two recipes of calls, most often with one difference. */
export const pairs = fc.oneof(
  {
    weight: 9,
    arbitrary: fc
      .tuple(call, fc.nat(999), fc.nat(999))
      .map(([first, ...change]) => [first, nearMiss(first, ...change)]),
  },
  { weight: 1, arbitrary: fc.tuple(call, call) },
);

const identities = new Map();

function identityOf(value) {
  if (!identities.has(value)) identities.set(value, identities.size);
  return identities.get(value);
}

/** What the object's methods tell, if it has any. */
function contentOf(value) {
  if (value instanceof Secret) return [value.value];
  if (value instanceof Vault || value instanceof CompiledVault) return [value.open()];
  if (value instanceof Date) return [value.getTime()];
  if (value instanceof Number || value instanceof RegExp || value instanceof URL) return [String(value)];
  if ([Map, Set, Headers, URLSearchParams].some((Class) => value instanceof Class)) return [...value.entries()].flat();
  if (value instanceof ArrayBuffer) return [...new Uint8Array(value)];
  return ArrayBuffer.isView(value) ? [...new Uint8Array(value.buffer, value.byteOffset, value.byteLength)] : [];
}

/** A text that differs for values that a function can tell apart. */
export function observe(root) {
  const met = new Map();
  function look(value) {
    if (typeof value === "symbol" || typeof value === "function") return `identity ${identityOf(value)}`;
    if (typeof value !== "object" || value === null) return [typeof value, Object.is(value, -0) ? "-0" : String(value)];
    if (met.has(value) && !(value instanceof Secret)) return `again ${met.get(value)}`;
    met.set(value, met.size);
    const isHost = value instanceof Headers || value instanceof URL || value instanceof URLSearchParams;
    const properties = (isHost ? [] : Reflect.ownKeys(value)).map((name) => {
      const { writable, enumerable, configurable } = Object.getOwnPropertyDescriptor(value, name);
      return [look(name), look(Reflect.get(value, name)), writable, enumerable, configurable];
    });
    return [
      identityOf(Object.getPrototypeOf(value)),
      Object.isExtensible(value),
      properties,
      contentOf(value).map(look),
    ];
  }
  return JSON.stringify(look(root));
}
