import { canonical } from "../../../sdk/typescript/src/canonical.js";
import { ApiError, httpError } from "./errors.js";
import { withFailover } from "./nodes.js";
import type { Action, Answer } from "./types.js";

interface Reply<T> {
  result?: T;
  error?: { code: number; message: string; data: { code: string; fix?: string; details?: Record<string, unknown> } };
}

/** JSON-RPC error numbers that another node, or a later try, may not repeat: unavailable and internal. */
const transient = [-32002, -32603];

export interface CallOptions {
  signal?: AbortSignal | undefined;
  /** Makes the bearer token for each try. */
  token?: () => Promise<string>;
  /** Milliseconds after the first failure at which to give up; 15 s by default. */
  patience?: number;
  wait?: "attested";
}

/** Calls a JSON-RPC method, and sends the same bytes again while the node fails. */
export async function call<T>(method: string, params: object, { signal, token, patience = 15_000, wait }: CallOptions = {}): Promise<T> {
  const body = canonical({ jsonrpc: "2.0", id: 1, method, params });
  return withFailover(async (request) => {
    const headers = { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${await token()}` }) };
    const response = await request(wait ? `/rpc?wait=${wait}` : "/rpc", { method: "POST", headers, body });
    if (response.status >= 500) throw await httpError(response);
    const { result, error } = (await response.json()) as Reply<T>;
    if (error) throw new ApiError(error.data.code, error.message, error.data.fix, error.data.details, transient.includes(error.code));
    if (result === undefined) throw new ApiError("bad_response", "the node's response has no result", "try again", {}, true);
    return result;
  }, { signal, patience });
}

/** Sends a signed action until a node responds. The cluster runs it once, however often it arrives. The response has a proof. */
export const submit = <T>(action: Action) => call<Answer<T>>(action.kind, action, { patience: 60_000, wait: "attested" });
