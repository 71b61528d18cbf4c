// The scope of an SDK's call, which says what may vary. Scope.describeVarying in internal/rules/toolcall agrees with it.
import type { Scope } from "./standing.js";

export interface Varying {
  /** NAME=VALUE of each field that must not vary. */
  same: string[];
  /** The names of the arguments that may vary, or "*". */
  any: string[];
  /** The names of the arguments that must stay within the paths. */
  below: string[];
}

/** Returns undefined for any other scope. */
export function readVarying(tool: string, { words = [], named, prefix }: Scope): Varying | undefined {
  const ofAnAgent = tool === "shell" || tool === "fetch"; // a model chooses their words
  if (ofAnAgent || named || prefix || (words[0] !== "(same)" && words[0] !== "(any)")) return undefined;
  const varying: Varying = { same: [], any: [], below: [] };
  const groups = new Map([["(same)", varying.same], ["(any)", varying.any], ["(below)", varying.below]]);
  let group = varying.same;
  for (const word of words) {
    const next = groups.get(word);
    if (next) group = next;
    else group.push(word);
  }
  return varying;
}
