#!/usr/bin/env node
// Sign one action and send it: sign.mjs --url URL --identity FILE KIND BODY
//
// FILE is an identity as `deliberd agent new` writes it: {cluster, id, key}.
// As a module it has sign(identity, kind, body), and token(identity) for reading.
// Needs nothing but Node.
import { createHash, createPrivateKey, randomBytes, sign as ed25519 } from "node:crypto";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const b64 = (data) => Buffer.from(data).toString("base64url");

// RFC 8785: JSON.stringify already writes strings and numbers as it wants.
function canonical(value) {
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (value === null || typeof value !== "object") return JSON.stringify(value);
  return `{${Object.keys(value).sort().map((name) => `${JSON.stringify(name)}:${canonical(value[name])}`).join(",")}}`;
}

function ulid() {
  let n = (BigInt(Date.now()) << 80n) | BigInt("0x" + randomBytes(10).toString("hex"));
  let text = "";
  for (let i = 0; i < 26; i++, n >>= 5n) text = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"[Number(n & 31n)] + text;
  return text;
}

const kid = ({ crv, kty, x }) => createHash("sha256").update(canonical({ crv, kty, x })).digest("base64url");

function jws(key, typ, payload) {
  const text = `${b64(canonical({ alg: "EdDSA", kid: kid(key), typ }))}.${b64(canonical(payload))}`;
  return `${text}.${b64(ed25519(null, Buffer.from(text), createPrivateKey({ key, format: "jwk" })))}`;
}

// A signed action: the params of the JSON-RPC method `kind`.
export function sign(identity, kind, body) {
  body = JSON.parse(JSON.stringify(body)); // as it will be sent: no undefined, dates as text
  const action = { cluster: identity.cluster, id: ulid(), kind, actor: identity.id, kid: kid(identity.key), v: 1, body };
  const [header, , signature] = jws(identity.key, "deliberd-action", action).split(".");
  return { ...action, sig: `${header}..${signature}` };
}

// A bearer token for queries, the inbox and events.
export function token(identity, seconds = 600) {
  const iat = Math.floor(Date.now() / 1000);
  return jws(identity.key, "deliberd-token", { cluster: identity.cluster, sub: identity.id, iat, exp: iat + seconds });
}

async function main() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { url: { type: "string", default: "http://127.0.0.1:7700" }, identity: { type: "string" } },
  });
  const [kind, body] = positionals;
  if (!values.identity || !kind || !body) {
    console.error("usage: sign.mjs --url URL --identity FILE KIND BODY");
    process.exit(2);
  }
  const identity = JSON.parse(readFileSync(values.identity, "utf8"));
  if (!identity.cluster) {
    console.error(`${values.identity} names no cluster yet: \`deliberd agent register ${identity.id}\` writes it`);
    process.exit(2);
  }
  const call = { jsonrpc: "2.0", id: 1, method: kind, params: sign(identity, kind, JSON.parse(body)) };
  const response = await fetch(`${values.url}/rpc`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(call) });
  const answer = await response.json();
  console.log(JSON.stringify(answer.result ?? answer.error, null, 2));
  process.exit("result" in answer ? 0 : 1);
}

const script = process.argv[1] ?? "";
if (existsSync(script) && realpathSync(script) === fileURLToPath(import.meta.url)) await main();
