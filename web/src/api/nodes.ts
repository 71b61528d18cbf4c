// Which node the page calls, and when it leaves that node. docs/reference/api.md#failover gives the rules.
import { silenceMs, unlessSilent, watched } from "../../../sdk/typescript/src/silence.js";
import { ApiError, httpError, unreachable } from "./errors.js";

/** What the serving node says about the cluster. The page's CSP allows exactly these origins. */
interface Directory {
  cluster_id: string;
  /** The clusters whose backups this one continues, oldest first. */
  restored_from?: string[];
  /** The origin of the single sign-on service, if the node names one. */
  sso_url?: string;
  node_id: string;
  nodes: { node_id: string; origins: string[] }[];
}

export interface Connection {
  /** The origin of the node in use, and a proxy's path prefix if it has one. */
  origin: string;
  /** False while no node responds. */
  online: boolean;
}

/** The root of the node that served the page, with a proxy's path prefix. This script is one directory below it. */
export const home = new URL("..", import.meta.url).href.slice(0, -1);

const probeEvery = 1500;
const probeTimeout = 2000;
/** Failed probes after which requests are given up even if no other node responds. */
const maxMissed = 6;
/** A browser keeps separate connections for requests with credentials, such as scripts, and for calls without them. */
const pools: RequestCredentials[] = ["same-origin", "omit"];
/** The HTTP/1.1 connections that each pool keeps to one host. */
const poolSize = 6;

let directory: Promise<Directory> | undefined;
let clockOffset = 0;
let node = { id: "", origin: home, left: new AbortController() };
let online = true;
const listeners = new Set<() => void>();

export const connection = (): Connection => ({ origin: node.origin, online });

/** Calls listener whenever connection() changes. Returns a function that removes it. */
export function onConnection(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function setOnline(value: boolean) {
  if (online === value) return;
  online = value;
  for (const listener of listeners) listener();
}

/** Unix milliseconds by the node's clock. Nodes refuse tokens and action ids from a clock that is a minute off. */
export const now = () => Date.now() + clockOffset;

export const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

async function fetchDirectory(): Promise<Directory> {
  const response = await fetch(`${home}/.well-known/deliberd-nodes.json`, { signal: AbortSignal.timeout(10_000) }).catch(() => {
    throw unreachable(home);
  });
  if (!response.ok) throw await httpError(response);
  const offset = Date.parse(response.headers.get("Date") ?? "") - Date.now();
  if (Math.abs(offset) > 5000) clockOffset = offset;
  const found = (await response.json()) as Directory;
  node.id = found.node_id;
  return found;
}

function loadDirectory(): Promise<Directory> {
  return (directory ??= fetchDirectory().catch((error: unknown) => {
    directory = undefined;
    throw error;
  }));
}

/** The cluster's id, as the node that served the page gave it. */
export const clusterId = async () => (await loadDirectory()).cluster_id;

/** The ids that the cluster had before its restores, latest first. */
export const earlierIds = async () => [...((await loadDirectory()).restored_from ?? [])].reverse();

/** The origin of the single sign-on service, if there is one. */
export const ssoOrigin = async () => (await loadDirectory()).sso_url;

export const isLoopback = (url: string) => /^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(url).hostname);

/** Where another device may reach this page's node: at the page's address, or if that is loopback, at an HTTPS name of the node. */
export async function outsideAddress(): Promise<string> {
  const { node_id, nodes } = await loadDirectory();
  const named = nodes.find((one) => one.node_id === node_id)?.origins.find((origin) => origin.startsWith("https:") && !isLoopback(origin));
  return isLoopback(home) ? (named ?? home) : home;
}

/** outsideAddress, and then one address of the same kind for each other node that has one. */
export async function outsideAddresses(): Promise<string[]> {
  const [{ node_id, nodes }, first] = await Promise.all([loadDirectory(), outsideAddress()]);
  const alike = (origin: string) => origin.startsWith(new URL(first).protocol) && isLoopback(origin) === isLoopback(first);
  return [first, ...nodes.filter((one) => one.node_id !== node_id).flatMap((one) => one.origins.find(alike) ?? [])];
}

/** Resolves if the node at origin belongs to the cluster and is ready, so that no other server gets a token. */
async function probe(origin: string, cluster: string) {
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "node.status" });
  const response = await fetch(`${origin}/rpc`, { method: "POST", headers: { "Content-Type": "application/json" }, body, signal: AbortSignal.timeout(probeTimeout) });
  const { result } = (await response.json()) as { result: { cluster_id: string; node_id: string; ready: boolean } };
  if (result.cluster_id !== cluster || !result.ready) throw unreachable(origin);
  return { id: result.node_id, origin };
}

