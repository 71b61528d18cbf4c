import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import type { Filled, GateAgentsResult } from "../api/generated.js";
import { now, query } from "../api/index.js";
import { currentQuery, navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { count, dateTime } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { emptyState, errorNotice, loading, notice, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { named } from "../ui/named.js";
import { ago } from "../ui/time.js";
import { blockedNotices } from "./blocked.js";
import { filterControls } from "./controls.js";
import "./export-card.js";
import { Feed } from "./feed.js";
import { addressOf, filterOf, readChoice, type Choice } from "./filter.js";
import { timeline } from "./timeline.js";

type Agent = Filled<GateAgentsResult>["agents"][number];

/** A laptop that has not reported for this long is named, because its hook may have been removed. */
const silence = 3 * 86_400_000;

@customElement("dd-activity")
export class ActivityPage extends Component {
  /** The filters, as the address has them. */
  @property() query = "";
  @state() private feed = new Feed({});
  @state() private reading = false;
  @state() private exporting = false;
  @state() private error: unknown;
  private task = new AbortController();
  private agents = new Loader(this, async () => (await query<Filled<GateAgentsResult>>("gate.agents")).agents);

  override willUpdate(changed: PropertyValues<this>) {
    if (changed.has("query")) this.restart();
  }

  override disconnectedCallback() {
    super.disconnectedCallback();
    this.task.abort();
  }

  private restart = () => {
    this.feed = new Feed(filterOf(readChoice(this.query), now()));
    this.exporting = false;
    void this.readMore();
  };

  private refresh = () => {
    this.agents.reload();
    this.restart();
  };

  private readMore = async () => {
    this.task.abort();
    const { signal } = (this.task = new AbortController());
    this.reading = true;
    this.error = undefined;
    const error = await this.feed.extend(() => this.requestUpdate(), signal).catch((cause: unknown) => cause);
    if (signal.aborted) return;
    this.reading = false;
    this.error = error;
  };

  /** It starts from the address, because the property does not have the previous change until `hashchange` fires. */
  private choose = (change: Partial<Choice>) => navigate(addressOf({ ...readChoice(currentQuery()), ...change }), true);

  override render() {
    const choice = readChoice(this.query);
    const { items, filter, archivedUntil } = this.feed;
    const agents = this.agents.value ?? [];
    const suggestions = {
      people: [...agents, ...items].map(({ owner }) => owner),
      projects: items.map(({ project }) => project),
    };
    const actions = html`<button @click=${this.refresh}>Refresh</button>
      <button @click=${() => (this.exporting = true)}>${icon("download")}Export</button>`;
    const summary = "What agents and operators have done. Laptops report their own calls, about once a minute.";
    return html`${pageHeader("Activity", summary, actions)}
      ${filterControls(choice, suggestions, this.choose)}
      ${this.exporting ? keyed(filter, html`<dd-activity-export .filter=${filter}></dd-activity-export>`) : nothing}
      ${silentLaptops(agents, choice)} ${blockedNotices(items)}
      ${timeline(items, !(choice.run || choice.result || choice.kind || choice.search))}
      ${this.renderEnd()}
      ${archivedUntil ? archivedNotice(archivedUntil) : nothing}`;
  }

  private renderEnd() {
    const { items, complete } = this.feed;
    if (this.error) return errorNotice(this.error, () => void this.readMore());
    if (this.reading) return loading();
    if (!complete) return html`<div class="actions"><button @click=${this.readMore}>Show older</button></div>`;
    if (items.length > 0) return html`<p class="muted" role="status">Nothing older matches.</p>`;
    const hint = "Try a longer time or fewer filters. You see the calls of your own agents, and a lead those of the team.";
    return html`<div class="card">${emptyState("search", "No activity matches", hint)}</div>`;
  }
}

function silentLaptops(agents: Agent[], { owner, actor, run }: Choice) {
  const chosen = (agent: Agent) => (!owner || agent.owner === owner) && (!actor || agent.id === actor);
  const silent = agents.filter((agent) => chosen(agent) && now() - agent.last_ms > silence);
  if (run || silent.length === 0) return nothing;
  const list = silent.map((agent) => html`<li>${named(agent.id)} last reported ${ago(agent.last_ms)}</li>`);
  return notice(
    "warn",
    `No recent report from ${count(silent.length, "agent")}`,
    html`<ul>${list}</ul>A laptop is silent while it is unused or offline, and once its hook is removed.`,
  );
}

const archivedNotice = (until: number) =>
  notice(
    "neutral",
    `Calls and decisions up to ${dateTime(until)} are archived`,
    html`They are left out here and in exports. An operator reads them with <code>deliberd archive show</code>.`,
  );
