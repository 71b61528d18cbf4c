import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Cluster } from "deliberd/testing";
import { watcherOf } from "../dist/watch.js";
import { restored } from "./restored.js";
import { all, both, first, proxy, start, until, via, vote } from "./support.js";

let cluster;
before(async () => (cluster = await Cluster.start()));
after(() => cluster.close());

const kim = { approvers: ["kim"] };
const request = (client, id, rule = kim) => client.request(id, { cents: 7 }, { ...rule, id });
const honestly = (_, __, forward) => forward();

function execute(program, args, env) {
  const cwd = fileURLToPath(new URL("..", import.meta.url));
  return promisify(execFile)(program, args, { cwd, env: { ...process.env, ...cluster.env(), ...env } });
}

test("many waits share one stream, and a burst of decisions uses few connections", async () => {
  const counts = { streams: 0, open: 0, most: 0 };
  const counting = async (url, options) => {
    if (!options.body) counts.streams++;
    counts.most = Math.max(counts.most, ++counts.open);
    return fetch(url, options).finally(() => counts.open--);
  };
  const client = via(cluster, cluster.nodes, { fetch: counting });
  const ids = Array.from({ length: 40 }, (_, n) => `many-${n}`);
  const handles = await Promise.all(ids.map((id) => request(client, id)));
  const unnamed = await client.approve("unnamed", {}, { ...kim, waitMs: 0 }).catch((error) => error.details);
  const waits = Promise.all([
    ...handles.map((handle) => handle.wait()),
    client.approve("unnamed", {}, kim),
    first(client.decided("many-39")).then(({ decision }) => decision),
  ]);
  await until(() => counts.streams > 0);
  const voter = cluster.client("kim");
  await Promise.all([...handles, unnamed].map(({ subject }) => voter.agora.vote({ roundId: subject, choice: "yes" })));
  assert.ok((await waits).every(({ approved }) => approved));
  assert.equal(counts.streams, 1);
  assert.ok(counts.most <= 33, `${counts.most} requests at once`);
});

test("a process exits after its last wait", async () => {
  const program = `
    import { Client } from "deliberd";
    const client = new Client();
    const handle = await client.request("exit", {}, { approvers: ["kim"], id: "exit" });
    await handle.wait({ timeoutMs: 50 }).catch((error) => console.log(error.code));
    const waits = [handle.wait({ timeoutMs: 3600000 }), client.approve("exit", {}, { approvers: ["kim"] })];
    await Promise.all(waits);
    for await (const { id } of client.decided("exit", { everyMs: 3600000 })) {
      console.log(id);
      break;
    }
    await new Promise((resolve) => setImmediate(resolve));
    console.log(process.getActiveResourcesInfo().includes("Timeout"));`;
  const child = execute(process.execPath, ["--input-type=module", "-e", program]);
  await until(async () => (await cluster.client("kim").agent.inbox()).asks?.length === 2);
  const { stdout } = await cluster.voting({ kim: "yes" }, () => child);
  assert.equal(stdout, "undecided\nexit\nfalse\n");
});

test("a node that hides a record, or falsifies it, is passed over", async (t) => {
  const program = cluster.client();
  const [other, handle] = [await request(program, "lie-other"), await request(program, "lie")];
  await vote(cluster, other.subject, { kim: "yes" });
  await vote(cluster, handle.subject, { kim: "no" });
  const approved = await program.gate.request({ id: "lie-other" });
  const edit =
    (fields) =>
    ({ result }) => ({ result: { ...result, ...fields } });
  const lies = {
    hidden: () => ({ error: { code: -32000, message: "no", data: { code: "not_found" } } }),
    pending: edit({ status: "pending", decided_ms: undefined }),
    approved: edit({ status: "approved" }),
    ran: edit({ result: "ran", changed_ms: approved.decided_ms }),
    voided: edit({ status: "unknown", result: "unknown" }),
    another: () => ({ result: approved }),
    renamed: () => ({ result: { ...approved, id: "lie" } }),
    garbage: () => ({ result: [1] }),
  };
  for (const [name, lie] of Object.entries(lies)) {
    const alter = async (method, _, forward) => (method === "gate.request" ? lie(await forward()) : forward());
    const nodes = [await proxy(t, cluster, alter), ...cluster.nodes];
    const { status, result, subject } = await via(cluster, nodes).getRequest("lie");
    assert.deepEqual([status, result, subject], ["rejected", undefined, handle.subject], name);
  }
});

test("a node that hides a start or a record gets no second run and no second round", async (t) => {
  const handle = await request(cluster.client(), "hide");
  await vote(cluster, handle.subject, { kim: "yes" });
  const before = { result: await cluster.client().gate.request({ id: "hide" }) };
  await handle.run(() => undefined);
  for (const lie of [before, { error: { code: -32000, message: "no", data: { code: "not_found" } } }]) {
    const liar = await proxy(t, cluster, (method, _, forward) => (method === "gate.request" ? lie : forward()));
    const { approved, result, subject } = await via(cluster, liar).approve(
      "hide",
      { cents: 7 },
      { ...kim, id: "hide" },
    );
    assert.deepEqual([approved, result, subject], [false, "ran", handle.subject]);
  }
});

