import type { ReactiveController, ReactiveControllerHost } from "lit";
import { subscribe, type LogEvent } from "./api/index.js";

/** However many events come, a page reloads at most this often. */
const pause = 250;

/** Calls reload after events that matter, and at an interval for what changes without an event. */
export class Live implements ReactiveController {
  private stop: (() => void) | undefined;
  private due: number | undefined;

  constructor(
    host: ReactiveControllerHost,
    private reload: () => void,
    private matters: (event: LogEvent) => boolean,
    private interval = 15_000,
    /** Called before the reload if events were missed, so that `matters` has not seen them. */
    private missed?: () => void,
  ) {
    host.addController(this);
  }

  private schedule = () => {
    this.due ??= setTimeout(() => {
      this.due = undefined;
      this.reload();
    }, pause);
  };

  hostConnected() {
    const unsubscribe = subscribe((event) => this.matters(event) && this.schedule(), (gap) => {
      if (gap) this.missed?.();
      this.schedule();
    });
    const timer = setInterval(this.schedule, this.interval);
    this.stop = () => {
      unsubscribe();
      clearInterval(timer);
    };
  }

  hostDisconnected() {
    this.stop?.();
    clearTimeout(this.due);
    this.due = undefined;
  }
}
