// Tells a final refusal from an unknown outcome. docs/reference/api.md#retries gives the rules.
import { keepingTheId, ofTheId, Write, type Kept } from "../../../sdk/typescript/src/outcome.js";
import { rememberingVerifier } from "../../../sdk/typescript/src/proof.js";
import { ApiError, unknownOutcome } from "./errors.js";
import { knownVoters } from "./known-voters.js";
import { call, submit } from "./rpc.js";
import type { Action, Answer } from "./types.js";

/** The response that the state keeps for an action, with a verified proof. */
async function provenResponse(action: Action, token: () => Promise<string>): Promise<Kept> {
  const options = { token, patience: 2000 };
  const proof = await call("node.proof", { action: action.id }, options); // unlike a refusal's own proof, it has the links
  const { genesis } = await call<{ genesis: unknown }>("membership.genesis", { stale: true }, options);
  const verifier = await rememberingVerifier(genesis, knownVoters);
  const { answer } = await verifier.verify(proof);
  return new Write(action, true, true).own(verifier.cluster === action.cluster ? answer : undefined);
}

/** Submits an action. An error has `outcomeUnknown` unless it is a proven refusal. */
export async function settle<T>(action: Action, token: () => Promise<string>): Promise<Answer<T>> {
  try {
    return await submit<T>(action);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const kept = error.transient ? undefined : await provenResponse(action, token).catch(() => undefined);
    if (kept?.code) {
      const { code, message, fix, details } = new Write(action, true, true).final(kept, error);
      throw new ApiError(code, message, fix, details);
    }
    if (kept) return { result: kept.result as T, action_id: action.id, seq: kept.seq, stamp_ms: kept.stamp, finality: "attested" };
    if (error.transient || ofTheId.includes(error.code)) throw unknownOutcome(`the action may or may not have been recorded: ${error.message}`);
    throw Object.assign(error, { fix: keepingTheId(error.fix).join("; "), outcomeUnknown: true });
  }
}
