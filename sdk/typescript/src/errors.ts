import type { Action } from "./keys.js";

/** The base of all errors. `code` is stable, and `fix` says what to do next. */
export class DeliberdError extends Error {
  override name = "DeliberdError";
  /** The signed action of a write that has failed. `Client.submit` sends it again. */
  declare action?: Action;
  /** Whether that action may have run, or may still run. Signed again, with a new id, it could then run twice. */
  outcomeUnknown = false;

  constructor(
    readonly code: string,
    message: string,
    readonly fix = "",
    readonly details: Record<string, unknown> = {},
  ) {
    super(message);
  }
}

/** A setting or an argument cannot be used. Nothing was sent. */
export class InputError extends DeliberdError {
  override name = "InputError";
}

/** The cluster has refused the request. The refusal of a write is final unless `outcomeUnknown` is true. */
export class RefusedError extends DeliberdError {
  override name = "RefusedError";
}

/** No node could serve the request. */
export class UnavailableError extends DeliberdError {
  override name = "UnavailableError";
}

/** A proof does not verify, or does not show what a node has claimed. */
export class ProofError extends DeliberdError {
  override name = "ProofError";
}

/** The approvers have not decided within `waitMs`. The same call continues the request `details.subject`. */
export class PendingError extends DeliberdError {
  override name = "PendingError";
}

export const askAnother = "do not act on it; ask another node";

/** Turns the errors of reading JSON of the wrong shape into a ProofError. */
export async function reading<T>(what: string, read: () => T | Promise<T>, signal?: AbortSignal): Promise<T> {
  try {
    return await read();
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof DeliberdError && !(error instanceof InputError)) throw error;
    throw new ProofError("malformed", `${what} cannot be read: ${String(error).slice(0, 200)}`, askAnother);
  }
}
