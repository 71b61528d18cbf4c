// A call's arguments, as the approvers see them and as a standing approval compares them.
import { canonical, isPlain } from "./canonical.js";
import { InputError } from "./errors.js";

/** Copies arguments, so that the function gets what was approved. `convert` may replace each Date. */
export function copy<T>(value: T, convert = (date: Date): unknown => new Date(date), depth = 0): T {
  if (value instanceof Date) return convert(value) as T;
  if (depth > 64) return value; // canonical refuses it
  if (Array.isArray(value)) return value.map((item: unknown) => copy(item, convert, depth + 1)) as T;
  return isPlain(value) ? (Object.fromEntries(Object.entries(value).map(([name, item]) => [name, copy(item, convert, depth + 1)])) as T) : value;
}

/** A copy in JSON, which the caller cannot change while it waits. */
export function shown(args: unknown): Record<string, unknown> {
  if (!isPlain(args)) throw new InputError("malformed", "the arguments are not one plain object", "give them by name, such as { cents: 7 }");
  return Object.fromEntries(Object.entries(copy(args, (date) => date.toJSON())).flatMap(([name, value]) => {
    try {
      return Object.entries(JSON.parse(canonical({ [name]: value })) as object);
    } catch (error) {
      throw error instanceof InputError ? new InputError(error.code, `argument ${JSON.stringify(name)}: ${error.message}`, error.fix) : error;
    }
  }));
}

export interface Scope {
  words?: string[];
  prefix?: boolean;
  named?: boolean;
  paths?: string[];
}

/** The calls that are like this one: the same tool, with the same absolute paths or paths below them. Undefined: there is no offer. */
export function scopeOf(args: Record<string, unknown>): Scope | undefined {
  const [words, paths] = [[] as string[], new Set<string>()];
  for (const name of Object.keys(args).sort()) {
    const items = [args[name]].flat();
    const found = items.filter((item): item is string => typeof item === "string" && /^([A-Za-z]:)?[/\\]/.test(item));
    if (!found.length) continue;
    if (found.length < items.length) return undefined;
    words.push(name);
    for (const path of found) paths.add(path);
  }
  if (paths.size > 16 || [...paths].some((path) => /[\\\n*]|\/\.{0,2}(\/|$)/.test(path))) return undefined;
  return { named: true, ...(words.length > 0 && { words, paths: [...paths].sort() }) };
}
