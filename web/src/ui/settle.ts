import type { ReactiveControllerHost } from "lit";

/** For this long after buttons appear or change their meaning, a press was meant for what was there before. */
const settleTime = 700;

/** The guard against a stray press on buttons that sign. They stay disabled until `armed`. */
export class Settle {
  armed = false;
  /** What the buttons would sign. */
  meaning = "";
  private timer = 0;

  constructor(private host: ReactiveControllerHost) {}

  /** Call it before each render. It starts the wait if the meaning is new, and tells whether it was. */
  watch(meaning: string): boolean {
    if (meaning === this.meaning) return false;
    [this.meaning, this.armed] = [meaning, false];
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.armed = true;
      this.host.requestUpdate();
    }, settleTime);
    return true;
  }
}
