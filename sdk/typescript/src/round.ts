// Proves how a call was decided. Nodes only say where to look.
import { ignoreRefusal, type Caller } from "./caller.js";
import { canonical, hashOf } from "./canonical.js";
import type { Decision, Objection, Reason, ToolCall } from "./decision.js";
import { ProofError } from "./errors.js";
import { requireApproval, type ApprovalRecord, type Expected } from "./expected.js";
import { find } from "./find.js";
import type { Verified } from "./proof.js";
import type { Proposed } from "./rule.js";
import type { AgoraGetResult } from "./types.js";

/** Votes that are looked for where the end of a round has no tally, as after a veto. */
const maxUntallied = 32;

/** The proven end of a call's round, or the proven use of a standing approval. */
export interface Ending {
  call: ToolCall;
  end: Verified;
  subject: string;
  outcome: Decision["outcome"];
  reasons: Reason[];
  /** How the round was opened, once `proveTerms` has proven it. */
  terms?: Proposed | undefined;
}

/** A call, and the subject of its events. */
export interface Place {
  subject: string;
  call_sha256: string;
}

/** The fields that are read from agora.resolved, agora.voted, agora.vetoed, gate.used and gate.changed. */
export interface Data {
  approval: ApprovalRecord;
  resolution: {
    outcome: Decision["outcome"];
    tally?: { votesCast: number };
    emergency?: { agentId: string; choice: Reason["kind"]; reason?: string };
  };
  dissent?: { agentId: string; kind: Objection["kind"] }[] | null;
  agentId: string;
  choice?: string;
  reason?: string;
  call?: ToolCall;
  call_sha256?: string;
  status?: string;
  result?: string;
  lapsed?: string;
}

/** An answer, with its reason if that is known. */
type Cast = Pick<Reason, "by" | "kind"> & Partial<Reason>;

type Stamped = Cast & { stampMs: number };

const dataOf = ({ event }: Verified) => event?.data as Data;

const otherCall = () => new ProofError("other_call", "the proof is about another call", "do not carry out the call");

const isObjection = (reason: Reason): reason is Objection => reason.kind !== "yes";

/** Without `expected` the decision permits nothing. Throws ProofError if an approval falls short of it. */
export async function decisionOf({ end, subject, outcome, ...ending }: Ending, expected?: Expected): Promise<Decision> {
  const { approval } = dataOf(end);
  const approved = expected !== undefined && (approval.approved || Boolean(approval.emergency && expected.emergency));
  const approvedBy = approved ? await requireApproval(end, expected) : (approval.approved_by ?? []);
  const { call, reasons } = structuredClone(ending);
  const objections = reasons.filter(isObjection);
  const times = { decidedMs: timestamp(end.event?.stamp_ms), startedMs: 0 };
  return { approved, outcome, subject, call, approvedBy, objections, proof: end.proof, id: call.id, reasons, ...times };
}

/** The call of a round, from any node that has the one with this hash. */
export async function readCall(caller: Caller, place: Place): Promise<ToolCall> {
  const { proposal } = await caller.query("agora.get", { roundId: place.subject }, async (view: AgoraGetResult) => {
    if ((await hashOf(view.proposal.action)) !== place.call_sha256) throw otherCall();
  });
  // The hash does not tell 0 from -0, nor one order of keys from another.
  return JSON.parse(canonical(proposal.action)) as ToolCall;
}

/** What enough nodes say about a round, or else what each of them says. */
export async function readRound<T>(caller: Caller, subject: string, claim: (view: AgoraGetResult) => T): Promise<T[]> {
  const claims = await caller.canvass("agora.get", { roundId: subject }, claim);
  return claims.filter((each) => each !== undefined);
}

export function timestamp(given: unknown): number {
  if (!Number.isSafeInteger(given)) throw new TypeError("a timestamp is missing");
  return Number(given);
}

export function proveEnd(caller: Caller, subject: string, stampMs: number): Promise<Verified> {
  return caller.prove({ type: "agora.resolved", subject, since_ms: stampMs });
}

export const isAbout = (caller: Caller, end: Verified, place: Place): boolean => approves(caller, dataOf(end), place);

function approves({ me }: Caller, { approval }: Partial<Data>, place: Place): boolean {
  return approval?.requester === me && approval.call_sha256 === place.call_sha256;
}

/** Adds the call and the reasons to the end of a round, which lists who has answered. */
export async function explain(caller: Caller, end: Verified, place: Place): Promise<Ending> {
  if (!isAbout(caller, end, place)) throw otherCall();
  const { approval, resolution } = dataOf(end);
  const call = await readCall(caller, place);
  // A quorum can be met by votes that are no approvals.
  const outcome = resolution.outcome === "approved" && !approval.approved ? "rejected" : resolution.outcome;
  return { call, end, subject: place.subject, outcome, reasons: await reasonsOf(caller, place, dataOf(end)) };
}

