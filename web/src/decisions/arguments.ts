import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import { act, current } from "../identity/index.js";
import { Component } from "../ui/component.js";
import { card, errorNotice } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { jsonValue } from "../ui/value.js";
import { evidenceFields, evidenceOf, isMerit, shownEvidence, takesEvidence } from "./evidence.js";
import { kindTones, quoted } from "./round.js";
import type { Argument, RoundView } from "./wire.js";

/** What a participant can add to an argument. Each is the action deliberatic.MOVE. */
const moves = {
  challenge: { label: "Challenge", prompt: "Why is this wrong?", send: "Send challenge" },
  support: { label: "Support", prompt: "Why is this right?", send: "Send support" },
  evidence: { label: "Add evidence", prompt: "Where is the evidence from?", send: "Send evidence" },
};
type Move = keyof typeof moves;

const maxIndent = 3;

/** The arguments, each followed by those about it. */
function threads(all: Argument[]) {
  const ids = new Set(all.map((a) => a.id));
  const about = Map.groupBy(all, (a) => (a.target && ids.has(a.target) ? a.target : undefined));
  const under = (id: string | undefined, depth: number): { argument: Argument; depth: number }[] =>
    (about.get(id) ?? []).flatMap((argument) => [{ argument, depth }, ...under(argument.id, depth + 1)]);
  return under(undefined, 0);
}

/** The arguments of a round. While it collects, a participant can answer each. It fires "answered" once the cluster has the answer. */
@customElement("dd-arguments")
export class Arguments extends Component {
  @property({ attribute: false }) view!: RoundView;
  @state() private draft: { about: string; move: Move } | undefined;
  @state() private sending = false;
  @state() private error: unknown;

  /** Nobody answers their own argument, or says the same about another twice. */
  private movesFor(a: Argument): Move[] {
    const { round, state, arguments: all } = this.view;
    const me = current()?.id;
    if (a.withdrawn_ms || !round.participants.some((p) => p.id === me)) return [];
    if (a.author === me) return takesEvidence(round) && ["collecting", "prepare"].includes(state.phase) ? ["evidence"] : [];
    if (state.phase !== "collecting") return [];
    return (["challenge", "support"] as const).filter((kind) => !all.some((b) => b.author === me && b.target === a.id && b.kind === kind && !b.withdrawn_ms));
  }

  private async begin(draft: typeof this.draft) {
    [this.draft, this.error] = [draft, undefined];
    await this.updateComplete;
    this.querySelector<HTMLElement>("[name=words], [name=quote]")?.focus({ preventScroll: true });
    this.querySelector("form")?.scrollIntoView({ block: "center" });
  }

  private async send(event: SubmitEvent, about: string, move: Move) {
    event.preventDefault();
    const { words, ...fields } = Object.fromEntries(new FormData(event.target as HTMLFormElement)) as Record<string, string>;
    const read = (name: string) => fields[name];
    const body = move === "evidence"
      ? { argument: about, evidence: evidenceOf(read, words) }
      : { target: about, text: words, evidence: evidenceOf(read) };
    [this.sending, this.error] = [true, undefined];
    try {
      await act(`deliberatic.${move}`, { round: this.view.round.id, ...body });
      this.draft = undefined;
      this.dispatchEvent(new CustomEvent("answered", { bubbles: true }));
    } catch (error) {
      this.error = error;
    }
    this.sending = false;
  }

  override render() {
    return card("Arguments", html`<ul class="arguments" aria-label="Arguments">${repeat(threads(this.view.arguments), ({ argument }) => argument.id, ({ argument: a, depth }) => html`
      <li class="depth-${Math.min(depth, maxIndent)} ${a.withdrawn_ms ? "neutral" : kindTones[a.kind]}">
        ${this.renderArgument(a)}${this.draft?.about === a.id ? keyed(this.draft.move, this.renderForm(a, this.draft.move)) : this.renderMoves(a)}
      </li>`)}</ul>`);
  }

  private nameOf(id: string | undefined) {
    const a = this.view.arguments.find((other) => other.id === id);
    if (!a) return "an argument";
    return text(a.kind === "position" ? quoted(a.answer, 60) : `${a.author}'s ${a.kind}`);
  }

  private renderArgument(a: Argument) {
    const verb = { position: "proposes", challenge: "challenges", support: "supports" }[a.kind];
    return html`<div><strong>${text(a.author)}</strong> <span class="toned">${verb}</span> ${a.kind === "position" ? jsonValue(a.answer) : this.nameOf(a.target)}
        ${a.cross_references?.map((r) => html` and ${r.relation === "attack" ? "challenges" : "supports"} ${this.nameOf(r.to)}`)}</div>
      ${a.text ? html`<p class="prose">${text(a.text)}</p>` : nothing}
      ${a.withdrawn_ms ? html`<p class="muted">Withdrawn</p>` : shownEvidence(this.view.round, a)}`;
  }

  private renderMoves(a: Argument) {
    const possible = this.movesFor(a);
    if (possible.length === 0) return nothing;
    return html`<div class="actions">${possible.map((move) => html`
      <button class="small" ?disabled=${this.sending} @click=${() => this.begin({ about: a.id, move })}>${moves[move].label}</button>`)}</div>`;
  }

  /** The form stays if the phase ends, so that the person keeps their words and learns why they were refused. */
  private renderForm(a: Argument, move: Move) {
    const { prompt, send } = moves[move];
    const { round } = this.view;
    const onlyQuotes = move === "evidence" && isMerit(round);
    const words = move === "evidence"
      ? html`<input name="words" required maxlength="256" autocomplete="off" />`
      : html`<textarea name="words" rows="2" required></textarea>`;
    return html`<form class="stack tight" @submit=${(event: SubmitEvent) => this.send(event, a.id, move)}>
      ${onlyQuotes ? nothing : html`<label>${prompt}${words}</label>`}
      ${evidenceFields(round, onlyQuotes)}${this.error ? errorNotice(this.error) : nothing}
      <div class="actions"><button class="primary" ?disabled=${this.sending}>${send}</button><button type="button" @click=${() => this.begin(undefined)}>Cancel</button></div>
    </form>`;
  }
}
