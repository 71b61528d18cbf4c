// An agent's pending requests. See docs/reference/agents.md for their kinds and answers.
import type { Answering } from "./answering.js";
import { InputError, RefusedError, UnavailableError } from "./errors.js";
import { sleep } from "./http.js";
import { see, type Seen } from "./seen.js";
import { pollMs, type Answer, type Session } from "./session.js";
import type { AcpGetResult, AgentInboxResult, AgoraGetResult, DeliberaticGetResult } from "./types.js";

/** By protocol: the query for the details, the field that names the subject, and the kinds that can answer. A node has no say in those. */
const forms = [
  { query: "agora.get", field: "roundId", kinds: /^agora\.(vote|veto|evaluate)$/ },
  { query: "acp.get", field: "proposal_id", kinds: /^acp\.(respond|escalate|resolve)$/ },
  { query: "deliberatic.get", field: "round", kinds: /^deliberatic\.(position|support|challenge|evidence|relate|withdraw|done|decline|resolve|confirm|review)$/ },
];
/** To a request that stays pending. */
const maxAnswers = 8;
/** The end of a handler does not end a long poll. */
const busyPollMs = 500;

type Ask = NonNullable<AgentInboxResult["asks"]>[number];

/** One member for each kind, so that a check of `kind` also selects the answer's fields. */
type Asking<Kind, Details> = Kind extends unknown ? { kind: Kind; details: Details } : never;

/** A pending request, as one node reports it. `kind` is the action that usually answers it, and `details` the whole round or proposal. */
export type Request = (
  | Asking<`agora.${"vote" | "veto" | "evaluate"}`, AgoraGetResult>
  | Asking<`acp.${"respond" | "resolve"}`, AcpGetResult>
  | Asking<`deliberatic.${"position" | "done" | "resolve" | "evidence" | "confirm" | "review"}`, DeliberaticGetResult>
) & {
  subject: string;
  title: string;
  sender: string;
  /** When the request ends, in milliseconds since 1970. */
  deadlineMs?: number;
  /** The tool call that waits, if it is one. */
  call?: Ask["call"];
  context: unknown;
  /**
   * Signs an action about the subject, by default of the request's kind.
   * If the request has ended or changed, it logs a warning, sets `missed` and returns undefined.
   */
  answer: Answering;
  /** Why `answer` has returned undefined: the refusal of an answer that came too late. */
  missed?: RefusedError | undefined;
  /** Milliseconds until the deadline by this machine's clock, 0 after it, and undefined if there is no deadline. */
  timeLeftMs: () => number | undefined;
  /**
   * Lets the loop go on while a promise answers. Until that settles, nothing about the subject is yielded.
   * Call it before the loop's next iteration. A rejection is logged.
   */
  handledBy: (work: PromiseLike<unknown>) => void;
};

/** What the loop learns of a request that it has yielded. */
interface Handling {
  ask: Ask;
  answered: boolean;
  working: boolean;
}

export interface InboxOptions {
  /** With false, the iteration ends when no request is left. */
  wait?: boolean;
  signal?: AbortSignal | undefined;
}

const formOf = (kind: string) => forms.find(({ kinds }) => kinds.test(kind));

const idOf = (ask: Ask) => JSON.stringify([ask.kind, ask.subject, ask.deadline_ms]);

/** Changes when a request is worth another look. Only a Deliberatic round changes what it asks. */
const revisionOf = (ask: Ask) => idOf(ask) + (ask.kind.startsWith("deliberatic.") ? JSON.stringify(ask.context) : "");

/** What an inbox loop remembers of the requests that it has yielded. */
class Progress {
  /** By request: how often it has been answered, and the revision that was left unanswered. */
  #past = new Map<string, { answers: number; left?: string }>();
  /** By subject. */
  readonly #busy = new Map<string, Handling>();

  get busy() {
    return this.#busy.size > 0;
  }

  begin(ask: Ask): Handling {
    const handling = { ask, answered: false, working: false };
    this.#busy.set(ask.subject, handling);
    return handling;
  }

  /** Notes the requests whose handling has ended. Only a later read of the inbox shows their answers. */
  settle() {
    for (const { ask, answered, working } of this.#busy.values()) {
      if (working) continue;
      this.#busy.delete(ask.subject);
      const answers = this.#past.get(idOf(ask))?.answers ?? 0;
      this.#past.set(idOf(ask), answered ? { answers: answers + 1 } : { answers, left: revisionOf(ask) });
    }
  }

