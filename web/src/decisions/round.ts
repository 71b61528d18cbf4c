import { html, nothing } from "lit";
import type { Quorum } from "../proof/verifier.js";
import { bar } from "../ui/charts.js";
import { count, dateTime, nodeName, number, percent, shorten, words } from "../ui/format.js";
import { graph, type GraphEdge, type GraphNode } from "../ui/graph.js";
import { icon } from "../ui/icons.js";
import { badge, card, facts, type Tone } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { plain, text } from "../ui/text.js";
import { inline, jsonValue } from "../ui/value.js";
import { statusName } from "./decision.js";
import type { Argument, Explanation, Flip, RoundView } from "./wire.js";

const nano = (value: number) => number(value / 1e9);
const maxDrawn = 60;
const kindTones = { position: "accent", challenge: "bad", support: "good" } as const;

const reasons: Record<string, string> = {
  gap_above_tau: "The lead is above τ, so a majority of the participants can confirm the winner.",
  gap_within_tau: "The lead is not above τ, so the cluster's voters certify the result.",
  gap_within_error: "The lead is too close to τ to tell, so the cluster's voters certify the result.",
  unstable_component: "A cycle of arguments has no stable strengths, so the cluster's voters certify the result.",
  single_survivor: "There is one position, which a majority of the participants can confirm.",
  no_survivor: "There is no position.",
  supermajority_rule: "This round needs a supermajority, so the cluster's voters certify the result.",
  constitution: "The constitution requires the cluster's voters to certify this result.",
  silence: "No majority confirmed in time, so the cluster's voters certify the result.",
  no_majority: "The participants reached no majority, so the cluster's voters certify the result.",
};

/** What follows from the current phase. */
export function roundRule({ state, round }: RoundView): string {
  const rules: Record<string, string> = {
    collecting: "Participants state positions and argue. When all are done or time is up, the strongest position is put to confirmation.",
    fast: `If more than half confirm, the winner is the verdict. If they reject it, ${round.on_rejected === "human" ? "a person reviews it" : "there is no verdict"}. Otherwise the voters certify it.`,
    prepare: "The result is contested. Participants may add evidence before it is frozen and certified.",
    revote: "New evidence has come in, so earlier confirmations may be given again.",
    frozen: "The outcome is fixed, and the cluster's voters are certifying it.",
    certified: "The result is certified, and becomes the verdict once enough participants confirm it.",
    review: "A reviewer chooses the verdict. If nobody does in time, there is none.",
  };
  return rules[state.phase] ?? "";
}

/** The parts of a round's page. Arguments are labelled P1, C1 and S1 in the order of their ids, so labels stay put while strengths change. */
export class RoundParts {
  private byId = new Map<string, Argument & { label: string }>();
  private graded;

  constructor(
    private view: RoundView,
    private explained: Explanation,
  ) {
    const seen = { position: 0, challenge: 0, support: 0 };
    for (const a of view.arguments) this.byId.set(a.id, { ...a, label: a.kind.charAt(0).toUpperCase() + ++seen[a.kind] });
    this.graded = new Map(explained.arguments.map((a) => [a.id, a]));
  }

  private label = (id: string | undefined) => this.byId.get(id ?? "")?.label ?? "?";
  private answer = (id: string) => html`<strong>${this.label(id)}</strong> ${text(shorten(inline(this.byId.get(id)?.answer), 120))}`;
  private ranking = () => this.view.verdict?.strengths ?? this.explained.ranking;
  private winner = () => (this.view.verdict ? this.view.verdict.winner : this.ranking()[0]?.position);

  phases() {
    const { phases } = this.view.state;
    return html`<ol class="phases" aria-label="Phases">
      ${phases.map(({ phase, at_ms }, i) => {
        const current = i === phases.length - 1 && !this.view.verdict;
        return html`<li class=${current ? "accent" : "neutral"} title=${dateTime(at_ms)}>${icon(current ? "clock" : "check")}${statusName(phase)}</li>`;
      })}
      ${this.view.verdict ? nothing : html`<li class="ahead">Verdict</li>`}
    </ol>`;
  }

