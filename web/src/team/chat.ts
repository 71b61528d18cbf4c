// A lead connects the team's Slack or Mattermost channel here, because their key exists only in the browser.
import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { query } from "../api/index.js";
import { outsideAddress } from "../api/nodes.js";
import { act } from "../identity/index.js";
import { Live } from "../live.js";
import { allWebhooks, type Webhook } from "../notify/webhooks.js";
import { FormPage } from "../pages/enrol.js";
import { icon } from "../ui/icons.js";
import { badge, card, notice, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { text } from "../ui/text.js";
import { Directory } from "./directory.js";
import { peopleLinks } from "./wording.js";

const problems: Record<string, string> = {
  private_address: "The nodes send only to public https addresses, unless the operator lists others in webhook_networks.",
  unreachable: "The nodes cannot reach this address.",
  timeout: "The chat server does not respond in time.",
  tls: "The nodes do not trust the chat server's certificate.",
  key_ended: "It has paused after a sign-out or a revocation.",
};

const command = html`<code class="nowrap">deliberd webhook slack URL --team</code>`;

/** The rest of the URL is a secret. Its end tells two channels apart. */
const shortened = (url: string) => `${URL.canParse(url) ? new URL(url).host : ""}/…${url.slice(-4)}`;

function whoConnects(directory: Directory) {
  const leads = directory.leadsOf(directory.me.operator).map((one) => one.id);
  return notice("neutral", "Only a lead's browser can connect a channel", html`
    ${leads.length > 0 ? html`Ask ${peopleLinks(directory, leads, "or")}.` : nothing} The operator does it with ${command}.`);
}

/** The channels that this person has connected, and the form for another. */
@customElement("dd-chat")
export class Chat extends FormPage {
  /** What `deliberd webhook slack` has filled in. Anybody can make such a link. */
  @property({ attribute: false }) offer = new URLSearchParams();
  /** The test message has arrived once the webhook has got beyond `after`. */
  @state() private test: { webhook: string; after: number } | undefined;
  private directory = new Loader(this, () => Directory.fetch());
  private channels = new Loader(this, async () => (await allWebhooks({ query })).filter((w) => w.team));
  // Progress and problems of a delivery have no event.
  readonly live = new Live(this, this.channels.reload, (event) => event.type.startsWith("webhook."), 2000);

  private async connect(form: FormData) {
    const [url, team] = [form.get("url"), form.has("commands") ? "commands" : "changes"];
    const added = await act<Webhook>("webhook.add_slack", { url, team, console: await outsideAddress() });
    this.offer = new URLSearchParams();
    this.querySelector("form")?.reset();
    history.replaceState(null, "", "#/chat"); // the link has the secret
    await this.sendTest(added.result);
  }

  private async sendTest({ webhook }: Webhook) {
    this.test = (await act<{ webhook: string; after: number }>("webhook.test", { webhook })).result;
  }

  private delivery({ webhook, problem, last }: Webhook) {
    if (problem) {
      const why = problems[problem] ?? "The chat server refuses them. Check that its incoming webhook still exists.";
      return notice("warn", "Messages do not arrive", html`${why} <code>${text(problem)}</code>`);
    }
    if (this.test?.webhook !== webhook) return nothing;
    return last > this.test.after ? notice("good", "The test message has arrived") : notice("neutral", "Sending a test message…");
  }

  private row(channel: Webhook) {
    const button = (label: string, task: () => Promise<void>) =>
      html`<button class="small" ?disabled=${this.busy} @click=${() => this.run(task)}>${label}</button>`;
    const sends = (kind: string) => async () => {
      await act(kind, { webhook: channel.webhook });
    };
    return html`<li>${icon("bell")}
      <div>
        <div class="row"><strong>${text(shortened(channel.url))}</strong>${channel.paused ? badge("Paused", "warn") : nothing}</div>
        <div class="muted">Messages ${channel.team === "commands" ? "name" : "leave out"} the command.</div>
      </div>
      <div class="actions">
        ${channel.paused ? button("Resume", sends("webhook.resume")) : button("Send a test", () => this.sendTest(channel))}
        ${button("Disconnect", sends("webhook.remove"))}
      </div>
    </li>`;
  }

  private connected(channel: Webhook) {
    return card("Connected channel", html`<ul class="key-list">${this.row(channel)}</ul>${this.delivery(channel)}`);
  }

  private form(directory: Directory) {
    if (!directory.lead) return whoConnects(directory);
    const offered = this.offer.get("url") ?? "";
    const check = notice("warn", "Connect only if you have created this webhook yourself",
      html`A link has filled in <code>${text(offered)}</code>. Whoever owns that address will read your team's requests.`);
    return card("Connect a channel", html`<form class="stack" @submit=${this.submits((form) => this.connect(form))}>
      ${offered ? check : html`<p>Create an incoming webhook in Slack or Mattermost, and paste its URL.</p>`}
      <label>Webhook URL
        <input name="url" type="url" class="mono" required pattern="https?://.+" autocomplete="off" value=${offered} />
      </label>
      <label class="choice">
        <input name="commands" type="checkbox" ?checked=${this.offer.get("team") === "commands"} />Messages may name the command
      </label>
      <p class="muted">Everybody in the channel, and the chat's provider, sees each request's project, its change and who answers,
        and any vote or debate that is not restricted. A command can contain a secret. To choose again, connect the same URL.</p>
      <div class="actions"><button class="primary" ?disabled=${this.busy}>Connect</button></div>
    </form>`);
  }

  override render() {
    return html`${pageHeader("Slack or Mattermost", "A channel hears when a request needs a colleague. Answers are still signed here.")}
      ${this.failure()}
      ${this.channels.render((channels) => channels.map((channel) => this.connected(channel)))}
      ${this.directory.render((directory) => this.form(directory))}`;
  }
}
