// Gives a policy the types with which a call was asked for, from the call's $types.
import { collect, type Values } from "./collected.js";
import type { ToolCall } from "./decision.js";
import { InputError } from "./errors.js";
import { ruleFor, type Policy } from "./policy.js";
import type { Rule } from "./rule.js";

type Pairs = [string, string][];

const date = (text: string) => new Date(text);
const set = (items: unknown[]) => new Set(items);
const map = (items: Pairs | Values) => new Map(Array.isArray(items) ? items : Object.entries(items));

const makers = new Map<string, (json: never) => unknown>([
  ...Object.entries({ bigint: BigInt, number: Number, undefined: () => undefined, Date: date, Set: set, Map: map }),
  ["RegExp", (text: string) => new RegExp(text.slice(1, text.lastIndexOf("/")), text.split("/").at(-1))],
  ["URL", (text: string) => new URL(text)],
  ["URLSearchParams", (pairs: Pairs) => new URLSearchParams(pairs)],
  ["Headers", (pairs: Pairs) => new Headers(pairs)],
  ...Object.entries({ int: BigInt, datetime: date, set, frozenset: set, dict: map }), // these come from Python
]);

/** The rule for a call in the log. Throws InputError (missing_value) if the policy needs what that does not have. */
export function recordedRule(policy: Policy | undefined, call: ToolCall, supplied: Values, me: string): Rule | null {
  if (typeof policy !== "function") return policy ?? null;
  const [{ tool, arguments: shown }, lacking] = [call, new Set<string>()];
  const thread = shown.$thread as string | undefined;
  const rebuild = (value: unknown, kind: string) => {
    const [name = ""] = kind.split(" ");
    const make = makers.get(name);
    try {
      if (make) return make(value as never);
    } catch {
      // A part of it is missing, or a converter has replaced it.
    }
    lacking.add(name);
    return value;
  };
  let cause: unknown;
  // A policy that fails on the types may be written for JSON.
  for (const form of shown.$types ? [rebuild, undefined] : [undefined]) {
    try {
      return ruleFor(policy, { tool, arguments: collect(shown, supplied, form), thread }, me);
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
      cause ??= error;
    }
  }
  if (!lacking.size) throw cause;
  const message = `the policy has failed, and this process cannot rebuild ${[...lacking].sort().join(", ")} for it`;
  throw Object.assign(new InputError("missing_value", message, "give those arguments to handle.supply"), { cause });
}
