import { html, nothing } from "lit";
import { bar, legend } from "../ui/charts.js";
import { count, number, words } from "../ui/format.js";
import { badge, card, notice, type Tone } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { text } from "../ui/text.js";
import type { AgoraView } from "./wire.js";

const choices: Record<string, Tone> = { yes: "good", no: "bad" };

/** What follows from the votes. */
export function agoraRule(view: AgoraView, gated: boolean): string {
  const { votesNeeded: needed, tally, proposal } = view;
  const veto = proposal.vetoers?.length ? " A veto stops it." : "";
  if (gated) return `The call runs once ${number(needed)} of ${count(tally.votersRegistered, "voter")} ${needed === 1 ? "approves" : "approve"}.${veto} Otherwise it is not executed.`;
  const when = view.autoEvaluate ? "It is decided as soon as" : "It can be closed once";
  return `${when} ${number(needed)} of ${count(tally.votersRegistered, "voter")} ${needed === 1 ? "has" : "have"} voted, and is approved if yes outweighs no.${veto}`;
}

export function agoraTally(view: AgoraView) {
  const tally = view.resolution?.tally ?? view.tally;
  const weightOf = (voter: string) => own(view.proposal.weights, voter) ?? 1;
  const whole = view.proposal.voters.reduce((sum, voter) => sum + weightOf(voter), 0);
  const vetoes = view.resolution ? [view.resolution.veto ?? []].flat() : view.vetoes;
  const rows = view.proposal.voters.map((voter) => {
    const delegate = own(view.castBy, voter);
    const vote = own(view.votes, delegate ?? voter);
    return [
      html`${text(voter)}${weightOf(voter) === 1 ? nothing : html` <span class="muted">× ${number(weightOf(voter))}</span>`}
        <div class="reason">${delegate ? html`Cast by ${text(delegate)}. ` : nothing}${text(vote?.reason ?? "")}</div>`,
      vote ? badge(words(vote.choice), choices[vote.choice]) : html`<span class="muted">No vote</span>`,
    ];
  });
  return card(
    "Votes",
    html`${vetoes.map((veto) => notice("warn", html`Vetoed by ${text(veto.agentId)}`, text(veto.reason ?? "")))}
      <div>
        ${bar([[tally.yesWeight, "good"], [tally.noWeight, "bad"], [tally.abstainWeight, "neutral"]], whole)}
        ${legend([["Yes", number(tally.yesWeight), "good"], ["No", number(tally.noWeight), "bad"], ["Abstain", number(tally.abstainWeight), "neutral"]])}
      </div>
      ${table("Voters", ["Voter", ">Vote"], rows)}`,
    html`<span class="muted">${number(tally.votesCast)} cast, quorum ${number(view.votesNeeded)}</span>`,
  );
}

/** A principal may be called "constructor". */
const own = <T>(byPrincipal: Record<string, T> | undefined, id: string) => (byPrincipal && Object.hasOwn(byPrincipal, id) ? byPrincipal[id] : undefined);
