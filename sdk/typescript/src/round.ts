// Proves how a call was decided. Nodes only say where to look.
import type { Caller } from "./caller.js";
import { hashOf } from "./canonical.js";
import type { Decision, Objection, Reason, ToolCall } from "./decision.js";
import { ProofError, reading, RefusedError, UnavailableError } from "./errors.js";
import { follow } from "./events.js";
import { requireApproval, type ApprovalRecord, type Expected } from "./expected.js";
import { Limit } from "./http.js";
import type { LogEvent, Verified } from "./proof.js";
import type { AgoraGetResult } from "./types.js";

/** Milliseconds for which one node's events are searched. */
const searchTime = 5000;

/** The proven end of a call's round, or the proven use of a standing approval. */
export interface Ending {
  call: ToolCall;
  end: Verified;
  subject: string;
  outcome: Decision["outcome"];
  reasons: Reason[];
}

/** Where a call's events are: under `subject`, after the index `since`. */
export interface Place {
  subject: string;
  since: number;
  call_sha256: string;
}

/** The fields that are read from agora.resolved, agora.voted, agora.vetoed, gate.used and gate.changed. */
interface Data {
  approval: ApprovalRecord;
  resolution: {
    outcome: Decision["outcome"];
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
}

/** An answer, with its reason if that is known. */
type Cast = Pick<Reason, "by" | "kind"> & Partial<Reason>;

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
  return { approved, outcome, subject, call, approvedBy, objections, proof: end.proof, id: call.id, reasons };
}

/** One node's view of a round, in which the call is authentic. `check` throws for a view that lacks something. */
export function readRound(
  caller: Caller,
  place: Place,
  check?: (view: AgoraGetResult) => unknown,
): Promise<AgoraGetResult> {
  return caller.query("agora.get", { roundId: place.subject }, async (view: AgoraGetResult) => {
    if ((await hashOf(view.proposal.action)) !== place.call_sha256) throw otherCall();
    check?.(view);
  });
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
  const listed = answersIn(dataOf(end));
  const unexplained = listed.filter(({ reason }) => reason === undefined);
  const view = await readRound(caller, place, (given) => unexplained.map((cast) => stampOf(given, cast)));
  const reasons: Reason[] = [];
  for (const cast of [...listed, ...uncounted(view, listed)]) {
    const reason = cast.reason ?? (await proveReason(caller, place, cast, stampOf(view, cast)));
    if (reason !== undefined || listed.includes(cast)) reasons.push({ ...cast, reason: reason ?? "" });
  }
  // A quorum can be met by votes that are no approvals.
  const outcome = resolution.outcome === "approved" && !approval.approved ? "rejected" : resolution.outcome;
  return { call: view.proposal.action as ToolCall, end, subject: place.subject, outcome, reasons };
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
  const stamp = (kind === "veto" ? vetoes?.find(({ agentId }) => agentId === by) : votes?.[by])?.castAt;
  if (!Number.isInteger(stamp)) throw new TypeError(`the answer of ${by} is missing`);
  return Number(stamp);
}

async function proveReason(
  caller: Caller,
  place: Place,
  { by, kind }: Cast,
  stampMs: number,
): Promise<string | undefined> {
  const isIt = ({ agentId, choice = "veto" }: Data) => agentId === by && choice === kind;
  const found = await find(caller, kind === "veto" ? "agora.vetoed" : "agora.voted", place, stampMs, isIt);
  return found && (dataOf(found).reason ?? "");
}

/** Proves that the standing approval `place.subject` has covered a call. The event has the call if that is small. */
export async function proveUse(caller: Caller, place: Place, stampMs: number, known?: ToolCall): Promise<Ending> {
  const end = await find(caller, "gate.used", place, stampMs, (data) => approves(caller, data, place));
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

/** Proves a wanted event by its timestamp. If another has the same, it searches the log. */
export async function find(
  caller: Caller,
  type: string,
  { subject, since }: Place,
  stampMs: number,
  wanted: (data: Data) => boolean,
): Promise<Verified | undefined> {
  const { session, signal } = caller;
  const isIt = (event: LogEvent | undefined) =>
    event?.type === type && event.subject === subject && wanted(event.data as Data);
  const search = async () => {
    const limit = new Limit(searchTime, signal);
    try {
      for await (const event of follow(session, { since, subject, signal: limit.signal })) {
        if (isIt(event)) return event.index;
      }
    } finally {
      limit.end();
    }
  };
  const prove = async (turn: number) => {
    const leaf = turn ? await session.searches.run(search, signal) : undefined;
    const found = await caller.prove(leaf === undefined ? { type, subject, since_ms: stampMs } : { leaf });
    return isIt(found.event) ? found : undefined;
  };
  for (let turn = 0; turn <= 2 * session.settings.nodes.length; turn++) {
    const position = session.position;
    try {
      const found = await reading("an event", () => prove(turn), signal);
      if (found) return found;
    } catch (error) {
      if (signal?.aborted || error instanceof UnavailableError) throw error;
      // A false timestamp refutes a record. That of a vote is one node's word, which must not hide its reason.
      if (!turn && error instanceof RefusedError && type === "gate.changed") return undefined;
    }
    if (turn) session.leave(position);
  }
  return undefined;
}
