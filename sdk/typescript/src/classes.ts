// What an object's class says about it: its name, and whether the object's properties are all of its state.
import { builtins, type Builtin, type Content } from "./builtins.js";
import { instanceOf } from "./instances.js";
import { system } from "./system.js";

export interface Kind {
  /** The name in $types. It is absent for an object literal and an array. */
  readonly name?: string;
  /** The platform's class that the object's class is, or extends. */
  readonly base: string;
  readonly builtin?: Builtin | undefined;
  /** Whether the program has declared the class. */
  readonly custom: boolean;
  /** Whether the object may have state that cannot be read. */
  readonly opaque: boolean;
}

const errors = [
  "Error",
  "AggregateError",
  "EvalError",
  "RangeError",
  "ReferenceError",
  "SyntaxError",
  "TypeError",
  "URIError",
];

const kinds = new WeakMap<object, Kind>();
/** The instance of the first class with each name. */
const firstOfName = new Map<string, string>();

export const sourceOf = (code: object): string => Function.prototype.toString.call(code);

export const isNative = (code: object): boolean => /\{\s*\[native code\]\s*\}\s*$/.test(sourceOf(code));

export const isError = (kind: Kind): boolean => errors.includes(kind.base);

/** Browsers cannot tell a Proxy. */
export const isProxy: (value: object) => boolean =
  system()?.host.getBuiltinModule("node:util").types.isProxy ?? (() => false);

export function kindOf(value: object): Kind {
  if (typeof value === "function") return { name: "function", base: "Function", custom: false, opaque: true };
  const prototype = Object.getPrototypeOf(value) as object | null;
  const kind = prototype ? kindOfPrototype(prototype) : bare;
  // Object.create(Array.prototype) is no array, and an array with another prototype is no ordinary object.
  return Array.isArray(value) === (kind.base === "Array")
    ? kind
    : { ...kind, name: kind.name ?? kind.base, opaque: true };
}

/** Express puts prototypes without a class between a request and its class. */
export function nearestClass(value: object): string {
  let kind = kindOf(value);
  for (let at = value; kind.name === classless; kind = kindOf(at)) at = Object.getPrototypeOf(at) as object;
  return kind.name ?? kind.base;
}

/** Undefined for an object without content, and for one that only inherits from a class with content. */
export function contentOf(value: object, { builtin }: Kind): Content | undefined {
  try {
    return builtin?.read(value as never);
  } catch {
    return undefined;
  }
}

const classless = "object with a prototype";

const bare: Kind = { name: "null prototype", base: "Object", custom: false, opaque: false };

function kindOfPrototype(prototype: object): Kind {
  const kind = kinds.get(prototype) ?? examine(prototype);
  kinds.set(prototype, kind);
  return kind;
}

function examine(prototype: object): Kind {
  const owner: unknown = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
  const parent = Object.getPrototypeOf(prototype) as object | null;
  if (typeof owner !== "function" || owner.prototype !== prototype) {
    // Parsers of query strings make dictionaries that inherit from an empty object.
    if (!parent && !Reflect.ownKeys(prototype).length) return bare;
    return { name: classless, base: "Object", custom: true, opaque: true };
  }
  const name = typeof owner.name === "string" ? owner.name : "";
  // Node implements some of the platform's classes in JavaScript.
  if (isNative(owner) || (builtins.has(name) && Reflect.get(globalThis, name) === owner)) return platformKind(name);
  const inherited = parent ? kindOfPrototype(parent) : bare;
  const opaque = inherited.opaque || codeOf(prototype).some(hidesState);
  return { ...inherited, name: className(name, owner), custom: true, opaque };
}

function platformKind(name: string): Kind {
  if (name === "Object" || name === "Array") return { base: name, custom: false, opaque: false };
  const builtin = builtins.get(name);
  return { name, base: name, builtin, custom: false, opaque: !builtin && !errors.includes(name) };
}

/** A name means the same class in another process, unless this process has several classes with it. */
function className(name: string, owner: object): string {
  // No class can pass for one of the other types, such as bigint, Date or Secret.
  const isOwn =
    /^\p{Lu}[\p{ID_Continue}$]*$/u.test(name) && !builtins.has(name) && ![...errors, "Secret"].includes(name);
  const readable = isOwn ? name : `class ${JSON.stringify(name)}`;
  const instance = instanceOf(owner);
  if (!firstOfName.has(name)) firstOfName.set(name, instance);
  return firstOfName.get(name) === instance ? readable : `${readable} ${instance}`;
}

/** The source of a class's constructor, methods and accessors. */
function codeOf(prototype: object): string[] {
  const members = Reflect.ownKeys(prototype).flatMap((key) => {
    const descriptor = Object.getOwnPropertyDescriptor(prototype, key) as Record<string, unknown>;
    return [descriptor.value, descriptor.get, descriptor.set];
  });
  return members.filter((member) => typeof member === "function").map(sourceOf);
}

/** The uses of `this` that cannot store anything outside of the object. Compilers emit the last three for fields. */
const harmless = new RegExp(
  [
    String.raw`\bthis\s*(\??\.|\[|instanceof\b)`,
    String.raw`\breturn\s+this\s*[;}\n]`,
    String.raw`\b(Object\.\w+|JSON\.stringify|Error\.captureStackTrace|__publicField|_defineProperty|_classCallCheck)\(\s*this\b`,
  ].join("|"),
  "g",
);

/**
 * Whether code has a #private member, or passes `this` on, as code does that keeps state in a WeakMap. Compilers turn
 * the first into the second. A false alarm only binds the object by its instance.
 */
function hidesState(source: string): boolean {
  if (/\.\s*#[\p{ID_Start}$_\\]|#[\p{ID_Continue}$]+\s+in\s/u.test(source)) return true;
  return /\bthis\b/.test(withoutProse(source).replace(harmless, ""));
}

/** Leaves out the lines of comments, and the word "this" where another word follows it, which is not code. */
function withoutProse(source: string): string {
  return source.replace(/^\s*(\/\/|\/?\*[*\s]).*$/gm, "").replace(/\bthis +(?!in\b|instanceof\b)[a-z]/gi, "");
}
