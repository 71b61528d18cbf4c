// The page's side of OAuth consent; node/internal/oauth/consent.go is the other. Only the serving node knows the request.
import { home } from "../api/nodes.js";
import { httpError, unreachable } from "../api/errors.js";
import type { HeldKey } from "../api/types.js";
import { revoke } from "./devices.js";
import { act, token, type Identity } from "./index.js";

/** What an MCP client asks for. */
export interface AuthorizationRequest {
  client_name: string;
  redirect_uri: string;
  /** The protocols in which it wants to act. */
  scope: string[];
  /** Whether it wants only the Coalition tools, which an account cannot give it. */
  seat_only: boolean;
  /** The URL that tells the client that the person declined. */
  deny: string;
}

async function ask<T>(path: string, body?: object): Promise<T> {
  const init = body && { method: "POST", headers: { Authorization: `Bearer ${await token()}` }, body: JSON.stringify(body) };
  const response = await fetch(home + path, { ...init, signal: AbortSignal.timeout(15_000) }).catch(() => {
    throw unreachable(home);
  });
  if (!response.ok) throw await httpError(response);
  return (await response.json()) as T;
}

export const readRequest = (query: string) => ask<AuthorizationRequest>(`/oauth/consent?${query}`);

/** Signs a delegation to a key that the node makes for this request. Returns the URL that gives the client its code. */
export async function allow(me: Identity, query: string, delegation: { name: string; scope: string[]; life_ms: number }): Promise<string> {
  const { nonce, jwk, proof } = await ask<HeldKey & { nonce: string }>(`/oauth/consent/key?${query}`, {});
  await act("registry.delegate", { jwk, proof, ...delegation });
  try {
    return (await ask<{ redirect: string }>(`/oauth/consent/code?${query}`, { nonce })).redirect;
  } catch (error) {
    await revoke(me, jwk.kid, "the client got no code").catch(() => undefined); // it stays listed, for the person to revoke
    throw error;
  }
}
