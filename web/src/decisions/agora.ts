import { html, nothing } from "lit";
import { bar, legend } from "../ui/charts.js";
import { count, duration, names, number, words } from "../ui/format.js";
import { badge, card, type Tone } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { named } from "../ui/named.js";
import { text } from "../ui/text.js";
import { awaitingApprovals, doneBy, type Standing } from "./status.js";
import type { AgoraView } from "./wire.js";

const choices: Record<string, [label: string, tone: Tone]> = { yes: ["Approved", "good"], no: ["Rejected", "bad"], abstain: ["Abstained", "neutral"] };

/** A principal may be called "constructor". */
const own = <T>(byPrincipal: Record<string, T> | undefined, id: string) => (byPrincipal && Object.hasOwn(byPrincipal, id) ? byPrincipal[id] : undefined);

const voteOf = (view: AgoraView, voter: string) => own(view.votes, own(view.castBy, voter) ?? voter);

export const whoChose = (view: AgoraView, choice: string) =>
  view.proposal.voters.filter((voter) => voteOf(view, voter)?.choice === choice && !view.uncounted?.includes(voter));

const startLimit = ({ startWithinMs }: AgoraView) =>
  startWithinMs ? ` The approval lapses unless the call starts within ${duration(startWithinMs)} of the decision.` : "";

/** What a voter has chosen in person, while that counts. */
export const ownChoice = (view: AgoraView, voter: string) =>
  view.uncounted?.includes(voter) ? undefined : own(view.votes, voter)?.choice;

function open(view: AgoraView, gated: boolean): Standing {
  const { votesNeeded, tally, proposal } = view;
  const vetoers = proposal.vetoers?.filter((who) => who !== view.proposerId) ?? [];
  const veto = view.panel?.veto ? " One rejection ends it." : vetoers.length > 0 ? " A veto stops it." : "";
  const some = (n: number) => (tally.votersRegistered === 1 ? "its one voter" : `${number(n)} of ${count(tally.votersRegistered, "voter")}`);
  if (view.panel) {
    const yes = view.panel.groups.flatMap((group) => group.approvedBy);
    return { headline: awaitingApprovals(yes.length + view.panel.missing, yes), more: `${gated ? "The call runs" : "It passes"} once the rule of its domain is met.${veto}` };
  }
  // A tool call with a quorum needs as many approvals, and its requester's does not count.
  const needed = proposal.approvals ?? (gated ? votesNeeded : undefined);
  if (needed) {
    const more = `${gated ? "The call runs" : "It passes"} once ${some(needed)} ${needed === 1 ? "approves" : "approve"}.${veto}`;
    return { headline: awaitingApprovals(needed, whoChose(view, "yes").filter((who) => who !== view.proposerId)), more };
  }
  const left = votesNeeded - tally.votesCast;
  const when = view.autoEvaluate ? "It is decided as soon as" : "It can be closed once";
  return {
    headline: left > 0 ? `Waiting for ${count(left, tally.votesCast > 0 ? "more vote" : "vote")}.` : "Enough have voted. Waiting for the vote to be closed.",
    more: `${when} ${some(votesNeeded)} ${votesNeeded === 1 ? "has" : "have"} voted, and passes if approvals outweigh rejections.${veto}`,
  };
}

export function agoraStanding(view: AgoraView, gated: boolean): Standing {
  if (!view.resolution) {
    const { headline, more = "" } = open(view, gated);
    return { headline, more: more + startLimit(view) };
  }
  const { outcome, veto, emergency, withdrawal } = view.resolution;
  const [yes, no] = [whoChose(view, "yes"), whoChose(view, "no")];
  const { approvals } = view.proposal;
  const counted = approvals ? `It needed ${count(approvals, "approval")} and got ${number((view.approval?.approved_by ?? yes).length)}.` : undefined;
  const shortfall = view.panel ? "It did not meet the rule of its domain." : counted;
  if (emergency) {
    const acknowledged = view.acknowledgedBy ? ` ${doneBy("Acknowledged", [view.acknowledgedBy])}` : "";
    return { headline: `Emergency: allowed by ${emergency.agentId} alone.`, more: `“${emergency.reason ?? ""}” ${shortfall ?? ""}${acknowledged}` };
  }
  if (withdrawal) {
    return { headline: withdrawal.agentId ? doneBy("Withdrawn", [withdrawal.agentId]) : "Withdrawn.", more: withdrawal.reason };
  }
  if (veto) return { headline: doneBy(veto.agentId === view.proposerId ? "Withdrawn" : "Vetoed", [veto.agentId]), more: veto.reason };
  if (outcome === "approved") return { headline: doneBy("Approved", view.approval?.approved_by ?? yes), more: no.length > 0 ? doneBy("Opposed", no) : undefined };
  if (outcome === "rejected" && view.panel?.veto && no.length > 0) {
    return { headline: doneBy("Rejected", no), more: "Under the rule of its domain, one rejection ends a request." };
  }
  const abstained = whoChose(view, "abstain");
  if (outcome === "rejected" && no.length === 0 && abstained.length > 0) {
    return { headline: `Not approved: ${names(abstained)} abstained.`, more: shortfall };
  }
  if (outcome === "rejected") return { headline: doneBy("Rejected", no), more: shortfall ?? "Approvals did not outweigh rejections." };
  return { headline: "Time ran out before it was decided.", more: shortfall };
}

export function agoraTally(view: AgoraView) {
  const tally = view.resolution?.tally ?? view.tally;
  const { voters, weights, approvals } = view.proposal;
  const weightOf = (voter: string) => own(weights, voter) ?? 1;
  const whole = voters.reduce((sum, voter) => sum + weightOf(voter), 0);
  const yes = tally.yesWeight - (view.uncounted?.length ?? 0);
  const vetoes = view.resolution ? [view.resolution.veto ?? []].flat() : view.vetoes;
  const vetoRows = vetoes.map((veto) => [html`${named(veto.agentId)}<div class="reason">${text(veto.reason ?? "")}</div>`, badge(veto.agentId === view.proposerId ? "Withdrew it" : "Vetoed", "bad")]);
  const rows = voters.filter((voter) => voteOf(view, voter) ?? !vetoes.some((veto) => veto.agentId === voter)).map((voter) => {
    const [delegate, vote] = [own(view.castBy, voter), voteOf(view, voter)];
    return [
      html`${named(voter)}${weightOf(voter) === 1 ? nothing : html` <span class="muted">counts ${number(weightOf(voter))} times</span>`}
        ${view.uncounted?.includes(voter) ? html`<span class="muted">no longer counts</span>` : nothing}
        <div class="reason">${delegate ? html`Cast by ${named(delegate)}. ` : nothing}${text(vote?.reason ?? "")}</div>`,
      vote ? badge(...(choices[vote.choice] ?? [words(vote.choice), "neutral"])) : html`<span class="muted">${view.resolution ? "Did not answer" : "Has not answered"}</span>`,
    ];
  });
  return card(
    "Votes",
    html`<div>
        ${bar([[yes, "good"], [tally.noWeight, "bad"], [tally.abstainWeight, "neutral"]], whole, approvals)}
        ${legend([["Approved", number(yes), "good"], ["Rejected", number(tally.noWeight), "bad"], ["Abstained", number(tally.abstainWeight), "neutral"]])}
      </div>
      ${table("Voters", ["Voter", ">Answer"], [...vetoRows, ...rows])}`,
  );
}
