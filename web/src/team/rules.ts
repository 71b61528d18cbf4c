import { html, nothing } from "lit";
import { customElement } from "lit/decorators.js";
import { Live } from "../live.js";
import { navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { count } from "../ui/format.js";
import { badge, card, emptyState, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { changesDirectory, Directory, type Domain } from "./directory.js";
import { field } from "./grants.js";
import { encloses, recordPath } from "./records.js";
import { approvers, changers, conditions, recordLink } from "./wording.js";

export function domainBadges({ version, record, reset }: Domain) {
  return [
    badge(version ? `Version ${version.version}` : "No record"),
    record?.policy ? badge("Policy", "accent") : nothing,
    reset ? badge("Will be reset", "bad") : nothing,
  ];
}

/** The pending changes that a row stands for: its own, and those that would add a record below it. */
function pendingAt(directory: Directory, { domain, pending = [] }: Domain) {
  const listed = (name: string) => directory.domains.some((one) => one.domain === name);
  return pending.filter((change) => change.domain === domain || (!listed(change.domain) && encloses(domain, change.domain)));
}

/** All claims and records. */
@customElement("dd-rules")
export class Rules extends Component {
  private directory = new Loader(this, () => Directory.fetch());
  readonly live = new Live(this, this.directory.reload, changesDirectory, 60_000);

  private domain(directory: Directory, one: Domain) {
    const { record, owners } = one;
    const waiting = [...Map.groupBy(pendingAt(directory, one), (change) => change.domain)].map(([domain, changes]) =>
      html`<p class="toned warn">Waiting for agreement: ${count(changes.length, "change")} of ${recordLink(domain)}.</p>`);
    return card(recordLink(one.domain), html`
      <p>
        ${approvers(directory, record?.rule, owners)}
        ${record?.rule && conditions(directory, record.rule).map((sentence) => html` ${sentence}`)}
      </p>
      <p class="muted">${changers(directory, one)}</p>${waiting}`,
    html`<div class="row tight">${domainBadges(one)}</div>`);
  }

  private open(event: SubmitEvent) {
    event.preventDefault();
    navigate(recordPath(field(new FormData(event.target as HTMLFormElement), "domain")).slice(1));
  }

  private view(directory: Directory) {
    if (directory.domains.length === 0) {
      return html`<div class="card">${emptyState("rules", "No rules yet", html`Grants alone decide, and
        <a href="#/people">People</a> shows them.
        An operator sets the first rule with <code>deliberd domain set</code>.`)}</div>`;
    }
    const recordsFirst = directory.domains.toSorted((a, b) => Number(!a.record) - Number(!b.record));
    return html`${recordsFirst.map((one) => this.domain(directory, one))}
      <form class="inline-form" @submit=${this.open}>
        <label>Look up a domain, or give it a rule of its own
          <input name="domain" required maxlength="128" autocomplete="off" spellcheck="false" />
        </label>
        <button>Open</button>
      </form>`;
  }

  override render() {
    return html`${pageHeader("Rules", "Who may approve what, and who can change that.")}
      ${this.directory.render((directory) => this.view(directory))}`;
  }
}
