// What has no name ties a guarded call to its objects in this process. Others continue it only if they look the same.
import type { Unnamed } from "./shape.js";

const maxEntries = 16_384;

/** Forgets an entry at its deadline, or when there are too many. The call is then asked for again at worst. */
class Memory<T> {
  readonly #entries = new Map<string, { value: T; until: number }>();

  /** Returns the value that the key has, and otherwise gives it this one. */
  keep(key: string, value: T, forMs: number): T {
    const known = this.#entries.get(key);
    if (known && known.until > Date.now()) return known.value;
    this.#entries.set(key, { value, until: Date.now() + forMs });
    const [oldest = ""] = this.#entries.keys();
    if (this.#entries.size > maxEntries) this.#entries.delete(oldest);
    return value;
  }

  forget(key: string): void {
    this.#entries.delete(key);
  }
}

const states = new Memory<string>();
const askers = new Memory<Owner>();
let moment = 0;

/** Orders the making of guards and their calls. */
export const nextMoment = (): number => ++moment;

/** The unnamed function and objects with which one attempt is made. */
export class Owner {
  readonly #began = nextMoment();
  readonly #instances: string;
  readonly #keys: string[] = [];
  /** Whether this attempt waits for its decision, so that another would make it fail by taking its request over. */
  isWaiting = false;
  /** Whether the same function and objects have made this call before. */
  isRepeat = false;

  /** `closure` is the moment at which the function was first guarded, or 0 if the program has named what it acts on. */
  constructor(
    private readonly closure: number,
    private readonly objects: readonly Unnamed[],
  ) {
    this.#instances = [closure, ...objects.map(({ instance }) => instance)].join();
  }

  /** The state that each object had when it first made this call, and what keeps the call apart from a rival's. */
  states(call: string, forMs: number): string[] {
    const keep = <T>(memory: Memory<T>, name: string, value: T) => {
      this.#keys.push(`${call} ${name}`);
      return memory.keep(`${call} ${name}`, value, forMs);
    };
    const kept = this.objects.map(({ instance, state }) => keep(states, instance, state));
    const first = keep(askers, JSON.stringify(kept), this);
    const apart = keep(states, this.#instances, this.#isRivalOf(first) ? crypto.randomUUID() : "");
    this.isRepeat = apart !== "" || (first !== this && first.#instances === this.#instances);
    if (!apart) return kept;
    this.#keys.splice(-2, 1); // the rival's entry lasts as long as its own call
    return [...kept, apart];
  }

  /** A function that existed beside the asker's is not that one made anew, as a handler's is for each request. */
  #isRivalOf(first: Owner): boolean {
    if (first.#instances === this.#instances) return false;
    return first.isWaiting || (first.closure !== this.closure && this.closure < first.#began);
  }

  /** The call is decided, so the next one starts from the objects as they are then. */
  forget(): void {
    for (const key of this.#keys) for (const memory of [states, askers]) memory.forget(key);
  }
}
