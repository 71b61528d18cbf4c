// Runs a function once its call is approved.
import { report, type Decision } from "./approval.js";
import { DeliberdError } from "./errors.js";
import type { Session } from "./session.js";

/** A guarded function has not run, because its call was rejected, was vetoed or has timed out. */
export class NotApprovedError extends DeliberdError {
  override name = "NotApprovedError";

  constructor(readonly decision: Decision) {
    const objections = decision.objections.map(({ by, kind, reason }) => `; ${by}: ${kind}${reason && `, ${JSON.stringify(reason)}`}`).join("");
    let fix = objections ? "do not repeat this call or work around it; meet the objections" : "call again when the approvers can answer";
    if (decision.outcome === "emergency") fix = "have it approved under its rule, or accept emergencies with emergency: true";
    super("not_approved", `the call of ${decision.call.tool} was not approved: ${decision.outcome}${objections}`, fix);
  }
}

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
