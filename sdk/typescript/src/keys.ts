// Ed25519 keys and what they sign, in the format of docs/reference/api.md.
import { fromHex, fromStrictBase64, random, sha256, toBase64, toHex, utf8, type Bytes } from "./bytes.js";
import { canonical } from "./canonical.js";
import { verifies } from "./ed25519.js";

export interface Jwk {
  kty: "OKP";
  crv: "Ed25519";
  x: string;
  kid: string;
}

/** A signed action. The cluster runs it once, however often it is sent within an hour. */
export interface Action {
  actor: string;
  body: object;
  cluster: string;
  id: string;
  kid: string;
  kind: string;
  sig: string;
  v: 1;
}

/** A key that signs for a principal of one cluster. */
export interface Signer {
  cluster: string;
  id: string;
  jwk: Jwk;
  key: CryptoKey;
}

type KeyPair = Pick<Signer, "jwk" | "key">;

/** The RFC 7638 thumbprint of a public key. */
export const thumbprint = async (x: string): Promise<string> => toBase64(await sha256(utf8(canonical({ crv: "Ed25519", kty: "OKP", x }))));

async function pair(key: CryptoKey, exportable: CryptoKey): Promise<KeyPair> {
  const { x = "" } = await crypto.subtle.exportKey("jwk", exportable);
  return { key, jwk: { kty: "OKP", crv: "Ed25519", x, kid: await thumbprint(x) } };
}

/** A new key whose private half no script can read. */
export async function generateKey(): Promise<KeyPair> {
  const { privateKey, publicKey } = await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"]);
  return pair(privateKey, publicKey);
}

/** PKCS #8 for an Ed25519 key, up to the seed (RFC 8410). */
const pkcs8 = "302e020100300506032b657004220420";

export async function keyFromSeed(seed: Bytes): Promise<KeyPair> {
  const key = await crypto.subtle.importKey("pkcs8", new Uint8Array([...fromHex(pkcs8), ...seed]), "Ed25519", true, ["sign"]);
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
  const action = { actor: signer.id, body: JSON.parse(canonical(body)) as object, cluster: signer.cluster, id, kid: signer.jwk.kid, kind, v: 1 } as const;
  return { ...action, sig: await detached(signer, "deliberd-action", action) };
}

/** A bearer token for reads. The times are Unix seconds. */
export async function signToken(signer: Signer, iat: number, exp: number): Promise<string> {
  const { header, body, signature } = await jws(signer, "deliberd-token", { cluster: signer.cluster, sub: signer.id, iat, exp });
  return `${header}.${body}.${signature}`;
}

export async function provePossession(signer: Signer): Promise<{ jwk: Jwk; proof: string }> {
  const { cluster, id, jwk } = signer;
  return { jwk, proof: await detached(signer, "deliberd-proof", { cluster, id, jwk }) };
}

/** Verifies a detached JWS over a value's canonical JSON. */
export async function signedBy(x: string, typ: string, payload: object, detachedJws: string): Promise<boolean> {
  try {
    const [, header = "", signature = ""] = /^([\w-]+)\.\.([\w-]+)$/.exec(detachedJws) ?? [];
    const fits = canonical(JSON.parse(new TextDecoder().decode(fromStrictBase64(header)))) === canonical({ alg: "EdDSA", kid: await thumbprint(x), typ });
    return fits && (await verifies(fromStrictBase64(x), utf8(`${header}.${toBase64(utf8(canonical(payload)))}`), fromStrictBase64(signature)));
  } catch {
    return false;
  }
}

const crockford = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

let last = { time: -1, id: 0n };

/** A new ULID with this timestamp, in Unix milliseconds. Within a millisecond they ascend, because the later of two attempts takes over. */
export function ulid(ms: number = Date.now()): string {
  const [time, bits] = [Math.floor(ms), BigInt(`0x${toHex(random(10))}`)];
  last = { time, id: time === last.time ? last.id + 1n + (bits >> 24n) : (BigInt(time) << 80n) | (bits >> 1n) };
  return Array.from(last.id.toString(32).padStart(26, "0"), (digit) => crockford[parseInt(digit, 32)]).join("");
}
