import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";
import type { Principal } from "../api/index.js";
import { Live } from "../live.js";
import { Component } from "../ui/component.js";
import { count } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { badge, card, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { text } from "../ui/text.js";
import { changesDirectory, Directory, isService } from "./directory.js";
import "./invite.js";
import { encloses } from "./records.js";
import { fetchReports, readsActivity, reportLine, type Report } from "./reports.js";
import { joined, personLink, recordLink, whoManages } from "./wording.js";

/** How many rows a list shows at first, and adds with each click. */
const pageRows = 50;

/** Whether somebody can sign, and what for. */
export function keyBadges(directory: Directory, one: Principal) {
  if (!one.active) return badge("Removed", "bad");
  const { device = 0, invitation = 0, passkey = 0 } = one.key_counts ?? {};
  const keyless = !one.jwk && device === 0;
  return [
    one.id === directory.me.id ? badge("You", "accent") : nothing,
    one.scopes?.includes("people") ? badge("Manages people", "accent") : nothing,
    passkey > 0 ? badge("Passkey", "good") : nothing,
    keyless ? badge(invitation > 0 ? "Invited" : "No key", "warn") : nothing,
  ];
}

/** The records in whose rules each principal has a seat. */
function seatsByPrincipal(directory: Directory) {
  const seats = directory.domains.flatMap(({ domain, record, owners }) =>
    directory.seats(record?.rule, owners).flat().map((id) => ({ id, domain })));
  return Map.groupBy(seats, (seat) => seat.id);
}

/** Everybody with their agents. */
@customElement("dd-people")
export class People extends Component {
  @state() private search = "";
  @state() private limit = pageRows;
  @state() private inviting = false;
  private page = new Loader(this, async () => {
    const [directory, reports] = await Promise.all([Directory.fetch(), fetchReports()]);
    return { directory, reports, seats: seatsByPrincipal(directory) };
  });
  readonly live = new Live(this, this.page.reload, changesDirectory, 60_000);

  private isFound(directory: Directory, one: Principal) {
    const names = [one, ...directory.agentsOf(one.id)].flatMap(({ id, name }) => [id, name ?? ""]);
    return names.some((name) => name.toLowerCase().includes(this.search.trim().toLowerCase()));
  }

  private agent(directory: Directory, agent: Principal, report: Report | undefined) {
    return html`<div class="row tight">
      ${personLink(directory, agent.id)}${keyBadges(directory, agent)}
      ${reportLine(directory, report, readsActivity(directory, agent))}
    </div>`;
  }

  private person({ directory, reports, seats }: NonNullable<typeof this.page.value>, one: Principal) {
    const ruled = seats.get(one.id)?.map((seat) => seat.domain) ?? [];
    const further = directory.grantsOf(one.id).filter(({ pattern, authority }) =>
      Number(authority) > 0 && !ruled.some((domain) => encloses(pattern, domain)));
    const approves = [...ruled.map(recordLink), ...further.map((grant) => text(grant.pattern))];
    const foreign = one.operator === directory.me.operator ? nothing : html` · of ${text(one.operator)}`;
    return html`<li>
      <div>
        <div class="row tight"><strong>${personLink(directory, one.id)}</strong>${keyBadges(directory, one)}</div>
        <div class="muted">${approves.length > 0 ? html`Approves in ${joined(approves)}` : "Approves nothing"}${foreign}</div>
      </div>
      <div>${directory.agentsOf(one.id).map((agent) => this.agent(directory, agent, reports.get(agent.id)))}</div>
    </li>`;
  }

  private list(title: string, all: Principal[], row: (one: Principal) => unknown) {
    const more = html`<div class="actions">
      <button @click=${() => (this.limit += pageRows)}>Show more</button>
      <span class="muted">${count(all.length - this.limit, "other")} not shown</span>
    </div>`;
    const rows = html`<ul class="roster" aria-label=${title}>${repeat(all.slice(0, this.limit), (one) => one.id, row)}</ul>`;
    const none = html`<p class="muted">${this.search ? "Nobody matches." : "Nobody yet."}</p>`;
    return card(title, [all.length > 0 ? rows : none, all.length > this.limit ? more : nothing], badge(all.length));
  }

  private lists(page: NonNullable<typeof this.page.value>) {
    const { directory, reports } = page;
    const found = (all: Principal[]) => all.filter((one) => this.isFound(directory, one));
    const unowned = found(directory.agentsOf(""));
    const services = found(directory.active.filter(isService));
    const serviceRow = (one: Principal) =>
      html`<li><div class="row tight">${personLink(directory, one.id)}${keyBadges(directory, one)}</div></li>`;
    const agentRow = (agent: Principal) => html`<li>${this.agent(directory, agent, reports.get(agent.id))}</li>`;
    const invite = html`<dd-invite .directory=${directory} @closed=${() => (this.inviting = false)}></dd-invite>`;
    return html`${directory.lead ? nothing : whoManages(directory, directory.me.operator)}
      ${this.inviting ? invite : nothing}
      <input type="search" aria-label="Search people and agents" placeholder="Search people and agents"
        @input=${(event: Event) => (this.search = (event.target as HTMLInputElement).value)} />
      ${this.list("People", found(directory.people), (one) => this.person(page, one))}
      ${unowned.length > 0 ? this.list("Agents without an owner", unowned, agentRow) : nothing}
      ${services.length > 0 ? this.list("Services", services, serviceRow) : nothing}`;
  }

  override render() {
    const actions = html`<a class="button" href="#/chat">Slack or Mattermost</a>
      <a class="button" href="#/approver">Add an approver</a>
      <button class="primary" ?disabled=${this.inviting} @click=${() => (this.inviting = true)}>
        ${icon("plus")}Invite a developer
      </button>`;
    const summary = "Who approves what, and which policy their agents use.";
    return html`${pageHeader("People", summary, this.page.value?.directory.lead ? actions : undefined)}
      ${this.page.render((page) => this.lists(page))}`;
  }
}
