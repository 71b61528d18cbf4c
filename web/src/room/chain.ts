// Checks an exported log as coalition.CheckExport does: the hash chain from the genesis, and the signatures.
import { fromBase64, toBase64, toHex, utf8 } from "../../../sdk/typescript/src/bytes.js";
import { canonical } from "../../../sdk/typescript/src/canonical.js";
import { ApiError } from "../api/errors.js";
import type { Key } from "./types.js";

interface Head { coalition_id: string; host_card_url: string; created_at: string; host_key: Key; size: number }
interface Link { seq: number; prev_hash: string; hash: string }
interface Envelope { coalition_id: string; type: string; on_behalf_of: string; payload: { source: Link }; sig: string; seq: number; prev_hash: string }
interface Entry { event?: Envelope; stub?: Link; agent?: Key }

export interface Expected {
  room: string;
  /** The x of the host's key, as pinned when joining. */
  hostKey: string;
  /** The highest seq that the page has seen. */
  seen: number;
}

export interface Checked {
  entries: number;
  signatures: number;
  /** The hash of the last entry, which is the same for every member. */
  head: string;
}

const wrong = (code: string, what: string) => new ApiError(code, `the log is refused: ${what}`, "keep the file, and tell the other members");

const hashOf = async (value: unknown) => toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", utf8(canonical(value)))));

async function isSignedBy(event: Envelope, { x }: Key) {
  const [header, , signature = ""] = event.sig.split(".");
  const signed = toBase64(utf8(canonical({ ...event, sig: undefined, seq: undefined, ts: undefined, prev_hash: undefined })));
  const key = await crypto.subtle.importKey("raw", fromBase64(x), "Ed25519", false, ["verify"]);
  return crypto.subtle.verify("Ed25519", key, fromBase64(signature), utf8(`${header}.${signed}`));
}

async function checkEntries(head: Head, entries: Entry[]): Promise<Checked> {
  const { coalition_id, host_card_url, created_at } = head;
  const keys = new Map([["host", head.host_key]]);
  const checked = { entries: 0, signatures: 0, head: await hashOf({ coalition_id, host_card_url, created_at }) };
  for (const { event, stub, agent } of entries) {
    const seq = ++checked.entries;
    const projected = event?.type === "coalition.projection";
    const link = event ? (projected ? event.payload.source : { ...event, hash: await hashOf(event) }) : stub;
    if (link?.seq !== seq) throw wrong("seq_gap", `entry ${seq} is missing`);
    if (link.prev_hash !== checked.head) throw wrong("chain_mismatch", `entry ${seq} does not follow from what comes before it`);
    checked.head = link.hash;
    if (!event) continue;
    if (event.coalition_id !== coalition_id) throw wrong("coalition_mismatch", `entry ${seq} belongs to another room`);
    if (event.type === "coalition.join" && agent && event.on_behalf_of !== "host") keys.set(event.on_behalf_of, agent);
    const key = keys.get(projected ? "host" : event.on_behalf_of);
    if (key && !(await isSignedBy(event, key))) throw wrong(projected ? "projection_signature" : "envelope_signature", `the signature of entry ${seq} does not hold`);
    if (key) checked.signatures++;
  }
  return checked;
}

/** Throws ApiError unless the log is whole. */
export async function checkLog(log: string, expected: Expected): Promise<Checked> {
  if (!isSecureContext) throw new ApiError("needs_https", "the browser checks a log only over HTTPS", "download it, and run deliberd coalition verify FILE");
  try {
    const [head, ...entries] = log.trimEnd().split("\n").map((line) => JSON.parse(line) as unknown) as [Head, ...Entry[]];
    if (head.coalition_id !== expected.room) throw wrong("coalition_mismatch", "it belongs to another room");
    if (head.host_key.x !== expected.hostKey) throw wrong("host_key_mismatch", "its host key is not the one that you got when you joined");
    const checked = await checkEntries(head, entries);
    if (checked.entries !== head.size || checked.entries < expected.seen) throw wrong("seq_gap", `it has ${checked.entries} entries and should have ${Math.max(head.size, expected.seen)}`);
    return checked;
  } catch (error) {
    if (error instanceof DOMException && error.name === "NotSupportedError") throw new ApiError("no_ed25519", "this browser cannot check Ed25519 signatures", "download the log, and run deliberd coalition verify FILE");
    throw error instanceof ApiError ? error : wrong("schema_invalid", "a line is not an entry of a log");
  }
}
