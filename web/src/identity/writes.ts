// Remembers the actions whose outcome is unknown, so that a repeated choice cannot count twice.
import { ApiError, unknownOutcome } from "../api/errors.js";
import type { Action } from "../api/types.js";

/** Nodes accept an action for an hour. */
const resendFor = 50 * 60_000;
const checkFirst = "check whether it is in effect; a further try counts as a new action";

interface Unsettled {
  action: Promise<Action>;
  until: number;
  /** The numbers of its first and latest try, among all tries of the page. */
  first: number;
  last: number;
}

/** The writes of one signed-in person. */
export class Writes {
  readonly #unsettled = new Map<string, Unsettled>();
  /** The latest log entry in which one of them is known to have run. */
  #latest = 0;
  #tries = 0;

  /** Signs a choice and submits it. While its outcome is unknown, the same choice submits the same action. */
  async send<A extends { seq: number }>(choice: string, now: number, sign: () => Promise<Action>, submit: (action: Action) => Promise<A>): Promise<A> {
    const [earlier, latest] = [this.#unsettled.get(choice), this.#latest];
    const mine = earlier ?? { action: sign(), until: now + resendFor, first: this.#tries, last: 0 };
    if (now > mine.until) {
      this.#unsettled.delete(choice);
      throw unknownOutcome("an earlier try may have been recorded, and is too old to send again", checkFirst);
    }
    const overtaken = [...this.#unsettled.values()].some((other) => other !== mine && other.last > mine.first);
    mine.last = ++this.#tries;
    this.#unsettled.set(choice, mine);
    let settled = true;
    try {
      const answer = await submit(await mine.action);
      this.#latest = Math.max(this.#latest, answer.seq);
      // Only the person knows whether a later write has undone it. Signing anew could do it twice.
      if (earlier && (overtaken || answer.seq <= latest)) throw new ApiError("already_recorded", "an earlier try was recorded, and your later actions may have undone it", checkFirst);
      return answer;
    } catch (error) {
      settled = !(error instanceof ApiError && error.outcomeUnknown);
      throw error;
    } finally {
      if (settled && this.#unsettled.get(choice) === mine) this.#unsettled.delete(choice);
    }
  }
}
