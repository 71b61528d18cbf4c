// Offline verification of proofs, as the Go package proof does it.
import { canonical, hashOf } from "./canonical.js";
import { includes, leafHash, openCheckpoint, type Checkpoint, type Voter } from "./checkpoint.js";
import { closingPin, Epochs, recoveryPin, type PinStore } from "./epochs.js";
import { askAnother, ProofError, reading } from "./errors.js";
import { signedBy } from "./keys.js";
import type { EventData } from "./types.js";

/** The second is the first release's. */
const linkTypes = ["membership.voters_changed", "cluster.voters_changed"];

/** An attested event. From a stream it is as one node reports it, and `Client.prove(event.index)` verifies it. */
export interface LogEvent {
  index: number;
  type: string;
  subject: string;
  stamp_ms: number;
  data: unknown;
}

/** With the events that the log itself writes, and those of the first release. */
interface DataByType extends EventData {
  [type: `${"cluster" | "reaction" | "state"}.${string}`]: unknown;
  genesis: unknown;
  entry: unknown;
  withheld: unknown;
  archived: unknown;
  erased: unknown;
}

interface EventOf<Type extends string, Data> extends LogEvent {
  type: Type;
  data: Data;
}

/** A LogEvent whose `data` gets its type from a check of `type`. */
export type TypedEvent = EventsOf<keyof DataByType>;

type EventsOf<Type extends keyof DataByType> = Type extends unknown ? EventOf<Type, DataByType[Type]> : never;

interface Genesis {
  v: number;
  operators: { id: string; jwk: { x: string } }[];
  voters: Voter[];
  signatures: Record<string, string> | null;
  restores?: { cluster: string; epoch: number; size: number }[];
}

interface Leaf {
  text?: LogEvent & { genesis: string };
  hash: string;
  index: number;
  path: string[] | null;
  note: string;
  keys?: unknown;
}

interface TrustFile {
  trust: number;
  genesis: Genesis;
  links: Leaf[] | null;
  note: string;
}

interface Recovery {
  v: number;
  epoch: { cluster: string; number: number; voters: Voter[] };
  closings: { node: string; attest_key: string; highest: { head: { size: number } }; stored: { size: number } }[];
  certificate?: { head: { size: number } };
  operators: string[];
  approvals: { operator: string; key: string; signature: string }[];
}

/** A proof, as `deliberd proof get` writes it. */
export interface Proof {
  v: number;
  cluster: string;
  links: Leaf[] | null;
  leaf: Leaf;
  /** Only for a cluster that was restored from a backup. */
  genesis?: Genesis;
  answer?: { text: string; index: number; count: number; path: string[] | null };
}

/** What a proof shows. */
export interface Verified {
  /** Undefined if the leaf's text is withheld. */
  event?: TypedEvent;
  /** For the proof of a response: its result or code, and the action's hash. */
  answer?: { hash: string; seq: number; stamp: number; result?: unknown; code?: string; data?: Record<string, unknown> };
  epoch: number;
  signers: string[];
  /** The operators that own the signers. A voter that was unconfirmed when its epoch began counts as its inviter's. */
  operators: string[];
  /** The proof with all its links and no unknown fields, so that it also verifies by itself. */
  proof: Proof;
}

const wrong = (message: string) => new ProofError("wrong_proof", message, askAnother);

const noLink = (epoch: number) => new ProofError("untrusted", `no link leads to the voters before epoch ${epoch}`, "ask for a proof with all its links");

const contradicted = (message: string) => new ProofError("contradicted", message, "give the proofs to the operators");

/** A copy, which the caller cannot change while it is verified. */
function parsed(given: unknown, what: string): object {
  const text = typeof given === "string" ? given : given instanceof Uint8Array ? new TextDecoder().decode(given) : JSON.stringify(given);
  if (!text?.trimStart().startsWith("{")) throw new ProofError("malformed", `${what} is not a JSON object`, "give the file's content, not its name");
  return JSON.parse(text) as object;
}

