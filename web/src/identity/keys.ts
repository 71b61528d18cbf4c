// Ed25519 keys and what they sign, in the format of docs/connect/api.md.
import { fromHex, random, toBase64, utf8, type Bytes } from "../api/bytes.js";
import { canonical } from "../api/canonical.js";
import type { Action, HeldKey, Jwk } from "../api/types.js";

/** A key that signs for a principal of one cluster. */
export interface Signer {
  cluster: string;
  id: string;
  jwk: Jwk;
  key: CryptoKey;
}

type KeyPair = Pick<Signer, "jwk" | "key">;

async function pair(key: CryptoKey, exportable: CryptoKey): Promise<KeyPair> {
  const { x = "" } = await crypto.subtle.exportKey("jwk", exportable);
  const jwk = { kty: "OKP", crv: "Ed25519", x } as const;
  const thumbprint = await crypto.subtle.digest("SHA-256", utf8(canonical(jwk)));
  return { key, jwk: { ...jwk, kid: toBase64(new Uint8Array(thumbprint)) } };
}

/** A new key whose private half no script can read. */
export async function generateKey(): Promise<KeyPair> {
  const { privateKey, publicKey } = await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"]);
  return pair(privateKey, publicKey);
}

/** PKCS #8 for an Ed25519 key, up to the seed (RFC 8410). */
const pkcs8 = fromHex("302e020100300506032b657004220420");

export async function keyFromSeed(seed: Bytes): Promise<KeyPair> {
  const key = await crypto.subtle.importKey("pkcs8", new Uint8Array([...pkcs8, ...seed]), "Ed25519", true, ["sign"]);
  return pair(key, key);
}

/** The three parts of a compact JWS. */
async function jws({ jwk, key }: Signer, typ: string, payload: object) {
  const [header, body] = [{ alg: "EdDSA", kid: jwk.kid, typ }, payload].map((part) => toBase64(utf8(canonical(part))));
  const signature = await crypto.subtle.sign("Ed25519", key, utf8(`${header}.${body}`));
  return { header, body, signature: toBase64(new Uint8Array(signature)) };
}

async function detached(signer: Signer, typ: string, payload: object) {
  const { header, signature } = await jws(signer, typ, payload);
  return `${header}..${signature}`;
}

export async function signAction(signer: Signer, id: string, kind: string, body: object): Promise<Action> {
  const action = { actor: signer.id, body, cluster: signer.cluster, id, kid: signer.jwk.kid, kind, v: 1 } as const;
  return { ...action, sig: await detached(signer, "deliberd-action", action) };
}

/** A bearer token for reads. The times are Unix seconds. */
export async function signToken(signer: Signer, iat: number, exp: number): Promise<string> {
  const { header, body, signature } = await jws(signer, "deliberd-token", { cluster: signer.cluster, sub: signer.id, iat, exp });
  return `${header}.${body}.${signature}`;
}

export async function provePossession(signer: Signer): Promise<HeldKey> {
  const { cluster, id, jwk } = signer;
  return { jwk, proof: await detached(signer, "deliberd-proof", { cluster, id, jwk }) };
}

const crockford = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/** A new ULID with this timestamp, in Unix milliseconds. */
export function ulid(ms: number): string {
  const time = Array.from(Math.floor(ms).toString(32).padStart(10, "0"), (digit) => parseInt(digit, 32));
  return [...time, ...random(16)].map((n) => crockford[n % 32]).join("");
}
