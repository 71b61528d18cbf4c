import { ApiError, codeOf, query } from "../api/index.js";
import { act } from "../identity/index.js";
import { provenEvent } from "../proof/check.js";

/** A set of calls of one tool. What its words are depends on the tool. */
export interface Scope {
  words?: string[];
  prefix?: boolean;
  /** The words name the arguments that are paths. */
  named?: boolean;
  paths?: string[];
}

/** A standing approval, or without `approved_by` the offer of one. */
export interface StandingApproval {
  gate: string;
  subject: string;
  server: string;
  tool: string;
  scopes: Scope[];
  /** What the call does. Only in an offer of which an approver can accept less. */
  parts?: Scope[];
  /** What the node proposes in place of such an offer, the widest first. */
  narrower?: { kind: string; scopes: Scope[] }[];
  /** The only run that it applies to. In an offer: the run to which it can be limited. */
  run?: string;
  approved_by?: string[];
  expires_ms: number;
  uses: number;
  /** The cluster no longer has it, and this is how it was given. */
  ended?: true;
}

export interface StandingPage {
  standing: StandingApproval[];
  next?: string;
}

/** The offer or the standing approval of a decision. It is absent if there is none, or if the node refuses it. */
export async function fetchStanding(gate: string, subject: string): Promise<StandingApproval | undefined> {
  try {
    return (await query<StandingPage>("gate.standing", { gate, subject })).standing[0];
  } catch (error) {
    if (error instanceof ApiError && !error.transient) return undefined;
    throw error;
  }
}

/** The standing approval that a decision once gave, from the log. `decided` is the time of the decision. */
export async function fetchEnded(gate: string, subject: string, decided: number): Promise<StandingApproval | undefined> {
  const event = await provenEvent("gate.allowed", subject, decided).catch(() => undefined);
  return event?.data.gate === gate ? { ...(event.data as unknown as StandingApproval), ended: true } : undefined;
}

/** Ends a standing approval, or removes an offer. One that is gone already is no error. */
export async function revokeStanding({ gate, subject }: StandingApproval): Promise<void> {
  await act("gate.revoke", { gate, subject }).catch((error: unknown) => {
    if (codeOf(error) !== "not_found") throw error;
  });
}

const hour = 3_600_000;

export interface Span {
  label: string;
  ms: number;
  /** Only for the offer's run. */
  run?: boolean;
}

const spans: Span[] = [
  { label: "This run, for at most 12 hours", ms: 12 * hour, run: true },
  { label: "1 hour", ms: hour }, { label: "8 hours", ms: 8 * hour }, { label: "24 hours", ms: 24 * hour }, { label: "7 days", ms: 168 * hour },
];

export const spansOf = (offer: StandingApproval) => spans.filter((span) => !span.run || offer.run);

/**
 * Accepts an offer, and then sends the yes. If that fails the offer is removed,
 * because a later, plain yes would otherwise give the standing approval unseen.
 */
export async function allowAndApprove(offer: StandingApproval, span: Span, yes: () => Promise<void>): Promise<void> {
  const { gate, subject, scopes, run } = offer;
  let accepted = false;
  try {
    await act("gate.allow", { gate, subject, scopes, for_ms: span.ms, run: span.run ? run : undefined });
    accepted = true;
    await yes();
  } catch (error) {
    if (!accepted && !(error instanceof ApiError && error.outcomeUnknown)) throw error;
    const fix = await revokeStanding(offer).then(
      () => "calls like this are not allowed, and the offer is removed; answer this call alone if it still waits",
      () => "your choice to allow calls like this may be recorded: if you approve this call, check Standing approvals afterwards",
    );
    throw new ApiError(codeOf(error), (error as Error).message, fix);
  }
}
