// The keys of passkeys, whose type decides the algorithm: ES256, EdDSA or RS256. Each key has one spelling.
import { concat, fromHex, fromStrictBase64, toBase64, toHex, type Bytes } from "./bytes.js";
import { canonical } from "./canonical.js";
import { isPublicKey, verifiesZip215 } from "./ed25519.js";

/** crv, x and y are empty where a key has none. */
export interface PasskeyJwk {
  kty: string;
  crv: string;
  x: string;
  y: string;
  n?: string;
  e?: string;
}

// P-256 is y² = x³ − 3x + b, modulo the prime.
const prime = 2n ** 256n - 2n ** 224n + 2n ** 192n + 2n ** 96n - 1n;
const b = 0x5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604bn;

const numberOf = (bytes: Uint8Array) => BigInt(`0x0${toHex(bytes)}`);

const pointOf = ({ x, y }: PasskeyJwk) => concat([4], fromStrictBase64(x), fromStrictBase64(y));

/** Reads the second word of a line in a keys file. Throws unless it is a valid key. */
export function parseKey(word: string): PasskeyJwk {
  const [, n = "", e = ""] = /^rsa:([\w-]+)\.([\w-]+)$/.exec(word) ?? [];
  if (isOddNumber(n, 2048, 4096) && isOddNumber(e, 2, 31)) return { kty: "RSA", crv: "", x: "", y: "", n, e };
  const [, x] = /^eddsa:([\w-]{43})$/.exec(word) ?? [];
  if (x && isPublicKey(fromStrictBase64(x))) return { kty: "OKP", crv: "Ed25519", x, y: "" };
  if (word.startsWith("p256:")) return jwkOf(fromStrictBase64(word.slice("p256:".length)));
  throw new SyntaxError("not a key of P-256, Ed25519, or RSA with 2048 to 4096 bits");
}

function formatKey(jwk: PasskeyJwk): string {
  if (jwk.kty === "RSA") return `rsa:${jwk.n ?? ""}.${jwk.e ?? ""}`;
  return jwk.kty === "OKP" ? `eddsa:${jwk.x}` : `p256:${toBase64(pointOf(jwk))}`;
}

function isOddNumber(text: string, minBits: number, maxBits: number): boolean {
  const bytes = fromStrictBase64(text);
  const bits = numberOf(bytes).toString(2);
  return bits.length >= minBits && bits.length <= maxBits && bits.endsWith("1") && bytes[0] !== 0;
}

/** For an invalid key, it is false or throws. */
export async function verifies(jwk: PasskeyJwk, signature: Bytes, signed: Bytes): Promise<boolean> {
  if (canonical(parseKey(formatKey(jwk))) !== canonical(jwk)) return false;
  const { kty, x, n = "", e = "" } = jwk;
  if (kty === "OKP") return verifiesZip215(fromStrictBase64(x), signed, signature);
  if (kty === "RSA") {
    const rs256 = { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" };
    const key = await crypto.subtle.importKey("jwk", { kty, n, e }, rs256, false, ["verify"]);
    return crypto.subtle.verify(rs256, key, signature, signed);
  }
  const halves = fromDer(signature);
  const key = await crypto.subtle.importKey("raw", pointOf(jwk), { name: "ECDSA", namedCurve: "P-256" }, false, ["verify"]);
  return halves !== undefined && crypto.subtle.verify({ name: "ECDSA", hash: "SHA-256" }, key, halves, signed);
}

/** WebCrypto takes r and s as 32 bytes each. Encoding them again shows whether the DER was strict. */
function fromDer(der: Bytes): Bytes | undefined {
  const rEnd = 4 + (der[3] ?? 0);
  const halves = [der.subarray(4, rEnd), der.subarray(rEnd + 2)].map((half) => numberOf(half).toString(16).padStart(64, "0"));
  const integers = halves.flatMap((half) => {
    const digits = fromHex(half.replace(/^(00)*/, "").replace(/^[89a-f]/, "00$&"));
    return [0x02, digits.length, ...digits];
  });
  const strict = toHex(der) === toHex(concat([0x30, integers.length], integers));
  return strict && halves.every((half) => half.length === 64) ? fromHex(halves.join("")) : undefined;
}

/** Throws unless the bytes are an uncompressed point of P-256. */
function jwkOf(point: Bytes): PasskeyJwk {
  const [xBytes, yBytes] = [point.subarray(1, 33), point.subarray(33)];
  const [x, y] = [numberOf(xBytes), numberOf(yBytes)];
  const onCurve = x < prime && y < prime && (y ** 2n - x ** 3n + 3n * x - b) % prime === 0n;
  if (point.length !== 65 || point[0] !== 4 || !onCurve) throw new SyntaxError("not a point of P-256");
  return { crv: "P-256", kty: "EC", x: toBase64(xBytes), y: toBase64(yBytes) };
}
