// The warning on a request that is asked again. Call.History in internal/rules/toolcall agrees with it.
import { isObject } from "./value.js";

/** Reads the argument $earlier. It returns undefined for a call that is asked for the first time. */
export function historyOf(args: Record<string, unknown> = {}): string | undefined {
  const earlier = Array.isArray(args.$earlier) ? args.$earlier.filter(isObject) : [];
  const last = earlier.at(-1);
  if (!last) return undefined;
  const ended = (result: string) => earlier.some((decision) => decision.result === result);
  if (ended("ran")) return "Asked again, and has already run";
  if (ended("unknown") || earlier.some((decision) => decision.restored === true)) return "Asked again, and may already have run";
  if (ended("failed")) return "Asked again after a failure, which may have taken effect";
  return `Asked again, last ${typeof last.status === "string" ? last.status.slice(0, 20) : "undecided"}`;
}
