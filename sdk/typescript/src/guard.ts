// Runs a function once its call is approved.
import { report, type Decision } from "./approval.js";
import { isPlain } from "./canonical.js";
import { DeliberdError } from "./errors.js";
import type { Session } from "./session.js";

/** A guarded function has not run, because its call was rejected, was vetoed or has timed out. */
export class NotApprovedError extends DeliberdError {
  override name = "NotApprovedError";

  constructor(readonly decision: Decision) {
    const objections = decision.objections.map(({ by, kind, reason }) => `; ${by}: ${kind}${reason && `, ${JSON.stringify(reason)}`}`).join("");
    const fix = objections ? "do not repeat this call or work around it; meet the objections" : "call again when the approvers can answer";
    super("not_approved", `the call of ${decision.call.tool} was not approved: ${decision.outcome}${objections}`, fix);
  }
}

/** Copies arguments, so that the function gets what was approved. `convert` may replace each Date. */
export function copy<T>(value: T, convert = (date: Date): unknown => new Date(date), depth = 0): T {
  if (value instanceof Date) return convert(value) as T;
  if (depth > 64) return value; // canonical refuses it
  if (Array.isArray(value)) return value.map((item: unknown) => copy(item, convert, depth + 1)) as T;
  return isPlain(value) ? (Object.fromEntries(Object.entries(value).map(([name, item]) => [name, copy(item, convert, depth + 1)])) as T) : value;
}

/** Arguments as the approvers see them. */
export const shown = (args: object): object => copy(args, (date) => date.toJSON());

export async function runApproved<R>(session: Session, decision: Decision, run: () => R): Promise<Awaited<R>> {
  if (!decision.approved) throw new NotApprovedError(decision);
  let result: Awaited<R>;
  try {
    result = await run();
  } catch (error) {
    await report(session, decision, "failed");
    throw error;
  }
  await report(session, decision, "ran");
  return result;
}