/** Says what a file is that is not the proof of an event, and what verifies it. */
function refuseOtherFiles(given: object) {
  const refusal = (what: string, fix: string) => new ProofError("malformed", what, fix);
  if ("leaves" in given && "root" in given) {
    throw refusal(
      "this is the export of a Deliberatic round, which the SDK does not verify",
      "run `deliberd evidence verify FILE --trust genesis.json`, or prove the round's event deliberatic.decided",
    );
  }
  if ("operators" in given && "voters" in given) {
    throw refusal("this is a genesis, not a proof", "give it to the verifier, and verify a proof with that");
  }
  if (!("v" in given)) {
    throw refusal("this is not the proof of an event", "pass a decision's proof, or a file from `deliberd proof get`");
  }
}

const known = ({ text, hash, index, path, note }: Leaf): Leaf => ({ ...(text && { text }), hash, index, path, note });

const votersOf = (listed: Voter[]) => listed.map(({ node, operator, attest_key }) => ({ node, operator, attest_key })).sort((a, b) => (a.node < b.node ? -1 : 1));

function genesisIn(file: Genesis | TrustFile): Genesis {
  if (!("trust" in file)) return file;
  if (file.trust !== 1) throw new ProofError("bad_trust_file", `the trust file has format ${file.trust}`, "use a newer SDK");
  return file.genesis;
}

/** Holds what is no part of a verifier's public interface. */
const histories = new WeakMap<Verifier, Epochs>();

/** The epochs that a verifier knows, and their pins. */
export const epochsOf = (verifier: Verifier) => histories.get(verifier) as Epochs;

/** A client's verifier. Once it has verified a checkpoint of an epoch, it refuses those of earlier ones. */
export async function rememberingVerifier(
  genesis: unknown,
  storeOf: (cluster: string) => PinStore,
  acceptRecovery: readonly string[] = [],
): Promise<Verifier> {
  // A node that sends a trust file for the genesis vouches for nothing.
  const verifier = await Verifier.create({ ...(genesis as object), trust: undefined }, { acceptRecovery });
  epochsOf(verifier).remember(storeOf(verifier.cluster));
  return verifier;
}

/** Verifies proofs against a genesis that the caller trusts, and remembers the changes of voters that it has followed. */
export class Verifier {
  readonly #epochs = new Map<number, Voter[]>();
  /** By the epoch that each opens. */
  readonly #links = new Map<number, Leaf>();
  /** The inviters of the unconfirmed voters, by epoch and node. */
  readonly #inviters = new Map<number, Map<string, string>>();
  readonly #history: Epochs;
  #highest = { size: 0, root: "" };

