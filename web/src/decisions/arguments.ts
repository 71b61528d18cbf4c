// The main view of a debate: each answer with its strength and its arguments, and after them the way to add another.
import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import { bar } from "../ui/charts.js";
import { Component } from "../ui/component.js";
import { count, number } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { badge } from "../ui/layout.js";
import { named } from "../ui/named.js";
import { text } from "../ui/text.js";
import { jsonValue } from "../ui/value.js";
import "./argument-form.js";
import type { May, Verb } from "./argument-form.js";
import { shownEvidence, takesEvidence } from "./evidence.js";
import type { Fact } from "./facts.js";
import { may, type Move } from "./moves.js";
import { kindTones, quoted, rankingOf, winnerOf } from "./round.js";
import { Tree } from "./tree.js";
import type { Argument, Ask, Explanation, RoundView } from "./wire.js";

const buttons: [Verb, string][] = [
  ["support", "Support"], ["challenge", "Challenge"], ["evidence", "Add evidence"], ["withdraw", "Withdraw"],
];

const maxIndent = 3;

/** Its forms fire "answered" once the cluster has a change. */
@customElement("dd-arguments")
export class Arguments extends Component {
  @property({ attribute: false }) view!: RoundView;
  @property({ attribute: false }) explained!: Explanation;
  @property({ attribute: false }) moves: Move[] = [];
  @property({ attribute: false }) asks: Ask[] = [];
  /** The open form. Until the round ends it outlasts its move, so that the person keeps their words and learns why. */
  @state() private draft: { verb: Verb; about?: string } | undefined;
  private tree!: Tree;
  /** Only the request for a position names them, and the form can outlast it. */
  private facts: Fact[] | undefined;

  private may: May = (verb, target) =>
    may(this.moves, `deliberatic.${verb}`, target) && (verb !== "evidence" || takesEvidence(this.view.round));

  override willUpdate(changed: PropertyValues<this>) {
    if (changed.has("view")) this.tree = new Tree(this.view);
    if (this.view.verdict) this.draft = undefined;
    this.facts ??= this.asks.find(({ kind }) => kind === "deliberatic.position")?.context?.facts as Fact[] | undefined;
  }

  private async begin(verb: Verb, about?: string) {
    this.draft = { verb, about };
    await this.updateComplete;
    await this.querySelector<Component>("dd-argument-form")?.updateComplete;
    this.querySelector<HTMLElement>("form :is(input, textarea, button:enabled)")?.focus({ preventScroll: true });
    this.querySelector("form")?.scrollIntoView({ block: "center" });
  }

  /** The focus stays where the form was. */
  private close(event: Event) {
    (event.target as Element).closest<HTMLElement>("[tabindex]")?.focus({ preventScroll: true });
    this.draft = undefined;
  }

  /** Until the verdict the answers keep their order, so that no button moves under a finger. */
  override render() {
    const { positions, withdrawnPositions: withdrawn } = this.tree;
    const chosen = (p: Argument) => Number(p.id === this.view.verdict?.winner);
    const isDrafted = withdrawn.some((p) => this.tree.sideOf(this.draft?.about, p.id) !== 0);
    return html`<section class="stack tight" aria-label="Answers" tabindex="-1">
      ${positions.length > 0 ? html`<h2>${count(positions.length, "answer")}</h2>` : nothing}
      ${repeat(positions.toSorted((a, b) => chosen(b) - chosen(a)), (p) => p.id, (p) => this.renderPosition(p))}
      ${this.renderNewAnswer()}
      ${withdrawn.length === 0 ? nothing : html`<details ?open=${isDrafted}>
        <summary>${count(withdrawn.length, "withdrawn answer")}</summary>
        <div class="stack tight">${withdrawn.map((p) => this.renderPosition(p))}</div>
      </details>`}
    </section>`;
  }

  private renderNewAnswer() {
    const isFirst = !this.draft && this.may("position") && this.tree.positions.length === 0;
    if (isFirst || this.draft?.verb === "position") {
      const keepOpen = () => (this.draft ??= { verb: "position" });
      return html`<div class="card card-body" @input=${keepOpen}>${this.renderForm("position")}</div>`;
    }
    if (!this.may("position")) return nothing;
    return html`<button @click=${() => this.begin("position")}>${icon("plus")}Propose another answer</button>`;
  }

