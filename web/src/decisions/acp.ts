import { html, nothing } from "lit";
import { bar, legend } from "../ui/charts.js";
import { count, number, percent, words } from "../ui/format.js";
import { badge, card, facts } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { text } from "../ui/text.js";
import { isWithdrawn, pathOf } from "./decision.js";
import { doneBy, haveApproved, type Standing } from "./status.js";
import type { AcpView } from "./wire.js";

function quorum({ quorum, quorum_policy: policy }: AcpView): string {
  if (policy?.type === "weighted") return `answers that weigh ${number(policy.threshold ?? 0)}`;
  return policy?.type === "unanimous" ? "an answer from everyone asked" : count(quorum, "answer");
}

const whoSaid = (view: AcpView, type: string) => view.responses.filter((r) => r.response_type === type).map((r) => r.participant_id);

/** Whether a person's approval of an escalated call would not run it. The note that says so is replicated, so its wording is fixed. */
export const onlyRejection = (view: AcpView) => view.note?.includes("human_override") === true;

function open(view: AcpView, gated: boolean): Standing {
  const { escalation, responses } = view;
  if (view.status === "escalated") {
    const passedOn = escalation?.reason === "manual" ? `${escalation.by ?? "Somebody"} has passed it to a person${escalation.note ? `: “${escalation.note}”` : ""}. ` : "";
    const why = escalation?.reason === "tie" ? "The answers are tied. " : passedOn;
    if (onlyRejection(view)) return { headline: "This call can no longer be approved.", more: `${why}It needed ${quorum(view)}, which one person cannot replace. Reject it, and the requester can ask again.` };
    return { headline: `Waiting for ${escalation?.responsible ?? "a person"} to approve or reject it.`, more: `${why}${gated ? "The call runs" : "It passes"} if one responsible person approves.` };
  }
  const [left, yes] = [view.quorum - responses.length, whoSaid(view, "endorse")];
  const counted = left > 0 && !["weighted", "unanimous"].includes(view.quorum_policy?.type ?? "");
  const awaited = counted ? count(left, responses.length > 0 ? "more answer" : "answer") : view.requires?.length ? "answers, or for the decisions that it depends on" : "answers";
  const deadline = gated ? " The call runs only if it is approved in time." : view.expires_at ? " At the deadline, the answers so far decide." : "";
  return { headline: `Waiting for ${awaited}.${yes.length > 0 ? ` ${haveApproved(yes)}` : ""}`, more: `After ${quorum(view)}, the side with more weight wins. A person breaks a tie.${deadline}` };
}

export function acpStanding(view: AcpView, gated: boolean): Standing {
  const { outcome = "pending", trigger } = view.resolution ?? {};
  if (outcome === "pending" || outcome === "escalated") return open(view, gated);
  if (outcome !== "approved" && outcome !== "rejected") return { headline: "Time ran out before it was decided." };
  const unmet = view.requires?.some((r) => r.progress === "failed");
  if (outcome === "rejected" && unmet) return { headline: "Rejected, because a decision that it depends on failed." };
  const resolver = trigger === "manual" ? view.decisions.at(-1)?.actor : undefined;
  if (resolver) return { headline: doneBy(isWithdrawn(view) ? "Withdrawn" : words(outcome), [resolver]), more: view.resolution_note };
  const [yes, no] = [whoSaid(view, "endorse"), whoSaid(view, "challenge")];
  if (outcome === "approved") return { headline: doneBy("Approved", view.decisions.at(-1)?.approval?.approved_by ?? yes), more: no.length > 0 ? doneBy("Opposed", no) : undefined };
  return { headline: doneBy("Rejected", no), more: yes.length > 0 ? "The answers against it weighed more." : undefined };
}

/** What an answer's weight is the product of. A line may break only between them. */
const factorsOf = ({ domain_authority, trust_score, confidence }: AcpView["responses"][number]) =>
  `Authority\u00a0${number(domain_authority)} × trust\u00a0${number(trust_score)} × ${percent(confidence)}\u00a0sure`;

/** The answers and the decisions that it depends on, if there are any. */
export function acpTally(view: AcpView) {
  const totals = view.resolution ?? view.tally;
  const [yes, no] = [Number(totals.votes_for), Number(totals.votes_against)];
  const rows = view.responses.map((r) => [
    html`${text(r.participant_id)}<div class="reason">${text(r.reason ?? "")}</div>
      <small class="muted">${factorsOf(r)}</small>`,
    r.response_type === "endorse" ? badge("Approved", "good") : badge("Rejected", "bad"),
    number(r.weight),
  ]);
  const tally = html`<div>${bar([[yes, "good"], [no, "bad"]], yes + no)}${legend([["For", number(yes), "good"], ["Against", number(no), "bad"]])}</div>
    <p class="muted">An answer weighs more if its author has more authority and trust, and is surer.</p>`;
  const required = view.requires?.map((r) => html`<div><a href="#${pathOf(r.protocol, r.id)}">${text(r.id)}</a> ${badge(words(r.progress), r.progress === "failed" ? "bad" : "neutral")}</div>`);
  return [
    rows.length > 0 || yes + no > 0 ? card("Answers", html`${tally}${table("Answers", ["Name", "Answer", ">Weight"], rows)}`) : nothing,
    required?.length ? card("It depends on these decisions", required) : nothing,
  ];
}

export const acpDetails = ({ type, escalation, resolution }: AcpView) =>
  facts([["Entry type", text(type)], ["Escalated by", escalation && text(escalation.by ?? escalation.reason)], ["Policy", escalation?.policy && text(escalation.policy)], ["Trigger", resolution ? text(resolution.trigger) : undefined]]);
