// Calls to the routes of rooms. A viewer token travels only in the Authorization header.
import { random, toBase64 } from "../../../sdk/typescript/src/bytes.js";
import { silenceMs } from "../../../sdk/typescript/src/silence.js";
import { ApiError, unreachable } from "../api/errors.js";
import { home, withFailover } from "../api/nodes.js";

export interface Call {
  token?: string;
  /** Makes it a POST. A Blob or a FormData is sent as it is, and anything else as JSON. */
  body?: object;
  /** The Idempotency-Key, if the caller may repeat the call. */
  key?: string;
}

const patience = 60_000;

/** A POST may wait for a language model, which the node allows two minutes. */
const workTime = ({ body }: Call) => silenceMs + (body ? 120_000 : 0);

export const newKey = () => toBase64(random(32));

/** Reads a refusal in either of its forms: {error: CODE, detail, fix} or {error: {code, message, fix}}. */
export async function refusal(response: Response): Promise<ApiError> {
  const body = Object(await response.json().catch(() => undefined)) as Record<string, unknown>;
  const flat = { code: body.error, message: body.detail ?? body.message, fix: body.fix };
  const { code, message, fix } = typeof body.error === "object" && body.error ? (body.error as typeof flat) : flat;
  const known = typeof code === "string" ? code : "bad_response";
  // Another node has the same models, so a refusal that is about a model is final.
  const transient = response.status >= 500 && !known.includes("model");
  const words = typeof message === "string" ? message : `the node responded with HTTP status ${response.status}`;
  const details = { status: response.status, policy: body.policy };
  return new ApiError(known, words, typeof fix === "string" ? fix : "", details, transient);
}

export const statusOf = (error: unknown) => (error instanceof ApiError ? error.details.status : undefined);

function requestOf({ token, body, key }: Call): RequestInit {
  const headers: Record<string, string> = token ? { Authorization: `Bearer ${token}` } : {};
  if (!body) return { headers };
  if (key) headers["Idempotency-Key"] = key;
  if (body instanceof Blob || body instanceof FormData) return { method: "POST", headers, body };
  return { method: "POST", headers: { ...headers, "Content-Type": "application/json" }, body: JSON.stringify(body) };
}

/** Calls a route at any node that responds, and reads the response with read. Every try has the same Idempotency-Key. */
export function callWith<T>(path: string, options: Call, read: (response: Response) => Promise<T>): Promise<T> {
  const init = requestOf({ key: newKey(), ...options });
  let tries = 0;
  return withFailover(async (request) => {
    tries++;
    const response = await request(path, init);
    if (response.ok) return read(response);
    const error = await refusal(response);
    error.details.repeated = tries > 1;
    throw error;
  }, { patience, workMs: workTime(options) });
}

export const call = <T>(path: string, options: Call = {}) => callWith(path, options, (response) => response.json() as Promise<T>);

/** Takes a step whose effect the feed will show. A conflict after a retry means that an earlier try may have arrived. */
export async function step(path: string, token: string, body: object): Promise<void> {
  try {
    await call(path, { token, body });
  } catch (error) {
    if (!(error instanceof ApiError && error.details.repeated && statusOf(error) === 409)) throw error;
  }
}

/** Calls the node that served the page, once. Whether a visitor may start a room is that node's setting. */
export async function callHome<T>(path: string, options: Call): Promise<T> {
  const signal = AbortSignal.timeout(workTime(options));
  const response = await fetch(home + path, { ...requestOf(options), signal, credentials: "omit", redirect: "error" }).catch(() => {
    throw unreachable(home);
  });
  if (!response.ok) throw await refusal(response);
  return (await response.json()) as T;
}
