// Which rule a call of a guarded function or tool has.
import type { Call } from "./arguments.js";
import { isPlain } from "./canonical.js";
import { InputError } from "./errors.js";
import { termsOf, type Rule } from "./rule.js";

/** A rule, or a function that returns the rule for a call. With null, the call needs no approval. */
export type Policy<A = Record<string, unknown>> = Rule | ((call: Call<A>) => Rule | null);

/** Throws InputError unless `rule` is one that a call could meet. */
export function checked(rule: unknown, requester: string): Rule {
  if (!isPlain(rule)) {
    const what = rule instanceof Promise ? "a promise" : rule === undefined ? "undefined" : `a ${typeof rule}`;
    const fix =
      'give a rule such as { approvers: ["ada"] }; its function is synchronous, and returns null for no approval';
    throw new InputError("bad_rule", `${what} is not a rule`, fix);
  }
  termsOf(rule, requester);
  return rule;
}

/** Only null waives the approval, so that a function which forgets to return lets nothing through. */
export function ruleFor<A>(policy: Policy<A>, call: Call<A>, requester: string): Rule | null {
  const rule = typeof policy === "function" ? policy(call) : policy;
  return rule === null && typeof policy === "function" ? null : checked(rule, requester);
}
