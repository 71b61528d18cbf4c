// Verification of Ed25519 signatures.
import { concat, toHex, type Bytes } from "./bytes.js";

const P = 2n ** 255n - 19n;
const order = 2n ** 252n + 27742317777372353535851937790883648493n;
const D = 37095705934669439343138083508754565189542113879843219016388785533085940283555n;

/** Extended coordinates. */
type Point = [x: bigint, y: bigint, z: bigint, t: bigint];

export async function verifies(key: Bytes, message: Bytes, signature: Bytes): Promise<boolean> {
  return crypto.subtle.verify("Ed25519", await crypto.subtle.importKey("raw", key, "Ed25519", false, ["verify"]), signature, message);
}

/** The rule for voters' signatures. Without it, one Byzantine voter could sign so that only nodes accept the proofs. */
export async function verifiesZip215(key: Bytes, message: Bytes, signature: Bytes): Promise<boolean> {
  if (await verifies(key, message, signature)) return true;
  const [a, r, base] = [key, signature.slice(0, 32), new Uint8Array(32).fill(0x66).fill(0x58, 0, 1)].map(decode);
  const s = littleEndian(signature.slice(32));
  if (!a || !r || !base || signature.length !== 64 || s >= order) return false;
  const k = littleEndian(new Uint8Array(await crypto.subtle.digest("SHA-512", concat(signature.slice(0, 32), key, message)))) % order;
  const [left, right] = [times(8n * s, base), times(8n, add(r, times(k, a)))];
  return ([0, 1] as const).every((i) => mod(left[i] * right[2] - right[i] * left[2]) === 0n);
}

/** Whether a key is a point of large order, in its one encoding. Anybody could sign for a point of small order. */
export function isPublicKey(key: Bytes): boolean {
  const point = decode(key);
  return point !== undefined && point[1] < P && times(8n, point)[0] !== 0n;
}

/** Names a key up to its sign and a point of small order. One private scalar can sign for all keys of a class. */
export function keyClass(key: Bytes): bigint | undefined {
  const point = decode(key);
  if (!point) return undefined;
  const [, y, z] = times(8n, point);
  return mod(y * power(z, P - 2n));
}

const littleEndian = (bytes: Bytes) => BigInt(`0x0${toHex(bytes.toReversed())}`);

const mod = (n: bigint) => ((n % P) + P) % P;

const power = (n: bigint, exponent: bigint): bigint => (exponent ? mod(power(mod(n * n), exponent / 2n) * (exponent % 2n ? n : 1n)) : 1n);

function decode(bytes: Bytes): Point | undefined {
  const [sign, y] = [littleEndian(bytes) >> 255n, BigInt.asUintN(255, littleEndian(bytes))];
  const square = mod((y * y - 1n) * power(D * y * y + 1n, P - 2n));
  const root = power(square, (P + 3n) / 8n);
  let x = [root, mod(root * power(2n, (P - 1n) / 4n))].find((candidate) => mod(candidate * candidate) === square);
  if (x === undefined) return undefined;
  if (x % 2n !== sign) x = P - x;
  return [x, y, 1n, x * y];
}

/** RFC 8032, section 5.1.4. */
function add(p: Point, q: Point): Point {
  const [a, b, c, d] = [(p[1] - p[0]) * (q[1] - q[0]), (p[1] + p[0]) * (q[1] + q[0]), 2n * D * p[3] * q[3], 2n * p[2] * q[2]];
  const [e, f, g, h] = [b - a, d - c, d + c, b + a];
  return [mod(e * f), mod(g * h), mod(f * g), mod(e * h)];
}

function times(scalar: bigint, point: Point): Point {
  let total: Point = [0n, 1n, 1n, 0n];
  for (; scalar; scalar /= 2n, point = add(point, point)) {
    if (scalar % 2n) total = add(total, point);
  }
  return total;
}
