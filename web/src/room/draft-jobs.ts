import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { live } from "lit/directives/live.js";
import { repeat } from "lit/directives/repeat.js";
import { Component } from "../ui/component.js";
import { ownTimeHint, type JobDraft, type JobEditor } from "./job-editor.js";
import type { TimePicker } from "./time-picker.js";

/** The items of a typed or pasted list. */
const linesOf = (text: string) =>
  text.split("\n").map((line) => line.replace(/^\s*[-*•](\s|$)/, "").trim()).filter(Boolean);

/** "3 mains" and "3x wash up" have three places. In "3 bottles of wine" the number is an amount. */
function jobOf(line: string): JobDraft {
  const [, places, title] = /^([2-9]|1[0-2])(?: ?[x×] | (?=\p{L}{3,}$))(.+)$/u.exec(line) ?? [];
  return title ? { title, places: Number(places) } : { title: line };
}

/** A draft's jobs: an editor for each, and a field for typing many at once. */
@customElement("dd-draft-jobs")
export class DraftJobs extends Component {
  @property({ attribute: false }) given: JobDraft[] = [];
  /** The given job that a rota replaces. */
  @property({ attribute: false }) inRota?: JobDraft;
  @state() private jobs: JobDraft[] = [];
  @state() private typed = "";

  get value(): JobDraft[] {
    const editors = [...this.querySelectorAll<JobEditor>("dd-job-editor")];
    return [...editors.map((editor) => editor.value), ...linesOf(this.typed).map(jobOf)];
  }

  override willUpdate() {
    if (!this.hasUpdated) this.jobs = this.given;
  }

  private eventDay = () => this.closest("form")?.querySelector<TimePicker>("dd-room-time-picker")?.day ?? "";

  private expand = () => {
    this.jobs = [...this.jobs, ...linesOf(this.typed).map(jobOf)];
    this.typed = "";
  };

  private addTimed = () => {
    this.jobs = [...this.jobs, { title: "" }];
  };

  override render() {
    const remove = (job: JobDraft) => html`<button type="button" class="small"
      @click=${() => (this.jobs = this.jobs.filter((other) => other !== job))}>Remove</button>`;
    const shown = this.jobs.filter((job) => job !== this.inRota);
    return html`<div class="stack tight">
      ${repeat(shown, (job) => job, (job, i) => html`<div class="inset" role="group" aria-label="Job ${i + 1}">
        <dd-job-editor .job=${job} .timed=${job.title === ""} .eventDay=${this.eventDay}
          .buttons=${remove(job)}></dd-job-editor></div>`)}
      <div class="actions"><button type="button" @click=${this.addTimed}>Add a job with its own time</button></div>
      ${ownTimeHint}
      <label>Jobs to add, one on each line
        <textarea rows="2" .value=${live(this.typed)}
          @input=${(event: Event) => (this.typed = (event.target as HTMLTextAreaElement).value)}></textarea>
        <small>“3x salad” is a job for three people. You can also add jobs later.</small></label>
      ${this.typed.trim() ? html`<div class="actions">
        <button type="button" @click=${this.expand}>Set who and when for these</button></div>` : nothing}
    </div>`;
  }
}
