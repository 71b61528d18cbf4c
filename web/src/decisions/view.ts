import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { canonical, query } from "../api/index.js";
import "../inbox/answer.js";
import { Live } from "../live.js";
import { check, type Checked } from "../proof/check.js";
import { ProofError } from "../proof/verifier.js";
import { attestation, proofFailure, vouching } from "../proof/view.js";
import { givenNotice } from "../standing/scope.js";
import { fetchEnded, fetchStanding, type StandingApproval } from "../standing/standing.js";
import { nameTab } from "../title.js";
import { callDetails, callFacts } from "../ui/callfacts.js";
import { changeSummary } from "../ui/changeview.js";
import { effectsBadge, effectsWarning } from "../ui/effects.js";
import { Component } from "../ui/component.js";
import { downloadButton } from "../ui/files.js";
import { icon } from "../ui/icons.js";
import { badge, card, errorNotice, facts, notice, section, technical } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { named } from "../ui/named.js";
import { pushCard, readPush } from "../ui/push.js";
import { hasHidden, text } from "../ui/text.js";
import { ago, timeLeft } from "../ui/time.js";
import { callArguments, callTitle, type ToolCall } from "../ui/toolcall.js";
import { fields, isObject, jsonValue } from "../ui/value.js";
import { acpDetails, acpStanding, acpTally } from "./acp.js";
import { agoraStanding, agoraTally } from "./agora.js";
import { objectionsNotice } from "./answers.js";
import "./arguments.js";
import { bounceHistory, bounceStanding, fetchPasses, latestDocument } from "./bounce.js";
import { fetchDecision, fetchResult, isApprovedCall, outcomeOf, pathOf, protocolNames, typeName, type Decision, type Kind, type Result } from "./decision.js";
import { earlierDecisions } from "./earlier.js";
import { fetchLearned, outcomeNotice, whoReports, type Learned } from "./hindsight.js";
import { fetchMoves, may, type Allowed } from "./moves.js";
import { RoundDetails } from "./round-details.js";
import { headCountNotes, roundMeasurements, roundParticipants, roundStanding } from "./round.js";
import { approversTable, ruleCard } from "./rule.js";
import { notApproved, resultNotice, statusBadge, statusName, type Standing } from "./status.js";
import { ticketNotice } from "./ticket.js";
import { reviewCard, roundProof, whyCard } from "./verdict.js";
import type { Ask, BounceEntry, Explanation } from "./wire.js";

interface Loaded extends Allowed {
  decision: Decision;
  explained?: Explanation;
  learned?: Learned;
  passes: BounceEntry[];
}

const hidesCharacters = (value: unknown): boolean =>
  typeof value === "string" ? hasHidden(value) : typeof value === "object" && value !== null && Object.entries(value).some((entry) => entry.some(hidesCharacters));

const hiddenNotice = (value: unknown) =>
  hidesCharacters(value)
    ? notice("warn", "This contains invisible or direction-changing characters", "Each is shown as its code point.")
    : nothing;

function decidedAt(d: Decision): number {
  if (d.kind === "agora") return d.view.resolution?.resolvedAt ?? 0;
  if (d.kind === "acp") return Date.parse(d.view.resolution?.decided_at ?? "") || 0;
  return d.kind === "deliberatic" ? (d.view.verdict?.decided_ms ?? 0) : 0;
}

