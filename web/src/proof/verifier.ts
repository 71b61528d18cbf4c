// Verifies a file with the TypeScript SDK if that can, and otherwise with the Go verifier, whose WebAssembly is large.
import { home } from "../api/nodes.js";
import type { Argument, Graded, Round, Verdict } from "../decisions/wire.js";
import { connection } from "../api/index.js";
import { verifyWithSdk } from "./sdk.js";

// build.js defines these.
declare const WORKER_URL: string;
declare const VERIFIER_URL: string;
declare const VERIFIER_INTEGRITY: string;
declare const trustedTypes: { createPolicy(name: string, rules: { createScriptURL(url: string): string }): { createScriptURL(url: string): string } } | undefined;

/** What to verify. */
export interface Verification {
  /** The text of a genesis or a trust file. */
  genesis: string;
  /** The id of a cluster whose genesis is known to be valid. Any other genesis needs the Go verifier. */
  knownCluster?: string;
  /** The text of a proof or an exported round. Without it, only the genesis is read. */
  file?: string;
  /** The changes of the voters that the browser remembers. */
  pins?: string[];
}

export interface Quorum {
  epoch: number;
  signers: string[];
  voters: number;
}

/** The signed log that a proof rests on. */
export interface Attested {
  size: number;
  root: string;
  attested: Quorum;
  tolerated: number;
  recoveries?: unknown[];
  restores?: unknown[];
}

export interface ProvenLeaf extends Attested {
  record: { type: string; subject: string; index: number; stamp_ms: number; data: Record<string, unknown> } | null;
  answer?: { code?: string; result?: unknown };
}

export interface ProvenRound extends Attested {
  round: Round;
  verdict: Verdict;
  arguments: Argument[] | null;
  graded: Graded[] | null;
  participants: { agent: string; answer?: unknown; sigma_nano?: number; vote?: string }[];
  certificate?: Quorum;
  actions: number;
  carried_by: string;
}

export interface Verified {
  cluster: string;
  name: string;
  leaf?: ProvenLeaf;
  round?: ProvenRound;
  /** The changes of the voters that the file has shown. */
  pins?: string[];
}

/** Why something is not verified. With `refuted`, it was checked and is wrong. */
export class ProofError extends Error {
  constructor(
    readonly code: string,
    message: string,
    readonly fix: string,
    readonly refuted: boolean,
    readonly recovery?: string,
  ) {
    super(message);
  }
}

// The worker is small, and starts with the page: a browser loads it only from the page's own node, which may fail later.
const policy = typeof trustedTypes === "undefined" ? undefined : trustedTypes.createPolicy("verifier", { createScriptURL: () => home + WORKER_URL });
const worker = new Worker(policy?.createScriptURL(WORKER_URL) ?? home + WORKER_URL);
const workerFailed = new Promise<never>((_, reject) => {
  worker.onerror = () => reject(new ProofError("verifier_unavailable", "the verifier did not start", "reload the page", false));
});
workerFailed.catch(() => undefined); // verifyWithGo reports it

let loaded: Promise<void> | undefined;

/** Any member may supply the WebAssembly, since the page knows its hash. */
async function download() {
  for (const node of new Set([connection().origin, home])) {
    try {
      const response = await fetch(node + VERIFIER_URL, { integrity: VERIFIER_INTEGRITY, signal: AbortSignal.timeout(120_000) });
      worker.postMessage(await response.blob());
      return;
    } catch {
      continue;
    }
  }
  loaded = undefined;
  throw new ProofError("verifier_unavailable", "no node supplied this page's verifier", "check the connection, or reload the page", false);
}

export const loadVerifier = () => (loaded ??= download());

const recoveriesKey = "deliberd.recoveries";
const recoveries = () => localStorage.getItem(recoveriesKey)?.split(" ") ?? [];
export const acceptRecovery = (hash: string) => localStorage.setItem(recoveriesKey, [...recoveries(), hash].join(" "));

const undecided = ["verifier_unavailable", "recovery_not_accepted", "unsigned_evidence", "newer_rules", "epoch_ended", "bad_trust_file"];

/** Throws a ProofError unless the files verify. */
export async function verify(request: Verification): Promise<Verified> {
  return (await verifyWithSdk(request)) ?? verifyWithGo(request);
}

async function verifyWithGo({ genesis, file, pins }: Verification): Promise<Verified> {
  await loadVerifier();
  const reply = new Promise<string>((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = (event: MessageEvent<string>) => {
      port1.close();
      resolve(event.data);
    };
    worker.postMessage(JSON.stringify({ genesis, file, pins, recoveries: recoveries() }), [port2]);
  });
  const { error, ...verified } = JSON.parse(await Promise.race([reply, workerFailed])) as Verified & {
    error?: { code: string; message: string; fix?: string; data?: { recovery?: string } };
  };
  if (error) throw new ProofError(error.code, error.message, error.fix ?? "", !undecided.includes(error.code), error.data?.recovery);
  return verified;
}
