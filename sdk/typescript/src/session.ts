// JSON-RPC with retries, failover and verified responses.
import type { Converter } from "./arguments.js";
import { canonical } from "./canonical.js";
import { askAnother, DeliberdError, InputError, ProofError, reading, RefusedError, UnavailableError } from "./errors.js";
import { backoff, Limit, ofOneNode, readJson, refusal, sleep } from "./http.js";
import { signAction, signToken, ulid, type Action } from "./keys.js";
import { knownVoters } from "./known-voters.js";
import { anotherResponse, spareId, Write, type Kept } from "./outcome.js";
import { rememberingVerifier, type Proof, type Verified, type Verifier } from "./proof.js";
import type { Settings } from "./settings.js";
import { unlessSilent, watched } from "./silence.js";
import { Slots } from "./slots.js";
import type { AgentInboxResult } from "./types.js";

const tokenLife = 600;
const maxUnsettled = 4096;
/** Calls at once. The time limit of a further one starts only when it has a slot. */
const maxCalls = 32;
/** For a response that keeps arriving, if there is no other node to ask. */
const downloadMs = 600_000;
/** How long one node can make a call wait, if there are others to ask. */
const longestHintMs = 5000;
/** One long poll at most, so that neither a proxy nor this client takes the connection for dead. */
export const pollMs = 5000;
/** Nodes refuse a longer wait. */
const maxWaitMs = 60_000;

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

/** Where one try of a call goes, and for how long. */
interface Target {
  node: string;
  limitMs: number;
  signal: AbortSignal | undefined;
}

const answerOf = <T>(actionId: string, { result, seq, stamp }: Kept, proof: Proof): Answer<T> => ({ result: result as T, actionId, seq, stampMs: stamp, proof });

export class Session {
  /** Of the node in use, modulo their number. */
  position = 0;
  reached = false;
  /** What "this run" means in a standing approval. */
  readonly run: string = ulid();
  /** Too few nodes have confirmed a query, so the waiters look again before long. */
  doubt = false;
  readonly #calls = new Slots(maxCalls);
  /** When each node has last failed, or been of no use. */
  readonly #failed = new Map<string, number>();
  #verifier: Verifier | undefined;
  /** The ids of the latest actions with an unknown outcome. */
  readonly #unsettled: string[] = [];

  constructor(
    readonly settings: Settings,
    readonly defaults: { patienceMs: number; verify: boolean; fetch: typeof fetch },
    readonly converter?: Converter,
  ) {}

  node(position: number): string {
    return this.settings.nodes[position % this.settings.nodes.length] ?? "";
  }

  /** Moves to the next node. Calls that fail together move only once. */
  leave(position: number): void {
    if (this.position === position) this.position++;
  }

  /** More nodes than may be Byzantine. */
  get witnesses(): number {
    const count = this.settings.nodes.length;
    return Math.max(Math.floor((count - 1) / 3) + 1, Math.min(count, 2));
  }

