import { html, nothing, type ReactiveController, type ReactiveControllerHost } from "lit";
import { errorNotice, loading } from "./layout.js";

/**
 * Loads a value when its host connects, and again on reload(). The last value stays on the page
 * during a reload and after a failed one. Reloads never overlap, so an older result cannot win.
 */
export class Loader<T> implements ReactiveController {
  value: T | undefined;
  error: unknown;
  private running = false;
  private again = false;

  constructor(
    private host: ReactiveControllerHost,
    private load: () => Promise<T>,
  ) {
    host.addController(this);
  }

  hostConnected() {
    this.reload();
  }

  hostDisconnected() {
    this.again = false;
  }

  reload = (): void => {
    this.again = true;
    if (!this.running) void this.run();
  };

  private async run() {
    this.running = true;
    while (this.again) {
      this.again = false;
      try {
        this.value = await this.load();
        this.error = undefined;
      } catch (error) {
        this.error = error;
      }
      this.host.requestUpdate();
    }
    this.running = false;
  }

  /** The view of the value, or a loading or error state. */
  render(view: (value: T) => unknown) {
    if (this.value === undefined) return this.error ? errorNotice(this.error, this.reload) : loading();
    return html`${view(this.value)}${this.error ? html`<div class="floating">${errorNotice(this.error, this.reload)}</div>` : nothing}`;
  }
}