  verdict() {
    const { verdict } = this.view;
    if (!verdict) return nothing;
    const votes = verdict.confirmations;
    return card(verdict.winner ? "Verdict" : "No verdict", facts([
      ["Answer", verdict.winner && jsonValue(verdict.answer)],
      ["Stated by", verdict.author && text(verdict.author)],
      ["Reason", verdict.reason && words(verdict.reason)],
      ["Confirmations", votes && `${votes.accepts} for and ${votes.rejects} against, of ${count(votes.participants, "participant")}`],
      ["Reviewer", verdict.reviewer && text(verdict.reviewer)],
      ["Dissent", verdict.dissents.length > 0 ? text(verdict.dissents.map((d) => d.agent).join(", ")) : undefined],
    ]));
  }

  standing() {
    const ranking = this.ranking();
    if (ranking.length === 0) return card("Positions", html`<p class="muted">Nobody has stated a position.</p>`);
    const { gap_nano: gap, why, path } = this.view.verdict ?? this.explained;
    const { forecast } = this.explained;
    const tau = this.view.round.tau_nano;
    const top = Math.max(1e9, ranking[0]?.sigma_nano ?? 0);
    return card(
      "Positions",
      html`<div class="meters">
          ${ranking.map((s) => html`<div>${this.answer(s.position)} <span class="muted">by ${text(s.author)}</span></div>
            ${bar([[s.sigma_nano, s.position === this.winner() ? "accent" : "neutral"]], top)}<span>σ ${nano(s.sigma_nano)}</span>`)}
          ${gap === null ? nothing : html`<div><strong>Gap</strong> <span class="muted">against τ = ${nano(tau)}</span></div>
            ${bar([[gap, gap > tau ? "good" : "warn"]], Math.max(2 * tau, 1.1 * gap), tau)}<span>${nano(gap)} ${gap > tau ? ">" : "≤"} τ</span>`}
        </div>
        <p class="muted">${reasons[why ?? ""]} ${forecast ? `By track record, the winner is right with a probability of ${percent(forecast.probability)}.` : nothing}</p>`,
      path && path !== "none" ? badge(`${words(path)} path${this.view.state.phase === "collecting" ? ", so far" : ""}`, path === "fast" ? "good" : "warn") : nothing,
    );
  }

  flips() {
    const { flip, path_flip: pathFlip, ranking } = this.explained;
    if (ranking.length < 2) return nothing;
    const change = (f: Flip) => html`If the weight of <strong>${this.label(f.argument)}</strong> ${f.to_weight_nano > f.from_weight_nano ? "rose" : "fell"}
      from ${nano(f.from_weight_nano)} past ${nano(f.to_weight_nano)}`;
    return card("What would change the result", html`
      <p>${flip ? html`${change(flip)}, ${this.answer(flip.then)} would win.` : "No change to the weight of one argument was found that makes another position win."}</p>
      ${pathFlip ? html`<p>${change(pathFlip)}, the round would take the ${pathFlip.then} path.</p>` : nothing}`);
  }

