// The check of a WebAuthn assertion over an action. See docs/reference/passkeys.md#the-assertion.
import { concat, fromStrictBase64, sha256, toBase64, toHex, utf8, type Bytes } from "./bytes.js";
import { canonical, isPlain } from "./canonical.js";
import type { Action } from "./keys.js";
import { parseKey, verifies, type PasskeyJwk } from "./passkey-key.js";

export interface Passkey {
  jwk: PasskeyJwk;
  rp_id: string;
  origins: readonly string[] | null;
}

/** The part of an action that an assertion covers. */
export type Statement = Pick<Action, "actor" | "body" | "cluster" | "id" | "kind">;

const presentAndVerified = 0x05; // the flags UP and UV

export const passkeyId = async ({ jwk }: Passkey): Promise<string> => toBase64(await sha256(utf8(canonical(jwk))));

/** What a passkey signs for an action. */
export function challengeOf({ actor, body, cluster, id, kind }: Statement): Promise<Bytes> {
  const fields = Object.entries(body).filter(([name]) => name !== "passkey" && name !== "proof");
  return sha256(utf8(`deliberd passkey 1\n${canonical({ actor, body: Object.fromEntries(fields), cluster, id, kind })}`));
}

/** Whether the action carries this passkey's assertion over it, by a verified user. */
export async function hasAsserted(passkey: Passkey, action: Statement): Promise<boolean> {
  const assertion = (action.body as Record<string, unknown>).passkey;
  if (!isPlain(assertion) || Object.keys(assertion).sort().join() !== "authenticator_data,client_data,kid,signature") return false;
  const field = (name: string) => fromStrictBase64(assertion[name] as string);
  try {
    const [authenticator, client] = [field("authenticator_data"), field("client_data")];
    const challenge = toBase64(await challengeOf(action));
    return (
      assertion.kid === (await passkeyId(passkey)) &&
      (await fitsAuthenticatorData(authenticator, passkey)) &&
      ((passkey.jwk.kty === "EC" && fitsClientBytes(client, challenge, passkey)) || fitsClientData(client, challenge, passkey)) &&
      (await verifies(passkey.jwk, field("signature"), concat(authenticator, await sha256(client))))
    );
  } catch {
    return false; // a field or the key cannot be decoded
  }
}

async function fitsAuthenticatorData(data: Bytes, { rp_id }: Passkey): Promise<boolean> {
  if (data.length < 37 || toHex(data.subarray(0, 32)) !== toHex(await sha256(utf8(rp_id)))) return false;
  return ((data[32] ?? 0) & presentAndVerified) === presentAndVerified;
}

function fitsClientData(data: Bytes, challenge: string, { origins }: Passkey): boolean {
  const fields = parseStrictly(data);
  if (!isPlain(fields) || ("crossOrigin" in fields && fields.crossOrigin !== false) || "topOrigin" in fields) return false;
  return fields.type === "webauthn.get" && fields.challenge === challenge && (origins ?? []).some((origin) => origin === fields.origin);
}

/** Throws for JSON that parsers could read in two ways. Each finite number becomes 0. */
function parseStrictly(data: Bytes): unknown {
  const text = new TextDecoder("utf-8", { fatal: true }).decode(data);
  const value: unknown = JSON.parse(text, (_, item: unknown) => (typeof item === "number" ? item * 0 : item));
  const countStrings = (json: string) => json.match(/"[^"\\]*(?:\\.[^"\\]*)*"/g)?.length;
  // canonical also refuses unpaired surrogates, deep nesting, and numbers that are not finite.
  if (countStrings(canonical(value)) !== countStrings(text)) throw new SyntaxError("a field is repeated");
  return value;
}

/** The rule of state-machine version 4, whose approvals stay valid. */
function fitsClientBytes(data: Bytes, challenge: string, { origins }: Passkey): boolean {
  const text = Array.from(data, (byte) => String.fromCharCode(byte)).join("");
  const start = `{"type":"webauthn.get","challenge":"${challenge}","origin":"`;
  const [, origin = "", rest = ""] = /^([^"]*)"(?:,"crossOrigin":false)?(.*)$/s.exec(text.slice(start.length)) ?? [];
  const framed = rest.includes('"crossOrigin"') || rest.includes('"topOrigin"');
  const whole = text.startsWith(start) && (rest === "}" || rest.startsWith(","));
  return whole && !framed && (origins ?? []).includes(origin.replaceAll("\\/", "/"));
}

/** Reads the parts of a line in a keys file. Throws unless a browser could use such a passkey. */
export function listedPasskey(key: string, rpId: string, origins: string[]): Passkey {
  if (!isDnsName(rpId) || origins.length === 0 || !origins.every((origin) => isOriginOf(rpId, origin))) {
    throw new SyntaxError("not a relying party with its origins");
  }
  return { jwk: parseKey(key), rp_id: rpId, origins };
}

function isDnsName(name: string): boolean {
  const labels = name.split(".");
  return name.length <= 253 && labels.every((label) => /^[a-z0-9_-]+$/.test(label)) && /\D/.test(labels.at(-1) ?? "");
}

function isOriginOf(rpId: string, origin: string): boolean {
  const [, scheme, host = "", digits = "0"] = /^(https?):\/\/([^:]+)(?::([1-9]\d{0,4}))?$/.exec(origin) ?? [];
  const port = Number(digits);
  const secure = scheme === "https" ? port !== 443 : port !== 80 && `.${host}`.endsWith(".localhost");
  return secure && port < 65536 && isDnsName(host) && `.${host}`.endsWith(`.${rpId}`);
}
