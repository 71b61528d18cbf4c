// The fields of the node's responses that the console reads. rpc.discover has the full schemas.

/** Who has approved a tool call, or a vote that counts approvals. `approved` can be false although the protocol's outcome is an approval. */
export interface Approval {
  approved: boolean;
  needed: number;
  approved_by: string[];
  /** Only in gate.used: the decisions whose standing approvals cover the call. */
  standing?: string[];
}

export interface AgoraTally {
  yesWeight: number;
  noWeight: number;
  abstainWeight: number;
  votesCast: number;
  votersRegistered: number;
}

export interface AgoraVeto {
  agentId: string;
  reason?: string;
}

export interface AgoraResolution {
  outcome: string;
  tally?: AgoraTally;
  veto?: AgoraVeto;
  resolvedAt: number;
}

export interface AgoraView {
  proposerId: string;
  domain?: string;
  proposal: { action?: unknown; voters: string[]; vetoers?: string[]; weights?: Record<string, number>; approvals?: number; timeoutMs?: number; createdAt: number };
  votes: Record<string, { choice: string; reason?: string } | undefined>;
  castBy?: Record<string, string | undefined>;
  vetoes: AgoraVeto[];
  resolution: AgoraResolution | null;
  tally: AgoraTally;
  votesNeeded: number;
  autoEvaluate: boolean;
  approval?: Approval;
}

export interface AcpResolution {
  outcome: string;
  trigger: string;
  votes_for: number | string;
  votes_against: number | string;
  decided_at: string;
}

export interface AcpView {
  type: string;
  domain: string;
  author: string;
  payload: unknown;
  withheld?: boolean;
  status: string;
  responses: { participant_id: string; response_type: string; confidence: number; weight: number; reason: string | null }[];
  quorum: number;
  quorum_policy?: { type: string; threshold?: number };
  created_at: string;
  expires_at: string | null;
  resolution: AcpResolution | null;
  tally: { responses: number; votes_for: string; votes_against: string };
  escalation?: { reason: string; policy?: string; by?: string; note?: string; responsible?: string };
  resolution_note?: string;
  decisions: { actor?: string; approval?: Approval }[];
  note?: string;
  requires?: { protocol: string; id: string; progress: string }[];
}

export interface Round {
  influence?: string;
  id: string;
  title: string;
  question?: string;
  domain?: string;
  task?: unknown;
  options?: unknown[];
  opener: string;
  rule: string;
  method: string;
  tau_nano: number;
  on_rejected: string;
  participants: { id: string; rho: number }[];
  opened_ms: number;
}

export interface Argument {
  id: string;
  kind: "position" | "challenge" | "support";
  author: string;
  target?: string;
  answer?: unknown;
  text?: string;
  evidence?: { type: string; value?: number; confidence?: number; source?: string }[];
  cross_references?: { to: string; relation: string }[];
  withdrawn_ms?: number;
}

export interface Strength {
  position: string;
  author: string;
  sigma_nano: number;
}

export interface Certificate {
  view: number;
  signers: number;
  voters: number;
  tolerance: number;
  epoch: number;
}

export interface Verdict {
  status: string;
  reason?: string;
  winner?: string;
  author?: string;
  answer?: unknown;
  path?: string;
  why?: string;
  gap_nano: number | null;
  strengths: Strength[];
  confirmations?: { participants: number; accepts: number; rejects: number };
  certificate: Certificate | null;
  dissents: { agent: string }[];
  reviewer?: string;
  shut_out?: string[];
  decided_ms: number;
}

export interface RoundView {
  round: Round;
  state: { phase: string; deadline_ms?: number; freeze?: { epoch: number }; certificate?: Certificate; approval?: Approval; phases: { phase: string; at_ms: number }[] };
  moderator?: string;
  waiting: string[];
  members: { agent: string; declined?: string; vote?: { winner: string; accept: boolean } }[];
  arguments: Argument[];
  verdict: Verdict | null;
}

export interface Flip {
  argument: string;
  from_weight_nano: number;
  to_weight_nano: number;
  then: string;
}

export interface Graded {
  id: string;
  weight_nano: number;
  rho_nano: number;
  sigma_nano: number;
}

export interface Explanation {
  arguments: (Graded & { shares: { from: string; relation: string; share_nano: number; cross_reference?: boolean }[] })[];
  ranking: Strength[];
  gap_nano: number | null;
  path: string;
  why?: string;
  flip: Flip | null;
  path_flip: Flip | null;
  forecast?: { probability: number; outcomes: number };
}

export interface BounceStatus {
  run: string;
  starter: string;
  agents: string[];
  passes: number;
  calls: number;
  document_sha256: string;
  previous: string;
  turn?: { pass: number; agent: string; role: string };
  deadline_ms?: number;
  outcome?: string;
  reason?: string;
}

export interface BounceView extends BounceStatus {
  events_after: number;
  prompt?: string;
  document?: string;
}

export interface BounceEntry {
  action: { body: { document?: string; task?: string; output?: string; failure?: string } };
  stamp_ms: number;
  result?: { pass: number; agent: string; role: string; accepted: boolean; completed: boolean; violations?: { type: string; detail?: string }[]; resolved: number; added: number };
}

/** What became of a tool call, as its requester reports it. */
export type CallResult = "ran" | "failed" | "unknown" | "not_run";

export interface Ask {
  ask: string;
  kind: string;
  subject: string;
  title: string;
  deadline_ms?: number;
  body_schema?: unknown;
  from?: string;
  context?: Record<string, unknown>;
  call?: { server: string; tool: string; arguments?: Record<string, unknown>; by: string; caller?: "waiting" | "away" };
}
