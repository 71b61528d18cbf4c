// The forms of a review (ACP).
import { html, nothing } from "lit";
import { onlyRejection } from "../decisions/acp.js";
import type { Decision } from "../decisions/decision.js";
import type { Move } from "../decisions/moves.js";
import { approve, ends, hint, offer, oneVote, reject, type Form, type Forms, type Read } from "./form.js";

interface Shown {
  decision: Decision & { kind: "acp" };
}

function respondForm(moves: Move[], { decision }: Shown): Form {
  const respond = (response_type: string) => (read: Read) =>
    ({ proposal_id: decision.id, response_type, confidence: Number(read("confidence")) / 100, reason: read("reason") });
  return {
    reason: true,
    fields: html`<label class="inline">How sure you are, in percent
        <input type="number" name="confidence" min="0" max="100" .defaultValue=${"100"} required /></label>
      ${ends(moves, "challenge") ? nothing : oneVote}`,
    choices: [
      ...offer(moves, { ...approve, body: respond("endorse") }, "endorse"),
      ...offer(moves, { ...reject, body: respond("challenge") }, "challenge"),
    ],
  };
}

function resolveForm(moves: Move[], { decision: { id, view } }: Shown): Form {
  const resolve = (outcome: string) => (read: Read) => ({ proposal_id: id, outcome, note: read("reason") });
  return {
    opener: view.status === "escalated" ? undefined : "Decide without waiting",
    reason: true,
    choices: [
      ...offer(moves, { ...approve, misleads: onlyRejection(view), body: resolve("approved") }, "approved"),
      ...offer(moves, { ...reject, body: resolve("rejected") }, "rejected"),
    ],
  };
}

function escalateForm(moves: Move[], { decision: { id, call } }: Shown): Form {
  const risk = call ? " If the call needs several approvals, it may then be impossible to approve." : "";
  return {
    opener: "Let one person decide",
    reason: true,
    fields: hint(`A responsible person then decides, instead of the reviewers.${risk}`),
    choices: offer(moves, { label: "Pass it on", style: "primary", body: (read) => ({ proposal_id: id, note: read("reason") }) }),
  };
}

export const reviewForms: Forms<Shown> = {
  "acp.respond": respondForm,
  "acp.resolve": resolveForm,
  "acp.escalate": escalateForm,
};
