// Approvers' public keys, and the check of their signed answers. See docs/reference/approvals.md#approvers-keys.
import { fromStrictBase64 } from "./bytes.js";
import { isPlain } from "./canonical.js";
import { isPublicKey } from "./ed25519.js";
import { InputError } from "./errors.js";
import { signedBy, thumbprint, type Action } from "./keys.js";
import type { Verified } from "./proof.js";

export interface Key {
  principal: string;
  x: string;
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
    const words = line.match(/[^ \t\r]+/g);
    if (!words || words[0].startsWith("#")) continue;
    const key = keyIn(words);
    if (!key) throw invalid(`line ${i + 1} has another form, or no valid key`);
    for (const { principal, x, operator } of keys) {
      if (x === key.x && principal !== key.principal) throw invalid(`the key in line ${i + 1} is also listed for ${principal}`);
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
  const form = /^([!-~]+) ed25519:([\w-]{43})( emergency)?(?: operator=([!-~]+))?( emergency)?$/;
  const [, principal, x, before, operator = "", after] = form.exec(words.join(" ")) ?? [];
  if (!principal || !x || (before && after)) return undefined;
  try {
    return isPublicKey(fromStrictBase64(x)) ? { principal, x, operator, emergency: Boolean(before ?? after) } : undefined;
  } catch {
    return undefined;
  }
}

/** The yes that a verifier looks for. */
export interface Wanted {
  end: Verified;
  sha256: string;
  principal: string;
  emergency: boolean;
}

/** Returns the key with which a principal has said yes to this call in this decision, or why their answer does not count. */
export async function vouch(keys: Key[], answer: unknown, wanted: Wanted): Promise<Key | string> {
  const listed = keys.filter(({ principal, emergency }) => principal === wanted.principal && emergency === wanted.emergency);
  if (listed.length === 0) return wanted.emergency ? "has no key that is listed for emergencies" : "has no listed key";
  if (!isPlain(answer) || Object.keys(answer).sort().join() !== "actor,body,cluster,id,kid,kind,sig,v") return "has no signed answer in the proof";
  const { sig, ...action } = answer as unknown as Action;
  for (const key of listed) {
    if (action.kid === (await thumbprint(key.x)) && (await signedBy(key.x, "deliberd-action", action, sig))) return doubtAbout(action, wanted) ?? key;
  }
  return "has not signed with a listed key";
}

function doubtAbout(action: Omit<Action, "sig">, { end: { event, proof }, sha256, principal, emergency }: Wanted): string | undefined {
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
  return [body.call_sha256, body.content_sha256].includes(sha256) ? undefined : "has signed for another call";
}
