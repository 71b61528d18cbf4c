import { html, nothing } from "lit";
import type { Quorum } from "../proof/verifier.js";
import { bar } from "../ui/charts.js";
import { count, dateTime, nodeName, number, percent, shorten, words } from "../ui/format.js";
import { graph, type GraphEdge, type GraphNode } from "../ui/graph.js";
import { icon } from "../ui/icons.js";
import { badge, section } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { plain, text } from "../ui/text.js";
import { inline } from "../ui/value.js";
import { isMerit } from "./evidence.js";
import { kindTones, rankingOf, winnerOf } from "./round.js";
import type { Argument, Explanation, Flip, RoundView } from "./wire.js";

const nano = (value: number) => number(value / 1e9);
const maxDrawn = 60;

const reasons: Record<string, string> = {
  gap_above_tau: "The lead is above τ, so a majority of the participants can confirm the leading answer.",
  gap_within_tau: "The lead is not above τ, so the voting nodes certify the result.",
  gap_within_error: "The lead is too close to τ to tell, so the voting nodes certify the result.",
  unstable_component: "A cycle of arguments has no stable strengths, so the voting nodes certify the result.",
  single_survivor: "There is one position, which a majority of the participants can confirm.",
  no_survivor: "There is no position.",
  supermajority_rule: "This round needs a supermajority, so the voting nodes certify the result.",
  constitution: "The constitution requires the voting nodes to certify this result.",
  no_credit: "The head count stands against the strongest position for lack of credit, so the voting nodes certify the result.",
  silence: "No majority confirmed in time, so the voting nodes certify the result.",
  no_majority: "The participants reached no majority, so the voting nodes certify the result.",
};

/** A round in the protocol's terms. Arguments are labelled P1, C1 and S1 in the order of their ids, so labels stay put while strengths change. */
export class RoundDetails {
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

  /** The nth cross-reference of an argument has the id ARGUMENT.n. */
  private label = (id = "") => id.replace(/^[^.]*/, (argument) => this.byId.get(argument)?.label ?? "?");
  private answer = (id: string) => html`<strong>${this.label(id)}</strong> ${text(shorten(inline(this.byId.get(id)?.answer), 120))}`;

  /** The signers of the certificate are known once the page has verified it. */
  render(proven: Quorum | undefined) {
    return [this.phases(), this.standing(), this.flips(), this.graph(), this.strengths(), this.certificate(proven)];
  }

  private phases() {
    const { phases } = this.view.state;
    return section("Phases", html`<ol class="phases" aria-label="Phases">
      ${phases.map(({ phase, at_ms }, i) => {
        const current = i === phases.length - 1 && !this.view.verdict;
        return html`<li class=${current ? "accent" : "neutral"} title=${dateTime(at_ms)}>${icon(current ? "clock" : "check")}${words(phase)}</li>`;
      })}
    </ol>`);
  }

  private formula() {
    if (isMerit(this.view.round)) {
      return `σ is a position's strength: the sum of each holder's weight times its voice, plus supports and minus challenges
        that have a checked quotation. Checked evidence raises a weight from 1, and a voice follows from a track record.`;
    }
    const weight = this.view.round.influence === "one-vote" ? "its part of its author's one vote" : "the weight of its evidence";
    return `σ is an argument's strength: ${weight} times ρ, its author's reputation factor, plus supports and minus challenges.`;
  }

  private standing() {
    const ranking = rankingOf(this.view, this.explained);
    if (ranking.length === 0) return nothing;
    const { gap_nano: gap, why, path } = this.view.verdict ?? this.explained;
    // A reviewer may have chosen another position than the leader, or none.
    const won = this.view.verdict?.winner ? this.view.verdict : undefined;
    const { forecast } = won ?? this.explained;
    const subject = won ? "winner" : "leading answer";
    const tau = this.view.round.tau_nano;
    const top = Math.max(1e9, ...ranking.map((s) => s.sigma_nano));
    return section("Positions", html`<p class="muted">${this.formula()}
        A lead above τ takes the fast path, on which the participants confirm the leading answer. Any other takes the conflict path, on which the nodes certify it.</p>
      <div class="meters">
        ${ranking.map((s) => html`<div>${this.answer(s.position)}</div>${bar([[s.sigma_nano, "neutral"]], top)}<span>σ ${nano(s.sigma_nano)}</span>`)}
        ${gap === null ? nothing : html`<div><strong>Lead</strong> <span class="muted">against τ = ${nano(tau)}</span></div>
          ${bar([[Math.max(0, gap), gap > tau ? "good" : "warn"]], Math.max(2 * tau, 1.1 * gap), tau)}<span>${nano(gap)} ${gap > tau ? ">" : "≤"} τ</span>`}
      </div>
      <p>${path && path !== "none" ? badge(`${words(path)} path${this.view.state.phase === "collecting" ? ", so far" : ""}`, path === "fast" ? "good" : "warn") : nothing}
        ${reasons[why ?? ""]} ${forecast ? `By track record, the ${subject} is right with a probability of ${percent(forecast.probability)}.` : nothing}</p>`);
  }

