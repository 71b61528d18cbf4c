import { toHex, utf8 } from "../../../sdk/typescript/src/bytes.js";
import { canonical, query } from "../api/index.js";
import { knownVoters } from "../api/known-voters.js";
import { failOver, sleep } from "../api/nodes.js";
import type { Decision } from "../decisions/decision.js";
import type { Explanation, Graded } from "../decisions/wire.js";
import { current } from "../identity/index.js";
import { shorten } from "../ui/format.js";
import { ProofError, verify, type Attested, type Quorum, type Verified } from "./verifier.js";

/** A decision as shown, found to agree with its proof. */
export interface Checked extends Attested {
  /** What was compared, in words. */
  covers: string;
  /** The proof does not cover what was asked. */
  partial?: boolean;
  file: string;
  certificate?: Quorum;
  /** Of a round whose whole evidence the verifier has hashed. */
  evidenceRoot?: string | undefined;
  /** As the round's reviewer signed it. */
  reviewReason?: string | undefined;
}

const forged = (message: string) => new ProofError("forged_response", message, "do not act on this result; open the console of another node, and tell this node's operator", true);

/** Throws unless each shown value equals the proven one. */
function compare(pairs: Record<string, [shown: unknown, proven: unknown]>) {
  for (const [name, values] of Object.entries(pairs)) {
    const [shown = "", proven = ""] = values.map((value) => canonical(value ?? null));
    if (shown === proven) continue;
    const short = Math.max(shown.length, proven.length) <= 160;
    throw forged(short ? `the node reports ${name} ${shown}, but the proof shows ${proven}` : `the ${name} that the node reports differs from the proof`);
  }
}

export const sha256 = async (value: string) => toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", utf8(value))));

/** The genesis of the cluster in which this browser enrolled. Its hash is the cluster id, so no node can substitute another. */
export async function ownGenesis(): Promise<string> {
  const response = await query<{ genesis: unknown }>("membership.genesis", { stale: true });
  if ("trust" in Object(response.genesis)) throw forged("the node sent a trust file in place of the genesis");
  const genesis = canonical(response.genesis);
  const { cluster } = await verify({ genesis, knownCluster: current()?.cluster });
  if (cluster !== current()?.cluster) throw forged(`the node sent the genesis of another cluster, ${shorten(cluster, 13)}`);
  return genesis;
}

/** How long nodes may answer from an epoch that has ended, as one does that lags. */
const lagMs = 10_000;

/** Fetches a proof or an export that the voters whom this browser knows, or their successors, have signed. */
async function fetchVerified(method: string, params: object): Promise<Verified & { file: string }> {
  const known = knownVoters(current()?.cluster ?? "");
  let deadline: number | undefined;
  for (;;) {
    const [genesis, response] = await Promise.all([ownGenesis(), query(method, params)]);
    const file = canonical(response);
    try {
      const verified = await verify({ genesis, knownCluster: current()?.cluster, file, pins: known.read() });
      known.add(verified.pins ?? []);
      return { ...verified, file };
    } catch (error) {
      deadline ??= performance.now() + lagMs;
      if (!(error instanceof ProofError) || error.code !== "epoch_ended" || performance.now() > deadline) throw error;
    }
    await failOver();
    await sleep(500);
  }
}

export async function provenEvent(type: string, subject: string, since_ms: number) {
  const { leaf, file } = await fetchVerified("node.proof", { type, subject, since_ms });
  if (!leaf?.record) throw forged("the proof shows no event");
  compare({ "the event": [[type, subject], [leaf.record.type, leaf.record.subject]] });
  return { ...leaf, file, data: leaf.record.data };
}

async function checkAgora({ id, view, status }: Decision & { kind: "agora" }): Promise<Checked> {
  const proven = await provenEvent("agora.resolved", id, view.resolution?.resolvedAt ?? 0);
  compare({
    "the outcome": [status, (proven.data.resolution as { outcome: string }).outcome],
    "the resolution": [view.resolution, proven.data.resolution],
    "the approval": [view.approval, proven.data.approval],
    "the proposer": [view.proposerId, proven.data.proposerId],
    "an action with the hash": [await sha256(canonical(view.proposal.action ?? null)), proven.data.actionHash],
  });
  return { ...proven, covers: `the outcome, the ${view.resolution?.tally ? "count" : "veto"}, ${view.approval ? "who approved, " : ""}who asked and what was asked` };
}

