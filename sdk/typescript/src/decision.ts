// A verified decision, and the one under which the current code runs.
/// <reference types="node" />
import type { AsyncLocalStorage } from "node:async_hooks";
import { DeliberdError, InputError, RefusedError } from "./errors.js";
import type { Proof } from "./proof.js";

export type Result = "ran" | "failed" | "unknown" | "not_run";

export const results: readonly Result[] = ["ran", "failed", "unknown", "not_run"];

export function checkResult(result: Result): Result {
  if (results.includes(result)) return result;
  throw new InputError(
    "malformed",
    `${String(result).slice(0, 80)} is not a result`,
    "give ran, failed, not_run or unknown",
  );
}

export const lapses = {
  approval_lapsed: "the time to start it is over",
  approval_revoked: "a yes that it needed has been revoked",
};

export type Lapse = keyof typeof lapses;

/** What a proven refusal of a start says about the approval. That of a retry has it in its details. */
export function lapseIn(error: unknown): Lapse | undefined {
  if (!(error instanceof RefusedError) || error.outcomeUnknown) return undefined;
  const said = (error.details.lapsed ?? error.code) as Lapse;
  return Object.hasOwn(lapses, said) ? said : undefined;
}

/** A call that was never started is withdrawn, whether or not the cluster has recorded that yet. */
export function afterLapse(decision: Decision, lapsed: Lapse): Decision {
  return { ...decision, approved: false, outcome: decision.result ? decision.outcome : "withdrawn", lapsed };
}

/** A call as the approvers see it. */
export interface ToolCall {
  type: "tool_call";
  id: string;
  server: string;
  tool: string;
  arguments: Record<string, unknown>;
  reason?: string;
}

export interface Objection {
  by: string;
  kind: "no" | "abstain" | "veto";
  reason: string;
}

export interface Reason {
  by: string;
  kind: "yes" | "no" | "abstain" | "veto";
  reason: string;
}

/** A verified decision. */
export interface Decision {
  /** Whether the call may run now, once. */
  approved: boolean;
  /**
   * standing: a standing approval has covered the call. withdrawn: the program has withdrawn the request, or it has
   * `lapsed`. unknown: a restore has voided it.
   */
  outcome: "approved" | "rejected" | "vetoed" | "timed-out" | "standing" | "emergency" | "withdrawn" | "unknown";
  /** The Agora round. */
  subject: string;
  /** The call as the approvers saw it. */
  call: ToolCall;
  approvedBy: string[];
  objections: Objection[];
  proof: Proof;
  /** The request's id, or else the call's ULID. Pass it on as an idempotency key. */
  id: string;
  /** How an earlier run of the call has ended. It is unknown from the start of a run until its report. */
  result?: Result | undefined;
  /** The answer of each approver, including those who said yes. */
  reasons: Reason[];
  /** When it was decided, in milliseconds since 1970 by the cluster's clock. */
  decidedMs: number;
  /** When the call of a request was last started, or 0. */
  startedMs: number;
  /** Why an approval starts nothing any more: its time is over, or a yes that it needed is revoked. */
  lapsed?: Lapse | undefined;
}

export type Status = "pending" | Decision["outcome"];

/** A function has not run, because its call was refused, withdrawn or voided, or has been started before. */
export class NotApprovedError extends DeliberdError {
  override name = "NotApprovedError";

  constructor(readonly decision: Decision) {
    super(...explain(decision));
  }
}

/** An approved call has not run now, because it has been started before. `decision.result` says how that has ended. */
export class AlreadyStartedError extends NotApprovedError {
  override name = "AlreadyStartedError";
}

export function wasStarted({ result, outcome }: Decision): boolean {
  return result !== undefined && result !== "not_run" && outcome !== "unknown";
}

/** The error for a decision that does not let its call run. */
export function notApproved(decision: Decision): NotApprovedError {
  return wasStarted(decision) ? new AlreadyStartedError(decision) : new NotApprovedError(decision);
}

function explain(decision: Decision): ConstructorParameters<typeof DeliberdError> {
  const { id, call, outcome, result, lapsed } = decision;
  const settle = "find out whether it has run; then report its result, or ask again";
  if (wasStarted(decision)) {
    const message = `the call of ${call.tool} was approved and has been started before; its result is: ${result}`;
    const fix = "do not repeat this call; if it has to run again, ask for that with the request's askAgain";
    const note = lapsed ? `; it is not tried again, because ${lapses[lapsed]}` : "";
    return ["already_started", message + note, lapsed ? settle : fix, { id, result }];
  }
  if (lapsed) {
    const fix = "ask again if it is still wanted; for a call with an id, use the request's askAgain";
    return [lapsed, `the approved call of ${call.tool} has not run, because ${lapses[lapsed]}`, fix, { id }];
  }
  if (outcome === "unknown") {
    const message = `a restore of the cluster has voided the call of ${call.tool}, which may have run`;
    return ["voided", message, settle, { id }];
  }
  if (result === "not_run" && (outcome === "approved" || outcome === "standing")) {
    const message = `the approved call of ${call.tool} was reported as not run, which has used up its approval`;
    return ["not_approved", message, "ask again with the request's askAgain"];
  }
  const objections = decision.objections.map((objection) => `; ${quoted(objection)}`).join("");
  return ["not_approved", `the call of ${call.tool} was not approved: ${outcome}${objections}`, adviceOn(decision)];
}

function adviceOn({ outcome, objections }: Decision): string {
  if (outcome === "emergency") return "have it approved under its rule, or accept emergencies with emergency: true";
  if (outcome === "withdrawn") return "do not repeat this call unless it is wanted again";
  if (objections.length) return "do not repeat this call or work around it; meet the objections";
  return "call again when the approvers can answer";
}

const quoted = ({ by, kind, reason }: Objection) => `${by}: ${kind}${reason && `, ${JSON.stringify(reason)}`}`;

type Storage = Pick<AsyncLocalStorage<Decision | undefined>, "run" | "getStore">;

/** For browsers, where no context follows an await: the decision is visible until the function first awaits. */
class SyncStorage implements Storage {
  #current: Decision | undefined;

  getStore(): Decision | undefined {
    return this.#current;
  }

  run<R>(decision: Decision | undefined, work: () => R): R {
    const outer = this.#current;
    this.#current = decision;
    try {
      return work();
    } finally {
      this.#current = outer;
    }
  }
}

let storage: Storage | undefined;

/** Node's module is not imported, so that a bundle for browsers needs none. */
function newStorage(): Storage {
  const hooks = (globalThis.process as NodeJS.Process | undefined)?.getBuiltinModule?.("node:async_hooks");
  return hooks ? new hooks.AsyncLocalStorage() : new SyncStorage();
}

/**
 * The decision that has let the calling code run: in a guarded function, a guarded tool or `Handle.run`.
 * In a browser, call it before the function's first await.
 */
export function currentApproval(): Decision | undefined {
  return storage?.getStore();
}

/** Runs `work` with this decision as the current approval. */
export function approving<R>(decision: Decision | undefined, work: () => R): R {
  storage ??= newStorage();
  return storage.run(decision, work);
}
