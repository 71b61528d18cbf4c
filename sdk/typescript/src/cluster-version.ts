// Finds the cluster's state-machine version, after a refusal that an earlier version could explain.
// Nothing is remembered, because the cluster can be upgraded at any time.
import { DeliberdError, InputError, ProofError } from "./errors.js";
import type { MembershipMembersResult } from "./types.js";

/** The versions that brought what this package can do without. */
export const since = { requests: 4, answerHashes: 4 };

/** The codes with which a cluster refuses a method or a field of a later version. */
const notUnderstood = ["method_not_found", "unknown_kind", "malformed"];

/** A Caller, or the console's connection. */
export interface Cluster {
  /** The version in the verified genesis. */
  firstVersion(): Promise<number>;
  canvass(method: string, params: object, claim: (result: MembershipMembersResult) => number): Promise<unknown[]>;
}

/** Whether the refusal is that of a cluster below `version`. If too few nodes agree, the first claim counts. */
export async function predates(cluster: Cluster, version: number, refusal: unknown): Promise<boolean> {
  if (refusal instanceof InputError || refusal instanceof ProofError) return false; // no node has refused anything
  if (!(refusal instanceof DeliberdError) || !notUnderstood.includes(refusal.code)) return false;
  try {
    if ((await cluster.firstVersion()) >= version) return false;
    const [claim] = await cluster.canvass("membership.members", {}, (found) => found.fsm_version);
    // A false claim weakens no answer, because a later version refuses the ids of the older form.
    return typeof claim === "number" && claim < version;
  } catch (error) {
    if (!(error instanceof DeliberdError)) throw error;
    return false; // the caller throws the refusal, which says whether its action may have run
  }
}
