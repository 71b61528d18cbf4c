// The words and colours for where a decision stands.
import { html, nothing } from "lit";
import { count, names, words } from "../ui/format.js";
import { badge, notice, type Tone } from "../ui/layout.js";
import { named } from "../ui/named.js";
import { isApprovedCall, outcomeOf, type Result, type Summary } from "./decision.js";
import type { Approval } from "./wire.js";

/** The result, or what is awaited, in one sentence; then how it came about, or what follows. */
export interface Standing {
  headline: string;
  more?: string;
}

const statuses: Record<string, [name: string, tone?: Tone]> = {
  pending: ["Waiting"], escalated: ["Waiting"], running: ["In progress"],
  collecting: ["Arguing"], fast: ["Confirming"], prepare: ["Confirming"], revote: ["Confirming"], frozen: ["Checking"], certified: ["Confirming"], review: ["In review"],
  approved: ["Approved", "good"], rejected: ["Rejected", "bad"], not_approved: ["Not approved", "bad"], vetoed: ["Vetoed", "bad"], emergency: ["Emergency", "warn"], "timed-out": ["Timed out"], expired: ["Timed out"],
  withdrawn: ["Withdrawn"],
  verdict: ["Decided", "good"], no_verdict: ["No answer"],
  converged: ["Agreed", "good"], adjudicated: ["Settled", "good"], stuck: ["Not agreed", "bad"], aborted: ["Stopped"],
};

export const statusName = (d: Summary) => (d.withdrawn ? "Withdrawn" : (statuses[outcomeOf(d)]?.[0] ?? words(d.status)));

export const toneOf = (d: Summary): Tone => (d.withdrawn ? "neutral" : (statuses[outcomeOf(d)]?.[1] ?? (d.ended ? "neutral" : "accent")));

export const statusBadge = (d: Summary) => badge(statusName(d), toneOf(d));

const results: Record<Result | "none", { label: string; tone: Tone; title: string; says: string }> = {
  ran: { label: "Ran", tone: "good", title: "The call ran", says: "reports that the tool succeeded" },
  failed: { label: "Failed", tone: "bad", title: "The call failed", says: "reports that the tool returned an error" },
  unknown: { label: "May have run", tone: "neutral", title: "It is unknown whether the call ran", says: "has no result on record: the tool did not respond, or a restore or recovery has voided the approval" },
  handed_back: { label: "Passed on", tone: "neutral", title: "", says: "has passed the approval on to its agent, which runs the call itself" },
  not_run: { label: "Not run", tone: "warn", title: "The call did not run", says: "reports that it did not send the call" },
  none: { label: "No report", tone: "neutral", title: "The call has not run yet, as far as is known", says: "has reported no result" },
};

const resultOf = (result: Result | undefined) => results[result ?? "none"] ?? results.unknown;

/** What became of an approved call, in a word. */
export const resultBadge = (d: Summary) => (isApprovedCall(d) ? badge(resultOf(d.result).label, resultOf(d.result).tone) : nothing);

export function resultNotice(by: string, result: Result | undefined) {
  const { tone, title, says } = resultOf(result);
  if (!title) return html`<p class="muted">The hook of ${named(by)} ${says}.</p>`;
  return notice(tone, title, html`The requester, ${named(by)}, ${says}.${result && result !== "unknown" ? " That is its own report, which the cluster cannot check." : ""}`);
}

export const haveApproved = (who: string[]) => `${names(who)} ${who.length === 1 ? "has" : "have"} approved.`;

/** Where a decision stands that needs a number of approvals. */
export function awaitingApprovals(needed: number, approvers: string[]): string {
  const left = Math.max(1, needed - approvers.length);
  if (approvers.length === 0) return `Waiting for ${count(left, "approval")}.`;
  return `Waiting for ${count(left, "more approval")}. ${haveApproved(approvers)}`;
}

/** Why a decision that its protocol has ended in favour is no approval. */
export function notApproved({ needed, approved_by: by }: Approval): Standing {
  const more = by.length < needed
    ? `It needed ${count(needed, "approval")} from those who may approve it, and got ${by.length}. The requester's own does not count.`
    : `The approval of ${names(by)} was not enough under its rule.`;
  return { headline: "Not approved.", more };
}

/** "Approved by ada and ben." */
export const doneBy = (verb: string, who: string[]) => (who.length > 0 ? `${verb} by ${names(who)}.` : `${verb}.`);
