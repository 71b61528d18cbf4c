// An agent's pending requests. See docs/reference/agents.md for their kinds and answers.
import { InputError, RefusedError, UnavailableError } from "./errors.js";
import { sleep } from "./http.js";
import { ulid } from "./keys.js";
import { downgraded, see, sendNamed, type Seen } from "./seen.js";
import type { Answer, Session } from "./session.js";
import type { AcpGetResult, AgentInboxResult, AgoraGetResult, DeliberaticGetResult } from "./types.js";

/** By protocol: the query for the details, the field that names the subject, and the kinds that can answer. A node has no say in those. */
const forms = [
  { query: "agora.get", field: "roundId", kinds: /^agora\.(vote|veto|evaluate)$/ },
  { query: "acp.get", field: "proposal_id", kinds: /^acp\.(respond|escalate|resolve)$/ },
  { query: "deliberatic.get", field: "round", kinds: /^deliberatic\.(position|support|challenge|evidence|relate|withdraw|done|decline|resolve|confirm|review)$/ },
];
/** To a request that stays pending. */
const maxAnswers = 8;

type Ask = NonNullable<AgentInboxResult["asks"]>[number];

/** A pending request, as one node reports it. `kind` is the action that usually answers it, and `details` the whole round or proposal. */
export type Request = (
  | { kind: `agora.${"vote" | "veto" | "evaluate"}`; details: AgoraGetResult }
  | { kind: `acp.${"respond" | "resolve"}`; details: AcpGetResult }
  | { kind: `deliberatic.${"position" | "done" | "resolve" | "evidence" | "confirm" | "review"}`; details: DeliberaticGetResult }
) & {
  subject: string;
  title: string;
  sender: string;
  deadlineMs?: number;
  /** The tool call that waits, if it is one. */
  call?: Ask["call"];
  context: unknown;
  /** Signs an action about the subject, by default of the request's kind. Returns undefined if the request has ended or changed. */
  answer: (body?: object, kind?: string) => Promise<Answer | undefined>;
};

export interface InboxOptions {
  /** With false, the iteration ends when no request is left. */
  wait?: boolean;
  signal?: AbortSignal | undefined;
}

const formOf = (kind: string) => forms.find(({ kinds }) => kinds.test(kind));

const idOf = (ask: Ask) => JSON.stringify([ask.kind, ask.subject, ask.deadline_ms]);

/** Changes when a request is worth another look. Only a Deliberatic round changes what it asks. */
const revisionOf = (ask: Ask) => idOf(ask) + (ask.kind.startsWith("deliberatic.") ? JSON.stringify(ask.context) : "");

export async function* requests(session: Session, { wait = true, signal }: InboxOptions): AsyncGenerator<Request> {
  /** By request: how often it has been answered, and the revision that was left unanswered. */
  let progress = new Map<string, { answers: number; left?: string }>();
  for (let poll = {}; ; ) {
    let ask: Ask | undefined;
    let details: unknown;
    try {
      const inbox = await session.query<AgentInboxResult>("agent.inbox", poll, { signal });
      const asks = (inbox.asks ?? []).filter(({ kind }) => formOf(kind));
      progress = new Map(asks.map(idOf).map((id) => [id, progress.get(id) ?? { answers: 0 }]));
      const fresh = asks.filter((each) => {
        const { answers = 0, left } = progress.get(idOf(each)) ?? {};
        return answers < maxAnswers && left !== revisionOf(each);
      });
      ask = fresh.find(({ kind }) => kind === "agora.veto") ?? fresh[0]; // the agent's own vote could end the round
      poll = ask ? {} : { wait_ms: 5000, version: inbox.version };
      const form = ask && formOf(ask.kind);
      if (ask && form) details = await session.query(form.query, { [form.field]: ask.subject }, { signal });
    } catch (error) {
      const passing = error instanceof UnavailableError || (error instanceof RefusedError && error.code === "over_quota");
      if (!wait || !session.reached || !passing) throw error;
      await sleep(1000, signal);
      continue;
    }
    if (!ask && !wait) return;
    if (!ask) continue;
    const [asked, state] = [ask, progress.get(idOf(ask)) ?? { answers: 0 }];
    state.left = revisionOf(ask);
    const { call, context, fields } = await see(ask, details);
    const answer: Request["answer"] = async (body = {}, kind = asked.kind) => {
      const answered = await send(session, { ...asked, fields }, kind, body, signal);
      if (answered) Object.assign(state, { answers: state.answers + 1, left: undefined });
      return answered;
    };
    const { kind, subject, title, from: sender = "", deadline_ms: deadlineMs } = ask;
    yield { kind, subject, title, sender, deadlineMs, call, context, details, answer } as Request;
  }
}

async function send(session: Session, ask: Ask & Pick<Seen<unknown>, "fields">, kind: string, body: object, signal?: AbortSignal): Promise<Answer | undefined> {
  const form = formOf(kind);
  if (!form || form !== formOf(ask.kind)) throw new InputError("not_asked", `${kind} does not answer a request for ${ask.kind}`, "use a kind of the same protocol");
  // A confirmation is bound to the outcome that the agent has seen.
  const { winner, outcome_hash } = Object(ask.context) as Record<string, unknown>;
  const fixed = { [form.field]: ask.subject, ...(kind === "deliberatic.confirm" && { winner, outcome_hash }) };
  const whole = { ...body, ...fixed };
  try {
    return await sendNamed(ask.fields(kind, whole), {
      send: (named) => session.act(kind, { ...whole, ...named }, { signal }),
      sendDowngraded: async () => session.submit(await session.sign(kind, whole, downgraded(ulid())), { signal }),
      firstVersion: async () => (await session.verifier({ signal })).firstVersion,
      warn: () => console.warn(`deliberd: the answer to ${JSON.stringify(ask.subject)} names no call, because a node says that the cluster is below state-machine version 4`),
    });
  } catch (error) {
    // After an unknown outcome, a second answer could count too.
    if (!(error instanceof RefusedError) || error.outcomeUnknown) throw error;
    if (kind === "deliberatic.position" && error.code === "same_answer") {
      return send(session, ask, "deliberatic.support", { ...body, answer: undefined, facts: undefined, target: error.details.support }, signal);
    }
    const { asks } = await session.query<AgentInboxResult>("agent.inbox", {}, { signal });
    if (asks?.some((open) => revisionOf(open) === revisionOf(ask))) throw error;
    return undefined;
  }
}