  /** The requests that are due. It forgets those that are no longer pending. */
  fresh(pending: Ask[]): Ask[] {
    this.#past = new Map(pending.map(idOf).map((id) => [id, this.#past.get(id) ?? { answers: 0 }]));
    return pending.filter((ask) => {
      const { answers = 0, left } = this.#past.get(idOf(ask)) ?? {};
      return answers < maxAnswers && left !== revisionOf(ask) && !this.#busy.has(ask.subject);
    });
  }
}

export async function* requests(session: Session, { wait = true, signal }: InboxOptions): AsyncGenerator<Request> {
  const progress = new Progress();
  /** Of an inbox that had nothing to yield. */
  let version: string | undefined;
  for (;;) {
    const poll = version === undefined ? {} : { wait_ms: progress.busy ? busyPollMs : pollMs, version };
    progress.settle();
    let ask: Ask | undefined;
    let details: unknown;
    try {
      const inbox = await session.query<AgentInboxResult>("agent.inbox", poll, { signal });
      const fresh = progress.fresh((inbox.asks ?? []).filter(({ kind }) => formOf(kind)));
      ask = fresh.find(({ kind }) => kind === "agora.veto") ?? fresh[0]; // the agent's own vote could end the round
      version = ask ? undefined : inbox.version;
      const form = ask && formOf(ask.kind);
      if (ask && form) details = await session.query(form.query, { [form.field]: ask.subject }, { signal });
    } catch (error) {
      const passing = error instanceof UnavailableError || (error instanceof RefusedError && error.code === "over_quota");
      if (!wait || !session.reached || !passing) throw error;
      await sleep(1000, signal);
      continue;
    }
    if (ask) yield await requestOf(session, progress.begin(ask), details, signal);
    else if (!wait && !progress.busy) return;
  }
}

async function requestOf(session: Session, handling: Handling, details: unknown, signal?: AbortSignal) {
  const { ask } = handling;
  const { kind: asked, subject, title, from: sender = "", deadline_ms: deadlineMs } = ask;
  const { call, context, fields } = await see(ask, details);
  const about = JSON.stringify(subject);

  async function answer(body: object = {}, kind = asked) {
    const sent = await send(session, { ...ask, fields }, kind, body, signal);
    if (sent instanceof RefusedError) {
      request.missed = sent;
      console.warn(`deliberd: the answer to ${about} does not count, as the request has ended or changed: ${sent.message}`);
      return undefined;
    }
    [handling.answered, request.missed] = [true, undefined];
    return sent;
  }

  function handledBy(work: PromiseLike<unknown>) {
    handling.working = true;
    void Promise.resolve(work)
      .catch((error: unknown) => console.error(`deliberd: the handler of ${asked} for ${about} has failed:`, error))
      .finally(() => (handling.working = false));
  }

  const timeLeftMs = () => (deadlineMs ? Math.max(0, deadlineMs - Date.now()) : undefined);
  const shown = { kind: asked, subject, title, sender, deadlineMs, call, context, details };
  const request = { ...shown, answer, timeLeftMs, handledBy } as Request;
  return request;
}

/** Returns the refusal if the request has ended or changed. */
async function send(session: Session, ask: Ask & Pick<Seen<unknown>, "fields">, kind: string, body: object, signal?: AbortSignal): Promise<Answer | RefusedError> {
  const form = formOf(kind);
  if (!form || form !== formOf(ask.kind)) throw new InputError("not_asked", `${kind} does not answer a request for ${ask.kind}`, "use a kind of the same protocol");
  // A confirmation is bound to the outcome that the agent has seen.
  const { winner, outcome_hash } = Object(ask.context) as Record<string, unknown>;
  const fixed = { [form.field]: ask.subject, ...(kind === "deliberatic.confirm" && { winner, outcome_hash }) };
  const whole = { ...body, ...fixed };
  try {
    return await session.act(kind, { ...whole, ...ask.fields(kind, whole) }, { signal });
  } catch (error) {
    // After an unknown outcome, a second answer could count too.
    if (!(error instanceof RefusedError) || error.outcomeUnknown) throw error;
    if (kind === "deliberatic.position" && error.code === "same_answer") {
      return send(session, ask, "deliberatic.support", { ...body, answer: undefined, facts: undefined, target: error.details.support }, signal);
    }
    const { asks } = await session.query<AgentInboxResult>("agent.inbox", {}, { signal });
    if (asks?.some((open) => revisionOf(open) === revisionOf(ask))) throw error;
    return error;
  }
}
