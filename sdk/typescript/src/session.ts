// JSON-RPC with retries, failover and verified responses.
import { fromBase64, toHex } from "./bytes.js";
import { canonical, hashOf } from "./canonical.js";
import { askAnother, DeliberdError, ProofError, reading, RefusedError, UnavailableError } from "./errors.js";
import { backoff, Limit, ofOneNode, readJson, refusal, sleep } from "./http.js";
import { signAction, signToken, ulid, type Action } from "./keys.js";
import { Verifier, type Proof, type Verified } from "./proof.js";
import type { Settings } from "./settings.js";

const tokenLife = 600;

export interface CallOptions {
  signal?: AbortSignal | undefined;
  /** How long the call is retried while no node can serve it; 30 s by default. */
  patienceMs?: number;
  /** Whether the response to a write is verified; true by default. Approvals always are. */
  verify?: boolean;
}

/** The response to a write. Unless `verify` is false, its proof has been verified. */
export interface Answer<T = unknown> {
  result: T;
  actionId: string;
  seq: number;
  stampMs: number;
  proof?: Proof;
}

export class Session {
  /** Of the node in use, modulo their number. */
  position = 0;
  reached = false;
  /** What "this run" means in a standing approval. */
  readonly run: string = ulid();
  #verifier: Verifier | undefined;

  constructor(
    readonly settings: Settings,
    readonly defaults: { patienceMs: number; verify: boolean; fetch: typeof fetch },
  ) {}

  get node(): string {
    return this.settings.nodes[this.position % this.settings.nodes.length] ?? "";
  }

  /** Moves to the next node. Calls that fail together move only once. */
  leave(position: number): void {
    if (this.position === position) this.position++;
  }

  query<T>(method: string, params: object, options: CallOptions = {}): Promise<T> {
    return this.#retry((ms) => this.#post<T>(method, params, ms, true, options), options);
  }

  async *pages<T>(method: string, items: string, params: object, options?: CallOptions): AsyncGenerator<T> {
    for (;;) {
      const page = await this.query<Record<string, T[] | null>>(method, params, options);
      yield* page[items] ?? [];
      if (!page.next) return;
      params = { ...params, after: page.next };
    }
  }

  async sign(kind: string, body: object, id: string = ulid()): Promise<Action> {
    const copy = JSON.parse(canonical(body)) as object; // before the caller can change it
    return signAction(await this.settings.signer(), id, kind, copy);
  }

  async act<T>(kind: string, body: object, options?: CallOptions): Promise<Answer<T>> {
    return this.submit(await this.sign(kind, body), options);
  }

  /** Sends the same action until a node responds. */
  async submit<T>(action: Action, options: CallOptions = {}): Promise<Answer<T>> {
    const verifier = (options.verify ?? this.defaults.verify) ? await this.verifier(options) : undefined;
    const attempt = async (ms: number): Promise<Answer<T>> => {
      const response = await this.#post<{ result: T; seq: number; stamp_ms: number; proof?: Proof }>(action.kind, action, ms, false, options);
      if (!verifier) return { result: response.result, actionId: action.id, seq: response.seq, stampMs: response.stamp_ms, proof: response.proof };
      const { answer, proof } = await this.#verifyAnswer(verifier, action.id, response.proof, options);
      if (!answer || answer.code || toHex(fromBase64(answer.hash)) !== (await hashOf(action))) throw new ProofError("unproven", "the proof is that of another response", askAnother);
      return { result: answer.result as T, actionId: action.id, seq: answer.seq, stampMs: answer.stamp, proof };
    };
    canonical(action);
    try {
      return await this.#retry((ms) => reading("the response", () => attempt(ms), options.signal), options);
    } catch (error) {
      if (error instanceof UnavailableError || error instanceof ProofError) error.action = action;
      throw error;
    }
  }

