import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { query } from "../api/index.js";
import "../inbox/answer.js";
import { Live } from "../live.js";
import { check, type Checked } from "../proof/check.js";
import { ProofError } from "../proof/verifier.js";
import { attestation, proofFailure } from "../proof/view.js";
import { Component } from "../ui/component.js";
import { downloadButton } from "../ui/files.js";
import { icon } from "../ui/icons.js";
import { badge, card, errorNotice, notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { hasHidden, text } from "../ui/text.js";
import { ago, timeLeft } from "../ui/time.js";
import { callArguments, callTitle, readToolCall } from "../ui/toolcall.js";
import { fields, isObject, jsonValue } from "../ui/value.js";
import { acpRule, acpTally } from "./acp.js";
import { agoraRule, agoraTally } from "./agora.js";
import { bounceHistory, bounceRule, fetchPasses, latestDocument } from "./bounce.js";
import { fetchDecision, kindNames, pathOf, statusName, toneOf, type Decision, type Kind } from "./decision.js";
import { RoundParts, roundRule } from "./round.js";
import type { Ask, BounceEntry, Explanation } from "./wire.js";

interface Loaded {
  decision: Decision;
  explained?: Explanation;
  passes: BounceEntry[];
}

const hidesCharacters = (value: unknown): boolean =>
  typeof value === "string" ? hasHidden(value) : typeof value === "object" && value !== null && Object.entries(value).some((entry) => entry.some(hidesCharacters));

function ruleOf(d: Decision): string {
  const gated = readToolCall(d.proposal) !== undefined;
  switch (d.kind) {
    case "agora": return agoraRule(d.view, gated);
    case "acp": return acpRule(d.view, gated);
    case "deliberatic": return roundRule(d.view) + (gated ? " The call runs only if the verdict is “allow”." : "");
    case "bounce": return bounceRule(d.view);
  }
}

/** One decision, kept current, with the person's answer to it and its proof. The subject of an element never changes. */
@customElement("dd-decision")
export class DecisionView extends Component {
  @property() kind: Kind = "agora";
  @property() subject = "";
  @property({ attribute: false }) asks: Ask[] = [];
  /** Shown beside the inbox, under that page's heading. */
  @property({ type: Boolean }) embedded = false;
  /** The check of the very object that is on the page. */
  @state() private proof: { of: Loaded; checked?: Checked; error?: unknown } | undefined;

  private loaded: Loader<Loaded> = new Loader(this, () => this.load());
  readonly live = new Live(this, this.loaded.reload, (event) => event.subject === this.subject);

  private async load(): Promise<Loaded> {
    const last = this.loaded.value;
    if (last?.decision.ended) return last;
    const decision = await fetchDecision(this.kind, this.subject);
    return {
      decision,
      explained: decision.kind === "deliberatic" ? await query<Explanation>("deliberatic.explain", { round: this.subject }) : undefined,
      passes: decision.kind === "bounce" ? await fetchPasses(this.subject, decision.view.calls, last?.passes ?? []) : [],
    };
  }

  override willUpdate() {
    const of = this.loaded.value;
    if (!of?.decision.ended || this.proof?.of === of) return;
    this.proof = { of };
    const settle = (result: object) => this.proof?.of === of && (this.proof = { of, ...result });
    check(of.decision, of.explained).then((checked) => settle({ checked }), (error: unknown) => settle({ error }));
  }

  private startAgain = () => {
    [this.loaded.value, this.proof] = [undefined, undefined];
    this.loaded.reload();
  };

  override render() {
    if (!this.loaded.value && this.loaded.error) return html`${this.heading("This decision cannot be shown")}${errorNotice(this.loaded.error, this.loaded.reload)}`;
    return this.loaded.render((loaded) => {
      const { decision } = loaded;
      const error = this.proof?.error;
      if (error instanceof ProofError && error.refuted) {
        return html`${this.heading(html`Refused: the result does not verify`)}${proofFailure(error, this.startAgain)}`;
      }
      return html`<header class="decision-header">${this.renderHeader(decision)}</header>
        ${error ? proofFailure(error, this.startAgain) : nothing}
        <div class="decision-body">${this.renderBody(loaded)}</div>
        <dd-answer .asks=${decision.ended ? [] : this.asks} .document=${decision.kind === "bounce" ? latestDocument(decision.start, loaded.passes) : ""}></dd-answer>`;
    });
  }

  private heading = (title: unknown) => (this.embedded ? html`<h2 class="title">${title}</h2>` : html`<h1>${title}</h1>`);

  private renderHeader(d: Decision) {
    const call = readToolCall(d.proposal);
    const away = this.asks.some((ask) => ask.call?.caller === "away") ? " The caller is not waiting now; an approval applies to its next retry." : "";
    return html`${this.heading(call ? callTitle(call) : text(d.title))}
      <div class="row meta">
        <span class="row" role="status">${this.renderStatus(d)}</span>
        <span>${kindNames[d.kind]}${d.domain ? html` in ${text(d.domain)}` : nothing}</span>
        <span>by <strong>${text(d.by ?? "")}</strong>, ${ago(d.opened)}</span>
        ${d.ended ? nothing : html`<span class="row tight">${icon("clock")}${timeLeft(d.deadline ?? this.asks[0]?.deadline_ms)}</span>`}
        ${this.embedded ? html`<a href="#${pathOf(d.kind, d.id)}">Full page</a>` : html`<code>${text(d.id)}</code>`}
      </div>
      ${d.ended ? nothing : html`<p class="follows">${text(ruleOf(d) + away)}</p>`}`;
  }

  /** An outcome gets its colour only once it is verified. */
  private renderStatus(d: Decision) {
    const name = statusName(d.status);
    if (!d.ended) return badge(name, toneOf(d));
    if (this.proof?.checked?.partial) return html`${badge(name, toneOf(d))}${badge("Only the verdict is verified", "warn")}`;
    if (this.proof?.checked) return html`${badge(name, toneOf(d))}${badge(html`${icon("shield")}Verified`, "good")}`;
    return html`${badge(`Reported: ${name.toLowerCase()}`)}${this.proof?.error ? badge("Not verified", "warn") : badge("Verifying…")}`;
  }

  private renderBody({ decision: d, explained, passes }: Loaded) {
    const round = d.kind === "deliberatic" && explained ? new RoundParts(d.view, explained) : undefined;
    const tallied = d.kind === "agora" || d.kind === "acp";
    const prompt = d.kind === "bounce" && this.asks.length > 0 ? d.view.prompt : undefined;
    return html`${round ? html`<div class="across">${round.phases()}</div>` : nothing}
      <div class="stack">
        ${this.renderProposal(d)} ${round ? [round.verdict(), round.standing(), round.graph(), round.list()] : nothing}
        ${d.kind === "bounce" ? bounceHistory(d.view, d.start, passes) : nothing}
        ${prompt ? card("Rules for your pass", html`<pre>${text(prompt)}</pre>`) : nothing} ${tallied ? this.renderProof(d) : nothing}
      </div>
      <div class="stack">
        ${d.kind === "agora" ? agoraTally(d.view) : nothing} ${d.kind === "acp" ? acpTally(d.view) : nothing}
        ${round ? [round.flips(), round.participants(), round.certificate(this.proof?.checked?.certificate)] : nothing} ${tallied ? nothing : this.renderProof(d)}
      </div>`;
  }

  private renderProposal(d: Decision) {
    if (d.kind === "acp" && d.view.withheld) return notice("neutral", "This proposal is classified", "Your clearance does not cover its payload or its proof.");
    const call = readToolCall(d.proposal);
    const { question, options } = d.kind === "deliberatic" ? d.view.round : {};
    if (d.proposal === undefined && !question && !options) return nothing;
    return card(
      call ? "Arguments of the call" : d.kind === "deliberatic" ? "Question" : "Proposal",
      html`${hidesCharacters([d.proposal, question, options]) ? notice("warn", "This contains invisible or direction-changing characters", "Each is shown as its code point.") : nothing}
        ${call ? callArguments(call) : nothing}
        ${call?.reason ? html`<p class="muted prose">Why it needs approval: ${text(call.reason)}</p>` : nothing}
        ${question ? html`<p class="prose">${text(question)}</p>` : nothing}
        ${call || d.proposal === undefined ? nothing : isObject(d.proposal) ? fields(d.proposal) : jsonValue(d.proposal)}
        ${options && !call ? html`<div class="row"><span class="muted">Options</span>${options.map(jsonValue)}</div>` : nothing}
        ${d.proposal === undefined ? nothing : html`<details><summary>JSON</summary><pre>${text(JSON.stringify(d.proposal, null, 2))}</pre></details>`}`,
    );
  }

  private renderProof(d: Decision) {
    const checked = this.proof?.checked;
    if (!checked) return nothing;
    return card(
      "Proof",
      html`<p>This browser has verified ${checked.covers} against the cluster's genesis. The rest is as the node reports it.</p>${attestation(checked)}`,
      downloadButton("Download", `${d.id.replace(/[^\w-]/g, "_")}.json`, checked.file),
    );
  }
}