  private flips() {
    const { flip, path_flip: pathFlip, ranking } = this.explained;
    if (ranking.length < 2 || isMerit(this.view.round)) return nothing; // under merit, nodes look for none
    if (this.view.verdict?.reviewer) return nothing; // the weights did not decide
    const change = (f: Flip) => html`If the weight of <strong>${this.label(f.argument)}</strong> ${f.to_weight_nano > f.from_weight_nano ? "rose" : "fell"}
      from ${nano(f.from_weight_nano)} past ${nano(f.to_weight_nano)}`;
    return section("What would change the result", html`
      <p>${flip ? html`${change(flip)}, ${this.answer(flip.then)} would win.` : "No change to the weight of one argument was found that makes another position win."}</p>
      ${pathFlip ? html`<p>${change(pathFlip)}, the round would take the ${pathFlip.then} path.</p>` : nothing}`);
  }

  private graph() {
    const all = [...this.byId.values()].filter((a) => this.graded.has(a.id));
    const drawn = [...all.filter((a) => a.kind === "position"), ...all.filter((a) => a.kind !== "position")].slice(0, maxDrawn);
    if (drawn.length === 0) return nothing;
    const ids = new Set(drawn.map((a) => a.id));
    const nodes = drawn.map((a): GraphNode => ({
      id: a.id, parent: ids.has(a.target ?? "") ? a.target : undefined, tone: a.kind === "position" && a.id !== winnerOf(this.view, this.explained) ? "neutral" : kindTones[a.kind],
      heading: `${a.label} · ${shorten(a.author, 10)}`, figure: `σ ${nano(this.graded.get(a.id)?.sigma_nano ?? 0)}`,
      body: shorten(plain(a.kind === "position" ? inline(a.answer) : a.text || words(a.kind)), 26),
    }));
    const edges = this.explained.arguments.flatMap((to) => to.shares.map((s): GraphEdge => ({
      from: s.from, to: to.id, tone: s.relation === "attack" ? "bad" : "good", dashed: s.cross_reference, label: (s.share_nano > 0 ? "+" : "") + nano(s.share_nano),
    })));
    const shown = `${drawn.length < all.length ? `${drawn.length} of ` : ""}${count(all.length, "argument")}`;
    return section(`Graph of ${shown}`, graph("Arguments and what each adds to the strength of another. The list of arguments has the same in words.", nodes, edges));
  }

  private strengths() {
    const rows = [...this.byId.values()].flatMap((a) => {
      const graded = this.graded.get(a.id);
      const evidence = a.evidence?.map((e) => (e.value === undefined ? e.type : `${e.type} ${number(e.value)}`)).join(", ") ?? "";
      return graded ? [[a.label, text(a.author), a.target ? this.label(a.target) : "", text(evidence), ...[graded.weight_nano, graded.rho_nano, graded.sigma_nano].map(nano)]] : [];
    });
    const columns = ["Argument", "Author", "About", "Evidence", ">Weight", isMerit(this.view.round) ? ">Voice" : ">ρ", ">σ"];
    return rows.length > 0 ? section("Strengths", table("Strengths", columns, rows)) : nothing;
  }

  private certificate(proven: Quorum | undefined) {
    const { state, verdict } = this.view;
    const certificate = verdict ? verdict.certificate : state.certificate;
    if (!certificate) return nothing;
    return section("PBFT certificate", html`
      <p>${certificate.signers} of ${count(certificate.voters, "voting node")} committed in view ${certificate.view} of epoch ${certificate.epoch}.</p>
      ${proven ? html`<ul class="signers">${proven.signers.map((node) => html`<li><span class="toned good">${icon("check")}</span>${nodeName(node)}</li>`)}</ul>` : nothing}`);
  }
}
