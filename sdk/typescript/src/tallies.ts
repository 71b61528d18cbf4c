// Finds the counters and logs on a receiver that a function only adds to. Any other use counts as reading.
import { isNative, isProxy, sourceOf, withoutProse } from "./classes.js";

/** A statement that starts with this.count++, this.total += or this.log.push(, and so does not use the result. */
const addition = new RegExp(
  String.raw`(?<=[;{}]\s{0,200})(?:(?:\+\+|--)this\.([\w$]+)(?=\s*[;}])|` +
    String.raw`this\.([\w$]+)\s*(?:\+\+|--|[+-]=|\.(?:push|unshift|add)\())`,
  "g",
);

const isTally = (value: unknown) =>
  typeof value === "number" || typeof value === "bigint" || Array.isArray(value) || value instanceof Set;

export function talliesOf(run: object, receiver: unknown): string[] {
  if (typeof receiver !== "object" || receiver === null || isProxy(receiver)) return [];
  const source = reachedSource(run, receiver);
  if (source === undefined) return [];
  const words = new Set(source.replace(addition, "").match(/[\w$]+/g));
  const added = [...source.matchAll(addition)].map((match) => match[1] ?? match[2] ?? "");
  return added.filter((name) => !words.has(name) && isTally(Object.getOwnPropertyDescriptor(receiver, name)?.value));
}

/** The source of a function and of the methods and accessors that it reaches. Undefined if other code gets `this`. */
function reachedSource(run: object, receiver: object): string | undefined {
  const reached = new Set([run]);
  const sources = [];
  for (const code of reached) {
    const source = withoutProse(sourceOf(code));
    if (isNative(code) || /\bthis\b(?!\.[\w$])|\b(super|eval)\b/.test(source)) return undefined;
    sources.push(source);
    for (const [, name = ""] of source.matchAll(/\bthis\.([\w$]+)/g)) {
      for (const member of codeOf(receiver, name)) reached.add(member);
    }
  }
  return sources.join("\n");
}

function codeOf(owner: object | null, name: string): object[] {
  if (!owner) return [];
  const found = Object.getOwnPropertyDescriptor(owner, name) as Record<string, unknown> | undefined;
  if (!found) return codeOf(Object.getPrototypeOf(owner) as object | null, name);
  return [found.value, found.get, found.set].filter((member) => typeof member === "function");
}
