// Whose signatures count for a checkpoint, as in proof/epochs.go and proof/pins.go.
import type { Checkpoint } from "./checkpoint.js";
import { ProofError } from "./errors.js";

/** Where a client keeps the pins of one cluster. It never throws. */
export interface PinStore {
  read(): string[];
  add(pins: string[]): void;
}

/** Where an epoch's log has ended. A recovery gives no root. */
interface End {
  size: number;
  root?: string;
}

export const closingPin = ({ epoch, size, root }: Checkpoint) => `${epoch + 1}-${size}-${root}`;

export const recoveryPin = (epoch: number, recovery: string) => `${epoch}-0-${recovery}`;

const epochOf = (pin: string) => Number(/^(\d{1,19})-\d{1,19}-[\da-f]{64}$/.exec(pin)?.[1] ?? 0);

const ended = (message: string) =>
  new ProofError("epoch_ended", message, "ask an up-to-date node, for a stored proof with `deliberd proof get --renew FILE`");

/** How each epoch has begun and ended. */
export class Epochs {
  /** By the epoch that each opens, ascending. */
  readonly #pins = new Map<number, string>();
  readonly #ends = new Map<number, End>();
  #pinned: number;
  #signed = 0;
  #store: PinStore | undefined;

  constructor(private readonly first: number) {
    this.#pinned = first;
  }

  /** The latest epoch that is pinned, or else the first. */
  get pinned(): number {
    return this.#pinned;
  }

  /** An ended epoch proves nothing beyond its closing checkpoint, and only that once its successor is pinned. */
  admit(checkpoint: Checkpoint): void {
    const { epoch, size, root } = checkpoint;
    const end = this.#ends.get(epoch);
    if (end && (size > end.size || (size === end.size && root !== (end.root ?? root)))) {
      throw ended(`epoch ${epoch} ended at ${end.size} leaves, and its voters have signed another log`);
    }
    if (epoch < this.#pinned && this.#pins.get(epoch + 1) !== closingPin(checkpoint)) {
      throw ended(`signed in epoch ${epoch}, but the voters of epoch ${this.#pinned} have taken over`);
    }
    this.#signed = Math.max(this.#signed, epoch);
  }

  /** Refuses another beginning of an epoch than the known one. */
  checkPin(epoch: number, shown: string): void {
    const known = this.#pins.get(epoch) ?? shown;
    if (known === shown) return;
    const fix = "tell the cluster's operators, and see `deliberd help reference/trust`";
    throw new ProofError("epoch_conflict", `two different changes of the voters lead to epoch ${epoch}`, fix, { known, shown });
  }

  /** Notes a link to an epoch, and where the one before has ended. */
  begin(epoch: number, pin: string, before: End): void {
    this.checkPin(epoch, pin);
    this.#pins.set(epoch, pin);
    this.#ends.set(epoch - 1, before);
  }

  /** The changes of the voters up to the latest epoch that has signed a checkpoint. */
  pins(): string[] {
    return [...this.#pins.values()].filter((pin) => epochOf(pin) <= this.#signed);
  }

  /** Accepts only these voters and their successors. Other text, and pins after a missing one, are ignored. */
  pin(pins: readonly string[]): void {
    for (const pin of pins.toSorted((a, b) => epochOf(a) - epochOf(b))) {
      const epoch = epochOf(pin);
      if (epoch <= this.first || epoch > this.#pinned + 1) continue;
      this.checkPin(epoch, pin);
      this.#pins.set(epoch, pin);
      this.#pinned = Math.max(this.#pinned, epoch);
    }
  }

  /** Starts from the stored pins, and has `advance` store further ones. */
  remember(store: PinStore): void {
    this.#store = store;
    this.pin(store.read());
  }

  /** For a client, pins the voters that have signed a verified proof. An offline verifier takes proofs in any order. */
  advance(checkpoint: Checkpoint): void {
    if (!this.#store || checkpoint.epoch <= this.#pinned) return;
    this.pin(this.#store.read());
    this.pin(this.pins());
    this.#store.add(this.pins());
    this.admit(checkpoint); // another process may have stored later voters
  }
}
