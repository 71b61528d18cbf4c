import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import type { LogEvent } from "../api/index.js";
import { isKind, kindNames, pathOf, typeName } from "../decisions/decision.js";
import { callKind, Listing, refresh, searchLength, type Filter, type Row } from "../decisions/listing.js";
import { quoted } from "../decisions/round.js";
import { resultBadge, statusBadge } from "../decisions/status.js";
import { shortcuts } from "../keyboard.js";
import { Live } from "../live.js";
import { navigate } from "../router.js";
import { nameTab } from "../title.js";
import { callFacts } from "../ui/callfacts.js";
import { Component } from "../ui/component.js";
import { number } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { emptyState, errorNotice, loading, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { named } from "../ui/named.js";
import { text } from "../ui/text.js";
import { ago } from "../ui/time.js";

const pageSize = 50;
const typingPause = 200;
const openingEvents = ["agora.proposed", "acp.submitted", "deliberatic.opened"];

function readAddress(query: string): { filter: Filter; page: number } {
  const { search = "", kind = "", state, page } = Object.fromEntries(new URLSearchParams(query));
  const filter: Filter = {
    search: search.slice(0, searchLength),
    kind: isKind(kind) || kind === callKind ? kind : "",
    state: state === "open" || state === "ended" ? state : "",
  };
  return { filter, page: /^[1-9]\d{0,3}$/.test(page ?? "") ? Number(page) - 1 : 0 };
}

const queryOf = (filter: Filter, page: number) =>
  new URLSearchParams(Object.entries({ ...filter, page: page > 0 ? String(page + 1) : "" }).filter(([, value]) => value !== "")).toString();

let lastQuery = "";

/** The path of the list as the person left it. */
export const lastList = () => (lastQuery ? `/decisions?${lastQuery}` : "/decisions");

@customElement("dd-decisions")
export class DecisionsPage extends Component {
  /** The search, the filters and the page, as the address has them. */
  @property() query = "";
  @state() private filter = readAddress("").filter;
  @state() private listing = new Listing(this.filter);
  @state() private page = 0;
  @state() private reading = true;
  @state() private error: unknown;
  /** How many decisions have opened since the list was read. They wait for a click, so that rows do not move. */
  @state() private arrived = 0;
  private task = new AbortController();
  private typing = 0;
  private refresher = new Loader(this, () => refresh(this.shown(), this.redraw, this.task.signal));
  readonly live = new Live(this, this.refresher.reload, (event) => this.note(event), undefined, () => this.catchUp());

  constructor() {
    super();
    shortcuts(this, (key) => (key === "/" ? () => this.querySelector("input")?.focus() : undefined));
  }

  /** Follows an address that this page has not written itself. */
  override willUpdate(changed: PropertyValues<this>) {
    if (!changed.has("query") || (this.hasUpdated && this.query === lastQuery)) return;
    const { filter, page } = readAddress(this.query);
    [this.filter, this.listing, this.arrived] = [filter, new Listing(filter), 0];
    void this.show(page);
  }

  override updated() {
    const { search } = this.listing.filter;
    nameTab(this, search ? `Decisions: ${search}` : "Decisions");
  }

  override disconnectedCallback() {
    super.disconnectedCallback();
    clearTimeout(this.typing);
    this.task.abort();
  }

  private redraw = () => this.requestUpdate();
  private shown = () => this.listing.rows.slice(this.page * pageSize, (this.page + 1) * pageSize);

  private async show(page: number) {
    this.task.abort();
    const { signal } = (this.task = new AbortController());
    lastQuery = queryOf(this.listing.filter, page);
    // A click on a link may have changed the address before this page is removed.
    if (lastQuery !== this.query && /^#\/decisions(\?|$)/.test(location.hash)) navigate(lastList(), true);
    [this.page, this.reading, this.error] = [page, true, undefined];
    const error = await this.listing.fill((page + 1) * pageSize + 1, this.redraw, signal).catch((cause: unknown) => cause);
    if (signal.aborted) return;
    [this.reading, this.error] = [false, error];
    if (!error && page > 0 && this.shown().length === 0) void this.show(0);
    this.refresher.reload();
  }

  private restart = () => {
    [this.listing, this.arrived] = [new Listing(this.filter), 0];
    void this.show(0);
  };

  private change(filter: Partial<Filter>) {
    this.filter = { ...this.filter, ...filter };
    clearTimeout(this.typing);
    this.typing = setTimeout(this.restart, "search" in filter ? typingPause : 0);
  }

  /** After missed events, the first page is read again. On a later one, the rows keep their places. */
  private catchUp() {
    if (this.page === 0) this.restart();
    else for (const row of this.listing.rows) row.stale = true;
  }

  private note({ type, subject }: LogEvent) {
    const row = type === "gate.reported" ? this.listing.rows.find((r) => r.id === subject) : this.listing.get(type.split(".")[0] ?? "", subject);
    if (row) row.stale = true;
    else if (openingEvents.includes(type)) this.arrived++;
    return row !== undefined;
  }

  override render() {
    const rows = this.shown();
    return html`${pageHeader("Decisions", "As this node reports them. Open a decision to verify its outcome.",
      html`<a class="button primary" href="#/decisions/new">${icon("plus")}New decision</a>
        ${this.arrived > 0 ? html`<button @click=${this.restart}>Show ${number(this.arrived)} new</button>` : nothing}`)}
    ${this.renderFilters()} ${this.error ? errorNotice(this.error, () => void this.show(this.page)) : nothing}
    ${rows.length > 0 ? html`<div class="card">${this.renderTable(rows)}${this.renderPager(rows)}</div>` : this.error ? nothing : html`<div class="card">${this.renderEmpty()}</div>`}`;
  }

  private renderFilters() {
    const set = (name: string) => (event: Event) => this.change({ [name]: (event.target as HTMLInputElement).value });
    const options = (chosen: string, all: Record<string, string>) => Object.entries(all).map(([value, label]) => html`<option value=${value} .selected=${value === chosen}>${label}</option>`);
    return html`<div class="filters" role="search">
      <input type="search" aria-label="Search" maxlength=${searchLength} placeholder="Search titles, answers, tools and arguments" .value=${this.filter.search} @input=${set("search")} />
      <select aria-label="Kind" @change=${set("kind")}>${options(this.filter.kind, { "": "All kinds", [callKind]: "Tool call", ...kindNames })}</select>
      <select aria-label="State" @change=${set("state")}>${options(this.filter.state, { "": "Open and ended", open: "Open", ended: "Ended" })}</select>
    </div>`;
  }

  private renderEmpty() {
    if (this.reading) return loading();
    if (Object.values(this.listing.filter).some(Boolean)) return emptyState("search", "No decision matches", "Try fewer words, or another kind or state.");
    return emptyState("decisions", "No decisions yet", html`Decisions that agents and gates open appear here. You can <a href="#/decisions/new">open the first</a>.`);
  }

  private renderTable(rows: Row[]) {
    return html`<table class="decisions">
      <thead><tr><th scope="col">Status</th><th scope="col">Decision</th><th scope="col">Kind</th><th scope="col">From</th><th scope="col">Opened</th></tr></thead>
      <tbody>${rows.map((row) => html`<tr>
        <td>${statusBadge(row)} ${resultBadge(row)}</td>
        <td class="clip"><a href="#${pathOf(row.kind, row.id)}">${text(row.title)}</a> <span class="muted">${text(row.answer !== undefined && !row.call ? `Answer: ${quoted(row.answer)}` : (row.detail ?? ""))}</span>
          ${row.toolCall ? callFacts(row.toolCall, { owner: row.owner }) : nothing}</td>
        <td class="muted">${typeName(row)}</td>
        <td class="clip">${named(row.by ?? "")}</td>
        <td class="muted">${ago(row.opened)}</td>
      </tr>`)}</tbody>
    </table>`;
  }

  private renderPager(rows: Row[]) {
    const first = this.page * pageSize;
    return html`<div class="pager">
      <span class="muted" role="status">Decisions ${number(first + 1)} to ${number(first + rows.length)}${this.reading ? ", searching…" : ""}</span>
      <button class="small" ?disabled=${first === 0} @click=${() => this.show(this.page - 1)}>Newer</button>
      <button class="small" ?disabled=${first + pageSize >= this.listing.rows.length} @click=${() => this.show(this.page + 1)}>Older</button>
    </div>`;
  }
}
