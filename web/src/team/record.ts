import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";
import { query } from "../api/index.js";
import type { Change } from "../inbox/domain.js";
import { Live } from "../live.js";
import { Component } from "../ui/component.js";
import "../ui/diff.js";
import { dateTime } from "../ui/format.js";
import { badge, card, notice, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { named } from "../ui/named.js";
import { text } from "../ui/text.js";
import { checkRecords } from "./defects.js";
import { changesDirectory, Directory, fetchDomain, ifPermitted, type Domain } from "./directory.js";
import "./editor.js";
import "./pending.js";
import { groupsOf, guardOf, pinsOf, type Rule } from "./records.js";
import { fetchReports, reportLine } from "./reports.js";
import { domainBadges } from "./rules.js";
import { fetchPinnables, Signers } from "./signers.js";
import { approvers, changers, conditions, noPasskey, peopleLinks, personLink, recordLink } from "./wording.js";

/** The pending changes of a pattern's own record. One that the reader may not see has no `text`. */
function fetchChanges({ domain, pending = [] }: Domain) {
  return Promise.all(pending.filter((one) => one.domain === domain).map(async (summary) => ({
    summary,
    text: await ifPermitted(query<Change>("registry.domain_change", { change: summary.sha256 })),
  })));
}

async function fetchPage(name: string) {
  const [directory, domain, reports] = await Promise.all([Directory.fetch(), fetchDomain(name), fetchReports()]);
  const pattern = domain.record?.domain ?? domain.claim;
  const [pinnables, changes, { defects }] = await Promise.all([
    fetchPinnables(pinsOf(domain.record).map((pin) => pin.id)),
    fetchChanges(domain),
    checkRecords(pattern),
  ]);
  const defect = defects.find((one) => one.domain === pattern);
  return { directory, domain, reports, changes, defect, signers: new Signers(directory, pinnables) };
}

type Page = Awaited<ReturnType<typeof fetchPage>>;

function mayPropose({ directory, domain: { record, owners } }: Page) {
  const { me, lead } = directory;
  const named = directory.seats(guardOf(record, owners.length).rule, owners).flat().includes(me.id);
  return (named && me.kind !== "operator") || (lead && owners.includes(me.operator));
}

/** A rule's members with their pins, and its holders. */
function members({ directory, domain, signers }: Page, rule: Rule) {
  const pins = pinsOf({ domain: domain.domain, owners: [], rule });
  const holders = directory.seats(rule, domain.owners).flatMap((ids, i) => (groupsOf(rule)[i]?.holders ? ids : []));
  const able = signers.able(rule, domain.owners).flat();
  const pinRows = pins.map((one) => html`<li><div>
    <div class="row tight">
      ${personLink(directory, one.id)}${signers.isLive(one) ? nothing : badge("Cannot sign", "bad")}
    </div>
    <div class="muted">${one.passkey ? "Passkey" : "Origin"} <code>${one.pin}</code></div>
  </div></li>`);
  const holderRows = holders.map((id) => html`<li>
    <div class="row tight">${personLink(directory, id)}${able.includes(id) ? nothing : badge("No passkey", "warn")}</div>
  </li>`);
  const summary = pins.length > 0 ? "Everybody, and their pinned keys" : "Everybody";
  return html`<details><summary>${summary}</summary><ul class="roster">${pinRows}${holderRows}</ul></details>`;
}

function approversCard(page: Page) {
  const { directory, defect, signers, domain: { record, owners } } = page;
  const rule = record?.rule;
  const lacking = noPasskey(signers.withoutPasskey(rule, owners), "approve");
  const readers = "Only the requester, its owner, the approvers and the operators may read a decision.";
  return card("Who approves", html`<p>${approvers(directory, rule, owners)}</p>
    ${defect?.unmet ? notice("bad", "Too few can sign to meet this rule") : nothing}
    ${defect?.requesters && html`<p>Requests of ${peopleLinks(directory, defect.requesters)} cannot be approved.</p>`}
    ${lacking && html`<p>${named(lacking)}</p>`}
    ${rule && html`<ul class="sentences">
        ${conditions(directory, rule).map((sentence) => html`<li>${sentence}</li>`)}
        ${record.readers === "members" ? html`<li>${readers}</li>` : nothing}
      </ul>${members(page, rule)}`}`);
}

function changersCard(page: Page) {
  const { directory, defect, domain } = page;
  const { rule, owners: operators } = guardOf(domain.record, domain.owners.length);
  const leads = domain.owners.flatMap((owner) => directory.leadsOf(owner)).map((one) => one.id);
  return card("Who can change it", html`<p>${changers(directory, domain)}</p>
    ${defect?.unchecked ? notice("warn", "This record has too many members and grants to be checked") : nothing}
    ${defect?.frozen ? notice("bad", "Too few can sign to change this record") : nothing}
    ${leads.length > 0 ? html`<p class="muted">${peopleLinks(directory, leads)} can propose a change here.</p>` : nothing}
    ${operators > 0 ? html`<p class="muted">An operator agrees with <code>deliberd inbox</code>.</p>` : nothing}
    ${rule && members(page, rule)}`);
}

function policyCard({ directory, domain: { record, version }, reports }: Page) {
  if (!record?.policy) return nothing;
  const users = [...reports.values()].filter((one) => one.policy.domain === record.domain && directory.get(one.id)?.active);
  const behind = users.filter((one) => one.policy.version !== version?.version);
  const rows = behind.map((report) =>
    html`<li><div class="row tight">${personLink(directory, report.id)}${reportLine(directory, report, true)}</div></li>`);
  const current = users.length - behind.length;
  const summary = `Of the agents that you can see, ${current} of ${users.length} last reported this version.`;
  const usage = behind.length > 0
    ? html`<details><summary>${summary}</summary><ul class="roster">${rows}</ul></details>`
    : html`<p class="muted">${summary}</p>`;
  return card("The policy", html`${users.length > 0 ? usage : nothing}<pre>${text(record.policy)}</pre>`);
}

function warnings({ directory, domain: { domain, record, reset, stale } }: Page) {
  const wider = record && record.domain !== domain;
  return [
    wider ? notice("neutral", html`This domain has no record of its own, so ${recordLink(record.domain)} applies`) : nothing,
    reset ? notice("warn", `On ${dateTime(reset.at_ms)}, a new claim removes this record`,
      html`${peopleLinks(directory, reset.owners ?? [], "or")} can call that off.`) : nothing,
    stale ? notice("warn", "An owner was replaced without its approval",
      "Verifiers refuse approvals by holders until the record is set again.") : nothing,
  ];
}

/** The record that applies to one domain, with its pending changes. */
@customElement("dd-record")
export class RecordPage extends Component {
  @property() domain = "";
  @state() private editing = false;
  private page = new Loader(this, () => fetchPage(this.domain));
  readonly live = new Live(this, this.page.reload, changesDirectory, 60_000);

  private close() {
    this.editing = false;
    this.page.reload();
  }

  private view(page: Page) {
    const { directory, domain, changes } = page;
    if (this.editing) {
      return html`<dd-record-editor .directory=${directory} .domain=${domain} @closed=${this.close}></dd-record-editor>`;
    }
    return html`${warnings(page)}
      ${repeat(changes, (change) => change.summary.sha256, ({ summary, text }) => html`
        <dd-pending-change .directory=${directory} .summary=${summary} .change=${text} @answered=${this.page.reload}>
        </dd-pending-change>`)}
      <div class="columns">${approversCard(page)}${changersCard(page)}</div>${policyCard(page)}`;
  }

  override render() {
    const page = this.page.value;
    const edit = html`<button class="primary" @click=${() => (this.editing = true)}>Propose a change</button>`;
    const summary = page && html`${domainBadges(page.domain)} Owned by ${peopleLinks(page.directory, page.domain.owners)}`;
    return html`${pageHeader(text(this.domain), summary, page && !this.editing && mayPropose(page) ? edit : undefined)}
      ${this.page.render((loaded) => this.view(loaded))}`;
  }
}