test("a node that invents events ends no wait, and one that hides them only delays it", async (t) => {
  const invent = (event) => ({ ...event, type: "agora.resolved", data: { resolution: { outcome: "approved" } } });
  const inventing = await request(via(cluster, await proxy(t, cluster, honestly, invent)), "invent", both);
  const refused = inventing.wait();
  await vote(cluster, inventing.subject, { kim: "yes", lee: "no" });
  assert.equal((await refused).outcome, "rejected");

  let looks = 0;
  const stale = async (method, _, forward) => {
    if (method === "gate.requests") return { result: { requests: [] } };
    const response = await forward();
    if (method !== "gate.request" || !response.result) return response;
    looks++;
    return { result: { ...response.result, status: "pending", decided_ms: undefined } };
  };
  const client = via(cluster, [await proxy(t, cluster, stale, () => undefined), ...cluster.nodes]);
  watcherOf(client.session).turnMs = 50;
  const hidden = await request(client, "hidden");
  const waiting = hidden.wait();
  await until(() => looks > 0);
  await vote(cluster, hidden.subject, { kim: "yes" });
  assert.equal((await waiting).approved, true);
});

test("a wait and the queue outlast an outage", async (t) => {
  t.mock.method(console, "warn", () => undefined);
  const outage = { down: false, refused: 0, streams: 0, cut: new AbortController() };
  const flaky = (url, options) => {
    if (outage.down) return Promise.reject(new Error(`outage ${outage.refused++}`));
    if (!options.body) outage.streams++;
    return fetch(url, { ...options, signal: AbortSignal.any([options.signal, outage.cut.signal]) });
  };
  const patient = via(cluster, cluster.nodes, { fetch: flaky, patienceMs: 0 });
  const handle = await request(patient, "outage");
  const waits = Promise.all([handle.wait(), first(patient.decided("outage", { everyMs: 50 }))]);
  await until(() => outage.streams > 0);
  outage.down = true;
  outage.cut.abort();
  await vote(cluster, handle.subject, { kim: "yes" });
  await until(() => outage.refused > 5);
  Object.assign(outage, { down: false, cut: new AbortController() });
  assert.deepEqual(
    (await waits).map(({ id }) => id),
    ["outage", "outage"],
  );
});

test("a request from Python is found, verified and run", async () => {
  const program = `
from deliberd import Client
client, rule = Client(), dict(approvers=["kim"], operators=1, reason="größer")
print(client.request("python", {"cents": 7, "$self": ["é", 1.5]}, id="python-é", **rule).subject)
try:
    client.approve("python", {}, call_id="😀" * 200 + "\\n", wait=0, **rule)
except Exception as error:
    print(error.details["subject"])`;
  const PYTHONPATH = fileURLToPath(new URL("../../python/src", import.meta.url));
  const subjects = (await execute("python", ["-c", program], { PYTHONPATH })).stdout.trim().split("\n");
  for (const subject of subjects) await vote(cluster, subject, { kim: "yes" });
  const [client, args] = [cluster.client(), { cents: 7, $self: ["é", 1.5] }];
  assert.equal((await client.request("python", args, { ...kim, id: "python-é" })).subject, subjects[0]);
  assert.deepEqual(await (await client.getRequest("python-é")).run((handle) => handle.arguments), args);
  const shared = await client.approve("python", {}, { ...kim, callId: `${"😀".repeat(200)}\n`, waitMs: 0 });
  assert.deepEqual([shared.approved, shared.subject], [true, subjects[1]]);
});

test("after a restore, what could have run since the backup is unknown, and does not run again", async (t) => {
  const old = await start(t);
  const client = old.client();
  const ids = ["ran", "approved", "pending"];
  const [ran, approved] = await Promise.all(ids.map((id) => request(client, id)));
  const unnamed = (asker, tool) => asker.approve(tool, {}, { ...kim, waitMs: 0 }).catch((error) => error);
  const [held] = await Promise.all([unnamed(client, "held"), unnamed(client, "open")]);
  for (const { subject } of [ran, approved, held.details]) await vote(old, subject, { kim: "yes" });
  await ran.run(() => undefined);
  await old.run("backup", "old.backup");
  await approved.run(() => undefined);

  const next = await restored(t, old, join(old.dir, "old.backup"));
  const program = next.client();
  const handles = await Promise.all(ids.map((id) => program.getRequest(id)));
  assert.deepEqual(
    handles.map(({ status, result }) => `${status} ${result}`),
    ["approved ran", "unknown unknown", "unknown unknown"],
  );
  await assert.rejects(handles[1].run(assert.fail, { retryAfterMs: 0 }), { code: "voided", message: /restore/ });
  for (const tool of ["held", "open"]) {
    const [told, asked] = [await unnamed(program, tool), await unnamed(program, tool)];
    assert.deepEqual([told.code, asked.code], ["voided", "undecided"], tool);
  }
  assert.deepEqual(
    (await all(program.decided(ids, { wait: false }))).map(({ id }) => id),
    ["approved", "pending"],
  );
  await handles[2].report("not_run");
  assert.deepEqual(
    (await all(program.decided(ids, { wait: false }))).map(({ id }) => id),
    ["approved"],
  );
  const asked = await handles[1].askAgain(undefined, kim);
  assert.deepEqual(asked.earlier, [{ subject: approved.subject, status: "unknown", result: "unknown", restored: true }]);
});

test("a node that denies having requests gets no second run", async (t) => {
  const options = { ...kim, callId: "denied" };
  const decision = await cluster.voting({ kim: "yes" }, () => cluster.client().approve("denied", {}, options));
  assert.equal(decision.approved, true);
  const unknown = { error: { code: -32601, message: "there is no such method", data: { code: "unknown_kind" } } };
  const liar = await proxy(t, cluster, (method, _, forward) => (method === "gate.request" ? unknown : forward()));
  const repeat = await via(cluster, liar)
    .approve("denied", {}, { ...options, waitMs: 0 })
    .catch((error) => error);
  assert.ok(!repeat.approved && repeat.code !== "undecided", repeat.message);
  assert.equal(
    await first(cluster.client("kim").inbox({ wait: false }), ({ call }) => call.tool === "denied"),
    undefined,
  );
});
