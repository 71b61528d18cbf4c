// The cluster's record of a request, with the proofs of what it says.
import { ignoreRefusal, type Caller } from "./caller.js";
import { canonical, hashOf, isPlain } from "./canonical.js";
import { lapses, results, type Lapse, type Result, type Status, type ToolCall } from "./decision.js";
import { askAnother, InputError, ProofError, reading, RefusedError } from "./errors.js";
import { find } from "./find.js";
import { boundId } from "./once.js";
import { explain, isAbout, proveEnd, proveTerms, proveUse, readCall, timestamp } from "./round.js";
import type { Data, Ending, Place } from "./round.js";
import type { Require } from "./rule.js";
import type { AgoraGetResult } from "./types.js";

const maxEarlier = 16;
const permitting: readonly Status[] = ["approved", "emergency", "standing"];
const overriding: readonly Status[] = ["withdrawn", "unknown"];
const statuses: readonly Status[] = ["pending", "rejected", "vetoed", "timed-out", ...permitting, ...overriding];

/** One decision on a request, and what has become of it. */
export interface Earlier {
  subject: string;
  status: Status;
  result?: Result;
  /** A restore or recovery came after it, so later decisions may be lost. */
  restored?: boolean;
}

/** A record as the cluster has it. */
export interface Fields extends Place {
  id: string;
  key: string;
  require: Require;
  terms_sha256: string;
  status: Status;
  result?: Result | undefined;
  lapsed?: Lapse | undefined;
  decided_ms: number;
  changed_ms: number;
  started_ms: number;
  finished: boolean;
  restored: boolean;
  earlier: Earlier[];
}

export interface Proven {
  fields: Fields;
  call: ToolCall;
  /** Undefined while the request is pending. */
  ending?: Ending | undefined;
}

export const permits = ({ status }: Fields): boolean => permitting.includes(status);

/** Whether the status has replaced the outcome of the decision. */
export const isOverridden = ({ status }: Fields): boolean => overriding.includes(status);

/** Whether the call can still be started for the first time, now or after its approval. */
export const isUnused = (fields: Fields): boolean => fields.status === "pending" || (permits(fields) && !fields.result);

/** What the next decision on a request must show to its approvers. */
export function historyOf({ earlier, subject, status, result, restored }: Fields): Earlier[] {
  return [...earlier, { subject, status, ...(result && { result }), ...(restored && { restored }) }].slice(-maxEarlier);
}

/** The id, until an attempt is known to be over. The same key would then make a provider ignore the next one. */
export function idempotencyKeyOf({ id, earlier }: Fields): string {
  let [key, inDoubt] = [id, false];
  for (const { subject, status, result } of earlier) {
    if (result === "ran" || (result === "not_run" && permitting.includes(status) && !inDoubt)) {
      [key, inDoubt] = [`${id}#${subject.slice(-26)}`, false];
    }
    inDoubt ||= result === "unknown" || result === "failed";
  }
  return key;
}

/** Throws ProofError for what is not a record. */
export function readFields(given: unknown): Fields {
  const { id, key, subject, call_sha256, terms_sha256, status, result, ...rest } = Object(given) as Fields;
  const { require = {}, decided_ms = 0, changed_ms = 0, finished = false, earlier = [] } = rest as Partial<Fields>;
  const { started_ms = 0, restored = false, lapsed } = rest as Partial<Fields>;
  const fits = [
    [id, key, subject, call_sha256, terms_sha256].every((text) => typeof text === "string" && text.isWellFormed()),
    [decided_ms, changed_ms, started_ms].every(Number.isSafeInteger),
    isPlain(require) && typeof finished === "boolean" && typeof restored === "boolean" && Array.isArray(earlier),
    statuses.includes(status) && (result === undefined || results.includes(result)),
    lapsed === undefined || (typeof lapsed === "string" && Object.hasOwn(lapses, lapsed) && status === "withdrawn"),
  ];
  if (fits.includes(false)) throw new ProofError("malformed", "the record of a request cannot be read", askAnother);
  const state = { status, result, lapsed, decided_ms, changed_ms, started_ms, finished, restored };
  return { id, key, require, subject, call_sha256, terms_sha256, earlier, ...state };
}

export function checkId(id: unknown): string {
  if (typeof id === "string" && /^[^\p{Cc}\p{Cs}]{1,200}$/u.test(id)) return id;
  const shown = typeof id === "string" ? JSON.stringify(id.slice(0, 80)) : `of type ${typeof id}`;
  throw new InputError(
    "malformed",
    `the id ${shown} is not one line of 1 to 200 characters`,
    'give an id such as "refund-17"',
  );
}

/** The id of a request's call. With it, the proof of the call also covers these fields of the record. */
export async function callUlid(
  { id, key, require }: Pick<Fields, "id" | "key" | "require">,
  ulid: string,
): Promise<string> {
  return boundId(await hashOf([id, key, require]), ulid);
}

