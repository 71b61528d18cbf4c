// What a failed write shows about its action. The rules are in docs/reference/api.md#retries.
import { fromBase64, toHex } from "./bytes.js";
import { hashOf } from "./canonical.js";
import { askAnother, ProofError, RefusedError, UnavailableError, type DeliberdError } from "./errors.js";
import type { Action } from "./keys.js";
import type { Verified } from "./proof.js";

/** A response as the replicated state keeps it. */
export type Kept = NonNullable<Verified["answer"]>;

/** Programs react to these refusals by signing the same body anew. */
export const ofTheId = ["id_from_the_future", "id_reused", "id_too_old"];
/** The state does not keep these refusals, so the action can run later, or has run long ago. */
const notKept = ["id_from_the_future", "id_too_old", "internal", "over_quota"];
const sendAgain = "it may take effect nevertheless, so to try again pass the error's action to submit, which runs it once";

export const anotherResponse = (): ProofError => new ProofError("unproven", "the proof is that of another response", askAnother);

/** The clauses of an advice, without those that recommend a new id. */
export const keepingTheId = (fix: string): string[] => fix.split("; ").filter((clause) => clause && !/new (id|ULID)/.test(clause));

/**
 * The id that the cluster has reserved for the sender, if a refusal is final and says that another principal has used the action's id first.
 * It must have the time of that id, or a node could obtain a signature that is dated ahead.
 */
export function spareId(refusal: { outcomeUnknown?: boolean; details: Record<string, unknown> }, refused: Action): string | undefined {
  const id = refusal.details.spare_id;
  return !refusal.outcomeUnknown && typeof id === "string" && id.slice(0, 10) === refused.id.slice(0, 10) ? id : undefined;
}

/** One signed action on its way to the nodes. */
export class Write {
  constructor(
    readonly action: Action,
    readonly verifies: boolean,
    /** An earlier request may have had the action ordered. */
    public inDoubt: boolean,
  ) {}

  /** Whether a node's word makes a refusal final. */
  trusts(refusal: DeliberdError): boolean {
    if (this.verifies || !(refusal instanceof RefusedError)) return false;
    return refusal.code === "id_reused" || !(this.inDoubt || notKept.includes(refusal.code) || "wait_ms" in refusal.details);
  }

  /** Returns a kept response, if it is the one to this action. */
  async own(kept: Kept | undefined): Promise<Kept> {
    if (!kept || toHex(fromBase64(kept.hash)) !== (await hashOf(this.action))) throw anotherResponse();
    return kept;
  }

  /** The refusal that the state keeps. Only its wording is the node's. */
  final({ code = "", data, seq }: Kept, told: DeliberdError): RefusedError {
    if (told.code === code) return new RefusedError(code, told.message, told.fix, data);
    return new RefusedError(code, `action ${this.action.id} was refused in entry ${seq}`, "sign it again if the reason is gone", data);
  }

  /** Reports an error as an unknown outcome, without any advice to make a new id. */
  unknown(cause: DeliberdError): DeliberdError {
    const fix = [...keepingTheId(cause.fix), sendAgain].join("; ");
    const message = `the outcome is unknown, although a node has refused the action: ${cause.message} (${cause.code})`;
    const details = { ...cause.details, refusal: cause.code };
    let error = cause;
    if (ofTheId.includes(cause.code) && this.verifies) error = new ProofError("unproven", message, fix, details);
    else if (ofTheId.includes(cause.code) && this.inDoubt) error = new UnavailableError("unavailable", message, fix, details);
    return Object.assign(error, { fix, outcomeUnknown: true });
  }
}
