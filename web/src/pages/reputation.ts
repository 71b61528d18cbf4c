import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import { query } from "../api/index.js";
import { pathOf } from "../decisions/decision.js";
import type { RoundView } from "../decisions/wire.js";
import { Live } from "../live.js";
import { navigate } from "../router.js";
import { bar, calibrationChart, lineChart, type Bin } from "../ui/charts.js";
import { Component } from "../ui/component.js";
import { count, date, number, percent, words } from "../ui/format.js";
import { card, emptyState, facts, pageHeader, technical } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { stats, table } from "../ui/table.js";
import { text } from "../ui/text.js";

interface Reputation {
  agent: string;
  rating: number;
  rounds: number;
  rho: number;
  calibration: { n: number; accuracy: number | null; brier: number | null; ece: number | null };
}

interface Change {
  round: string;
  reason: string;
  before_micro: number;
  step_micro: number;
  probability_micro?: number;
  at_ms: number;
}

const reasons: Record<string, string> = { outcome: "Scored by what turned out right", reversed: "Earlier change undone" };

const listedChanges = 15;

const ratingsChange = ({ type }: { type: string }) => type === "deliberatic.decided" || type === "deliberatic.learned";
const orDash = (value: number | null, format: (value: number) => string) => (value === null ? "–" : format(value));
const influence = (rho: number) => `× ${rho.toFixed(2)}`;
const inDomain = (domain: string) => (domain ? `?domain=${encodeURIComponent(domain)}` : "");

@customElement("dd-leaders")
export class LeadersPage extends Component {
  @property() domain = "";
  private leaders = new Loader(this, () => query<{ agents: Reputation[]; next?: string }>("deliberatic.leaders", { domain: this.domain || undefined, limit: 200 }));
  readonly live = new Live(this, this.leaders.reload, ratingsChange);

  private filter(event: SubmitEvent) {
    event.preventDefault();
    navigate(`/reputation${inDomain((new FormData(event.target as HTMLFormElement).get("domain") as string).trim())}`);
  }

  override render() {
    return html`${pageHeader("Reputation", "How participants have done in debates. Ratings start at 1200, and a higher one gives arguments more influence.",
      html`<form class="row nowrap" @submit=${this.filter}><input name="domain" aria-label="Area" placeholder="All areas" .value=${this.domain} /><button>Filter</button></form>
        <a class="button" href="#/amendment">Amendment</a>`)}
    ${this.leaders.render(({ agents, next }) => html`<div class="card card-body">
      ${agents.length === 0
        ? emptyState("chart", "No ratings yet", "Participants get a rating when a debate reaches an answer.")
        : table("Ratings", ["Participant", ">Rating", "800 to 2400", ">Influence", ">Debates", ">Right"], agents.map((r) => [
            html`<a href="#/reputation/${encodeURIComponent(r.agent)}${inDomain(this.domain)}">${text(r.agent)}</a>`,
            r.rating.toFixed(0), bar([[r.rating - 800, "accent"]], 1600, 400), influence(r.rho), number(r.rounds), orDash(r.calibration.accuracy, percent),
          ]))}
      ${next ? html`<p class="muted">These are the best ${agents.length}.</p>` : nothing}
    </div>`)}`;
  }
}

/** Groups the stated probabilities in tenths, as the cluster does. */
function bins(changes: Change[]): Bin[] {
  const stated = changes.filter((c) => c.reason === "right" || c.reason === "wrong").map((c) => ({ p: (c.probability_micro ?? 0) / 1e6, right: c.reason === "right" }));
  return [...Map.groupBy(stated, ({ p }) => Math.min(9, Math.floor(p * 10))).values()]
    .map((all) => ({ n: all.length, stated: all.reduce((sum, { p }) => sum + p, 0) / all.length, right: all.filter((s) => s.right).length / all.length }))
    .sort((a, b) => a.stated - b.stated);
}

@customElement("dd-reputation")
export class ReputationPage extends Component {
  @property() agent = "";
  @property() domain = "";
  private changes: Change[] = [];
  private titles = new Map<string, string>();
  private record = new Loader(this, () => this.load());
  readonly live = new Live(this, this.record.reload, ratingsChange);

  /** The history only grows, and its changes are numbered from 1. */
  private async load() {
    const who = { agent: this.agent, domain: this.domain || undefined };
    for (let more = true; more; ) {
      const page = await query<{ changes: Change[]; next?: number }>("deliberatic.history", { ...who, limit: 1000, after: this.changes.length || undefined });
      this.changes.push(...page.changes);
      more = Boolean(page.next);
    }
    const rounds = new Set(this.changes.slice(-listedChanges).map((c) => c.round));
    await Promise.allSettled([...rounds].map((round) => this.loadTitle(round)));
    return query<Reputation>("deliberatic.reputation", who);
  }

  /** A title comes from its debate, so there is none if that is erased or cannot be read. */
  private async loadTitle(round: string) {
    if (!this.titles.has(round)) this.titles.set(round, (await query<RoundView>("deliberatic.get", { round })).round.title);
  }

  override render() {
    return html`${pageHeader(text(this.agent), this.domain ? html`Reputation in ${text(this.domain)}` : "Reputation in all areas")}
    ${this.record.render(({ rating, rho, rounds, calibration: c }) => html`
      ${stats([
        ["Rating", rating.toFixed(0), `after ${count(rounds, "debate")}`],
        ["Influence", influence(rho), "how much its arguments count, from 0.5 to 2"],
        ["Right", orDash(c.accuracy, percent), `of ${count(c.n, "prediction")}`],
      ])}
      <div class="columns">${this.renderRating()}${this.renderCalibration()}</div>${this.renderChanges()}
      ${technical(facts([["Reputation factor ρ", number(rho)], ["Expected calibration error", orDash(c.ece, number)], ["Brier score", orDash(c.brier, number)]]))}`)}`;
  }

  private renderRating() {
    const moves = this.changes.filter((c) => c.step_micro !== 0).slice(-2000);
    if (!moves[0]) return card("Rating", html`<p class="muted">The rating has not moved yet.</p>`);
    const start = { ...moves[0], step_micro: 0 };
    const points = [start, ...moves].map((c) => ({ ms: c.at_ms, value: (c.before_micro + c.step_micro) / 1e6 }));
    return card("Rating", lineChart("Rating", points));
  }

  private renderCalibration() {
    const all = bins(this.changes);
    return card("How often it is right, by how sure it was", all.length > 0 ? calibrationChart(all) : html`<p class="muted">This needs answers with a stated probability, and reports of what turned out right.</p>`,
      all.length > 0 ? html`<span class="muted">Below the line is too sure</span>` : nothing);
  }

  private renderChanges() {
    if (this.changes.length === 0) return nothing;
    return card("Latest changes", table("Changes", ["Debate", "Reason", ">Rating"], this.changes.slice(-listedChanges).reverse().map((c) => [
      html`<a href="#${pathOf("deliberatic", c.round)}">${text(this.titles.get(c.round) ?? "A debate that is not available")}</a>
        <div class="reason">${date(c.at_ms)}</div>`,
      (reasons[c.reason] ?? words(c.reason)) + (c.probability_micro ? `, stated ${percent(c.probability_micro / 1e6)}` : ""),
      c.step_micro ? (c.step_micro > 0 ? "+" : "−") + Math.abs(c.step_micro / 1e6).toFixed(1) : "–",
    ])));
  }
}
