// Signed checkpoints (C2SP) and inclusion proofs (RFC 6962), as the Go package attest reads them.
import { concat, fromHex, fromStrictBase64, sha256, toHex, utf8, type Bytes } from "./bytes.js";
import { verifiesZip215 } from "./ed25519.js";
import { askAnother, ProofError } from "./errors.js";

const form = /^deliberd\/(.*)\n([1-9][0-9]{0,15})\n(\S{44})\n\n((?:— [^\s+]+ \S+\n){1,100})$/;
const unprintable = /[^\p{L}\p{M}\p{N}\p{P}\p{S} \n]/u;
const protocol = "deliberd/finality/1";
/** The kind of statement that attests a log. */
const final = 2;
/** A voter's signature is its key's id (4 bytes), the epoch (8), the generation (8) and Ed25519 (64). */
const signatureBytes = 84;

export interface Voter {
  node: string;
  operator: string;
  attest_key: string;
}

export interface Checkpoint {
  size: number;
  root: string;
  epoch: number;
  signers: Voter[];
}

const quorum = (voters: number) => Math.floor((voters + Math.floor((voters - 1) / 3) + 2) / 2);

const sized = (text: string) => concat([text.length], utf8(text));

async function keyId({ node, attest_key }: Voter): Promise<string> {
  return toHex(await sha256(concat(utf8(`${node}\n`), [0xff], utf8("deliberd/final/1"), fromStrictBase64(attest_key)))).slice(0, 8);
}

/** Verifies that a quorum of one epoch's voters has signed the text. Witnesses' signatures are ignored. */
export async function openCheckpoint(text: string, cluster: string, epochs: ReadonlyMap<number, Voter[]>): Promise<Checkpoint> {
  const [, origin = "", size = "", encodedRoot = "", lines] = text.match(form) ?? [];
  if (!lines || unprintable.test(text)) throw new SyntaxError("not a signed checkpoint");
  const root = fromStrictBase64(encodedRoot, "padded");
  const signatures = Array.from(lines.matchAll(/— (\S+) (\S+)\n/g), ([, name = "", data = ""]) => ({ name, data: fromStrictBase64(data, "padded") }))
    .filter(({ data }) => data.length === signatureBytes);
  if (root.length !== 32 || !signatures[0]) throw new SyntaxError("the checkpoint has no root or no signature");
  const epochOf = (data: Bytes) => parseInt(toHex(data.slice(4, 12)), 16);
  const epoch = epochOf(signatures[0].data);
  const voters = epochs.get(epoch);
  if (!voters) throw new ProofError("untrusted", `no link leads to the voters of epoch ${epoch}`, "ask for a proof with all its links");
  if (origin !== cluster) throw new ProofError("wrong_cluster", `the checkpoint is of cluster ${origin.slice(0, 12)}…`, "use the genesis of that cluster");
  const [signers, generations] = [[] as Voter[], new Set<string>()];
  for (const { name, data } of signatures) {
    const voter = voters.find(({ node }) => node === name);
    if (!voter || (await keyId(voter)) !== toHex(data.slice(0, 4))) continue;
    if (epochOf(data) !== epoch || generations.add(toHex(data.slice(12, 20))).size > 1) {
      throw new ProofError("other_domain", "the signatures are of different epochs or generations", askAnother);
    }
    const message = concat(sized(protocol), sized(cluster), data.slice(12, 20), data.slice(4, 12), [final], fromHex(BigInt(size).toString(16).padStart(16, "0")), root);
    if (!(await verifiesZip215(fromStrictBase64(voter.attest_key), message, data.slice(20)))) {
      throw new ProofError("bad_signature", `the signature of voter ${name} does not verify`, askAnother);
    }
    signers.push(voter);
  }
  const [nodes, needed] = [[...new Set(signers.map(({ node }) => node))], quorum(voters.length)];
  if (nodes.length !== needed || nodes.join() !== nodes.toSorted().join()) {
    throw new ProofError("bad_certificate", `the checkpoint needs the signatures of ${needed} different voters, in order`, askAnother);
  }
  if (signers.length !== needed) throw new SyntaxError("a signature is repeated");
  return { size: Number(size), root: toHex(root), epoch, signers };
}

export const leafHash = async (text: string): Promise<string> => toHex(await sha256(utf8(`\0${text}`)));

/** RFC 9162, section 2.1.3.2. The hashes are in hex. */
export async function includes(root: string, size: number, index: number, leaf: string, path: string[] | null): Promise<boolean> {
  if (!Number.isInteger(index) || (path !== null && !Array.isArray(path))) throw new TypeError("not an index and a path");
  let hash = digest(leaf);
  let [at, last] = [BigInt(index), BigInt(size) - 1n];
  if (at < 0 || at > last) return false;
  for (const sibling of (path ?? []).map(digest)) {
    if (!last) return false;
    if (at % 2n || at === last) {
      hash = await sha256(concat([1], sibling, hash));
      while (at && at % 2n === 0n) [at, last] = [at / 2n, last / 2n];
    } else {
      hash = await sha256(concat([1], hash, sibling));
    }
    [at, last] = [at / 2n, last / 2n];
  }
  return !last && toHex(hash) === root;
}

function digest(text: string): Bytes {
  if (!text.match(/^[0-9a-f]{64}$/)) throw new SyntaxError("not a SHA-256 in hex");
  return fromHex(text);
}
