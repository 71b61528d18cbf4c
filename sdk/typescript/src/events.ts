// The event stream.
import { DeliberdError, ProofError, reading, UnavailableError } from "./errors.js";
import { backoff, Limit, ofOneNode, readJson, refusal, sleep } from "./http.js";
import type { LogEvent } from "./proof.js";
import type { Session } from "./session.js";
import { watched } from "./silence.js";
import { messages } from "./sse.js";

export interface EventOptions {
  /** The index after which to start. Without it, the events start at the first iteration. */
  since?: number;
  subject?: string;
  /** Leaves out the events that concern only others. */
  mine?: boolean;
  signal?: AbortSignal | undefined;
}

/** Once it has connected, it resumes through any outage. */
export async function* follow(session: Session, { since, subject, mine, signal }: EventOptions): AsyncGenerator<LogEvent> {
  const filters = { ...(subject && { subject }), ...(mine && { for: "me" }) };
  const deadline = performance.now() + session.defaults.patienceMs;
  for (let failures = 0, connected = false; ; ) {
    const position = session.position;
    try {
      const params = { ...filters, ...(since !== undefined && { since: String(since) }) };
      for await (const { index, event } of connect(session, session.node(position), params, signal)) {
        connected = true;
        if (since !== undefined && index <= since) continue;
        [failures, since] = [0, index];
        if (event) yield event;
      }
    } catch (error) {
      if (!(error instanceof DeliberdError)) throw error;
      const passing = error instanceof UnavailableError || error instanceof ProofError || ["token_expired", ...ofOneNode].includes(error.code);
      if ((!passing && failures + 1 >= session.settings.nodes.length) || (!connected && performance.now() > deadline)) throw error;
      session.leave(position);
      await sleep(backoff(++failures, session.settings.nodes.length), signal);
    }
  }
}

/** Reads one connection. A heartbeat has a position and no event. */
export async function* connect(
  session: Session,
  node: string,
  params: Record<string, string>,
  signal?: AbortSignal,
): AsyncGenerator<{ index: number; event?: LogEvent }> {
  const headers = await session.authorization();
  const limit = new Limit(5000, signal);
  try {
    const response = await session.defaults.fetch(`${node}/events?${new URLSearchParams(params).toString()}`, { headers, signal: limit.signal });
    if (!response.ok || !response.body) throw refusal(node, (await readJson(node, response)).error);
    for await (const message of messages(watched(response.body, () => limit.end()))) {
      const event = await reading("an event", () => (message.data ? (Object(JSON.parse(message.data)) as LogEvent) : undefined));
      if (message.event === "cut") throw refusal(node, event);
      const index = event ? event.index : Number(message.id);
      limit.restart(); // only the first message has a time limit
      if (Number.isSafeInteger(index)) yield { index, event };
    }
    throw new UnavailableError("unreachable", `the event stream of ${node} has ended`, "connect again");
  } catch (error) {
    throw limit.explain(node, error);
  } finally {
    limit.end();
  }
}
