// The private copy of a call's arguments, which is described and then run.
import { isError, isProxy, kindOf, type Kind } from "./classes.js";
import { Secret } from "./secrets.js";

/** The describer refuses what is nested deeper. */
const maxDepth = 70;

/**
 * Copies all that can be copied, with its cycles and shared parts. Of an object literal, the copy has the values of the
 * enumerable properties. An instance of a class stays the original if it, or anything in it, cannot be copied.
 */
export function copy<T>(value: T): T {
  return new Copier().copy(value, 0) as T;
}

class Copier {
  readonly #copies = new Map<object, object>();
  /** The objects that are known to hold nothing but data. */
  readonly #data = new Set<object>();

  copy(value: unknown, depth: number): unknown {
    if (typeof value !== "object" || value === null || depth > maxDepth) return value;
    const known = this.#copies.get(value);
    if (known) return known;
    const inner = (item: unknown) => this.copy(item, depth + 1);
    if (value instanceof Secret) return new Secret(inner(value.value));
    const kind = kindOf(value);
    const copied = !kind.opaque && (!kind.custom || this.#isData(value)) && blank(value, kind);
    if (!copied) return value;
    this.#copies.set(value, copied);
    kind.builtin?.fill?.(copied as never, value as never, inner);
    if (kind.custom || isError(kind)) copyProperties(copied, value, kind, inner);
    else if (!kind.builtin) copyValues(copied, value, inner);
    return copied;
  }

  #isData(root: object): boolean {
    const reached = new Set([root]);
    for (const value of reached) {
      const parts = this.#data.has(value) ? [] : partsOf(value);
      if (!parts) return false;
      for (const part of parts) if (Object(part) === part) reached.add(part as object);
    }
    for (const value of reached) this.#data.add(value);
    return true;
  }
}

/** An object of the same class, without properties and items. Undefined if there can be none. */
function blank(value: object, kind: Kind): object | undefined {
  let made: object | undefined = isError(kind) ? new Error() : {};
  if (Array.isArray(value)) made = new Array(value.length);
  try {
    if (kind.builtin) {
      kind.builtin.read(value as never);
      made = kind.builtin.copy?.(value as never);
    }
  } catch {
    return undefined;
  }
  if (kind.name === undefined) return made; // of this realm
  return made && (Object.setPrototypeOf(made, Object.getPrototypeOf(value) as object | null) as object);
}

/** The keys of the properties that an object has besides its content. */
export function keysOf(value: object, { builtin }: Kind): (string | symbol)[] {
  if (ArrayBuffer.isView(value)) return []; // listing them would take a string for each byte
  const keys = Reflect.ownKeys(value);
  if (Array.isArray(value)) return keys.filter((key) => key !== "length");
  return keys.filter((key) => !builtin?.covers?.(key, value as never));
}

/** The values that an object refers to. Undefined if it has any that cannot be read. */
function partsOf(value: object): unknown[] | undefined {
  if (value instanceof Secret) return [value.value as unknown];
  const kind = kindOf(value);
  if (kind.opaque || isProxy(value)) return undefined;
  const parts: unknown[] = [];
  for (const key of keysOf(value, kind)) {
    const descriptor = propertyOf(value, key, kind);
    if (!("value" in descriptor)) return undefined;
    parts.push(descriptor.value);
  }
  try {
    const content = kind.builtin?.fill ? kind.builtin.read(value as never) : [];
    return [...parts, ...(content as Iterable<unknown>)];
  } catch {
    return undefined;
  }
}

/** Some runtimes keep the stack of an error behind an accessor. */
export function propertyOf(value: object, key: string | symbol, kind: Kind): PropertyDescriptor {
  if (key === "stack" && isError(kind)) return { value: (value as Error).stack, writable: true, configurable: true };
  return Object.getOwnPropertyDescriptor(value, key) ?? {};
}

/** An assignment would take the name __proto__ for the prototype. */
export function define(owner: object, key: string | symbol, value: unknown): void {
  Object.defineProperty(owner, key, { value, writable: true, enumerable: true, configurable: true });
}

function copyValues(copied: object, value: object, inner: (item: unknown) => unknown): void {
  const values = { ...value };
  for (const key of Reflect.ownKeys(values)) define(copied, key, inner(Reflect.get(values, key)));
}

function copyProperties(copied: object, value: object, kind: Kind, inner: (item: unknown) => unknown): void {
  for (const key of keysOf(value, kind)) {
    const descriptor = propertyOf(value, key, kind);
    Object.defineProperty(
      copied,
      key,
      "value" in descriptor ? { ...descriptor, value: inner(descriptor.value) } : descriptor,
    );
  }
  if (!Object.isExtensible(value)) Object.preventExtensions(copied);
}