function standingOf({ decision: d, explained }: Loaded): Standing {
  if (d.approval && outcomeOf(d) === "not_approved") return notApproved(d.approval);
  const gated = d.call === true;
  switch (d.kind) {
    case "agora": return agoraStanding(d.view, gated);
    case "acp": return acpStanding(d.view, gated);
    case "deliberatic": return explained ? roundStanding(d.view, explained, gated) : { headline: "" };
    case "bounce": return bounceStanding(d.view);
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

  /** Set once the requester's report on an approved call has been asked for. */
  @state() private report: { result?: Result } | undefined;
  /** The offer while a tool call waits, and then the standing approval that it has given. */
  @state() private standing: StandingApproval | undefined;

  /** Set once the log is searched for a standing approval that has ended. */
  @state() private endedStanding: { found?: StandingApproval | undefined } | undefined;

  private loaded: Loader<Loaded> = new Loader(this, () => this.load());
  readonly live = new Live(this, this.loaded.reload, (event) => event.subject === this.subject);

  private async load(): Promise<Loaded> {
    const last = this.loaded.value;
    const loaded = last?.decision.ended ? last : await this.fetch(last);
    const d = loaded.decision;
    // An ended decision stays the object that was verified, but its moves and its reported outcome can still change.
    if (d.kind === "deliberatic") loaded.learned = loaded === last ? await fetchLearned(d.id) : d.view.state.learned;
    Object.assign(loaded, await fetchMoves(d));
    if (isApprovedCall(d)) this.report = { result: await fetchResult(d) };
    this.standing = d.call && d.by && (!d.ended || isApprovedCall(d)) ? await fetchStanding(d.by, d.id) : undefined;
    if (isApprovedCall(d) && !this.standing && !this.endedStanding) void this.searchEnded(d);
    return loaded;
  }

  private async searchEnded(d: Decision) {
    this.endedStanding = {};
    this.endedStanding = { found: await fetchEnded(d.by ?? "", d.id, decidedAt(d)) };
  }

  private async fetch(last: Loaded | undefined): Promise<Loaded> {
    const decision = await fetchDecision(this.kind, this.subject);
    return {
      decision,
      moves: [],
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

  override updated() {
    if (!this.embedded && this.loaded.value) nameTab(this, this.loaded.value.decision.title);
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
      const given = this.standing ?? this.endedStanding?.found;
      return html`<header class="decision-header">${this.renderHeader(loaded)}</header>
        ${error ? proofFailure(error, this.startAgain) : nothing}
        ${this.report && isApprovedCall(decision) ? resultNotice(decision.by ?? "", this.report.result) : nothing}
        ${decision.ended && given?.approved_by ? givenNotice(given) : nothing}
        ${outcomeNotice(decision, loaded.learned)}
        ${ticketNotice(decision)}
        ${objectionsNotice(decision)}
        ${decision.toolCall ? this.renderCall(decision, decision.toolCall) : nothing}
        ${decision.toolCall && !decision.ended ? html`<div>${this.renderStanding(loaded)}</div>` : nothing}
        ${reviewCard(this.proof?.checked)}
        ${decision.ended ? whyCard(loaded.explained) : nothing}
        <div class="decision-body">${this.renderBody(loaded)}</div>
        ${loaded.learned ? nothing : whoReports(decision)}
        ${technical(this.renderDetails(loaded))}
        <dd-answer class=${decision.ended ? "afterwards" : ""} @answered=${this.loaded.reload}
          .asks=${this.asks} .allowed=${{ moves: loaded.moves, blocked: loaded.blocked }}
          .decision=${decision} .offer=${this.standing?.approved_by ? undefined : this.standing}
          .document=${decision.kind === "bounce" ? latestDocument(decision.start, loaded.passes) : ""}></dd-answer>`;
    });
  }

  private heading = (title: unknown) => (this.embedded ? html`<h2 class="title">${title}</h2>` : html`<h1>${title}</h1>`);

  /** While a call waits, it comes before the state of its decision. */
  private renderHeader(loaded: Loaded) {
    const d = loaded.decision;
    if (!d.toolCall) return html`${this.heading(text(d.title))}${this.renderStanding(loaded)}`;
    const repeats = !d.ended && this.asks.some((ask) => ask.call?.repeats);
    const voided = "A restore or recovery has voided the decision on an identical call.";
    const summary = changeSummary(d.toolCall, d.ended ? nothing : effectsBadge(d.toolCall));
    return html`${this.heading(callTitle(d.toolCall))}${summary}${callFacts(d.toolCall, d)}
      ${d.ended || summary !== nothing ? nothing : effectsWarning(d.toolCall)}
      ${repeats ? notice("warn", "This call may already have run", voided) : nothing}
      ${d.ended ? this.renderStanding(loaded) : nothing}`;
  }

  private renderCall(d: Decision, call: ToolCall) {
    return html`<section class="call-body" aria-label="What the tool is given">
      ${hiddenNotice(d.proposal)} ${callArguments(call, earlierDecisions(call, d.by ?? ""))}
      ${call.reason ? html`<p class="muted prose">Why it needs approval: ${text(call.reason)}</p>` : nothing}
    </section>`;
  }

  private renderStanding(loaded: Loaded) {
    const d = loaded.decision;
    const { headline, more = "" } = standingOf(loaded);
    const away = !d.ended && this.asks.some((ask) => ask.call?.caller === "away") ? " The caller is not waiting now; an approval applies to its next retry." : "";
    const unproven = d.ended && !this.proof?.checked;
    return html`<p class="standing ${unproven ? "muted" : ""}">${this.proof?.error ? "Reported, but not verified: " : ""}${text(headline)}</p>
      ${more || away ? html`<p class="follows">${text(more + away)}</p>` : nothing}
      <div class="row meta">
        <span class="row" role="status">${this.renderStatus(d)}</span>
        <span>${typeName(d)} from <strong>${named(d.by ?? "")}</strong>, ${ago(d.opened)}</span>
        ${d.toolCall ? html`<span>${text(d.toolCall.tool)} on ${text(d.toolCall.server)}</span>` : nothing}
        ${d.ended ? nothing : html`<span class="row tight">${icon("clock")}${timeLeft(d.deadline ?? this.asks[0]?.deadline_ms)}</span>`}
        ${this.embedded ? html`<a href="#${pathOf(d.kind, d.id)}">Full page</a>` : nothing}
      </div>`;
  }

  /** An outcome gets its colour only once it is verified. */
  private renderStatus(d: Decision) {
    if (!d.ended) return statusBadge(d);
    if (this.proof?.checked?.partial) return html`${statusBadge(d)}${badge("Only the answer is verified", "warn")}`;
    if (this.proof?.checked) return html`${statusBadge(d)}${badge(html`${icon("shield")}Verified`, "good")}`;
    return html`${badge(`Reported: ${statusName(d).toLowerCase()}`)}${this.proof?.error ? badge("Not verified", "warn") : badge("Verifying…")}`;
  }

  private renderBody({ decision: d, explained, passes, moves }: Loaded) {
    const round = d.kind === "deliberatic" ? d.view : undefined;
    const prompt = d.kind === "bounce" && may(moves, "bounce.pass") ? d.view.prompt : undefined;
    return html`<div class="stack">
        ${this.renderProposal(d)}
        ${round && explained ? html`<dd-arguments .view=${round} .explained=${explained} .moves=${moves} .asks=${this.asks}
          @answered=${this.loaded.reload}></dd-arguments>${headCountNotes(round, explained)}` : nothing}
        ${round ? roundMeasurements(round) : nothing}
        ${d.kind === "bounce" ? bounceHistory(d.view, d.start, passes) : nothing}
        ${prompt ? card("Rules for your turn", html`<pre>${text(prompt)}</pre>`) : nothing}
      </div>
      <div class="stack">
        ${d.kind === "agora" ? [ruleCard(d.view), agoraTally(d.view)] : nothing} ${d.kind === "acp" ? acpTally(d.view) : nothing}
        ${round ? roundParticipants(round) : nothing} ${this.renderProof(d)}
      </div>`;
  }

  private renderDetails({ decision: d, explained }: Loaded) {
    const checked = this.proof?.checked;
    return html`${facts([["Protocol", protocolNames[d.kind]], ["Id", html`<code>${text(d.id)}</code>`], ["Domain", d.domain && text(d.domain)]])}
      ${d.toolCall ? callDetails(d.toolCall, d) : nothing}
      ${d.kind === "acp" ? acpDetails(d.view) : nothing}
      ${d.kind === "deliberatic" && explained ? new RoundDetails(d.view, explained).render(checked?.certificate) : nothing}
      ${d.approval ? approversTable(d.approval) : nothing}
      ${checked ? section("Signatures", attestation(checked)) : nothing}
      ${d.proposal === undefined ? nothing : section("JSON", html`<pre>${text(JSON.stringify(d.proposal, null, 2))}</pre>`)}`;
  }

  /** A tool call has a section of its own. */
  private renderProposal(d: Decision) {
    if (d.kind === "acp" && d.view.withheld) return notice("neutral", "You may not read this proposal", "Its content and its proof are restricted to others.");
    const push = d.kind === "agora" && readPush(d.proposal);
    if (push) return [hiddenNotice(push), pushCard(push)];
    const { question, options } = d.kind === "deliberatic" ? d.view.round : {};
    // The heading has the title already.
    const rest = isObject(d.proposal) ? Object.fromEntries(Object.entries(d.proposal).filter(([name, value]) => name !== "title" || value !== d.title)) : d.proposal;
    const said = !d.toolCall && (isObject(rest) ? Object.keys(rest).length > 0 : rest !== undefined);
    const choices = d.toolCall ? undefined : options;
    if (!said && !question && !choices) return nothing;
    return card(
      d.kind === "deliberatic" ? "Question" : "Proposal",
      html`${hiddenNotice([said && d.proposal, question, options])}
        ${question ? html`<p class="prose">${text(question)}</p>` : nothing}
        ${!said ? nothing : isObject(rest) ? fields(rest) : jsonValue(rest)}
        ${choices ? html`<div class="row"><span class="muted">Allowed answers</span>${choices.map(jsonValue)}</div>` : nothing}`,
    );
  }

  private renderProof(d: Decision) {
    const checked = this.proof?.checked;
    if (!checked) return nothing;
    const name = d.id.replace(/[^\w-]/g, "_");
    const call = d.toolCall && downloadButton("Download the call", `${name}.call.json`, canonical(d.proposal));
    return card(
      "Proof",
      html`<p>This browser has verified ${checked.covers}. ${vouching(checked)}</p>${roundProof(checked)}
        <p class="muted">The rest of this page is as one node reports it.</p>
        ${call ? html`<div>${call}</div>` : nothing}`,
      downloadButton("Download", `${name}.json`, checked.file),
    );
  }
}