function moveTo(next: { id: string; origin: string }) {
  const previous = node;
  node = { ...next, left: new AbortController() };
  previous.left.abort();
  for (const listener of listeners) listener();
}

let search: Promise<boolean> | undefined;

/** Moves to the first other node that is ready, and reports whether there is one. */
export function failOver(): Promise<boolean> {
  const find = async () => {
    const { cluster_id, node_id, nodes } = await loadDirectory();
    const others = nodes.filter((other) => other.node_id !== node.id).flatMap((other) => (other.node_id === node_id ? [home] : other.origins));
    // Seen from another machine, a member's loopback address is not that member.
    const reachable = others.filter((origin) => isLoopback(location.href) || !isLoopback(origin));
    moveTo(await Promise.any(reachable.map((origin) => probe(origin, cluster_id))));
    return true;
  };
  return (search ??= find().catch(() => false).finally(() => (search = undefined)));
}

let waiting = 0;
let watching = false;

/**
 * Sends so many health checks through each pool, and reports whether any gets a response.
 * Each uses a connection of its own, and drops it if it is dead.
 */
function responds(origin: string, checks: number): Promise<boolean> {
  const check = (credentials: RequestCredentials) =>
    fetch(`${origin}/healthz`, { credentials, cache: "no-store", signal: AbortSignal.timeout(probeTimeout) });
  const sent = pools.flatMap((pool) => Array.from({ length: checks }, () => check(pool)));
  return Promise.any(sent).then(() => true, () => false);
}

/**
 * A frozen node keeps its connections open, so the node is probed for as long as any request waits.
 * The probes also make Chromium ping an HTTP/2 connection, and so drop a dead one, which a page cannot do itself.
 */
async function watch() {
  watching = true;
  let missed = 0;
  for (await sleep(probeEvery); waiting > 0; await sleep(probeEvery)) {
    const at = node;
    const alive = await responds(at.origin, missed === 1 ? poolSize : 1); // idle connections usually die together
    if (alive || at !== node || (await failOver())) {
      missed = 0;
      if (alive) setOnline(true);
    } else if (++missed >= maxMissed) {
      moveTo(at);
    } else if (missed > 1) {
      setOnline(false);
    }
  }
  watching = false;
}

/** One try at one node. It is aborted when the page leaves that node. */
export type Attempt<T> = (request: (path: string, init: RequestInit) => Promise<Response>) => Promise<T>;

export interface RetryOptions {
  signal?: AbortSignal | undefined;
  /** Milliseconds after the first failure at which to give up. */
  patience: number;
  /** Milliseconds that the node may work before its response begins. */
  workMs?: number;
}

/** Runs an attempt until it succeeds or fails with an error that is not transient, at other nodes if necessary. */
export async function withFailover<T>(attempt: Attempt<T>, { signal, patience, workMs = silenceMs }: RetryOptions): Promise<T> {
  let deadline: number | undefined;
  for (let pause = 100; ; pause = Math.min(2 * pause, 2000)) {
    const at = node;
    try {
      return await once(attempt, at, workMs, AbortSignal.any(signal ? [signal, at.left.signal] : [at.left.signal]));
    } catch (cause) {
      signal?.throwIfAborted();
      const error = cause instanceof ApiError ? cause : unreachable(at.origin);
      deadline ??= performance.now() + patience;
      if (!error.transient || performance.now() > deadline) throw error;
      // After a silence the page is still at the same origin, whose health checks may well pass.
      if (at.origin === node.origin && !(await failOver()) && error.code === "unreachable") setOnline(false);
      await sleep(pause);
    }
  }
}

async function once<T>(attempt: Attempt<T>, at: typeof node, workMs: number, signal: AbortSignal): Promise<T> {
  const repeatAll = () => at === node && moveTo(at); // if one connection is silent, the others are in doubt too
  waiting++;
  if (!watching) void watch();
  try {
    return await attempt(async (path, init) => {
      const sent = fetch(at.origin + path, { ...init, signal, credentials: "omit", redirect: "error" });
      const response = await unlessSilent(sent, repeatAll, workMs);
      setOnline(true);
      return response.body && response.status !== 204 ? new Response(watched(response.body, repeatAll), response) : response;
    });
  } finally {
    waiting--;
  }
}
