// Who is signed in, and signing as that person. The stored identity is loaded before any importer runs.
import { canonical } from "../../../sdk/typescript/src/canonical.js";
import { spareId } from "../../../sdk/typescript/src/outcome.js";
import { ApiError, codeOf } from "../api/errors.js";
import { clusterId, earlierIds, now } from "../api/nodes.js";
import { settle } from "../api/outcome.js";
import { call } from "../api/rpc.js";
import type { Action, Answer } from "../api/types.js";
import { signAction, signToken, ulid, type Signer } from "../../../sdk/typescript/src/keys.js";
import type { Statement } from "../../../sdk/typescript/src/passkey.js";
import { load, remove, save, type Identity } from "./store.js";
import { Writes } from "./writes.js";

export type { Identity };

const signIn = "open a sign-in link, or enter your recovery code";

let identity: Identity | undefined;
let reason: ApiError | undefined;
let bearer: { text: Promise<string>; renew: number } | undefined;
let writes = new Writes();
const listeners = new Set<() => void>();
const otherTabs = new BroadcastChannel("deliberd-identity");

/** The signed-in person, if there is one. */
export const current = () => identity;

/**
 * Why nobody is signed in: `insecure_context`, `unsupported_browser`, `revoked`, `unreachable` or `no_identity`.
 * A key that has expired is `revoked`, with `details.expired_ms`.
 */
export const whySignedOut = () => reason ?? new ApiError("no_identity", "this browser is not signed in", signIn);

/** Calls listener whenever current() changes. Returns a function that removes it. */
export function onIdentity(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function change(next: Identity | undefined, why?: ApiError) {
  [identity, reason, bearer] = [next, why, undefined];
  writes = new Writes();
  for (const listener of listeners) listener();
}

/** Stores the identity, or with undefined deletes it, for every tab. */
export async function setIdentity(next: Identity | undefined) {
  const cluster = await clusterId();
  await (next ? save(cluster, next) : remove(cluster));
  change(next);
  otherTabs.postMessage(null);
}

/** Throws if this page cannot create or use keys. */
export function requireWebCrypto() {
  if (!isSecureContext) {
    throw new ApiError("insecure_context", "the console needs HTTPS at this address", "give the node a TLS certificate, or reach it on localhost through an SSH tunnel: browsers create keys only over HTTPS and on loopback");
  }
}

/** After a restore, the key of an earlier cluster goes on if the backup has it. A new link would give the device another origin. */
async function carryOver(cluster: string): Promise<Identity | undefined> {
  for (const id of await earlierIds()) {
    const earlier = await load<Identity>(id);
    if (!earlier) continue;
    const moved = { ...earlier, cluster };
    if (!(await call("registry.get", { id: moved.id, stale: true }, { token: () => tokenOf(moved) }).then(() => true, () => false))) continue;
    await save(cluster, moved);
    return moved;
  }
  return undefined;
}

/** The node's clock is known to within a few seconds. */
const hasExpired = ({ expires }: Identity, slack = 0) => expires !== undefined && now() + slack >= expires;

function ended(me: Identity): ApiError {
  if (!hasExpired(me, 10_000)) return new ApiError("revoked", "this device has been revoked", signIn);
  return new ApiError("revoked", "this browser's sign-in has expired", "sign in again", { expired_ms: me.expires });
}

async function restore() {
  try {
    requireWebCrypto();
    const cluster = await clusterId();
    const stored = (await load<Identity>(cluster)) ?? (await carryOver(cluster));
    if (stored && hasExpired(stored)) change(undefined, ended(stored));
    else change(stored);
  } catch (error) {
    change(undefined, error instanceof ApiError ? error : new ApiError("unsupported_browser", `this browser cannot store a key: ${String(error)}`, "allow this site to store data"));
  }
}

function signer(): Identity {
  if (!identity) throw whySignedOut();
  return identity;
}

const tokenLife = 600;

/** A new bearer token of any key. */
export function tokenOf(key: Signer): Promise<string> {
  const iat = Math.floor(now() / 1000);
  return signToken(key, iat, iat + tokenLife);
}

/** A bearer token for reads. */
export async function token(): Promise<string> {
  if (!bearer || now() > bearer.renew) bearer = { text: tokenOf(signer()), renew: now() + (tokenLife / 2) * 1000 };
  return bearer.text;
}

/** Signs the page out if a read finds the key revoked. The key stays stored, because one node's word must not destroy it. */
export async function watchRevocation<T>(read: Promise<T>): Promise<T> {
  const reader = identity;
  try {
    return await read;
  } catch (error) {
    if (codeOf(error) === "revoked" && reader && reader === identity) change(undefined, ended(reader));
    throw error;
  }
}

export interface ActOptions {
  /** Makes further fields of the body, once for each signature. A repeated action keeps those that it has. */
  vouch?: (statement: Statement) => Promise<object>;
}

/**
 * Signs an action once, and sends it until a node responds. Unless a refusal is proven, the error has `outcomeUnknown`.
 * Calling it again with the same arguments then sends the same action, which cannot run twice. If that had run
 * before another write of this page, the error is `already_recorded`.
 * A device's key may sign everything except the administration of principals and nodes beyond its scopes (`out_of_scope`).
 */
export async function act<T = unknown>(kind: string, body: object, options: ActOptions = {}): Promise<Answer<T>> {
  const [me, copy] = [signer(), structuredClone(body)];
  const { vouch } = options;
  const sign = async (id: string) => {
    const fields = await vouch?.({ actor: me.id, body: copy, cluster: me.cluster, id, kind });
    return signAction(me, id, kind, { ...copy, ...fields });
  };
  // A repeated action gets the same spare id, so its second signature cannot run twice either.
  const submit = (action: Action) =>
    settle<T>(action, token).catch(async (error: unknown) => {
      const spare = error instanceof ApiError && spareId(error, action);
      if (!spare) throw error;
      return settle<T>(await sign(spare), token);
    });
  return writes.send(canonical([kind, body, vouch !== undefined]), now(), () => sign(ulid(now())), submit);
}

otherTabs.onmessage = () => void restore();
await restore();
