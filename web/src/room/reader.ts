import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { icon } from "../ui/icons.js";
import { notice } from "../ui/layout.js";
import { Actions } from "./actions.js";
import { call } from "./api.js";
import { maxSeconds, record, toJpeg } from "./capture.js";

/** What the host read in a recording or a photo. Nothing is saved or sent until the person confirms it. */
export interface Reading {
  via: "voice" | "photo";
  words: string;
  answer?: unknown;
}

export const needsModel = (what: string, instead: string) =>
  notice("neutral", `${what} needs a model`, html`The operator can name one as <code>room_model</code> in each node's configuration. ${instead}`);

/** The buttons for voice and photo beside a text field or a question. It raises `reading`. */
@customElement("dd-room-reader")
export class Reader extends Component {
  @property({ attribute: false }) token = "";
  @property({ type: Boolean }) model = false;
  @property({ type: Boolean }) voice = false;
  /** The question that a photo answers. Without one, the photo becomes a message. */
  @property() question = "";
  @state() private missing = "";
  @state() private recording?: AbortController;
  private actions = new Actions(this);

  override disconnectedCallback() {
    super.disconnectedCallback();
    this.recording?.abort();
  }

  private report(detail: Reading) {
    this.dispatchEvent(new CustomEvent("reading", { detail }));
  }

  private speak = () => {
    if (!this.model) this.missing = "Voice";
    else if (this.recording) this.recording.abort();
    else void this.actions.run("read", async () => {
      const body = await record((this.recording = new AbortController()).signal).finally(() => (this.recording = undefined));
      if (this.isConnected) this.report({ via: "voice", words: (await call<{ text: string }>("/v1/room/voice", { token: this.token, body })).text });
    });
  };

  private choose = () => {
    if (this.model) this.querySelector("input")?.click();
    else this.missing = "Reading a photo";
  };

  private look = (event: Event) => {
    const input = event.target as HTMLInputElement;
    const file = input.files?.[0];
    input.value = "";
    const query = this.question ? `question_id=${encodeURIComponent(this.question)}` : "purpose=say";
    if (file) void this.actions.run("read", async () => this.report({ ...(await call<Reading>(`/v1/room/photo?${query}`, { token: this.token, body: await toJpeg(file) })), via: "photo" }));
  };

  override render() {
    const reading = this.actions.busy("read") && !this.recording;
    return html`
      ${this.voice ? html`<button type="button" class=${this.recording ? "danger" : "quiet"} ?disabled=${reading} @click=${this.speak}>${icon("microphone")}${this.recording ? "Stop" : "Speak"}</button>` : nothing}
      <button type="button" class="quiet" ?disabled=${this.actions.busy("read")} @click=${this.choose}>${icon("camera")}Photo</button>
      <input type="file" accept="image/*" hidden @change=${this.look} />
      <span class="muted" role="status">${this.recording ? `Listening for up to ${maxSeconds} s…` : reading ? "Reading…" : ""}</span>
      ${this.missing ? needsModel(this.missing, "Until then, please type.") : nothing}${this.actions.error("read")}`;
  }
}
