// A call's arguments, as the approvers see them and as a standing approval compares them.
import { canonical, isPlain } from "./canonical.js";
import { InputError } from "./errors.js";
import type { Settings } from "./settings.js";

/** A call with its real values, as the functions for a rule, an id or a context get it. */
export interface Call<A = Record<string, unknown>> {
  readonly tool: string;
  readonly arguments: A;
  readonly receiver?: unknown;
  readonly context?: unknown;
  readonly thread?: string | undefined;
}

/** Returns what approvers see in place of a value, or undefined for a value that it does not know. */
export type Converter = (value: object) => unknown;

export interface Described {
  readonly tool: string;
  /** JSON as the approvers see it, with the $ fields. */
  readonly arguments: Record<string, unknown>;
  /** Empty, or a hash of what a function can observe but nobody needs to read, such as the order of keys. */
  readonly unseen: string;
}

export interface DescribeOptions {
  server: string;
  converter?: Converter | undefined;
  /** Patterns for the names of secret arguments. */
  secrets?: readonly string[] | undefined;
  /** Whether a function runs with these very values. Only then is `unseen` computed. */
  exact?: boolean;
  receiver?: unknown;
  context?: unknown;
  thread?: string | undefined;
}

/** Describes a call. It reads all values before it returns its promise, so a later change has no effect. */
export async function describe(identity: Pick<Settings, "signer">, tool: string, args: unknown, options: DescribeOptions): Promise<Described> {
  const fields = Object.entries(shown(args)).map(([name, value]): [string, unknown] => [reserved.test(name) ? `$${name}` : name, value]);
  const bound = shown({ $self: options.receiver, $context: options.context, $thread: options.thread });
  await identity.signer();
  return { tool, arguments: { ...Object.fromEntries(fields), ...bound }, unseen: "" };
}

const reserved = /^\$+(function|self|closure|context|thread|types|earlier)$/;

/** Whether a field of a described call is the SDK's, and not one of the program's arguments. */
export const isReserved = (field: string): boolean => reserved.test(field) && !field.startsWith("$$");

/** The program's name for a field of a described call. */
export const ownName = (field: string): string => (reserved.test(field) ? field.slice(1) : field);

/** The program's own arguments in a described call, under their own names. */
export function ownArguments(described: Record<string, unknown>): Record<string, unknown> {
  const own = Object.entries(described).filter(([field]) => !isReserved(field));
  return Object.fromEntries(own.map(([field, value]) => [ownName(field), value]));
}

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
