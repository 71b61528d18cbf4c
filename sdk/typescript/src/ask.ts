// Opens the request for a call that has an id, or finds the one that exists.
import { ignoreRefusal, type Caller } from "./caller.js";
import { canonical, hashOf } from "./canonical.js";
import type { ToolCall } from "./decision.js";
import { RefusedError } from "./errors.js";
import { ulid } from "./keys.js";
import { withoutHistory, type Question } from "./question.js";
import { callUlid, historyOf, load, prove, readFields, type Earlier, type Fields, type Proven } from "./record.js";
import type { AgoraProposeResult, GateUseResult } from "./types.js";

/** The field `request` of agora.propose and gate.use. */
type Name = Pick<Fields, "id" | "key"> & Partial<Pick<Fields, "require">>;

/** A repeat writes nothing. Throws RefusedError if the id is that of another call. */
export async function findOrAsk(caller: Caller, question: Question, id: string): Promise<Proven> {
  const record = (await load(caller, id)) ?? (await ask(caller, question, id, []));
  checkSameCall(question, record);
  return record;
}

/** Returns the request that has the id afterwards, which another process may have opened first. */
export async function ask(caller: Caller, question: Question, id: string, earlier: Earlier[]): Promise<Proven> {
  const { key, require } = question;
  const request = { id, key, ...(Object.keys(require).length > 0 && { require }) };
  const call = { ...question.call, id: await callUlid({ id, key, require }, ulid()) };
  if (earlier.length) call.arguments = { ...call.arguments, $earlier: earlier };
  try {
    const isCovered = !earlier.length && (await useStanding(caller, question, call, request));
    if (!isCovered) return await propose(caller, question, call, request);
  } catch (error) {
    const existing = attestedRecord(error, "already_exists");
    if (!existing) throw error;
    return prove(caller, existing, { attested: true });
  }
  const record = await load(caller, id);
  if (!record) throw notFound(id);
  return record;
}

async function propose(caller: Caller, question: Question, call: ToolCall, request: Name): Promise<Proven> {
  const body = { ...question.terms, action: call, request };
  await question.checkRule(caller);
  const { result } = await caller.act<AgoraProposeResult>("agora.propose", body);
  const hashes = { call_sha256: await hashOf(call), terms_sha256: question.termsSha256 };
  const state = { subject: result.roundId, status: "pending", earlier: call.arguments.$earlier };
  return { fields: readFields({ ...request, ...hashes, ...state }), call };
}

/** Returns whether standing approvals have covered the call. Otherwise the cluster keeps the offer. */
async function useStanding(caller: Caller, question: Question, call: ToolCall, request: Name): Promise<boolean> {
  if (!question.scope) return false;
  // Scopes can be too long, for example. The proposal meets any other refusal again.
  const used = await caller
    .act<GateUseResult>("gate.use", { ...question.use(caller, call), request })
    .catch(ignoreRefusal);
  return Boolean(used?.result.standing?.length);
}

/** The record that a proven refusal with one of these codes carries. */
export function attestedRecord(error: unknown, ...codes: string[]): Fields | undefined {
  if (!(error instanceof RefusedError) || error.outcomeUnknown || !codes.includes(error.code)) return undefined;
  return error.details.request ? readFields(error.details.request) : undefined;
}

export function checkSameCall(question: Question, { call, fields }: Proven): void {
  const [asked, wanted] = [textsOf(call.arguments), textsOf(question.call.arguments)];
  const names = (["server", "tool"] as const).filter((name) => call[name] !== question.call[name]);
  const args = [...new Set([...asked.keys(), ...wanted.keys()])].filter((name) => asked.get(name) !== wanted.get(name));
  const differing = [...names.map((name) => `the ${name}`), ...args.sort()];
  if (!differing.length && fields.key === question.key) return;
  const what = differing.join(", ") || "what only the function can observe, such as the order of keys";
  const message = `the id ${JSON.stringify(fields.id)} belongs to another call, which differs in ${what}`;
  const [past, details] = [pastRun(fields), { id: fields.id, subject: fields.subject }];
  if (past) {
    const check = "check what it has done before you ask again, because a new id could carry it out twice";
    throw new RefusedError("other_call", `${message}; that call ${past}`, check, details);
  }
  const fix = "give each call its own id; to correct a call, use askAgain on its request";
  throw new RefusedError("other_call", message, fix, details);
}

/** Empty if no decision on the request can have been used. */
function pastRun(fields: Fields): string {
  const history = historyOf(fields);
  if (history.some(({ result }) => result === "ran")) return "has run";
  const inDoubt = history.some(({ result, restored }) => result === "unknown" || result === "failed" || restored);
  return inDoubt ? "may have run" : "";
}

function textsOf(args: Record<string, unknown>): Map<string, string> {
  return new Map(Object.entries(withoutHistory(args)).map(([name, value]) => [name, canonical(value)]));
}

export function notFound(id: string): RefusedError {
  const fix = "check the id, and use the identity that made the request";
  return new RefusedError("not_found", `there is no request ${JSON.stringify(id)}`, fix, { id });
}
