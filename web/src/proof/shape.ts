// Checks that a JSON value is one that Go would write for a type. `go generate` derives shapes.json from the Go types.
// A shape is spelled like its Go type, and "?" follows the name of a field that Go leaves out when it is empty.
import { isPlain } from "../../../sdk/typescript/src/canonical.js";
import table from "./shapes.json" with { type: "json" };

export const { maxBytes, maxVoters } = table;

type Check = (value: unknown) => boolean;

const matching = (form: RegExp): Check => (value) => typeof value === "string" && form.test(value);

const scalars: Record<string, Check> = {
  any: () => true,
  bool: (value) => typeof value === "boolean",
  string: (value) => typeof value === "string",
  int: Number.isSafeInteger,
  int64: Number.isSafeInteger,
  uint64: (value) => Number.isSafeInteger(value) && Number(value) >= 0,
  "[]uint8": matching(/^([a-z\d+/]{4})*([a-z\d+/]{2}==|[a-z\d+/]{3}=)?$/i),
  "machine.Stamp": Number.isSafeInteger,
  "pbft.Digest": matching(/^[\da-f]{64}$/),
};

const structs: Record<string, Record<string, string>> = table.structs;

export const hasShape = (value: unknown, struct: keyof typeof table.structs): boolean => fits(value, struct);

function fits(value: unknown, shape: string): boolean {
  if (scalars[shape]) return scalars[shape](value);
  if (structs[shape]) return isPlain(value) && hasFields(value, structs[shape]);
  const [, container, item] = /^(\[\]|map\[string\])(.+)$/.exec(shape) ?? [];
  if (!item) return false;
  if (value === null) return true;
  const isContainer = container === "[]" ? Array.isArray(value) : isPlain(value);
  return isContainer && Object.values(value as object).every((each) => fits(each, item));
}

function hasFields(value: Record<string, unknown>, fields: Record<string, string>): boolean {
  const unread = new Set(Object.keys(value));
  for (const [field, shape] of Object.entries(fields)) {
    const name = field.replace("?", "");
    const optional = name !== field;
    if (optional && !unread.has(name)) continue;
    if (!unread.has(name) || !fits(value[name], shape)) return false;
    if (optional && shape !== "any" && isEmpty(value[name])) return false;
    unread.delete(name);
  }
  return unread.size === 0;
}

const isEmpty = (value: unknown) => !value || (typeof value === "object" && Object.keys(value).length === 0);
