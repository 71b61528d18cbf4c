// Approvers' public keys, and the check of their signed answers. See docs/reference/approvals.md#approvers-keys.
import { fromStrictBase64 } from "./bytes.js";
import { isPlain } from "./canonical.js";
import { isPublicKey } from "./ed25519.js";
import { InputError, ProofError } from "./errors.js";
import { signedBy, thumbprint, type Action } from "./keys.js";
import { hasAsserted, listedPasskey, passkeyId, type Passkey } from "./passkey.js";
import type { Verified } from "./proof.js";
import type { AgoraGetResult } from "./types.js";

export type ApprovalRecord = NonNullable<AgoraGetResult["approval"]>;

const approvingEvents = ["agora.resolved", "acp.decided", "deliberatic.decided", "gate.used"];

/** The record of approval in a proven event, if it has one. */
export function recordOfApproval({ event }: Verified): ApprovalRecord | undefined {
  return event && approvingEvents.includes(event.type) ? (event.data as { approval?: ApprovalRecord }).approval : undefined;
}

export interface Key {
  principal: string;
  /** The line's second word. */
  public: string;
  passkey: Passkey | undefined;
  operator: string;
  /** The key counts for emergencies, and only for them. */
  emergency: boolean;
}

/** By kind: the event that ends its decisions, the field that names the decision, and the fields that make it a yes. */
const yesForms = new Map<string, [end: string, decision: string, says: object]>([
  ["agora.vote", ["agora.resolved", "roundId", { choice: "yes" }]],
  ["acp.respond", ["acp.decided", "proposal_id", { response_type: "endorse" }]],
  ["acp.resolve", ["acp.decided", "proposal_id", { outcome: "approved" }]],
  ["deliberatic.confirm", ["deliberatic.decided", "round", { accept: true, answer: "allow" }]],
  ["deliberatic.review", ["deliberatic.decided", "round", { answer: "allow" }]],
]);

const keysFix = "give the content of a file with lines PRINCIPAL ed25519:KEY [operator=NAME] [emergency]; `deliberd proof key` prints one";

