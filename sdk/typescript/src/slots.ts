import { onAbort } from "./http.js";

/** Limits how much work runs at once. The rest waits in order of arrival. */
export class Slots {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(count: number) {
    this.#free = count;
  }

  async run<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    if (this.#free > 0) this.#free--;
    else await this.#turn(signal);
    try {
      return await work();
    } finally {
      this.#passOn();
    }
  }

  async #turn(signal?: AbortSignal): Promise<void> {
    let forget!: () => void;
    const granted = await new Promise<boolean>((resolve) => {
      const grant = () => resolve(true);
      this.#waiting.add(grant);
      forget = onAbort(signal, () => {
        this.#waiting.delete(grant);
        resolve(false);
      });
    });
    forget();
    if (!granted) signal?.throwIfAborted();
  }

  #passOn(): void {
    const [grant] = this.#waiting;
    if (!grant) {
      this.#free++;
      return;
    }
    this.#waiting.delete(grant);
    grant();
  }
}