async function checkAcp({ id, view, status }: Decision & { kind: "acp" }): Promise<Checked> {
  const { trigger, votes_for, votes_against, decided_at = "" } = view.resolution ?? {};
  const proven = await provenEvent("acp.decided", id, Date.parse(decided_at) || 0);
  compare({
    "the outcome": [status, proven.data.outcome],
    "the trigger": [trigger, proven.data.trigger],
    "the tally": [[votes_for, votes_against].map(Number), [proven.data.votes_for, proven.data.votes_against].map(Number)],
    "the domain": [view.domain, proven.data.domain],
    "the resolver": [view.decisions.at(-1)?.actor, proven.data.actor],
    "the approval": [view.decisions.at(-1)?.approval, proven.data.approval],
    "a payload with the hash": [await sha256(canonical(view.payload ?? null)), proven.data.payload_hash],
  });
  return { ...proven, covers: `the outcome, the count${proven.data.approval ? ", who approved" : ""} and what was asked` };
}

async function checkBounce({ id, view, status }: Decision & { kind: "bounce" }): Promise<Checked> {
  // The leaf after events_after is that of the entry in which the run ended.
  const entry = await query<{ leaf: { text?: { stamp_ms: number } } }>("node.proof", { leaf: view.events_after + 1 });
  const proven = await provenEvent("bounce.ended", id, entry.leaf.text?.stamp_ms ?? 0);
  compare({
    "the outcome": [status, proven.data.outcome],
    "the reason": [view.reason, proven.data.reason],
    "the parties": [[view.starter, view.agents], [proven.data.starter, proven.data.agents]],
    "a document with the hash": [await sha256(view.document ?? ""), proven.data.document_sha256],
  });
  return { ...proven, covers: "the outcome, the authors and the final document" };
}

const byId = <T extends { id: string }>(items: T[] | null) => (items ?? []).toSorted((a, b) => (a.id < b.id ? -1 : 1));
const strengths = (graded: Graded[] | null) => byId(graded).map((a) => [a.id, a.sigma_nano]);

/** A verdict's root has a second name in responses, but not in exports or in earlier events. Only the event has its approval and its question. */
const withBothNames = (verdict?: object | null) =>
  verdict && { evidence_chain: "evidence_root" in verdict ? verdict.evidence_root : undefined, ...verdict, approval: undefined, asked: undefined };

/** The verifier has checked the signature of each action in the export, and admits only the reviewer's review. */
function reviewReason(file: string) {
  const { signed } = JSON.parse(file) as { signed: { actions: { kind: string; body: { reason?: string } }[] } };
  return signed.actions.find(({ kind }) => kind === "deliberatic.review")?.body.reason;
}

async function checkRound({ id, view, status, call, approval }: Decision & { kind: "deliberatic" }, explained?: Explanation): Promise<Checked> {
  const { round: proven, file } = await fetchVerified("deliberatic.export", { round: id });
  if (!proven) throw forged("the export shows no round");
  compare({
    "the round": [id, proven.round.id],
    "the outcome": [status, proven.verdict.status],
    "the answer": [view.verdict?.answer, proven.verdict.answer],
    verdict: [withBothNames(view.verdict), withBothNames(proven.verdict)],
    question: [view.round, proven.round],
    "set of arguments": [byId(view.arguments), byId(proven.arguments)],
  });
  if (call) compare({ "the approval": [approval, (await provenEvent("deliberatic.decided", id, view.verdict?.decided_ms ?? 0)).data.approval] });
  if (explained) compare({ "set of strengths": [strengths(explained.arguments), strengths(proven.graded)] });
  const covers = "the question, every argument with its author's signature, the strengths and the answer";
  return { ...proven, file, covers, evidenceRoot: proven.verdict.evidence_root, reviewReason: reviewReason(file) };
}

/** The first release kept no signatures of participants, so only the verdict of its rounds has a proof. */
async function checkVerdict({ id, view }: Decision & { kind: "deliberatic" }, unsigned: ProofError): Promise<Checked> {
  const proven = await provenEvent("deliberatic.decided", id, view.verdict?.decided_ms ?? 0);
  compare({ verdict: [withBothNames(view.verdict), withBothNames(proven.data)] });
  // Only later rules give a turnout, so this node has withheld the signatures.
  if (proven.data.turnout) throw unsigned;
  return { ...proven, partial: true, covers: "the answer, but not the question or the arguments" };
}

/** Verifies the proof of an ended decision, and compares it with what the page shows. */
export async function check(decision: Decision, explained?: Explanation): Promise<Checked> {
  if (decision.kind === "agora") return checkAgora(decision);
  if (decision.kind === "acp") return checkAcp(decision);
  if (decision.kind === "bounce") return checkBounce(decision);
  try {
    return await checkRound(decision, explained);
  } catch (error) {
    if (error instanceof ProofError && error.code === "unsigned_evidence") return checkVerdict(decision, error);
    throw error;
  }
}