  /** A lot orders level answers, so none of them leads yet. */
  private markOf(p: Argument) {
    const { view, explained } = this;
    if (p.id !== winnerOf(view, explained)) return undefined;
    return view.verdict ? "Chosen" : explained.gap_nano ? "Leads" : undefined;
  }

  private renderPosition(p: Argument) {
    const mark = this.markOf(p);
    const original = p.withdrawn_ms ? p : (this.tree.resembling(p.answer) ?? p);
    return html`<article class="position card card-body ${mark ? "leading" : ""}">
      <div class="row">
        <h3 class="prose">${typeof p.answer === "string" && p.answer.trim() ? text(p.answer) : jsonValue(p.answer)}</h3>
        ${mark ? badge(mark, "accent") : nothing}
      </div>
      ${this.renderStrength(p, mark !== undefined)}
      ${original === p ? nothing : html`<p class="toned warn">
        This looks like ${text(quoted(original.answer, 60))}, but the two count separately.</p>`}
      <ul class="arguments" aria-label="Arguments">
        ${repeat(this.tree.thread(p), ({ argument }) => argument.id, ({ argument: a, depth }) => html`
          <li class="depth-${Math.min(depth, maxIndent)} ${a.withdrawn_ms ? "neutral" : kindTones[a.kind]}" tabindex="-1">
            ${this.renderArgument(a)}
            ${this.draft?.about === a.id ? this.renderForm(this.draft.verb, a) : this.renderButtons(a)}
          </li>`)}
      </ul>
    </article>`;
  }

  private renderStrength(p: Argument, leads: boolean) {
    const ranking = rankingOf(this.view, this.explained);
    const own = ranking.find((s) => s.position === p.id)?.sigma_nano;
    if (own === undefined || ranking.length < 2) return nothing;
    const top = Math.max(1e9, ...ranking.map((s) => s.sigma_nano));
    return html`<div class="strength muted">
      ${bar([[own, leads ? "accent" : "neutral"]], top)}<span>Strength ${number(own / 1e9)}</span></div>`;
  }

  private nameOf(id: string | undefined) {
    const a = this.tree.get(id);
    if (!a) return "an argument";
    return a.kind === "position" ? text(quoted(a.answer, 60)) : named(`${a.author}'s ${a.kind}`);
  }

  private renderArgument(a: Argument) {
    const verb = { position: "proposes", challenge: "challenges", support: "supports" }[a.kind];
    const others = a.cross_references?.map((r) =>
      html` and ${r.relation === "attack" ? "challenges" : "supports"} ${this.nameOf(r.to)}`);
    return html`<div><strong>${named(a.author)}</strong> <span class="toned">${verb}</span>
        ${a.kind === "position" ? "this" : this.nameOf(a.target)}${others} ${a.withdrawn_ms ? badge("Withdrawn") : nothing}</div>
      ${a.text ? html`<p class="prose ${a.withdrawn_ms ? "muted" : ""}">${text(a.text)}</p>` : nothing}
      ${a.withdrawn_ms ? nothing : shownEvidence(this.view.round, a)}`;
  }

  private renderButtons(a: Argument) {
    const offered = buttons.filter(([verb]) => this.may(verb, a.id));
    if (offered.length === 0) return nothing;
    return html`<div class="actions">${repeat(offered, ([verb]) => verb, ([verb, label]) => html`
      <button class="small ${a.kind === "position" ? "" : "quiet"}"
        @click=${() => this.begin(verb, a.id)}>${label}</button>`)}</div>`;
  }

  private renderForm(verb: Verb, about?: Argument) {
    const needed = this.moves.some((move) => move.needs?.includes("facts")) ? [] : undefined;
    return keyed(verb, html`<dd-argument-form .tree=${this.tree} .may=${this.may} .verb=${verb} .about=${about}
      .facts=${this.facts ?? needed} @close=${this.close}></dd-argument-form>`);
  }
}
