import { html } from "lit";
import { customElement, property } from "lit/decorators.js";
import { Component } from "./component.js";
import { dateTime, duration } from "./format.js";

/** A time relative to now, kept current. A deadline counts down. */
@customElement("dd-time")
export class RelativeTime extends Component {
  @property({ type: Number }) ms = 0;
  @property({ type: Boolean }) deadline = false;
  private timer = 0;

  override connectedCallback() {
    super.connectedCallback();
    this.timer = setInterval(() => this.requestUpdate(), 1000);
  }

  override disconnectedCallback() {
    super.disconnectedCallback();
    clearInterval(this.timer);
  }

  override render() {
    const left = this.ms - Date.now();
    let label = left > -5000 ? "just now" : `${duration(-left).split(" ", 2).join(" ")} ago`;
    if (this.deadline) label = left > 0 ? `${duration(left)} left` : "time is up";
    return html`<time class=${this.deadline && left < 60_000 ? "nowrap toned warn" : "nowrap"} title=${dateTime(this.ms)}>${label}</time>`;
  }
}

export const ago = (ms: number) => html`<dd-time .ms=${ms}></dd-time>`;

export const timeLeft = (ms: number | undefined) => (ms ? html`<dd-time deadline .ms=${ms}></dd-time>` : "no deadline");
