// A receiver's counters and logs may change while its call waits, if its method only adds to them.
// Only the source can tell such a counter from an amount. In doubt, a property stays bound.
import { sourceOf } from "./classes.js";
import { instanceOf } from "./instances.js";
import { partsOf, textOf, type Shape } from "./shape.js";
import { notesWithout } from "./values.js";

/** Neither the brace of a template's expression nor a semicolon in a loop's header starts a statement. */
const start = String.raw`(?<=[{;}]\s*)(?<!(?:\$\{|\bfor\s*\([^;)]*;)\s*)`;
const end = String.raw`(?=\s*[;}])`;
const member = String.raw`this\.([\p{ID_Continue}$]+)`;
const step = String.raw`(?:\+\+|--)`;
const parentheses = (depth: number): string => String.raw`\((?:[^()]${depth ? `|${parentheses(depth - 1)}` : ""})*\)`;
const adds = String.raw`${step}${end}|\s*[+-]=|\.(?:push|unshift|add)${parentheses(4)}${end}`;
const addition = new RegExp(`${start}(?:${step}${member}${end}|${member}(?=${adds}))`, "gu");

const prose = /\/\/.*|\/\*[^]*?\*\/|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|(`(?:[^`\\]|\\.)*`)|(\/[^]*)/g;

/** Leaves out comments and strings. Only a parser can tell what follows a slash, so no statement starts there. */
function codeOf(method: object): string {
  const kept = (_: string, template?: string, tail?: string) => template ?? tail?.replace(/[{;}]/g, " ") ?? " ";
  return sourceOf(method).replace(prose, kept);
}

/** The properties that a function, and the methods that it calls, add to and never read. */
export function outputsOf(run: object, receiver: unknown): string[] {
  const [methods, added, read] = [new Set([run]), new Set<string>(), new Set<string>()];
  for (const method of methods) {
    const code = codeOf(method);
    for (const match of code.matchAll(addition)) added.add(match[1] ?? match[2] ?? "");
    const rest = code.replace(addition, "");
    if (/\bthis\b(?!\.[\p{ID_Continue}$])|\b(super|eval)\b|\[native code\]/u.test(rest)) return [];
    for (const word of rest.split(/[^\p{ID_Continue}$]+/u)) read.add(word);
    for (const [, name = ""] of code.matchAll(new RegExp(member, "gu"))) {
      const property = propertyOf(receiver, name);
      if (property && !("value" in property)) return [];
      if (typeof property?.value !== "function") continue;
      if (Object.hasOwn(receiver as object, name)) return []; // it may have captured the receiver
      methods.add(property.value as object);
    }
  }
  return [...added].filter((name) => !read.has(name));
}

function propertyOf(owner: unknown, name: string): PropertyDescriptor | undefined {
  if (!owner) return undefined;
  return Object.getOwnPropertyDescriptor(owner, name) ?? propertyOf(Object.getPrototypeOf(owner), name);
}

const isCounter = ({ value, type }: Shape) => typeof value === "number" || type === "bigint";

/** Makes the outputs of a receiver unnamed. The shape of one that a converter has replaced stays as it is. */
export function withoutOutputs(self: Shape, names: readonly string[], receiver: object, counters: string[]): Shape {
  const state = self.behind ?? self;
  const isOutput = ([name, part]: [string, Shape]) =>
    names.includes(name) && (isCounter(part) || Array.isArray(part.value));
  const outputs = partsOf(state).filter(isOutput);
  if (!outputs.length || self.type?.includes(" described")) return self;
  state.value = new Map(partsOf(state).filter((field) => !isOutput(field)));
  const bare = { ...state, notes: notesWithout(state, outputs.map(([name]) => name)) };
  const beforeOutputs = self.behind ? { ...self, behind: bare } : bare;
  const hashed = outputs.filter(([name]) => !counters.includes(name)).map(([, part]) => part);
  state.unnamed ??= { instance: instanceOf(receiver), state: textOf(hashed) };
  return { ...self, partial: self.type ?? "receiver", beforeOutputs };
}