/** Reads and proves a record. It returns undefined if there is none, and reuses what is proven in `known`. */
export async function load(caller: Caller, id: string, known?: Proven): Promise<Proven | undefined> {
  return proveNewest(caller, id, await readClaims(caller, id), known);
}

/** No proof shows that nothing has happened since, so enough nodes must agree. Otherwise there are several claims. */
export function readClaims(caller: Caller, id: string): Promise<(Fields | undefined)[]> {
  return caller.canvass("gate.request", { id }, readFields);
}

/** The newest claim that can be proven holds. */
export async function proveNewest(
  caller: Caller,
  id: string,
  claims: (Fields | undefined)[],
  known?: Proven,
): Promise<Proven | undefined> {
  const records = claims.filter((fields) => fields !== undefined).sort(newestFirst);
  for (const fields of records) {
    try {
      if (fields.id !== id) throw falseRecord(id, "is that of another request");
      return await prove(caller, fields, { known });
    } catch (error) {
      const isLast = fields === records.at(-1) && !claims.includes(undefined);
      if (isLast || !(error instanceof ProofError || error instanceof RefusedError)) throw error;
    }
  }
  return undefined;
}

function newestFirst(a: Fields, b: Fields): number {
  const decided = ({ status }: Fields) => Number(status !== "pending");
  return b.earlier.length - a.earlier.length || decided(b) - decided(a) || b.changed_ms - a.changed_ms;
}

interface ProveOptions {
  known?: Proven | undefined;
  /** The record is part of a verified response, so only its call and decision need proofs. */
  attested?: boolean;
}

export async function prove(caller: Caller, fields: Fields, options: ProveOptions = {}): Promise<Proven> {
  const known = options.known?.fields.call_sha256 === fields.call_sha256 ? options.known : undefined;
  if (known && JSON.stringify(known.fields) === JSON.stringify(fields)) return known;
  if (!fields.subject.startsWith(`${caller.me}/`)) throw falseRecord(fields.id, "names the round of another requester");
  const ending = fields.status === "pending" ? undefined : (known?.ending ?? (await proveEnding(caller, fields)));
  const call = ending?.call ?? known?.call ?? (await readCall(caller, fields));
  if (!(await reading("the call", () => belongsTo(call, fields))))
    throw falseRecord(fields.id, "does not belong to its call");
  if (ending && fields.status !== ending.outcome && !isOverridden(fields)) {
    throw falseRecord(fields.id, `has the status ${fields.status}, whereas the proven outcome is ${ending.outcome}`);
  }
  if (fields.finished && !fields.result) throw falseRecord(fields.id, "is finished without a result");
  if (!options.attested && (fields.result || isOverridden(fields))) await proveChange(caller, fields);
  if (!ending || ending.terms || !permits(fields) || fields.finished) return { fields, call, ending };
  return { fields, call, ending: { ...ending, terms: await proveTerms(caller, ending) } };
}

async function belongsTo(call: ToolCall, fields: Fields): Promise<boolean> {
  const isBound = call.id === (await callUlid(fields, call.id));
  return isBound && canonical(call.arguments.$earlier ?? []) === canonical(fields.earlier);
}

/** A withdrawn or voided record does not say whether its subject is its own round or a standing approval. */
async function proveEnding(caller: Caller, fields: Fields): Promise<Ending> {
  const ownEnd = async () => proveEnd(caller, fields.subject, fields.decided_ms || (await resolvedAt(caller, fields)));
  if (isOverridden(fields)) {
    const end = await ownEnd().catch(ignoreRefusal);
    if (end && isAbout(caller, end, fields)) return explain(caller, end, fields);
  } else if (fields.status !== "standing") {
    return explain(caller, await ownEnd(), fields);
  }
  return proveUse(caller, fields, fields.decided_ms);
}

/** A restore can void a record before it ends the round. */
async function resolvedAt(caller: Caller, fields: Fields): Promise<number> {
  const stampOf = ({ resolution }: AgoraGetResult) => timestamp(resolution?.resolvedAt);
  return stampOf(await caller.query("agora.get", { roundId: fields.subject }, stampOf));
}

async function proveChange(caller: Caller, fields: Fields): Promise<void> {
  const { subject, changed_ms: stampMs, call_sha256: callSha256, status, result } = fields;
  const logged = ["call_sha256", "status", "result", "lapsed"] as const;
  const fits = (data: Data) => logged.every((name) => data[name] === fields[name]);
  const found = await find(caller, { type: "gate.changed", subject, stampMs, callSha256, fits });
  if (!found)
    throw falseRecord(fields.id, `has the status ${status} and the result ${result ?? "none"}, which no node proves`);
}

function falseRecord(id: string, predicate: string): ProofError {
  return new ProofError("unproven", `the record of the request ${JSON.stringify(id)} ${predicate}`, askAnother);
}