/** Throws InputError, which never quotes a line: the text may be an identity that was given by mistake. */
export function parseKeys(text: unknown): Key[] {
  const invalid = (problem: string) => new InputError("malformed", `the keys cannot be read: ${problem}`, keysFix);
  if (typeof text !== "string") throw invalid("they are not a string");
  const keys: Key[] = [];
  for (const [i, line] of text.replace(/^\ufeff/, "").split("\n").entries()) {
    const words = line.replace(/(^|[ \t\r])#.*/s, "").match(/[^ \t\r]+/g);
    if (!words) continue;
    const key = keyIn(words);
    if (!key) throw invalid(`line ${i + 1} has another form, or no valid key`);
    for (const { principal, public: listed, operator } of keys) {
      if (listed === key.public && principal !== key.principal) throw invalid(`the key in line ${i + 1} is also listed for ${principal}`);
      if (principal === key.principal && operator && key.operator && operator !== key.operator) {
        throw invalid(`line ${i + 1} gives ${principal} a second operator`);
      }
    }
    keys.push(key);
  }
  if (keys.length === 0) throw invalid("no key is listed");
  return keys;
}

function keyIn(words: string[]): Key | undefined {
  const [principal, key, ...options] = words;
  const known = /^(emergency|(operator|rp|origin)=.+)$/;
  if (!principal || !key || words.some((word) => /[^!-~]/.test(word)) || !options.every((word) => known.test(word))) return undefined;
  const values = (start: string) => options.filter((word) => word.startsWith(start)).map((word) => word.slice(start.length));
  const [operators, emergencies] = [values("operator="), values("emergency")];
  if (operators.length > 1 || emergencies.length > 1) return undefined;
  try {
    const passkey = passkeyIn(key, values("rp="), values("origin="));
    return { principal, public: key, passkey, operator: operators.join(), emergency: emergencies.length > 0 };
  } catch {
    return undefined;
  }
}

/** Returns undefined for an Ed25519 key, and throws for what is neither. */
function passkeyIn(key: string, rpIds: string[], origins: string[]): Passkey | undefined {
  if (rpIds.length === 1) return listedPasskey(key, rpIds.join(), origins);
  const [, x] = /^ed25519:([\w-]{43})$/.exec(key) ?? [];
  if (!x || rpIds.length + origins.length > 0 || !isPublicKey(fromStrictBase64(x))) throw new SyntaxError("not a key");
  return undefined;
}

/** The yes that a verifier looks for. */
export interface Wanted {
  end: Verified;
  /** The yes must name the call by one of these. */
  hashes: (string | undefined)[];
  principal: string;
  emergency: boolean;
}

/** Returns the key with which a principal has said yes to this call in this decision, or why their answer does not count. */
export async function vouch(keys: Key[], answer: unknown, wanted: Wanted): Promise<Key | string> {
  const listed = keys.filter(({ principal, emergency }) => principal === wanted.principal && emergency === wanted.emergency);
  if (listed.length === 0) return wanted.emergency ? "has no key that is listed for emergencies" : "has no listed key";
  if (!isAction(answer)) return "has no signed answer in the proof";
  for (const key of listed) {
    if (await hasSigned(key, answer)) return doubtAbout(answer, wanted) ?? key;
  }
  return "has not signed with a listed key";
}

/** Throws ProofError unless each passkey in the record has said yes, because correct nodes record no other. */
export async function checkAssertions(end: Verified, record: ApprovalRecord): Promise<void> {
  const hashes = [record.call_sha256, record.content_sha256];
  for (const approver of [...(record.approvers ?? []), record.emergency]) {
    if (!approver?.passkey) continue;
    const { id, passkey, answer } = approver;
    let doubt: string | undefined = "has no valid assertion in the proof";
    if (isAction(answer) && passkey.kid === (await passkeyId(passkey)) && (await hasAsserted(passkey, answer))) {
      doubt = doubtAbout(answer, { end, hashes, principal: id, emergency: approver === record.emergency });
    }
    if (doubt) throw new ProofError("bad_passkey", `the passkey of ${id} ${doubt}`, "do not carry out the call");
  }
}

function isAction(answer: unknown): answer is Action {
  return isPlain(answer) && Object.keys(answer).sort().join() === "actor,body,cluster,id,kid,kind,sig,v" && isPlain(answer.body);
}

/** For a passkey, the assertion alone vouches for the answer. */
async function hasSigned(key: Key, { sig, ...action }: Action): Promise<boolean> {
  if (key.passkey) return hasAsserted(key.passkey, action);
  const x = key.public.slice("ed25519:".length);
  return action.kid === (await thumbprint(x)) && signedBy(x, "deliberd-action", action, sig);
}

function doubtAbout(action: Omit<Action, "sig">, { end: { event, proof }, hashes, principal, emergency }: Wanted): string | undefined {
  const [form, body] = [yesForms.get(action.kind), action.body as Record<string, unknown>];
  if (!form || action.v !== 1) return "has signed something that is not an answer";
  const [ends, decision, says] = form;
  // A decision can be open across a restore.
  const clusters = [proof.cluster, ...(proof.genesis?.restores ?? []).map(({ cluster }) => cluster)];
  const here = clusters.includes(action.cluster) && ends === event?.type && typeof event.subject === "string" && body[decision] === event.subject;
  if (!here || action.actor !== principal) return "has signed for another principal, cluster or decision";
  if (Object.entries(says).some(([name, value]) => body[name] !== value)) return "has not signed a yes";
  if (emergency && body.emergency !== true) return "has not declared an emergency";
  if (body.call_sha256 === undefined && body.content_sha256 === undefined) return "has signed a yes that does not name the call";
  const named = [body.call_sha256, body.content_sha256];
  return hashes.some((hash) => hash && named.includes(hash)) ? undefined : "has signed for another call";
}
