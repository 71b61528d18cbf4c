// A Deliberatic round in plain words. round-details.ts has the protocol's figures.
import { html, nothing } from "lit";
import { names, shorten, words } from "../ui/format.js";
import { badge, card, type Tone } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { text } from "../ui/text.js";
import { inline } from "../ui/value.js";
import type { Standing } from "./status.js";
import type { Explanation, RoundView, Verdict } from "./wire.js";

export const kindTones = { position: "accent", challenge: "bad", support: "good" } as const;

export const rankingOf = (view: RoundView, explained: Explanation) => view.verdict?.strengths ?? explained.ranking;

export const winnerOf = (view: RoundView, explained: Explanation) => (view.verdict ? view.verdict.winner : explained.ranking[0]?.position);

export const quoted = (answer: unknown, length = 200) => `“${shorten(inline(answer), length)}”`;

const answerOf = (view: RoundView, id: string | undefined) => view.arguments.find((a) => a.id === id)?.answer;

/** Only what the proof covers. verdict.ts has the reasons. */
function ended(verdict: Verdict, gated: boolean): Standing {
  if (!verdict.winner) return { headline: "No answer was chosen.", more: `${words(verdict.reason ?? "")}.` };
  const how = [`Proposed by ${verdict.author}.`, verdict.reviewer && `Chosen by ${verdict.reviewer} in a review.`];
  const headline = gated ? `${verdict.reviewer ?? "The participants"} ${verdict.answer === "allow" ? "approved" : "rejected"} the call.` : `The answer is ${quoted(verdict.answer)}.`;
  return { headline, more: how.filter(Boolean).join(" ") };
}

/** What happens in each phase. */
const phases: Record<string, string> = {
  collecting: "When nobody has anything to add, or time is up, the strongest answer goes forward.",
  fast: "It becomes the answer if more than half of the participants confirm it.",
  prepare: "Before the result is fixed, participants may confirm or reject the leading answer.",
  revote: "There is new evidence, so participants may confirm or reject it again.",
  frozen: "The cluster's nodes are checking the count. If this lasts, the Cluster page shows which are down.",
  certified: "It becomes the answer once enough participants confirm it.",
  review: "A reviewer chooses the answer. If nobody does in time, there is none.",
};

export function roundStanding(view: RoundView, explained: Explanation, gated: boolean): Standing {
  if (view.verdict) return ended(view.verdict, gated);
  const { gap_nano: gap, ranking } = explained;
  let headline = "Nobody has proposed an answer yet.";
  if (ranking[0]) {
    const leader = quoted(answerOf(view, ranking[0].position));
    if (ranking.length === 1 || gap === null) headline = `${leader} is the only answer so far.`;
    else if (explained.head_count?.credit === "lacking") headline = `${leader} leads by head count.`;
    else headline = gap === 0 ? "The leading answers are level." : `${leader} leads ${gap > view.round.tau_nano ? "clearly" : "narrowly"}.`;
  }
  const waiting = view.waiting.length > 0 ? ` Waiting for ${names(view.waiting)}.` : "";
  return { headline: headline + waiting, more: (phases[view.state.phase] ?? "") + (gated ? " The call runs only if the answer is “allow”." : "") };
}

/** Says where the strengths of a merit round depart from a plain vote. */
export function headCountNotes(view: RoundView, explained: Explanation) {
  const count = (view.verdict ?? explained).head_count;
  if (!count) return nothing;
  const [most, strongest] = [quoted(answerOf(view, count.winner), 60), quoted(answerOf(view, count.weighted), 60)];
  const heads = `the head count, which gives ${most}${count.tied ? " by lot" : ""}`;
  const notes = [
    count.credit === "spent" && `${strongest} uses credit to overrule ${heads}. The credit returns if the head count proves wrong.`,
    count.credit === "lacking" && `${strongest} is the strongest, but there is no credit to overrule ${heads}.`,
    count.excluded && `Left out of the head count for false quotations: ${names(count.excluded)}.`,
  ];
  return notes.map((note) => (note ? html`<p>${text(note)}</p>` : nothing));
}

export function roundMeasurements({ round }: RoundView) {
  if (!round.measurements) return nothing;
  const rows = round.measurements.map((m) => [
    html`${text(m.evaluator)}<div class="reason">${text([m.text, m.source].filter(Boolean).join(", from "))}</div>`,
    m.answer === undefined ? "Inconclusive" : text(`Supports ${quoted(m.answer, 60)} with the value ${m.value ?? 1}`),
  ]);
  return card("Measurements", table("Measurements", ["Signed by", "Result"], rows));
}

/** Each participant has one state: the last thing that it did. */
function stateOf(view: RoundView, id: string): [label: string, tone: Tone] {
  const { vote, declined } = view.members.find((m) => m.agent === id) ?? {};
  if (view.waiting.includes(id)) return ["Not finished", "accent"];
  if (vote && (!view.verdict?.winner || vote.winner === view.verdict.winner)) return vote.accept ? ["Confirmed", "good"] : ["Rejected", "bad"];
  if (declined) return ["Declined", "neutral"];
  if (view.verdict?.dissents.some((d) => d.agent === id)) return ["Disagreed", "warn"];
  if (view.state.closed_by === id) return ["Moderated", "neutral"];
  if (view.verdict?.shut_out?.includes(id)) return ["Not heard", "warn"];
  return [vote || view.arguments.some((a) => a.author === id) ? "Took part" : "Gave no answer", "neutral"];
}

/** Participants must know that their rejection hands the decision to one party. */
function reviewNote({ round, verdict }: RoundView) {
  if (verdict || round.on_rejected !== "human") return nothing;
  const who = [...(round.reviewers ?? []), "an operator"].join(" or ");
  return html`<p class="muted">If they do not accept the leading answer, ${text(who)} decides alone.</p>`;
}

export function roundParticipants(view: RoundView) {
  const rows = view.round.participants.map(({ id }) => {
    const position = view.arguments.find((a) => a.author === id && a.kind === "position" && !a.withdrawn_ms);
    const note = position ? `Proposed ${quoted(position.answer, 60)}` : view.members.find((m) => m.agent === id)?.declined;
    return [html`${text(id)}<div class="reason">${text(note ?? "")}</div>`, badge(...stateOf(view, id))];
  });
  return card("Participants", [table("Participants", ["Name", ">State"], rows), reviewNote(view)]);
}
