// The SDK trusts that what a quorum has signed is well formed, and the Go verifier checks it. These are Go's checks of
// that content. Like those of exact.ts, they may fail or throw for content that Go then accepts.
import { recordOfApproval } from "../../../sdk/typescript/src/approvers.js";
import { fromStrictBase64, utf8 } from "../../../sdk/typescript/src/bytes.js";
import { isPublicKey, keyClass } from "../../../sdk/typescript/src/ed25519.js";
import type { Action } from "../../../sdk/typescript/src/keys.js";
import type { Proof, Verified } from "../../../sdk/typescript/src/proof.js";
import type { MembershipReadyResult } from "../api/generated.js";
import { parseExact } from "./exact.js";
import { hasShape, maxVoters } from "./shape.js";

/** Whether every link names voters that can form a committee, as in pbft.NewCommittee. */
export const namesCommittees = (links: Proof["links"]) => (links ?? []).every(({ text }) => isCommittee(text?.data));

function isCommittee(change: unknown): boolean {
  if (!hasShape(change, "membership.VotersChanged")) return false;
  const { voters } = change as MembershipReadyResult;
  if (!voters?.length || voters.length > maxVoters) return false;
  const keys = voters.map(({ attest_key }) => fromStrictBase64(attest_key));
  return (
    voters.every(({ pbft_key }) => fromStrictBase64(pbft_key).length === 32) &&
    keys.every((key) => key.length === 32 && isPublicKey(key)) &&
    areDistinct(keys.map(keyClass)) &&
    areDistinct(voters.map(({ node }) => node))
  );
}

const areDistinct = (values: unknown[]) => new Set(values).size === values.length;

/** Whether Go reads the same response or approval from a verified leaf. */
export function isWellFormed(verified: Verified): boolean {
  const { event, proof } = verified;
  if (proof.answer) return hasShape(event?.data, "fsm.EntryData") && hasShape(parseExact(proof.answer.text), "fsm.Kept");
  // Go ignores the case of this name, so it would check an approval that the SDK does not see.
  if (Object.keys(event?.data ?? {}).some((name) => name !== "approval" && name.toLowerCase() === "approval")) return false;
  const approval = recordOfApproval(verified);
  if (!approval) return true;
  if (!hasShape(approval, "machine.Approval")) return false;
  return [...(approval.approvers ?? []), approval.emergency].every((each) => !each?.passkey || isAction(each.answer));
}

/** As in sign.Decode. The SDK compares the other fields with the decision. */
function isAction(answer: unknown): boolean {
  if (!hasShape(answer, "sign.Action")) return false;
  const { id, actor } = answer as Action;
  return /^[0-7][\dA-HJKMNP-TV-Z]{25}$/.test(id) && actor !== "" && utf8(actor).length <= 128;
}