  private constructor(
    readonly cluster: string,
    private readonly genesis: Genesis,
    private readonly accepted: readonly string[],
  ) {
    this.#epochs.set((genesis.restores?.at(-1)?.epoch ?? 0) + 1, votersOf(genesis.voters));
    this.#history = new Epochs(this.epoch);
    histories.set(this, this.#history);
  }

  /** Takes the content of a trust file or a genesis file, parsed or not. */
  static create(genesis: unknown, { acceptRecovery = [] }: { acceptRecovery?: readonly string[] } = {}): Promise<Verifier> {
    return reading("the genesis", async () => {
      const file = parsed(genesis, "the genesis") as Genesis | TrustFile;
      const { signatures, ...signed } = genesisIn(file);
      if ("leaf" in signed || "leaves" in signed) {
        throw new ProofError("bad_genesis", "this is a proof or an export, not a genesis", "pass the cluster's genesis.json");
      }
      if (signed.v !== 1) throw new ProofError("bad_genesis", `the genesis has format ${signed.v}`, "use a newer SDK");
      for (const { id, jwk } of signed.operators) {
        const signature = signatures?.[id];
        if (!signature || !(await signedBy(jwk.x, "deliberd-genesis", signed, signature))) {
          throw new ProofError(signature ? "bad_signature" : "genesis_unsigned", `${id} has not signed this genesis`, "get the genesis file from an operator");
        }
      }
      const verifier = new Verifier(await hashOf(signed), { ...signed, signatures }, [...acceptRecovery]);
      if ("trust" in file) await verifier.#trust(file);
      return verifier;
    });
  }

  /** The latest epoch whose voters are known. */
  get epoch(): number {
    return Math.max(...this.#epochs.keys());
  }

  /** Throws ProofError unless a quorum of voters has attested the proof's leaf. A rejection has a valid proof too. */
  verify(given: unknown): Promise<Verified> {
    return reading("the proof", async () => {
      const proof = parsed(given, "the proof") as Proof;
      refuseOtherFiles(proof);
      if (![1, 2].includes(proof.v)) throw new ProofError("malformed", `the proof has format ${proof.v}, and this SDK verifies 1 and 2`, "use a newer SDK");
      if (proof.cluster !== this.cluster) throw new ProofError("wrong_cluster", `the proof is of cluster ${proof.cluster.slice(0, 12)}…`, "use the genesis of that cluster");
      await this.#follow(proof.links);
      const checkpoint = await openCheckpoint(proof.leaf.note, this.cluster, this.#epochs);
      this.#admit(checkpoint);
      await this.#checkUnder(checkpoint, proof.leaf);
      const answer = proof.answer === undefined ? undefined : await answerOf(proof.leaf.text, proof.answer);
      this.#history.advance(checkpoint);
      const { epoch, signers } = checkpoint;
      const operators = [...new Set(signers.map(({ node, operator }) => this.#inviters.get(epoch)?.get(node) ?? operator))].sort();
      const whole: Proof = { v: proof.v, cluster: this.cluster, links: [...this.#links.values()], leaf: known(proof.leaf) };
      if (this.genesis.restores?.length) whole.genesis = this.genesis;
      if (proof.answer) whole.answer = { text: proof.answer.text, index: proof.answer.index, count: proof.answer.count, path: proof.answer.path };
      const event = proof.leaf.text as TypedEvent | undefined;
      return { event, answer, epoch, signers: signers.map(({ node }) => node), operators, proof: structuredClone(whole) };
    });
  }

  /** Accepts only the voters that a trust file names, and their successors. */
  async #trust({ links, note }: TrustFile) {
    try {
      await reading("the trust file", async () => {
        await this.#follow(links);
        this.#admit(await openCheckpoint(note, this.cluster, this.#epochs));
      });
    } catch (error) {
      if (!(error instanceof ProofError) || error.code === "recovery_not_accepted") throw error;
      const fix = "get the file again, as `deliberd proof trust` writes it";
      throw new ProofError("bad_trust_file", `the trust file does not verify: ${error.message}`, fix);
    }
    this.#history.pin(this.#history.pins());
  }

  async #follow(links: Leaf[] | null) {
    if (links !== null && !Array.isArray(links)) throw new TypeError("the links are not a list");
    for (const link of links ?? []) await (link.note === "" ? this.#followRecovery(link) : this.#followChange(link));
  }

  #admit(checkpoint: Checkpoint) {
    this.#history.admit(checkpoint);
    const { size, root } = checkpoint;
    if (size === this.#highest.size && root !== this.#highest.root) throw contradicted(`two roots were signed for a log of ${size} leaves`);
    if (size > this.#highest.size) this.#highest = checkpoint;
  }

  async #checkUnder({ size, root }: Checkpoint, { text, hash, index, path }: Leaf) {
    if (!(await includes(root, size, index, hash, path))) throw wrong(`leaf ${index} is not in the log that was signed`);
    if (text === undefined) return;
    if ((await leafHash(canonical(text))) !== hash) throw wrong("the leaf's text does not match its hash");
    const cluster = this.genesis.restores?.find((restore) => index < restore.size)?.cluster ?? this.cluster;
    if (text.genesis !== cluster || text.index !== index) throw wrong(`the text is not that of leaf ${index} of this cluster`);
  }

  async #followChange(link: Leaf) {
    const checkpoint = await openCheckpoint(link.note, this.cluster, this.#epochs);
    await this.#checkUnder(checkpoint, link);
    if (!link.text || !linkTypes.includes(link.text.type)) throw wrong("a link is not a change of the voters");
    const { epoch, voters, unconfirmed = [] } = link.text.data as { epoch: number; voters: Voter[]; unconfirmed?: { node: string; invited_by: string }[] };
    if (!Number.isInteger(epoch)) throw wrong("a link names no epoch");
    if (epoch === checkpoint.epoch + 1) this.#history.checkPin(epoch, closingPin(checkpoint));
    else if (epoch > this.epoch) throw noLink(epoch);
    this.#admit(checkpoint);
    if (epoch <= this.epoch) return;
    this.#history.begin(epoch, closingPin(checkpoint), checkpoint);
    this.#inviters.set(epoch, new Map(unconfirmed.map(({ node, invited_by }) => [node, invited_by])));
    this.#epochs.set(epoch, votersOf(voters));
    this.#links.set(epoch, known(link));
  }

  /** No quorum has signed a recovery. The accepted hash vouches for the whole record, including the new keys. */
  async #followRecovery(link: Leaf) {
    const { text, keys } = link;
    if (text?.type !== "membership.recovered") throw wrong("a link is neither signed by a quorum nor a recovery");
    const { epoch, record } = text.data as { epoch: number; record: Recovery };
    if (!Number.isInteger(epoch)) throw new TypeError("the epoch is not an integer");
    const signed = { ...record, approvals: [] };
    const recovery = await hashOf(signed);
    this.#history.checkPin(epoch, recoveryPin(epoch, recovery));
    if (epoch <= this.epoch) return;
    const [highest, before] = [this.#highest.size, this.#epochs.get(epoch - 1)];
    if (!before) throw noLink(epoch);
    const approved = await Promise.all(record.approvals.map(async (a) => (await signedBy(a.key, "deliberd-recovery", signed, a.signature)) && a.operator));
    if (canonical([record.v, record.epoch, approved]) !== canonical([1, { cluster: this.cluster, number: epoch - 1, voters: before }, record.operators])) {
      throw wrong(`the recovery that opens epoch ${epoch} is invalid`);
    }
    const certified = (record.certificate ?? record.closings[0]?.highest)?.head.size ?? 0;
    const kept = Math.max(certified, ...record.closings.map(({ stored }) => stored.size));
    if (highest > kept) throw contradicted("the recovery drops attested leaves");
    if (!this.accepted.includes(recovery)) {
      const fix = `confirm the hash with the cluster's operators, then set DELIBERD_ACCEPT_RECOVERY=${recovery}`;
      throw new ProofError("recovery_not_accepted", `epoch ${epoch} was opened by a recovery from a lost quorum`, fix, { recovery });
    }
    this.#history.begin(epoch, recoveryPin(epoch, recovery), { size: kept });
    this.#inviters.set(epoch, new Map(this.#inviters.get(epoch - 1)));
    this.#links.set(epoch, { ...known(link), ...(Array.isArray(keys) && { keys }) });
    this.#epochs.set(epoch, before.flatMap((voter) => record.closings.filter(({ node }) => node === voter.node).map(({ attest_key }) => ({ ...voter, attest_key }))));
  }
}

async function answerOf(entry: LogEvent | undefined, { text, index, count, path }: NonNullable<Proof["answer"]>): Promise<Verified["answer"]> {
  const { kept, answers = "" } = (entry?.data ?? {}) as { kept?: number; answers?: string };
  if (entry?.type !== "entry" || kept !== count) throw wrong("the leaf is not that of the entry that holds the response");
  if (!text.isWellFormed() || !(await includes(answers, count, index, await leafHash(text), path))) throw wrong("the response is not in its entry");
  return JSON.parse(text) as Verified["answer"];
}
