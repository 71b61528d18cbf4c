import { ApiError } from "./errors.js";

const refuse = (what: string, fix: string) => new ApiError("malformed", `${what} cannot be signed`, fix);

/** Canonical JSON (RFC 8785), byte for byte as the nodes compute it. Fields that are undefined are left out. */
export function canonical(value: unknown): string {
  if (value === null || typeof value === "boolean") return String(value);
  if (typeof value === "number") return number(value);
  if (typeof value === "string") return string(value);
  if (Array.isArray(value)) return `[${Array.from(value, canonical).join(",")}]`;
  if (typeof value !== "object") throw refuse(`a value of type ${typeof value}`, "use only JSON values");
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  // The < operator compares UTF-16 code units, as the RFC requires.
  fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, field]) => `${string(name)}:${canonical(field)}`).join(",")}}`;
}

function number(value: number): string {
  const text = JSON.stringify(value);
  if (!Number.isFinite(value) || (/^-?\d+$/.test(text) && !Number.isSafeInteger(value))) throw refuse(`the number ${value}`, "write it as a string");
  return text;
}

function string(value: string): string {
  if (!value.isWellFormed()) throw refuse("a string with an unpaired surrogate", "remove the broken character");
  return JSON.stringify(value);
}
