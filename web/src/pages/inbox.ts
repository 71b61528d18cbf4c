import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import "../decisions/row-status.js";
import "../decisions/view.js";
import { isAmendment, verbOf, type Request } from "../inbox/requests.js";
import { subjectCard } from "../inbox/subject.js";
import { shortcuts } from "../keyboard.js";
import { desktopOn } from "../notify/desktop.js";
import { navigate } from "../router.js";
import { callFacts } from "../ui/callfacts.js";
import { Component } from "../ui/component.js";
import { changeSummary } from "../ui/changeview.js";
import { effectsBadge } from "../ui/effects.js";
import { count } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { badge, emptyState, notice, pageHeader } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { timeLeft } from "../ui/time.js";
import "./amendment.js";

/** The width from which the list and a request are side by side; see styles/pages.css. */
const wide = matchMedia("(min-width: 64rem)");

const notifyHint = () => (desktopOn() ? nothing : html`<p class="hint"><a href="#/devices">Switch on notifications</a> to hear of new requests.</p>`);

/**
 * The person's requests. Nothing moves unless they move it: a new request is added at the end,
 * one that no longer waits keeps its place, and the selection never jumps to another.
 */
@customElement("dd-inbox")
export class InboxPage extends Component {
  @property({ attribute: false }) requests: Request[] = [];
  @property({ type: Number }) omitted = 0;
  @property() selected = "";
  @state() private rows = new Map<string, Request>();

  constructor() {
    super();
    shortcuts(this, (key) => ({ j: () => this.step(1), k: () => this.step(-1) })[key]);
  }

  override willUpdate(changed: PropertyValues<this>) {
    if (changed.has("requests")) {
      for (const [key, row] of this.rows) this.rows.set(key, { ...row, asks: [] });
      for (const request of this.requests) this.rows.set(request.key, request);
    }
    // The address, unlike the property, already shows a click on a link.
    if (wide.matches && location.hash.length <= "#/".length && this.requests[0]) this.select(this.requests[0].key, true);
  }

  private select(key: string, replace: boolean) {
    navigate(`/?request=${encodeURIComponent(key)}`, replace);
  }

  /** Selects the next or the previous request that still waits. */
  private step(direction: 1 | -1) {
    const rows = direction > 0 ? [...this.rows.values()] : [...this.rows.values()].reverse();
    const at = rows.findIndex((row) => row.key === this.selected);
    const next = [...rows.slice(at + 1), ...rows.slice(0, at + 1)].find((row) => row.asks.length > 0);
    if (next) this.select(next.key, true);
  }

  override updated(changed: PropertyValues<this>) {
    if (changed.has("selected")) this.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest" });
  }

  private clear = () => {
    this.rows = new Map(this.requests.map((request) => [request.key, request]));
    if (!this.rows.has(this.selected)) navigate("/", true);
  };

  override render() {
    const waiting = this.requests.length;
    const chosen = this.rows.get(this.selected);
    const header = pageHeader("Inbox", waiting > 0 ? `${count(waiting, "request")} ${waiting === 1 ? "waits" : "wait"} for you` : "Nothing waits for you",
      html`<span class="keys muted"><kbd>j</kbd> <kbd>k</kbd> next, previous</span>
        <a class="button small" href="#/standing">Standing approvals</a>
        <button class="small" ?disabled=${this.rows.size === waiting} @click=${this.clear}>Clear finished</button>`);
    if (this.rows.size === 0) {
      return html`${header}<div class="card">${emptyState("inbox", "You are up to date", html`Tool calls that wait for approval, and every vote or review that needs you, appear here at once.
        For a coding agent, run <code class="nowrap">deliberd hook install</code>; for an MCP server, <code class="nowrap">deliberd gate init</code>.
        Or <a href="#/decisions/new">open a decision</a>.${notifyHint()}`)}</div>`;
    }
    return html`${header}${this.renderOmitted()}
      <div class="inbox ${chosen ? "has-selection" : ""}">
        <ul class="requests card" aria-label="Requests">${repeat(this.rows.values(), (row) => row.key, (row) => this.renderRow(row))}</ul>
        ${chosen ? keyed(chosen.key, this.renderRequest(chosen)) : html`<div class="request">${emptyState("inbox", "No request is selected", html`Choose one from the list.${notifyHint()}`)}</div>`}
      </div>`;
  }

  private renderOmitted() {
    if (this.omitted === 0) return nothing;
    return notice("warn", `${count(this.omitted, "more request")} ${this.omitted === 1 ? "is" : "are"} not shown`,
      "The inbox is full, so it shows only some from each sender. The rest appear as you answer these.");
  }

  private renderRow(row: Request) {
    const open = row.asks.length > 0;
    const finished = row.kind ? html`<dd-row-status .kind=${row.kind} .subject=${row.id}></dd-row-status>` : badge("Finished");
    return html`<li>
      <a href="#/?request=${encodeURIComponent(row.key)}" class=${open ? "" : "finished"} aria-current=${row.key === this.selected ? "true" : nothing}>
        <strong class=${row.toolCall ? "call" : ""}>${text(row.title)}</strong>
        ${row.detail ? html`<span class="clip muted detail">${text(row.detail)}</span>` : nothing}
        ${changeSummary(row.toolCall)}
        ${callFacts(row.toolCall, row)}
        ${effectsBadge(row.toolCall)}
        <span class="state">
          ${open ? html`${badge(verbOf(row), "accent")}<span class="muted">${timeLeft(row.deadline)}</span>` : finished}
        </span>
      </a>
    </li>`;
  }

  private renderRequest(row: Request) {
    return html`<section class="request" aria-label="Selected request">
      <div class="request-nav"><a class="back" href="#/">${icon("back")}Inbox</a>
        <button class="small" ?disabled=${this.requests.every((r) => r.key === row.key)} @click=${() => this.step(1)}>Next request</button></div>
      ${row.kind
        ? html`<dd-decision embedded .kind=${row.kind} .subject=${row.id} .asks=${row.asks}></dd-decision>`
        : isAmendment(row) ? html`<dd-amendment class="stack"></dd-amendment>`
        : html`${subjectCard(row)}<dd-answer .asks=${row.asks}></dd-answer>`}
    </section>`;
  }
}