  /** The nodes from the one in use on, with those last that have failed most recently. */
  byReliability(): string[] {
    const inTurn = this.settings.nodes.map((_, offset) => this.node(this.position + offset));
    return inTurn.sort((a, b) => (this.#failed.get(a) ?? 0) - (this.#failed.get(b) ?? 0));
  }

  /** Puts a node last in `byReliability`. */
  demote(node: string): void {
    this.#failed.set(node, performance.now());
  }

  /** An error that `check` throws for the result counts as that node's refusal. */
  query<T>(method: string, params: object, options: CallOptions = {}, check?: (result: T) => unknown): Promise<T> {
    const { wait_ms: waitMs = 0 } = Object(params) as { wait_ms?: number };
    if (method === "agent.inbox" && waitMs > pollMs && waitMs <= maxWaitMs) return this.#pollInbox(params, waitMs, options) as Promise<T>;
    return this.anyNode(method, params, options, async (_, response: Promise<T>) => {
      const result = await response;
      await reading("the response", () => check?.(result));
      return result;
    });
  }

  /** Spends a long wait in short polls. */
  async #pollInbox(params: { version?: string }, waitMs: number, options: CallOptions): Promise<AgentInboxResult> {
    for (;;) {
      const began = performance.now();
      const inbox = await this.query<AgentInboxResult>("agent.inbox", { ...params, wait_ms: Math.min(waitMs, pollMs) }, options);
      waitMs -= Math.max(pollMs, Math.floor(performance.now() - began));
      const changed = await reading("the inbox", () => (params.version ? inbox.version !== params.version : Boolean(inbox.asks?.length)));
      if (changed || waitMs <= 0) return inbox;
    }
  }

  /** Runs a query at the nodes in turn, until `read` accepts a response. */
  anyNode<R, T>(method: string, params: object, options: CallOptions, read: (node: string, response: Promise<R>) => Promise<T>): Promise<T> {
    const attempt = (target: Target) => read(target.node, this.#post<R>(target, method, params));
    // A long poll would keep its slot from others.
    return "wait_ms" in Object(params) ? this.#tryNodes(attempt, options) : this.#retry(attempt, options);
  }

  /** Runs a query at one node, once. */
  async ask<T>(node: string, method: string, params: object, limitMs: number, signal?: AbortSignal): Promise<T> {
    try {
      return await this.#calls.run(() => this.#post<T>({ node, limitMs, signal }, method, params), signal);
    } catch (error) {
      if (error instanceof UnavailableError) this.demote(node);
      throw error;
    }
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

  /** Signs and submits an action, and does so again under a spare id if another principal has used its id first. */
  async act<T>(kind: string, body: object, options?: CallOptions): Promise<Answer<T>> {
    const action = await this.sign(kind, body);
    try {
      return await this.submit<T>(action, options);
    } catch (error) {
      const spare = error instanceof RefusedError && spareId(error, action);
      if (!spare) throw error;
      return this.submit(await this.sign(kind, action.body, spare), options);
    }
  }

  /** Sends the same action until a node settles its outcome. */
  async submit<T>(action: Action, options: CallOptions = {}): Promise<Answer<T>> {
    const verifier = (options.verify ?? this.defaults.verify) ? await this.verifier(options) : undefined;
    const write = new Write(action, verifier !== undefined, this.#unsettled.includes(action.id));
    const attempt = (target: Target) => reading("the response", () => this.#send<T>(write, verifier, target), options.signal).catch((error: unknown) => {
      write.inDoubt ||= !(error instanceof RefusedError);
      throw error;
    });
    canonical(action);
    const outcome = await this.#retry(attempt, options).catch((error: unknown) => {
      if (error instanceof DeliberdError && write.trusts(error)) return error;
      if (this.#unsettled.push(action.id) > maxUnsettled) this.#unsettled.shift();
      if (error instanceof DeliberdError) return write.unknown(error);
      throw error;
    });
    if (!(outcome instanceof DeliberdError)) return outcome;
    outcome.action = action;
    throw outcome;
  }

  /** Returns what settles the write at one node, and throws anything else. */
  async #send<T>(write: Write, verifier: Verifier | undefined, target: Target): Promise<Answer<T> | RefusedError> {
    const { id, kind } = write.action;
    const { result, error } = await this.#exchange(target, kind, write.action, false);
    if (result === undefined) return this.#lookUp(write, verifier, target, error);
    const response = result as { result: T; seq: number; stamp_ms: number; proof?: Proof };
    if (!verifier) return { result: response.result, actionId: id, seq: response.seq, stampMs: response.stamp_ms, proof: response.proof };
    if (!response.proof) throw new ProofError("unproven", "the node reports success without a proof", askAnother);
    const { answer, proof } = await this.#verifyAnswer(verifier, target, response.proof);
    const kept = await write.own(answer);
    if (kept.code) throw anotherResponse();
    return answerOf(id, kept, proof);
  }

  /** Replaces a refusal with the response that the state keeps. It asks for the proof if the refusal has none. */
  async #lookUp<T>(write: Write, verifier: Verifier | undefined, target: Target, error: unknown): Promise<Answer<T> | RefusedError> {
    const [told, { id }] = [refusal(target.node, error), write.action];
    if (!(told instanceof RefusedError) || !(write.verifies || write.inDoubt)) throw told;
    const offered = (error as { data?: { proof?: Proof } | null }).data?.proof;
    try {
      const given = offered ?? (await this.#post<Proof>(target, "node.proof", { action: id }));
      const { answer, proof } = verifier ? await this.#verifyAnswer(verifier, target, given) : { answer: JSON.parse(given.answer?.text ?? "") as Kept, proof: given };
      const kept = await write.own(answer);
      return kept.code ? write.final(kept, told) : answerOf(id, kept, proof);
    } catch (cause) {
      const ofOtherVoters = cause instanceof ProofError && ["epoch_ended", "epoch_conflict"].includes(cause.code);
      throw offered || ofOtherVoters ? cause : told;
    }
  }

  async #verifyAnswer(verifier: Verifier, target: Target, proof: unknown): Promise<Verified> {
    try {
      return await verifier.verify(proof);
    } catch (error) {
      if (!(error instanceof ProofError) || !["untrusted", "bad_certificate"].includes(error.code)) throw error;
      // A response has no links, which lead to new voters or show a conflict.
      // The node is asked for the leaf, because an erasure may have removed the response by now.
      const { leaf, answer } = proof as Partial<Proof>;
      const linked = await this.#post<Proof>(target, "node.proof", { leaf: leaf?.index }).catch((cause: unknown) => {
        throw cause instanceof RefusedError ? error : cause;
      });
      return verifier.verify({ ...linked, answer });
    }
  }

  /** Gets and verifies the proof of an event. */
  async prove(wanted: { leaf: number } | { type: string; subject: string; since_ms: number }, options: CallOptions = {}): Promise<Verified> {
    const verifier = await this.verifier(options);
    return this.#retry(async (target) => {
      const verified = await verifier.verify(await this.#post(target, "node.proof", wanted));
      const { event, proof } = verified;
      if ("leaf" in wanted ? proof.leaf.index === wanted.leaf : event?.type === wanted.type && event.subject === wanted.subject) return verified;
      throw new ProofError("unproven", "the proof is that of another event", askAnother);
    }, options);
  }

  /** Any node may supply the genesis, because the identity names its hash. */
  async verifier(options: CallOptions): Promise<Verifier> {
    if (this.#verifier) return this.#verifier;
    const fetched = await this.#retry(async (target) => {
      if (this.#verifier) return this.#verifier; // a call that had its slot earlier has fetched it
      const response = await this.#post<{ genesis: unknown } | null>(target, "membership.genesis", { stale: true });
      const verifier = await rememberingVerifier(response?.genesis, knownVoters, this.settings.acceptRecovery);
      if (verifier.cluster === this.settings.cluster) return verifier;
      throw new ProofError("wrong_cluster", "the node's genesis is not that of the identity's cluster", "check DELIBERD_NODE");
    }, options);
    return (this.#verifier ??= fetched); // concurrent calls must share what they learn
  }

  #retry<T>(attempt: (target: Target) => Promise<T>, options: CallOptions): Promise<T> {
    return this.#calls.run(() => this.#tryNodes(attempt, options), options.signal);
  }

  /** Tries the nodes in turn. A refusal without a proof ends that once more nodes give one than may be Byzantine. */
  async #tryNodes<T>(attempt: (target: Target) => Promise<T>, { signal, patienceMs = this.defaults.patienceMs }: CallOptions): Promise<T> {
    const [deadline, count] = [performance.now() + patienceMs, this.settings.nodes.length];
    const [refusals, faulty, absent] = [new Map<string, DeliberdError>(), new Set<string>(), new Set<string>()];
    let otherCluster: DeliberdError | undefined;
    let limitMs = count > 1 ? 3000 : 15_000; // a frozen node must not use up the patience
    const longestPauseMs = Math.min(patienceMs / 4, count > 1 ? longestHintMs : Infinity);
    for (let failures = 1, position = this.position; ; failures++, position++) {
      const node = this.node(position);
      try {
        const result = await attempt({ node, limitMs, signal });
        if (failures > 1) this.position = position;
        return result;
      } catch (error) {
        if (!(error instanceof DeliberdError) || error instanceof InputError) throw error;
        // The call may succeed elsewhere, but the known voters could be the false ones.
        if (error.code === "epoch_conflict") console.warn(`deliberd: ${node} shows conflicting voters: ${error.message}`);
        if (error.code === "epoch_ended") this.demote(node); // it may only lag, so it is asked again
        else if (error.code === "recovery_not_accepted") refusals.set(node, error); // the lost voters will never respond
        else if (error instanceof ProofError || ofOneNode.includes(error.code)) faulty.add(node);
        else if (error.code === "unreachable") absent.add(node);
        else if (error.code === "timeout") limitMs = Math.min(2 * limitMs, 40_000);
        else if (!(error instanceof UnavailableError) && error.code !== "over_quota") refusals.set(node, error);
        const hint = ["busy", "over_quota"].includes(error.code) && error.details.wait_ms;
        const pause = typeof hint === "number" && hint > 0 ? Math.min(hint, longestPauseMs) : backoff(failures, count);
        const hopeless = new Set([...faulty, ...refusals.keys(), ...(refusals.size || (failures >= 2 * count && !this.reached) ? absent : [])]);
        // After a restore, most of the old addresses are gone, and only the one that responds says why.
        if (error.code === "wrong_cluster") otherCluster = error;
        const telling = error.code === "unreachable" ? (otherCluster ?? error) : error;
        if (refusals.size >= this.witnesses || hopeless.size === count) throw [...refusals.values()].at(-1) ?? telling;
        if (performance.now() + pause > deadline) throw telling;
        await sleep(pause, signal);
      }
    }
  }

  async #post<T>(target: Target, method: string, params: object): Promise<T> {
    const { result, error } = await this.#exchange(target, method, params, true);
    if (result === undefined) throw refusal(target.node, error);
    return result as T;
  }

  async #exchange({ node, limitMs, signal }: Target, method: string, params: object, read: boolean): Promise<{ result?: unknown; error?: unknown }> {
    const body = `{"jsonrpc":"2.0","id":1,"method":${canonical(method)},"params":${canonical(params)}}`;
    const headers = { "Content-Type": "application/json", ...(read && (await this.authorization())) };
    const limit = new Limit(limitMs + ((params as { wait_ms?: number }).wait_ms ?? 0), signal);
    try {
      const giveUp = () => limit.end();
      const request = { method: "POST", headers, body, signal: limit.signal };
      const got = await unlessSilent(this.defaults.fetch(`${node}/rpc?wait=attested`, request), giveUp);
      if (this.settings.nodes.length === 1) limit.restart(downloadMs);
      const response = await readJson(node, { status: got.status, body: got.body && watched(got.body, giveUp) });
      this.reached = true;
      return response;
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
