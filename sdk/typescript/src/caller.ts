// The cluster as one operation on a request uses it: under one signal, and with every write verified.
import { DeliberdError, reading, RefusedError } from "./errors.js";
import { sleep } from "./http.js";
import type { Action } from "./keys.js";
import type { Verified } from "./proof.js";
import type { Answer, Session } from "./session.js";

/** Milliseconds within which a further node must confirm a query. */
const confirmTime = 3000;

export class Caller {
  /** The principal that acts. */
  readonly me: string;

  constructor(
    readonly session: Session,
    readonly signal?: AbortSignal,
  ) {
    this.me = session.settings.id;
  }

  query<T>(method: string, params: object, check?: (result: T) => unknown): Promise<T> {
    return this.session.query(method, params, { signal: this.signal }, check);
  }

  act<T>(kind: string, body: object): Promise<Answer<T>> {
    return this.session.act(kind, body, { signal: this.signal, verify: true });
  }

  submit<T>(action: Action): Promise<Answer<T>> {
    return this.session.submit(action, { signal: this.signal, verify: true });
  }

  prove(wanted: Parameters<Session["prove"]>[0]): Promise<Verified> {
    return this.session.prove(wanted, { signal: this.signal });
  }

  sleep(ms: number): Promise<void> {
    return sleep(Math.max(ms, 0), this.signal);
  }

  /**
   * Runs a query at further nodes until enough make the same claim, and returns that, or else all their claims.
   * `claim` picks what matters from a result. Undefined stands for not_found.
   */
  async canvass<R, T>(
    method: string,
    params: object,
    claim: (result: R) => T | Promise<T>,
  ): Promise<(T | undefined)[]> {
    const { session, signal } = this;
    const hear = async (node: string, result: Promise<R>) => {
      const heard = await reading("the response", async () => claim(await result), signal).catch(absent);
      return { node, heard, text: JSON.stringify([heard]) };
    };
    let last = await session.anyNode(method, params, { signal }, hear);
    const claims = [last];
    const others = session.byReliability().filter((node) => node !== last.node);
    while (claims.filter(({ text }) => text === last.text).length < session.witnesses) {
      const node = others.shift();
      if (!node) {
        session.doubt = true;
        return [...new Map(claims.map(({ text, heard }) => [text, heard])).values()];
      }
      try {
        last = await hear(node, session.ask(node, method, params, confirmTime, signal));
        claims.push(last);
      } catch (error) {
        if (!(error instanceof DeliberdError)) throw error;
      }
    }
    return [last.heard];
  }
}

function absent(error: unknown): undefined {
  if (error instanceof RefusedError && error.code === "not_found") return undefined;
  throw error;
}

/** For `catch`: turns a refusal into undefined. */
export function ignoreRefusal(error: unknown): undefined {
  if (error instanceof RefusedError) return undefined;
  throw error;
}
