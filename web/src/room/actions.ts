import { nothing, type ReactiveControllerHost } from "lit";
import { errorNotice } from "../ui/layout.js";

/** Runs what a person asks for, one call at a time for each name, and keeps its error beside the control. */
export class Actions {
  private running = new Set<string>();
  private errors = new Map<string, unknown>();

  constructor(private host: ReactiveControllerHost) {}

  busy = (name: string) => this.running.has(name);

  failure = (name: string) => this.errors.get(name);

  error = (name: string) => (this.errors.has(name) ? errorNotice(this.errors.get(name)) : nothing);

  async run(name: string, work: () => Promise<unknown>) {
    if (this.running.has(name)) return;
    this.running.add(name);
    this.errors.delete(name);
    this.host.requestUpdate();
    try {
      await work();
    } catch (error) {
      this.errors.set(name, error);
    }
    this.running.delete(name);
    this.host.requestUpdate();
  }

  /** The listener of a form's submit event. */
  submit = (name: string, work: (fields: FormData, form: HTMLFormElement) => Promise<unknown>) => (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.target as HTMLFormElement;
    const fields = new FormData(form, event.submitter);
    void this.run(name, () => work(fields, form));
  };
}

/** A form's text field, trimmed. */
export function field(fields: FormData, name: string): string {
  const value = fields.get(name);
  return typeof value === "string" ? value.trim() : "";
}

/** Returns a text, or throws if it has more characters than max. The attribute maxlength would cut pasted text without a word. */
export function within(max: number, what: string, value: string): string {
  const { length } = [...value];
  if (length > max) throw new Error(`${what} has ${length} characters. Shorten it to ${max}.`);
  return value;
}