  graph() {
    const all = [...this.byId.values()].filter((a) => this.graded.has(a.id));
    const drawn = [...all.filter((a) => a.kind === "position"), ...all.filter((a) => a.kind !== "position")].slice(0, maxDrawn);
    if (drawn.length === 0) return nothing;
    const ids = new Set(drawn.map((a) => a.id));
    const nodes = drawn.map((a): GraphNode => ({
      id: a.id, parent: ids.has(a.target ?? "") ? a.target : undefined, tone: a.kind === "position" && a.id !== this.winner() ? "neutral" : kindTones[a.kind],
      heading: `${a.label} · ${shorten(a.author, 10)}`, figure: `σ ${nano(this.graded.get(a.id)?.sigma_nano ?? 0)}`,
      body: shorten(plain(a.kind === "position" ? inline(a.answer) : a.text || words(a.kind)), 26),
    }));
    const edges = this.explained.arguments.flatMap((to) => to.shares.map((s): GraphEdge => ({
      from: s.from, to: to.id, tone: s.relation === "attack" ? "bad" : "good", dashed: s.cross_reference, label: (s.share_nano > 0 ? "+" : "") + nano(s.share_nano),
    })));
    return card("Argument graph", graph("Arguments and what each adds to the strength of another. The list of arguments has the same in words.", nodes, edges),
      html`<span class="muted">${drawn.length < all.length ? `${drawn.length} of ` : ""}${count(all.length, "argument")}</span>`);
  }

  list() {
    if (this.byId.size === 0) return nothing;
    return card("Arguments", html`<ul class="arguments">${[...this.byId.values()].map((a) => {
      const graded = this.graded.get(a.id);
      const verb = { position: "states", challenge: "challenges", support: "supports" }[a.kind];
      return html`<li>
        ${badge(a.label, a.withdrawn_ms ? "neutral" : kindTones[a.kind])}
        <div class="stack tight">
          <div><strong>${text(a.author)}</strong> ${verb} ${a.kind === "position" ? jsonValue(a.answer) : this.label(a.target)}
            ${a.cross_references?.map((r) => ` and ${r.relation}s ${this.label(r.to)}`)}</div>
          ${a.text ? html`<p class="prose">${text(a.text)}</p>` : nothing}
          <p class="muted">${graded ? `σ ${nano(graded.sigma_nano)} · weight ${nano(graded.weight_nano)} · ρ ${nano(graded.rho_nano)}` : "Withdrawn"}
            ${a.evidence?.map((e) => html` · ${e.type} evidence${e.value === undefined ? nothing : ` ${number(e.value)}`}${e.source ? html` (${text(e.source)})` : nothing}`)}</p>
        </div>
      </li>`;
    })}</ul>`);
  }

  participants() {
    const { round, members, waiting, moderator } = this.view;
    const rows = round.participants.map(({ id, rho }) => {
      const { vote, declined } = members.find((m) => m.agent === id) ?? {};
      let state: [string, Tone] | undefined = waiting.includes(id) ? ["Waiting", "accent"] : undefined;
      if (vote) state = [`${vote.accept ? "Confirms" : "Rejects"} ${this.label(vote.winner)}`, vote.accept ? "good" : "bad"];
      else if (declined) state = ["Declined", "neutral"];
      return [html`${text(id)} ${id === moderator ? html`<span class="muted">moderates</span>` : nothing}`, number(rho), state ? badge(...state) : html`<span class="muted">No vote</span>`];
    });
    return card("Participants", table("Participants", ["Name", ">ρ", "State"], rows));
  }

  /** The PBFT commit votes. Their signers are known once the page has verified the certificate. */
  certificate(proven: Quorum | undefined) {
    const { state, verdict } = this.view;
    const certificate = verdict ? verdict.certificate : state.certificate;
    if (!certificate) {
      return state.phase === "frozen" ? card("PBFT votes", html`<p>The voters of epoch ${state.freeze?.epoch} are voting on the frozen outcome. If this lasts, see <a href="#/cluster">which nodes are down</a>.</p>`) : nothing;
    }
    return card("PBFT votes", html`
      <div>${bar([[certificate.signers, "good"]], certificate.voters)}
        <p>${certificate.signers} of ${count(certificate.voters, "voter")} committed in view ${certificate.view} of epoch ${certificate.epoch}.</p></div>
      ${proven ? html`<ul class="signers">${proven.signers.map((node) => html`<li><span class="toned good">${icon("check")}</span>${nodeName(node)}</li>`)}</ul>` : nothing}`);
  }
}
