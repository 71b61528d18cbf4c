import { sha256, toHex, utf8 } from "./bytes.js";
import { InputError } from "./errors.js";

const maxDepth = 64;

const refuse = (what: string, fix: string) => new InputError("malformed", `${what} cannot be signed`, fix);

/** Canonical JSON (RFC 8785), byte for byte as the nodes compute it. Fields that are undefined are left out. */
export const canonical = (value: unknown): string => text(value, 0);

/** The SHA-256 of a value's canonical JSON, in hex. */
export const hashOf = async (value: unknown, prefix = ""): Promise<string> => toHex(await sha256(utf8(prefix + canonical(value))));

/** An object literal of any realm. The fields of a Map, a Date or another class's instance do not show its content. */
export function isPlain(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value);
}

function text(value: unknown, depth: number): string {
  if (value === null || typeof value === "boolean") return String(value);
  if (typeof value === "number") return number(value);
  if (typeof value === "string") return string(value);
  if (depth === maxDepth) throw refuse(`a value that is nested more than ${maxDepth} levels deep`, "flatten it");
  if (Array.isArray(value)) return `[${Array.from(value, (item) => text(item, depth + 1)).join(",")}]`;
  if (!isPlain(value)) throw refuse(`a value of type ${value?.constructor?.name ?? typeof value}`, "use only JSON values");
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  // The < operator compares UTF-16 code units, as the RFC requires.
  fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, field]) => `${string(name)}:${text(field, depth + 1)}`).join(",")}}`;
}

function number(value: number): string {
  const written = JSON.stringify(value);
  if (!Number.isFinite(value) || (/^-?\d+$/.test(written) && !Number.isSafeInteger(value))) throw refuse(`the number ${value}`, "write it as a string");
  return written;
}

function string(value: string): string {
  if (!value.isWellFormed()) throw refuse("a string with an unpaired surrogate", "remove the broken character");
  return JSON.stringify(value);
}
