// The forms of a vote (Agora).
import { html, nothing } from "lit";
import { ownChoice } from "../decisions/agora.js";
import type { Decision } from "../decisions/decision.js";
import type { Move } from "../decisions/moves.js";
import { current } from "../identity/index.js";
import { named } from "../ui/named.js";
import { approve, ends, hint, offer, oneVote, radios, reject, type Form, type Forms, type Read } from "./form.js";

interface Shown {
  decision: Decision & { kind: "agora" };
  allowed: Move[];
}

const me = () => current()?.id ?? "";

/** Whether an abstention would be a rejection under another name. Where a majority decides, it leaves that to others. */
function abstainingRejects(moves: Move[], { view: { proposal, panel, tally }, call }: Shown["decision"]): boolean {
  const needsApprovals = Boolean(proposal.approvals ?? panel ?? call);
  const noSides = tally.yesWeight + tally.noWeight === 0;
  return proposal.voters.length === 1 || (ends(moves, "abstain") && (needsApprovals || noSides));
}

function voteForm(all: Move[], { decision: d }: Shown): Form {
  const cast = ownChoice(d.view, me());
  const moves = all.filter(({ choice }) => choice !== cast && choice !== "emergency");
  const vote = (choice: string) => (read: Read) => ({ roundId: d.id, choice, reason: read("reason") });
  const touched = moves.filter((move) => move.passkeys);
  const touch = hint(`${touched.some(({ choice }) => choice !== "yes") ? "Every answer" : "Approving"} asks for your passkey.`);
  const others = d.view.proposal.voters.length > 1 && !d.view.panel?.veto;
  const outlives = others && moves.some((move) => move.choice === "no" && !move.ends);
  return {
    opener: cast && "Change my vote",
    reason: true,
    fields: [touched.length > 0 ? touch : nothing, outlives ? oneVote : nothing],
    choices: [
      ...offer(moves, { ...approve, body: vote("yes") }, "yes"),
      ...offer(moves, { ...reject, body: vote("no") }, "no"),
      ...offer(moves, { label: "Abstain", misleads: abstainingRejects(moves, d), body: vote("abstain") }, "abstain"),
    ],
  };
}

const emergencyForm = (moves: Move[], { decision }: Shown): Form => ({
  reason: true,
  fields: html`<label class="choice"><input type="checkbox" name="emergency" />
    <span>This is an emergency: I allow it alone, and every member is told.</span></label>`,
  choices: offer(moves, {
    label: "Allow as an emergency", style: "danger",
    needs: { emergency: "Confirm that this is an emergency.", reason: "An emergency needs a reason." },
    body: (read) => ({ roundId: decision.id, choice: "yes", emergency: true, reason: read("reason") }),
  }, "emergency"),
});

/** The same action is a proposer's withdrawal, a veto, and the call-off by the owner of the agent that asks. */
function vetoForm(moves: Move[], { decision: d, allowed }: Shown): Form | [] {
  const body = (read: Read) => ({ roundId: d.id, reason: read("reason") });
  const form = (label: string, reason: string, key?: string) =>
    ({ reason: true, choices: offer(moves, { label, style: "danger", key, needs: { reason }, body }) });
  if (d.by === me()) return form("Withdraw", "Say why you withdraw it.");
  if (d.view.proposal.vetoers?.includes(me())) return form("Veto", "A veto needs a reason.", "v");
  const rejectDoesIt = ends(allowed, "no") && !ownChoice(d.view, me());
  return rejectDoesIt ? [] : form("Call off", "Give your agent a reason.");
}

function delegateForm(moves: Move[], { decision: d }: Shown): Form {
  const others = d.view.proposal.voters.filter((id) => id !== me());
  return {
    opener: "Let somebody vote for me",
    fields: radios("to", "Whose vote counts for you, unless you vote yourself?", others.map((id) => [id, named(id)])),
    choices: offer(moves, {
      label: "Hand over my vote", style: "primary", needs: { to: "Choose a voter." },
      body: (read) => ({ roundId: d.id, to: read("to") }),
    }),
  };
}

const press = (label: string) => (moves: Move[], { decision }: Shown): Form =>
  ({ choices: offer(moves, { label, body: () => ({ roundId: decision.id }) }) });

export const voteForms: Forms<Shown> = {
  "agora.vote": (moves, shown) => [voteForm(moves, shown), emergencyForm(moves, shown)].filter((f) => f.choices.length > 0),
  "agora.evaluate": press("Close the vote"),
  "agora.veto": vetoForm,
  "agora.delegate": delegateForm,
  "agora.revoke": press("Take back my vote"),
  "agora.acknowledge": press("Acknowledge"),
};
