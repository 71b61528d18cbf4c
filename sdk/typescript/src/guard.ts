// Runs a function once its call is approved.
import { report, type Decision } from "./approval.js";
import { approving, notApproved } from "./decision.js";
import type { Session } from "./session.js";

export async function runApproved<R>(session: Session, decision: Decision, run: () => R): Promise<Awaited<R>> {
  if (!decision.approved) throw notApproved(decision);
  let result: Awaited<R>;
  try {
    result = await approving(decision, run);
  } catch (error) {
    await report(session, decision, "failed");
    throw error;
  }
  await report(session, decision, "ran");
  return result;
}