  async #verifyAnswer(verifier: Verifier, action: string, proof: unknown, options: CallOptions): Promise<Verified> {
    try {
      return await verifier.verify(proof);
    } catch (error) {
      if (!(error instanceof ProofError) || error.code !== "untrusted") throw error;
      // The voters have changed, and a response has no links.
      return verifier.verify(await this.query("node.proof", { action, epoch: verifier.epoch }, options).catch((cause: unknown) => {
        throw cause instanceof RefusedError ? error : cause;
      }));
    }
  }

  /** Gets and verifies the proof of an event. */
  async prove(wanted: { leaf: number } | { type: string; subject: string; since_ms: number }, options: CallOptions = {}): Promise<Verified> {
    const verifier = await this.verifier(options);
    return this.#retry(async (ms) => {
      const verified = await verifier.verify(await this.#post("node.proof", wanted, ms, true, options));
      const { event, proof } = verified;
      if ("leaf" in wanted ? proof.leaf.index === wanted.leaf : event?.type === wanted.type && event.subject === wanted.subject) return verified;
      throw new ProofError("unproven", "the proof is that of another event", askAnother);
    }, options);
  }

  /** Any node may supply the genesis, because the identity names its hash. */
  async verifier(options: CallOptions): Promise<Verifier> {
    return (this.#verifier ??= await this.#retry(async (ms) => {
      const response = await this.#post<{ genesis: unknown } | null>("membership.genesis", { stale: true }, ms, true, options);
      const verifier = await Verifier.create(response?.genesis, this.settings);
      if (verifier.cluster === this.settings.cluster) return verifier;
      throw new ProofError("wrong_cluster", "the node's genesis is not that of the identity's cluster", "check DELIBERD_NODE");
    }, options));
  }

  async #retry<T>(attempt: (limitMs: number) => Promise<T>, { signal, patienceMs = this.defaults.patienceMs }: CallOptions): Promise<T> {
    const [deadline, count, faulty] = [performance.now() + patienceMs, this.settings.nodes.length, new Set<number>()];
    let limit = count > 1 ? 3000 : 15_000; // a frozen node must not use up the patience
    let doubt: DeliberdError | undefined;
    for (let failures = 1; ; failures++) {
      const position = this.position;
      try {
        return await attempt(limit);
      } catch (error) {
        if (!(error instanceof DeliberdError)) throw error;
        if (error instanceof ProofError || ofOneNode.includes(error.code)) faulty.add(position % count);
        else if (!(error instanceof UnavailableError) && error.code !== "over_quota") throw error;
        if (!(error instanceof RefusedError)) doubt = error; // a write may have taken effect
        const hint = error.details.wait_ms;
        const pause = typeof hint === "number" && hint > 0 ? Math.min(hint, patienceMs / 2) : backoff(failures, count);
        const absent = failures >= 2 * count && !this.reached && error.code === "unreachable";
        this.leave(position);
        if (faulty.size === count || absent || performance.now() + pause > deadline) throw doubt ?? error;
        if (error.code === "timeout") limit = Math.min(2 * limit, 40_000);
        await sleep(pause, signal);
      }
    }
  }

  async #post<T>(method: string, params: object, ms: number, read: boolean, { signal }: CallOptions): Promise<T> {
    const [node, body] = [this.node, `{"jsonrpc":"2.0","id":1,"method":${canonical(method)},"params":${canonical(params)}}`];
    const headers = { "Content-Type": "application/json", ...(read && (await this.authorization())) };
    const limit = new Limit(ms + ((params as { wait_ms?: number }).wait_ms ?? 0), signal);
    try {
      const { result, error } = await readJson(node, await this.defaults.fetch(`${node}/rpc?wait=attested`, { method: "POST", headers, body, signal: limit.signal }));
      this.reached = true;
      if (result === undefined) throw refusal(node, error);
      return result as T;
    } catch (error) {
      throw limit.explain(node, error);
    } finally {
      limit.end();
    }
  }

  async authorization(): Promise<{ Authorization: string }> {
    const issued = Math.floor(Date.now() / 60_000) * 60; // nodes cache the tokens that they have verified
    return { Authorization: `Bearer ${await signToken(await this.settings.signer(), issued, issued + tokenLife)}` };
  }
}
