import { html, nothing } from "lit";
import { bar, legend } from "../ui/charts.js";
import { count, number, percent, words } from "../ui/format.js";
import { badge, card, facts } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { text } from "../ui/text.js";
import { pathOf } from "./decision.js";
import type { AcpView } from "./wire.js";

function quorum({ quorum, quorum_policy: policy }: AcpView): string {
  if (policy?.type === "weighted") return `responses that weigh ${number(policy.threshold ?? 0)}`;
  return policy?.type === "unanimous" ? "a response from everyone eligible" : count(quorum, "response");
}

/** What follows from the responses. */
export function acpRule(view: AcpView, gated: boolean): string {
  if (view.status === "escalated") return gated ? "The call runs if one responsible person approves. Otherwise it is not executed." : "One responsible person approves or rejects it.";
  const rule = `After ${quorum(view)}, the side with more weight wins. A tie goes to a person.`;
  if (gated) return `${rule} The call runs only if it is approved in time.`;
  return view.expires_at ? `${rule} At the deadline, the responses so far decide.` : rule;
}

const escalations: Record<string, string> = { tie: "The responses are tied", policy: "A policy requires a person", manual: "By hand" };

export function acpTally(view: AcpView) {
  const totals = view.resolution ?? view.tally;
  const [yes, no] = [Number(totals.votes_for), Number(totals.votes_against)];
  const { escalation, requires, responses } = view;
  const resolver = view.status === "resolved" ? view.decisions.at(-1)?.actor : undefined;
  const said = (...parts: (string | undefined)[]) => text(parts.filter(Boolean).join(": "));
  const rows = responses.map((r) => [
    html`${text(r.participant_id)}<div class="reason">${percent(r.confidence)} confident${r.reason ? html`: ${text(r.reason)}` : nothing}</div>`,
    badge(words(r.response_type), r.response_type === "endorse" ? "good" : "bad"),
    number(r.weight),
  ]);
  return card(
    escalation && rows.length === 0 ? "Escalation" : "Responses",
    html`${escalation || resolver || requires
      ? facts([
          ["Escalated", escalation && said(escalation.by ? `By ${escalation.by}` : escalations[escalation.reason], escalation.note)],
          ["Policy", escalation?.policy && text(escalation.policy)],
          ["Responsible", escalation?.responsible && text(escalation.responsible)],
          ["Resolved by", resolver && said(resolver, view.resolution_note)],
          ["Requires", requires?.map((r) => html`<div><a href="#${pathOf(r.protocol, r.id)}">${text(r.id)}</a> ${badge(words(r.progress), r.progress === "failed" ? "bad" : "neutral")}</div>`)],
        ])
      : nothing}
    ${rows.length > 0 || yes + no > 0
      ? html`<div>${bar([[yes, "good"], [no, "bad"]], yes + no)}${legend([["For", number(yes), "good"], ["Against", number(no), "bad"]])}</div>
          ${table("Responses", ["Participant", "Response", ">Weight"], rows)}`
      : escalation ? nothing : html`<p class="muted">Nobody has responded.</p>`}`,
    escalation ? nothing : html`<span class="muted">Quorum: ${quorum(view)}</span>`,
  );
}
