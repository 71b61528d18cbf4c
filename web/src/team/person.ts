import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import type { Principal, SecondaryKey } from "../api/index.js";
import { listPasskeys } from "../identity/passkeys.js";
import { Live } from "../live.js";
import { FormPage } from "../pages/enrol.js";
import { count, dateTime } from "../ui/format.js";
import { badge, card, emptyState, notice, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { plain, text } from "../ui/text.js";
import { ago, timeLeft } from "../ui/time.js";
import { shortKid, sourceOf } from "./devices.js";
import { changesDirectory, Directory, fetchKeys, isService } from "./directory.js";
import "./grants.js";
import "./invite.js";
import { signInLink, showSignInLink } from "./links.js";
import { keyBadges } from "./people.js";
import "./removal.js";
import type { Target } from "./removal.js";
import { fetchReports, readsActivity, reportLine, type Report } from "./reports.js";
import { fullName, personLink, whoManages } from "./wording.js";

async function fetchPerson(id: string) {
  const [directory, reports] = await Promise.all([Directory.fetch(), fetchReports()]);
  const one = directory.get(id);
  if (!one?.active) return { directory, reports, one, keys: [], passkeys: [] };
  const holders = [id, ...directory.agentsOf(id).map((agent) => agent.id)];
  const [keys, passkeys] = await Promise.all([Promise.all(holders.map(fetchKeys)), listPasskeys(id)]);
  return { directory, reports, one, keys: keys.flat(), passkeys };
}

type Page = Awaited<ReturnType<typeof fetchPerson>>;

const activityLink = (filter: "owner" | "actor", id: string, style: string) =>
  html`<a class="button ${style}" href="#/activity?${new URLSearchParams({ [filter]: id }).toString()}"
    aria-label="Activity of ${id}">Activity</a>`;

const roster = (title: string, rows: unknown[], none?: string) => {
  if (rows.length > 0) return card(title, html`<ul class="roster" aria-label=${title}>${rows}</ul>`);
  return none ? card(title, html`<p class="muted">${none}</p>`) : nothing;
};

/** One person or agent, with all that signs for them. */
@customElement("dd-person")
export class Person extends FormPage {
  @property() principal = "";
  /** What awaits confirmation. */
  @state() private doomed: Target | undefined;
  @state() private link = "";
  @state() private inviting = false;
  private page = new Loader(this, () => fetchPerson(this.principal));
  readonly live = new Live(this, this.page.reload, changesDirectory, 60_000);

  private revokeButton(permitted: boolean, target: Target) {
    if (!permitted) return nothing;
    return html`<button class="small" aria-label="Revoke: ${plain(target.name)}" @click=${() => (this.doomed = target)}>
      Revoke
    </button>`;
  }

  private agent(directory: Directory, agent: Principal, report: Report | undefined) {
    const readable = readsActivity(directory, agent);
    const lost = report?.missing ? badge(`${count(report.missing, "call")} missing`, "warn") : nothing;
    return html`<li>
      <div>
        <div class="row tight"><strong>${personLink(directory, agent.id)}</strong>${keyBadges(directory, agent)}</div>
        <div class="row tight">${reportLine(directory, report, readable)}${lost}</div>
      </div>
      <div class="actions">
        ${readable ? activityLink("actor", agent.id, "small") : nothing}
        ${this.revokeButton(directory.manages(agent), { id: agent.id, name: agent.id })}
      </div>
    </li>`;
  }

  private key(manages: boolean, key: SecondaryKey, all: SecondaryKey[]) {
    const { id, kid, scope = [] } = key;
    const name = key.name ?? (key.recovery ? "Recovery code" : `Link for ${id}`);
    const own = kid === this.page.value?.directory.me.jwk.kid;
    return html`<li>
      <div>
        <div class="row tight">
          <strong>${text(name)}</strong>${shortKid(kid)}${own ? badge("This device", "accent") : nothing}
          ${key.recovered ? badge("Recovered", "accent") : nothing}
          ${scope.includes("people") ? badge("Manages people", "accent") : nothing}
        </div>
        <div class="muted">
          Added ${ago(key.since_ms)}${sourceOf(key, all)}
          ${key.expires_ms ? html` · ${timeLeft(key.expires_ms)}` : nothing}
          ${key.role === "device" && key.origin ? html`<br />Origin <code>${key.origin}</code>` : nothing}
        </div>
      </div>
      ${this.revokeButton(manages && !own, { id, kid, name })}
    </li>`;
  }

  /** People remove their own passkeys under Devices, where one of them confirms it. */
  private passkey(manages: boolean, { kid, name = "Passkey", since_ms }: Page["passkeys"][number]) {
    return html`<li>
      <div><strong>${text(name)}</strong><div class="muted">Added ${ago(since_ms)}<br /><code>${kid}</code></div></div>
      ${this.revokeButton(manages, { id: this.principal, kid, name })}
    </li>`;
  }

  private keys({ directory, keys, passkeys }: Page, one: Principal) {
    const manages = directory.manages(one);
    // A recovery code is listed with the devices, and an agent's unused link with its owner's.
    const rows = (role: SecondaryKey["role"]) => keys
      .filter((key) => (key.recovery ? "device" : key.role) === role && (key.id === one.id || role === "invitation"))
      .map((key) => this.key(manages, key, keys));
    const primary = html`<li><div>
      <strong>Key file</strong>
      <div class="muted">${one.origin ? html`Origin <code>${one.origin}</code>` : "The primary key"}</div>
    </div></li>`;
    const passkeyRows = passkeys.map((passkey) => this.passkey(manages && one.id !== directory.me.id, passkey));
    return html`<div class="stack">
      ${roster("Devices", [...(one.jwk ? [primary] : []), ...rows("device")], "None yet.")}
      ${roster("Passkeys", passkeyRows, one.kind === "human" ? "None yet." : undefined)}
      ${roster("Open invitations", rows("invitation"))}${roster("MCP clients", rows("delegation"))}
    </div>`;
  }

  private actions(directory: Directory, one: Principal) {
    if (one.kind !== "human") return undefined;
    const activity = readsActivity(directory, one) ? activityLink("owner", one.id, "") : nothing;
    if (!directory.manages(one) || isService(one)) return activity;
    const makeLink = async () => void (this.link = await signInLink(directory.me, one.id));
    const remove = () => (this.doomed = { id: one.id, name: fullName(directory, one.id) });
    return html`${activity}
      <button @click=${() => (this.inviting = true)}>Invite a laptop</button>
      <button ?disabled=${this.busy} @click=${() => this.run(makeLink)}>New sign-in link</button>
      ${one.id === directory.me.id ? nothing : html`<button class="danger" @click=${remove}>Remove…</button>`}`;
  }

  private removal(directory: Directory, target: Target) {
    const close = () => {
      this.doomed = undefined;
      this.page.reload();
    };
    return keyed(target, html`<dd-removal .directory=${directory} .target=${target} @closed=${close}></dd-removal>`);
  }

  private details(page: Page, one: Principal) {
    const { directory, reports } = page;
    const agents = one.kind === "agent" ? [one] : directory.agentsOf(one.id);
    const rows = agents.map((agent) => this.agent(directory, agent, reports.get(agent.id)));
    const invite = html`<dd-invite .directory=${directory} .person=${one}
      @closed=${() => (this.inviting = false)}></dd-invite>`;
    return html`${this.failure()}${this.doomed ? this.removal(directory, this.doomed) : nothing}
      ${this.link ? card("Send this link", showSignInLink(one.id, this.link)) : nothing}
      ${this.inviting ? invite : nothing}
      <div class="columns">
        <div class="stack">
          ${roster(one.kind === "agent" ? "Policy" : "Agents", rows, "None yet.")}
          <dd-grants .directory=${directory} .principal=${one} @changed=${this.page.reload}></dd-grants>
        </div>
        ${this.keys(page, one)}
      </div>
      ${directory.manages(one) || one.kind === "operator" ? nothing : whoManages(directory, one.operator)}`;
  }

  private view(page: Page) {
    const { directory, one } = page;
    if (!one) return [pageHeader("Not found"), emptyState("people", "Nobody has this id", text(this.principal))];
    const owner = one.owner ? html`, owned by ${personLink(directory, one.owner)}` : nothing;
    const summary = one.kind === "operator"
      ? "An operator"
      : html`${one.kind === "agent" ? "An agent" : "A person"} of ${text(one.operator)}${owner}`;
    const title = text(fullName(directory, one.id));
    if (one.active && isService(one)) {
      const about = notice("neutral", "This is the single sign-on service, and no person",
        html`Revoking its key signs everybody out who uses it, until the operator runs <code>deliberd sso setup</code> again.`);
      return [pageHeader(title, html`A service of ${text(one.operator)}`, this.actions(directory, one)), about,
        this.doomed ? this.removal(directory, this.doomed) : nothing, this.keys(page, one)];
    }
    if (one.active) return [pageHeader(title, summary, this.actions(directory, one)), this.details(page, one)];
    const { at_ms = 0, by = "" } = one.revoked ?? {};
    return [
      pageHeader(title, summary, this.actions(directory, one)),
      notice("neutral", html`Removed by ${personLink(directory, by)} on ${dateTime(at_ms)}`,
        "What they signed before stays valid."),
    ];
  }

  override render() {
    return this.page.render((page) => this.view(page));
  }
}
