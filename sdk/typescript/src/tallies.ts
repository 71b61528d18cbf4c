// Finds the counters and logs on a receiver that a function only adds to. Any other use counts as reading.
import { isNative, isProxy, sourceOf } from "./classes.js";
import { statementsOf, type Addition, type Statements } from "./statements.js";

/** By the name of each property, the object that is written to: the log, or the counter's receiver. */
export type Tallies = ReadonlyMap<string, object>;

const names = /[\p{ID_Continue}$]+/gu;
const members = /\bthis\.([\p{ID_Continue}$]+)/gu;
/** Code that passes `this` on, or may reach a property without its plain name. */
const escapes = /\bthis\b(?!\.[\p{ID_Continue}$])|\b(super|eval)\b|\\u/u;

export function talliesOf(run: object, receiver: unknown): Tallies {
  const tallies = new Map<string, object>();
  if (typeof receiver !== "object" || receiver === null || isProxy(receiver)) return tallies;
  const reached = reachedBy(run, receiver);
  const read = new Set(reached.flatMap(({ rest }) => rest.match(names) ?? []));
  for (const [name, kind] of reached.flatMap(({ additions }) => additions)) {
    const property = Object.getOwnPropertyDescriptor(receiver, name);
    // A setter, or the method of another type, is code that could read anything.
    if (additionTo(property?.value) !== kind) return new Map();
    if (!read.has(name)) tallies.set(name, kind === "count" ? receiver : (property?.value as object));
  }
  return tallies;
}

function additionTo(value: unknown): Addition | undefined {
  if (typeof value === "number" || typeof value === "bigint") return "count";
  if (typeof value !== "object" || value === null || isProxy(value)) return undefined;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Array.prototype || prototype === Set.prototype ? "append" : undefined;
}

/** The code of a function and of the methods that it reaches. Empty if other code may get `this`. */
function reachedBy(run: object, receiver: object): Statements[] {
  const reached = new Set([run]);
  const found = [];
  for (const code of reached) {
    const statements = statementsOf(sourceOf(code));
    if (isNative(code) || escapes.test(statements.rest)) return [];
    found.push(statements);
    for (const [, name = ""] of statements.rest.matchAll(members)) {
      const property = propertyOf(receiver, name);
      if (property && !("value" in property)) return [];
      if (typeof property?.value !== "function") continue;
      if (Object.hasOwn(receiver, name)) return []; // it may have captured the receiver under another name
      reached.add(property.value as object);
    }
  }
  return found;
}

function propertyOf(owner: object | null, name: string): PropertyDescriptor | undefined {
  if (!owner) return undefined;
  return Object.getOwnPropertyDescriptor(owner, name) ?? propertyOf(Object.getPrototypeOf(owner) as object | null, name);
}
