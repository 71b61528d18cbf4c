// Asks for the approval of one tool call, by the gate's rules. See docs/reference/approvals.md.
import type { Described } from "./arguments.js";
import { canonical, hashOf } from "./canonical.js";
import type { Decision, Objection, Result, ToolCall as Call } from "./decision.js";
import { DeliberdError, InputError, PendingError, ProofError, reading, RefusedError, UnavailableError } from "./errors.js";
import { follow } from "./events.js";
import { requireApproval, type ApprovalRecord, type Expected } from "./expected.js";
import { Limit, sleep } from "./http.js";
import { ulid } from "./keys.js";
import { boundId, checkUnspent, scopeOfKey, spend } from "./once.js";
import type { Proof, Verified } from "./proof.js";
import { expectedOf, termsOf, type Rule, type Terms } from "./rule.js";
import { scopeOf } from "./scope.js";
import type { Session } from "./session.js";
import type { AgoraGetResult, GateGetResult, GateHoldResult, GateStandingItem, GateUseResult, RegistryDomainResult } from "./types.js";

/** Milliseconds beyond a request's timeout, to prove what was decided at its end. */
const proofTime = 15_000;
/** Milliseconds for which one node's events are searched. */
const searchTime = 5000;
/** A waiting call asks for standing approvals at every third look at its round. */
const looksPerList = 3;
/** An approved round can never meet the rule after these. */
const unmet = ["other_rule", "too_few_approvals", "too_few_operators"];

export type { Decision, Result };

export interface AttemptOptions {
  /** An idempotency key: a repeat returns the earlier decision, and another call under this id is refused. */
  id?: string;
  /** Like `id`, except that different calls may share it. */
  callId?: string;
  /** After this time the attempt throws PendingError, and the request stays open. */
  waitMs?: number;
  /** Aborting leaves the request open. */
  signal?: AbortSignal | undefined;
}

export type ApproveOptions = Rule & AttemptOptions;

/** The fields that are read from agora.resolved, agora.voted, agora.vetoed and gate.used. */
interface Data {
  approval: ApprovalRecord;
  resolution: { outcome: Decision["outcome"] };
  dissent?: { agentId: string; kind: Objection["kind"] }[] | null;
  agentId: string;
  choice?: string;
  reason?: string;
}

const dataOf = ({ event }: Verified) => event?.data as Data;

const takenOver = () => new RefusedError("taken_over", "a later, identical call has taken over this request", "use that call's result, or give each call its own callId");

export interface ObtainOptions extends Pick<AttemptOptions, "waitMs" | "signal"> {
  id?: string | undefined;
  /** Whether the id comes from `lenientId`. */
  lenient?: boolean;
  /** With false, nothing is started. */
  consume?: boolean;
}

/** Asks for the approval of a call, and waits for the decision. */
export async function obtain(session: Session, described: Described, rule: Rule, options: ObtainOptions = {}): Promise<Decision> {
  const { id: callId, waitMs, signal, consume } = options;
  return new Attempt(session, described.tool, described.arguments, { ...rule, callId, waitMs, signal }).decide(consume);
}

/** The request id for a call id that different calls may share. */
export async function lenientId(callId: string, described: Described, server: string): Promise<string> {
  const key = await hashOf([server, described.tool, { ...described.arguments, $earlier: undefined }, described.unseen]);
  return `${callId.slice(0, 160)}#${(await hashOf([callId, key])).slice(0, 26)}`;
}

/** One attempt at a call. Nodes only say where to look: all that it returns is proven. */
export class Attempt {
  #id = ulid();
  /** Until the cluster refuses a release. */
  #releasable: boolean;
  readonly #me: string;
  readonly #terms: Terms;
  readonly #call: Omit<Call, "id">;
  readonly #key: Promise<string>;
  readonly #expected: Expected;
  readonly #waitMs: number;
  readonly #options: { signal?: AbortSignal | undefined; verify: true };

