// One HTTP request, with a time limit and the node's errors.
import { DeliberdError, RefusedError, UnavailableError } from "./errors.js";

/** The codes with which a node says that it cannot serve now. */
const transient = "busy data_corrupt disk_full halted no_leader not_leader not_ready slow_reader stopping timeout too_many_waits unavailable unreachable".split(" ");
const maxResponse = 64 << 20;

/** The codes that another node may not repeat. */
export const ofOneNode = ["bad_answer", "internal", "wrong_cluster", "wrong_host"];

const listeners = new WeakMap<AbortSignal, Set<() => void>>();

/** Returns the function that removes the listener. A signal gets only one of its own, or Node would warn of a leak. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (!signal) return () => undefined;
  const all = listeners.get(signal) ?? new Set();
  if (!listeners.has(signal)) signal.addEventListener("abort", () => all.forEach((each) => each()), { once: true });
  listeners.set(signal, all.add(listener));
  return () => all.delete(listener);
}

/** Aborts a request when the caller's signal does, or its time is up. */
export class Limit {
  readonly #controller = new AbortController();
  readonly #abort = () => this.#controller.abort();
  readonly #forget: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined;
  readonly signal: AbortSignal = this.#controller.signal;

  constructor(ms: number, private readonly caller?: AbortSignal) {
    caller?.throwIfAborted();
    this.#forget = onAbort(caller, this.#abort);
    this.restart(ms);
  }

  /** Without a time, the request has no limit until the next restart. */
  restart(ms?: number): void {
    clearTimeout(this.#timer);
    if (ms !== undefined) this.#timer = setTimeout(this.#abort, ms);
  }

  end(): void {
    this.restart();
    this.#forget();
    this.#abort();
  }

  /** The error to throw for a request that has failed. */
  explain(node: string, error: unknown): unknown {
    if (this.caller?.aborted) return this.caller.reason;
    if (error instanceof DeliberdError) return error;
    if (this.signal.aborted) return new UnavailableError("timeout", `the node at ${node} has not responded in time`, "check it with `deliberd status`");
    const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
    const advice = certificateAdvice(cause);
    if (advice) {
      return new UnavailableError("unreachable", `the certificate of the node at ${node} is not accepted: ${String(cause)}`, advice);
    }
    const fix = "start the node, or name another in DELIBERD_NODE; `deliberd sdk init NAME` starts the local node";
    return new UnavailableError("unreachable", `the node at ${node} cannot be reached: ${String(cause)}`, fix);
  }
}

/** Reads the error codes of Node. A browser does not say why a request has failed. */
function certificateAdvice(cause: unknown): string | undefined {
  const code = String((Object(cause) as { code?: unknown }).code);
  if (/^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/.test(code)) {
    return "ask the node's operator to renew the certificate, or correct this machine's clock";
  }
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") return "use a name that the certificate lists, or ask the node's operator to add this one";
  if (!/^CERT_|SELF_SIGNED_CERT|^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|^INVALID_(CA|PURPOSE)$/.test(code)) return undefined;
  return "get the certificate of the node's authority from its operator, and name its file in NODE_EXTRA_CA_CERTS";
}

export async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  const limit = new Limit(ms, signal);
  await new Promise((resolve) => limit.signal.addEventListener("abort", resolve));
  limit.end();
  signal?.throwIfAborted();
}

/** Milliseconds to wait before the next node. The wait grows with each round through all of them. */
export const backoff = (failures: number, nodes: number): number => (failures % nodes ? 0 : Math.min(1000, 50 * 2 ** (failures / nodes)));

interface Received {
  body: ReadableStream<Uint8Array> | null;
  status: number;
}

/** Something else than a node has responded. */
export class NotANodeError extends UnavailableError {
  constructor(where: string) {
    super("bad_answer", `what responds at ${where} is not a deliberd node`, "check DELIBERD_NODE");
  }
}

export async function readJson(node: string, { body, status }: Received): Promise<{ result?: unknown; error?: unknown }> {
  const [reader, decoder] = [body?.getReader(), new TextDecoder()];
  let text = "";
  for (let chunk = await reader?.read(); chunk?.value && text.length < maxResponse; chunk = await reader?.read()) text += decoder.decode(chunk.value, { stream: true });
  try {
    return Object(JSON.parse(text)) as object;
  } catch {
    const code = [502, 503, 504].includes(status) ? "unreachable" : "bad_answer";
    if (status === 429 || status >= 500) {
      throw new UnavailableError(code, `a proxy at ${node} has responded with HTTP ${status} in place of the node`, "check the proxy and the node behind it");
    }
    throw new NotANodeError(`${node} (HTTP ${status})`);
  }
}

interface Refusal {
  code?: unknown;
  message?: string;
  fix?: string;
  data?: Refusal;
  details?: object;
}

/** Reads an error of JSON-RPC, or of another route. */
export function refusal(node: string, given: unknown): DeliberdError {
  const error = Object(given) as Refusal;
  const { code, fix, details } = typeof error.code === "string" ? { ...error, details: error.data } : (error.data ?? {});
  if (typeof code !== "string" || typeof error.message !== "string") return new NotANodeError(node);
  return new (transient.includes(code) || error.code === -32002 ? UnavailableError : RefusedError)(code, error.message, fix, { ...details });
}
