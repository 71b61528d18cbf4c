import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "../ui/component.js";
import { icon } from "../ui/icons.js";
import { Actions } from "./actions.js";
import { call } from "./api.js";
import { maxSeconds, record, toJpeg } from "./capture.js";

/** What the host read in a recording or a photo. Nothing is saved or sent until the person confirms it. */
export interface Reading {
  via: "voice" | "photo";
  words: string;
  answer?: unknown;
}

/** The buttons for voice and photo beside a text field or a question. It raises `reading`. */
@customElement("dd-room-reader")
export class Reader extends Component {
  @property({ attribute: false }) token = "";
  @property({ type: Boolean }) photo = false;
  @property({ type: Boolean }) voice = false;
  /** The question that a photo answers. Without one, the photo becomes a message. */
  @property() question = "";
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
    if (this.recording) this.recording.abort();
    else void this.actions.run("read", async () => {
      const body = await record((this.recording = new AbortController()).signal).finally(() => (this.recording = undefined));
      if (this.isConnected) this.report({ via: "voice", words: (await call<{ text: string }>("/v1/room/voice", { token: this.token, body })).text });
    });
  };

  private look = (event: Event) => {
    const input = event.target as HTMLInputElement;
    const file = input.files?.[0];
    input.value = "";
    const query = this.question ? `question_id=${encodeURIComponent(this.question)}` : "purpose=say";
    if (file) void this.actions.run("read", async () => this.report({ ...(await call<Reading>(`/v1/room/photo?${query}`, { token: this.token, body: await toJpeg(file) })), via: "photo" }));
  };

  override render() {
    // A page without HTTPS has no microphone.
    const voice = this.voice && "mediaDevices" in navigator && "MediaRecorder" in window;
    if (!voice && !this.photo) return nothing;
    const reading = this.actions.busy("read") && !this.recording;
    return html`
      ${voice ? html`<button type="button" class=${this.recording ? "danger" : "quiet"} ?disabled=${reading} @click=${this.speak}>${icon("microphone")}${this.recording ? "Stop" : "Speak"}</button>` : nothing}
      <button type="button" class="quiet" ?hidden=${!this.photo} ?disabled=${this.actions.busy("read")} @click=${() => this.querySelector("input")?.click()}>${icon("camera")}Photo</button>
      <input type="file" accept="image/*" hidden @change=${this.look} />
      <span class="muted" role="status">${this.recording ? `Listening for up to ${maxSeconds} s…` : reading ? "Reading…" : ""}</span>
      ${this.actions.error("read")}`;
  }
}