/** The proven number of votes limits how many answers a node can make this look for. */
async function reasonsOf(caller: Caller, place: Place, resolved: Data): Promise<Reason[]> {
  const [listed, counted] = [answersIn(resolved), resolved.approval.approved_by?.length ?? 0];
  const votes = resolved.resolution.tally?.votesCast ?? counted + maxUntallied;
  const unexplained = listed.filter(({ reason }) => reason === undefined);
  const claim = (view: AgoraGetResult) => {
    const casts = [...unexplained, ...uncounted(view, listed).slice(0, votes)];
    return casts.map((cast) => ({ ...cast, stampMs: stampOf(view, cast) }));
  };
  const isComplete = !unexplained.length && votes <= counted;
  const stamped = isComplete ? [] : (await readRound(caller, place.subject, claim)).flat();
  const others = new Set(stamped.map(({ by }) => by).filter((by) => !listed.some((cast) => cast.by === by)));
  const reasons: Reason[] = [];
  for (const cast of [...listed, ...[...others].sort().map((by): Cast => ({ by, kind: "yes" }))]) {
    const reason = cast.reason ?? (await proveReason(caller, place, cast, stamped));
    if (reason !== undefined || listed.includes(cast)) reasons.push({ ...cast, reason: reason ?? "" });
  }
  return reasons;
}

/** The end of a round has the reasons of a signed yes and of an emergency. Each other one is in an event of its own. */
function answersIn({ approval, resolution: { emergency }, dissent }: Data): Cast[] {
  const answers: Cast[] = (dissent ?? []).map(({ agentId, kind }) => ({ by: agentId, kind }));
  for (const by of approval.approved_by ?? []) {
    const signed = approval.approvers?.find(({ id }) => id === by)?.answer as { body: { reason?: string } } | undefined;
    answers.push({ by, kind: "yes", reason: signed && (signed.body.reason ?? "") });
  }
  if (!emergency) return answers;
  const { agentId, choice, reason = "" } = emergency;
  const others = answers.filter(({ by, kind }) => by !== agentId || kind !== choice);
  return [...others, { by: agentId, kind: choice, reason }];
}

/** The yes votes that the end of the round does not list. */
function uncounted({ votes }: AgoraGetResult, listed: Cast[]): Cast[] {
  const voters = Object.keys(votes ?? {}).filter(
    (by) => votes?.[by]?.choice === "yes" && Number.isInteger(votes[by].castAt),
  );
  return voters
    .filter((by) => !listed.some((cast) => cast.by === by))
    .sort()
    .map((by) => ({ by, kind: "yes" }));
}

function stampOf({ votes, vetoes }: AgoraGetResult, { by, kind }: Cast): number {
  return timestamp((kind === "veto" ? vetoes?.find(({ agentId }) => agentId === by) : votes?.[by])?.castAt);
}

async function proveReason(
  caller: Caller,
  { subject }: Place,
  { by, kind }: Cast,
  stamped: Stamped[],
): Promise<string | undefined> {
  const type = kind === "veto" ? "agora.vetoed" : "agora.voted";
  const fits = ({ agentId, choice = "veto" }: Data) => agentId === by && choice === kind;
  const stamps = stamped.filter((cast) => cast.by === by && cast.kind === kind).map(({ stampMs }) => stampMs);
  for (const stampMs of new Set(stamps)) {
    const found = await find(caller, { type, subject, stampMs, fits }).catch(ignoreUnproven);
    if (found) return dataOf(found).reason ?? "";
  }
  return undefined;
}

function ignoreUnproven(error: unknown): undefined {
  if (error instanceof ProofError) return undefined;
  throw error;
}

/** How the round was opened that has approved a call, or has given its standing approval. Undefined if that is erased. */
export async function proveTerms(caller: Caller, { end, subject, outcome }: Ending): Promise<Proposed | undefined> {
  const { approved_by, call_sha256 } = dataOf(end).approval;
  const fits = ({ voters, actionHash }: Proposed) => {
    if (outcome !== "standing") return actionHash === call_sha256;
    return (approved_by ?? []).every((by) => voters.includes(by)); // another protocol can have the same subject
  };
  const stamps = await readRound(caller, subject, ({ proposal }) => timestamp(proposal.createdAt)).catch(ignoreRefusal);
  for (const stampMs of stamps ?? []) {
    const found = await find(caller, { type: "agora.proposed", subject, stampMs, fits }).catch(ignoreUnproven);
    if (found) return found.event?.data as Proposed;
  }
  return undefined;
}

/** Proves that the standing approval `place.subject` has covered a call. The event has the call if that is small. */
export async function proveUse(caller: Caller, place: Place, stampMs: number, known?: ToolCall): Promise<Ending> {
  const { subject, call_sha256: callSha256 } = place;
  const fits = (data: Data) => approves(caller, data, place);
  const end = await find(caller, { type: "gate.used", subject, stampMs, callSha256, fits });
  const call = end && (known ?? dataOf(end).call);
  if (!end || !call) {
    throw new ProofError(
      "unproven",
      `no node proves the use of the standing approval ${place.subject}`,
      "make the call again",
    );
  }
  return { call, end, subject: place.subject, outcome: "standing", reasons: [] };
}
