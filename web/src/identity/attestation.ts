// Reads a new passkey's key from its attestation object (WebAuthn §6.5). Every client gives that, while getPublicKey()
// may give nothing.
import { concat, toBase64 } from "../../../sdk/typescript/src/bytes.js";
import { parseKey, type PasskeyJwk } from "../../../sdk/typescript/src/passkey-key.js";

/** COSE's numbers of the algorithms that nodes verify. */
export const [es256, edDsa, rs256] = [-7, -8, -257];

/** The labels of a COSE key (RFC 9053 and RFC 8230). */
const label = { alg: 3, x: -2, y: -3, n: -1, e: -2 };

/** The RP ID's hash, the flags, the counter and the AAGUID come before the credential's id. */
const credentialAt = 32 + 1 + 4 + 16;

class Reader {
  private rest: Uint8Array;

  constructor(data: Uint8Array) {
    this.rest = data;
  }

  take(length: number): Uint8Array {
    if (length > this.rest.length) throw new SyntaxError("the data ends too early");
    const taken = this.rest.subarray(0, length);
    this.rest = this.rest.subarray(length);
    return taken;
  }

  number(length: number): number {
    return this.take(length).reduce((sum, byte) => sum * 256 + byte, 0);
  }

  /** One item of CBOR (RFC 8949). Authenticators use neither tags nor indefinite lengths. */
  item(): unknown {
    const head = this.number(1);
    const [type, short] = [head >> 5, head & 31];
    if (type === 6 || short > 27) throw new SyntaxError("the data is not canonical CBOR");
    const n = short < 24 ? short : this.number(2 ** (short - 24));
    if (type === 0) return n;
    if (type === 1) return -1 - n;
    if (type === 2) return this.take(n);
    if (type === 3) return new TextDecoder().decode(this.take(n));
    if (type === 7) return undefined; // no key has a boolean or a float
    const items = new Map<unknown, unknown>(); // a list has its positions as keys
    for (let i = 0; i < n; i++) items.set(type === 4 ? i : this.item(), this.item());
    return items;
  }
}

const fieldOf = (map: unknown, name: string | number): unknown => (map instanceof Map ? map.get(name) : undefined);

function bytesOf(map: unknown, name: string | number): Uint8Array {
  const value = fieldOf(map, name);
  if (value instanceof Uint8Array) return value;
  throw new SyntaxError(`the data has no field ${name}`);
}

/** Some encoders put a zero before a number's highest bit. */
const unpadded = (number: Uint8Array) => toBase64(number.subarray(number.findIndex((byte) => byte !== 0)));

/** Throws unless the attestation has a key that nodes accept. */
export function attestedKey(attestation: Uint8Array): PasskeyJwk {
  const data = new Reader(bytesOf(new Reader(attestation).item(), "authData"));
  data.take(credentialAt);
  data.take(data.number(2));
  const key = data.item();
  const algorithm = fieldOf(key, label.alg);
  if (algorithm === es256) return parseKey(`p256:${toBase64(concat([4], bytesOf(key, label.x), bytesOf(key, label.y)))}`);
  if (algorithm === edDsa) return parseKey(`eddsa:${toBase64(bytesOf(key, label.x))}`);
  if (algorithm === rs256) return parseKey(`rsa:${unpadded(bytesOf(key, label.n))}.${unpadded(bytesOf(key, label.e))}`);
  throw new SyntaxError("the algorithm is none of ES256, EdDSA and RS256");
}