  constructor(private readonly session: Session, tool: string, args: object, { callId, waitMs = Infinity, signal, ...rule }: ApproveOptions) {
    this.#me = session.settings.id;
    this.#terms = termsOf(rule, this.#me);
    const names = { server: rule.server ?? this.#me, tool, ...(rule.reason && { reason: rule.reason }) };
    if (!Object.values(names).every((name) => name && typeof name === "string")) throw new InputError("malformed", "tool, server and reason are not all strings", "correct the call");
    this.#call = { type: "tool_call", ...names, arguments: args as Call["arguments"] };
    this.#key = hashOf(JSON.parse(canonical([this.#call, this.#terms, callId ?? null, ...(rule.keys ? [scopeOfKey(callId)] : [])])));
    [this.#expected, this.#waitMs, this.#options] = [expectedOf(rule, this.#terms), waitMs, { signal, verify: true }];
    // The cluster checks neither of these two, so a release could end the only round that can meet them.
    this.#releasable = !rule.rule && !rule.operators;
  }

  /** Without `consume`, a decision stays for the next attempt, and permits nothing unless its outcome is "standing". */
  async decide(consume = true): Promise<Decision> {
    const standing = await this.#useStanding({ ...this.#call, id: this.#id }, { hold: await this.#key }).catch((error: unknown) => {
      if (!(error instanceof RefusedError)) throw error; // for example, scopes that are too long
    });
    if (standing) return standing;
    const [key, { keys }] = [await this.#key, this.#expected];
    if (keys) this.#id = await boundId(key, this.#id); // the approvers sign the call's id, so the nodes must have no choice of it
    const body = { key, attempt: this.#id, timeout_ms: this.#terms.timeoutMs };
    const { result: hold, stampMs } = await this.session.act<GateHoldResult>("gate.hold", body, this.#options);
    if (hold.attempt !== this.#id) throw takenOver();
    if (keys) await checkUnspent(key, hold.call);
    const mine = { call: hold.call, attempt: this.#id };
    const call = await this.#propose(hold).catch(async (error: unknown) => {
      // After any other error the proposal may still arrive, and needs its hold.
      if (error instanceof RefusedError && !error.outcomeUnknown) await tell(this.session, "gate.release", mine);
      throw error;
    });
    let decision: Decision;
    try {
      decision = await this.#await(call, hold.since, (hold.subject ? hold.expires_ms - stampMs : this.#terms.timeoutMs) + proofTime);
    } catch (error) {
      // After gate.consume the next attempt opens a new request. After gate.release the approvers see that nobody waits.
      if (consume && error instanceof ProofError && unmet.includes(error.code)) await tell(this.session, "gate.consume", { ...mine, approved: false });
      else await tell(this.session, "gate.release", mine);
      throw error;
    }
    if (decision.outcome === "standing") return decision; // its release has consumed the hold
    // Only the proven response to this action lets the call run.
    if (consume && decision.approved) await this.session.act("gate.consume", { ...mine, approved: true }, this.#options);
    else if (consume) await tell(this.session, "gate.consume", { ...mine, approved: false });
    else await tell(this.session, "gate.release", mine);
    if (consume && decision.approved && keys) spend(hold.call);
    return decision;
  }

  /** Proposes the call, or checks that an earlier attempt has proposed exactly this. */
  async #propose(hold: GateHoldResult): Promise<Call> {
    const body = { ...this.#terms, action: { ...this.#call, id: hold.call } };
    if (!hold.subject) {
      await this.#checkRule();
      // Attempts that propose at the same time sign the same action.
      await this.session.submit(await this.session.sign("agora.propose", body, hold.call), this.#options);
    } else if (hold.proposal_sha256 !== (await hashOf(body, "agora.propose "))) {
      const fix = "find out who else has the program's key, and replace it with `deliberd agent rotate`";
      throw new ProofError("unproven", "the request that is held for this call is not the one that it would have opened", fix);
    }
    return body.action;
  }

  /** Nobody is asked for an approval that could not meet the required rule. */
  async #checkRule(): Promise<void> {
    const [{ rule }, { domain }] = [this.#expected, this.#terms];
    if (!rule) return;
    const [name, least = 1] = rule.split("@");
    await this.session.query("registry.domain", { domain }, this.#options, ({ version: now }: RegistryDomainResult) => {
      if (now && now.domain === name && (now.reset ?? 0) <= Number(least) && Number(least) <= now.version) return;
      const applies = now ? `${now.domain}@${now.version}${now.reset ? `, reset at version ${now.reset}` : ""}` : "no record";
      throw new RefusedError("other_rule", `${domain} has ${applies}, so no approval could meet ${rule}`, `compare rule with \`deliberd domain show ${domain}\``);
    });
  }

  async #await(call: Call, since: number, limitMs: number): Promise<Decision> {
    const [subject, began, { signal }] = [`${this.#me}/${call.id}`, performance.now(), this.#options];
    const over = (ms: number) => performance.now() - began >= Math.min(limitMs, ms);
    const checkRound = ({ resolution }: AgoraGetResult) => {
      const fix = "answer it in the console or with `deliberd inbox --as APPROVER`, then make the same call again";
      if (!resolution && over(this.#waitMs)) throw new PendingError("undecided", `the request ${subject} waits for approval`, fix, { subject });
    };
    const checkHold = ({ attempt }: GateGetResult) => {
      if (attempt !== this.#id) throw takenOver();
    };
    for (let looks = 1, faults = 0; ; looks++) {
      const position = this.session.position;
      try {
        const use = looks % looksPerList === 1 && (await this.#release(call, subject));
        if (use) return use;
        const view = await this.session.query("agora.get", { roundId: subject }, this.#options, checkRound);
        if (view.resolution) return await reading("the node's response", () => this.#prove(call, subject, since, view), signal);
        await this.session.query("gate.get", { gate: this.#me, subject }, this.#options, checkHold);
        faults = 0;
      } catch (error) {
        if (!(error instanceof DeliberdError) || ["undecided", "taken_over", ...unmet].includes(error.code)) throw error;
        if (error instanceof UnavailableError ? over(this.#waitMs) : ++faults > this.session.settings.nodes.length || over(limitMs)) throw error;
      }
      if (faults || looks % 10 === 0) this.session.leave(position); // a Byzantine node could hide the decision
      await sleep(Math.min(1000, 20 * looks * looks), signal);
    }
  }

  async #prove(call: Call, subject: string, since: number, view: AgoraGetResult): Promise<Decision> {
    const end = await this.session.prove({ type: "agora.resolved", subject, since_ms: Number(view.resolution?.resolvedAt) }, this.#options);
    const objections: Objection[] = [];
    // The end of a round lists who has objected. Each reason is in an event of its own.
    for (const { agentId: by, kind } of dataOf(end).dissent ?? []) {
      const [type, cast] = kind === "veto" ? ["agora.vetoed", view.vetoes?.find(({ agentId }) => agentId === by)] : ["agora.voted", view.votes?.[by]];
      const found = await this.#find(type, subject, since, Number(cast?.castAt), ({ agentId, choice = "veto" }) => agentId === by && choice === kind);
      objections.push({ by, kind, reason: (found && dataOf(found).reason) ?? "" });
    }
    return this.#decision(call, subject, end, dataOf(end).resolution.outcome, objections);
  }

  /** Replaces the call's round with the use of a standing approval that has been given meanwhile, if the cluster lets it. */
  async #release(call: Call, subject: string): Promise<Decision | undefined> {
    const part = await scopeOf({ ...call, unseen: "" }, true);
    if (!this.#expected.standing || !this.#releasable || !part) return undefined;
    const releasing = { server: call.server, tool: call.tool, terms_sha256: await this.#termsHash(), run: this.session.run, parts: [part] };
    try {
      // The query only spares the log an action that would release nothing.
      const found = await this.session.query<{ standing: GateStandingItem[] | null } | null>("gate.standing", { releasing }, this.#options);
      return found?.standing?.length ? await this.#useStanding(call, { instead_of: subject, attempt: this.#id }) : undefined;
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      this.#releasable = error.code !== "not_releasable";
      return undefined;
    }
  }

  #termsHash(): Promise<string> {
    return hashOf(this.#terms, "agora.propose ");
  }

  /** Sends gate.use with `more`, and returns the decision if a standing approval covers the call. */
  async #useStanding(call: Call, more: Record<string, string>): Promise<Decision | undefined> {
    const scope = await scopeOf({ ...call, unseen: "" }, true);
    if (!this.#expected.standing || !scope) return undefined;
    const offer = { run: this.session.run, parts: [scope], scopes: [scope], timeout_ms: this.#terms.timeoutMs };
    const body = { ...offer, call, terms_sha256: await this.#termsHash(), ...more };
    const used = await this.session.act<GateUseResult>("gate.use", body, this.#options);
    const [subject, hash] = [used.result.standing?.[0]?.subject, await hashOf(call)];
    if (!subject) return undefined;
    const use = await this.#find("gate.used", subject, used.result.since, used.stampMs, (data) => data.approval.call_sha256 === hash);
    if (!use) throw new ProofError("unproven", `no node proves the use of the standing approval ${subject}`, "make the call again");
    return this.#decision(call, subject, use, "standing", []);
  }

  /** Proves a wanted event by its timestamp. If another has the same, it searches the log after the index `since`. */
  async #find(type: string, subject: string, since: number, stampMs: number, wanted: (data: Data) => boolean): Promise<Verified | undefined> {
    const search = async (signal: AbortSignal) => {
      for await (const event of follow(this.session, { since, subject, signal })) {
        if (event.type === type && wanted(event.data as Data)) return this.session.prove({ leaf: event.index }, this.#options);
      }
    };
    for (let turn = 0; turn <= 2 * this.session.settings.nodes.length; turn++) {
      const [position, limit] = [this.session.position, new Limit(searchTime, this.#options.signal)];
      try {
        const found = await (turn ? search(limit.signal) : this.session.prove({ type, subject, since_ms: stampMs }, this.#options));
        if (found?.event?.type === type && found.event.subject === subject && wanted(dataOf(found))) return found;
      } catch (error) {
        if (error instanceof UnavailableError) throw error;
      } finally {
        limit.end();
      }
      if (turn) this.session.leave(position);
    }
    return undefined;
  }

  async #decision(call: Call, subject: string, end: Verified, outcome: Decision["outcome"], objections: Objection[]): Promise<Decision> {
    const { approved: regularly, approved_by, emergency, call_sha256, requester } = dataOf(end).approval;
    if (requester !== this.#me || call_sha256 !== (await hashOf(call))) throw new ProofError("other_call", "the proof is about another call", "do not carry out the call");
    const approved = regularly || Boolean(emergency && this.#expected.emergency);
    const approvedBy = approved ? await requireApproval(end, { ...this.#expected, call }) : (approved_by ?? []);
    return { approved, outcome, subject, call, approvedBy, objections, proof: end.proof, id: call.id, reasons: objections };
  }
}

export async function report(session: Session, { outcome, subject }: Decision, result: Result): Promise<void> {
  if (outcome !== "standing") await tell(session, "gate.report", { subject, result }); // the report is that of the first call
}

/** Sends an action that only informs the approvers, without holding up the caller for long. */
async function tell(session: Session, kind: string, body: object) {
  await session.act(kind, body, { patienceMs: 3000, verify: false }).catch(() => undefined);
}
