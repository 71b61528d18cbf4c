import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, PendingError } from "deliberd";
import { Cluster } from "deliberd/testing";
import { messages } from "../dist/sse.js";

export const extended = Boolean(process.env.DELIBERD_LONG);
for (const name of Object.keys(process.env)) if (name.startsWith("DELIBERD_")) delete process.env[name];

// Clients remember the voters there.
const dataHome = mkdtempSync(join(tmpdir(), "share-"));
process.env.XDG_DATA_HOME = dataHome;
process.on("exit", () => rmSync(dataHome, { recursive: true, force: true }));

export const both = { approvers: ["kim", "lee"], approvals: 2 };
export const yes = { kim: "yes", lee: "yes" };

/** An identity for tests that reach no node. */
export const identity = { cluster: "0".repeat(64), id: "program", key: { d: "A".repeat(43) } };

export async function start(t, nodes = 1) {
  const cluster = await Cluster.start({ nodes });
  t.after(() => cluster.close());
  return cluster;
}

export const via = (cluster, nodes, options) => new Client({ nodes, identity: cluster.env().DELIBERD_AS, ...options });

async function relayEvents(cluster, request, response, alterEvent) {
  const closed = new AbortController();
  response.on("close", () => closed.abort());
  const headers = { Authorization: request.headers.authorization };
  const { status, body } = await fetch(cluster.nodes[0] + request.url, { headers, signal: closed.signal });
  response.writeHead(status);
  for await (const { id, data } of messages(body)) {
    const event = data && alterEvent(JSON.parse(data));
    response.write(`id: ${id}\n${event ? `data: ${JSON.stringify(event)}\n` : ""}\n`);
  }
  response.end();
}

/**
 * Starts a faulty node in front of a real one. `alter(method, params, forward)` returns the response, or undefined to
 * hang up. `alterEvent(event)` returns what the stream shows in its place, or undefined to hide it.
 */
export async function proxy(t, cluster, alter, alterEvent = (event) => event) {
  const server = createServer(async (request, response) => {
    if (request.method === "GET") return relayEvents(cluster, request, response, alterEvent).catch(() => response.destroy());
    const call = await json(request);
    const headers = { "Content-Type": "application/json", ...(request.headers.authorization && { Authorization: request.headers.authorization }) };
    const forward = async (params = call.params) => (await fetch(cluster.nodes[0] + request.url, { method: "POST", headers, body: JSON.stringify({ ...call, params }) })).json();
    const altered = await alter(call.method, call.params, forward);
    return altered ? response.end(JSON.stringify(altered)) : response.destroy();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

/** A client that records in `sent` the method of each of its calls, and "events" for each stream that it opens. */
export function observed(cluster, options) {
  const sent = [];
  const recording = (url, request) => {
    sent.push(request.body ? JSON.parse(request.body).method : "events");
    return fetch(url, request);
  };
  return { client: via(cluster, cluster.nodes, { fetch: recording, ...options }), sent };
}

export async function until(condition) {
  while (!(await condition())) await sleep(5);
}

/** Opens a request, and returns its subject. */
export async function ask(client, tool = "pay", args = { cents: 7 }, options = {}) {
  const error = await client.approve(tool, args, { ...both, waitMs: 0, ...options }).catch((thrown) => thrown);
  assert.ok(error instanceof PendingError, error.message ?? error.outcome);
  return error.details.subject;
}

export async function vote(cluster, roundId, choices) {
  for (const [name, choice] of Object.entries(choices)) await cluster.client(name).agora.vote({ roundId, choice, reason: `${name} says ${choice}` });
}

/** Both people approve a call, and allow calls like it. */
export async function allow(cluster, subject, thisRun = false) {
  for (const client of [cluster.client("kim"), cluster.client("lee")]) {
    const { scopes, run } = await first(client.gate.standing({ gate: "program", subject }));
    await client.gate.allow({ gate: "program", subject, scopes, for_ms: 600_000, run: thisRun ? run : undefined });
    await client.agora.vote({ roundId: subject, choice: "yes" });
  }
}

export async function first(items, wanted = () => true) {
  for await (const item of items) if (wanted(item)) return item;
}

export async function all(items) {
  const found = [];
  for await (const item of items) found.push(item);
  return found;
}
