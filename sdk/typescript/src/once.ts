// Keeps the nodes from answering a call with an earlier approval. See docs/reference/sdk.md#approvals.
import { hashOf } from "./canonical.js";
import { ProofError } from "./errors.js";
import { ulid } from "./keys.js";

const digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
let thisProcess: string | undefined;
const spent = new Set<string>();

const repeated = () => new ProofError("other_call", "the nodes offer the request of another call, or one that has already run", "do not carry out the call; tell the cluster's operators");

/** What the key of a hold also covers, so that no other process has the same. */
export const scopeOfKey = (): string => (thisProcess ??= ulid());

/** A ULID of the same time that fits only this key. */
export async function boundId(key: string, id: string): Promise<string> {
  const [time, hash] = [id.slice(0, 10), await hashOf([key, id.slice(0, 10)])];
  return time + Array.from({ length: 16 }, (_, i) => digits[parseInt(hash.slice(2 * i, 2 * i + 2), 16) & 31]).join("");
}

/** In milliseconds since 1970. */
export const timeOf = (id: string): number => [...id.slice(0, 10)].reduce((ms, c) => ms * 32 + digits.indexOf(c), 0);

export async function checkUnspent(key: string, call: unknown): Promise<void> {
  if (typeof call !== "string" || call !== (await boundId(key, call)) || spent.has(call)) throw repeated();
}

export function spend(call: string): void {
  if (spent.has(call)) throw repeated();
  spent.add(call);
}
