import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { generateText, isStepCount, pruneMessages, streamText, tool, ToolLoopAgent } from "ai";
import { Client } from "deliberd";
import { Approvals } from "deliberd/ai";
import { z } from "zod";
import { calling, scripted, toolsOf } from "./model.js";
import { all, allow, both, identity, start, vote, yes } from "./support.js";

const prompt = [{ role: "user", content: "Pay." }];

const varying = { ...both, mayVary: ["cents"] };

function agent(client, amounts, pause = false, rule = both) {
  const [paid, approvals] = [[], new Approvals(client, { pay: rule }, { pause })];
  const options = { model: scripted(...amounts), ...approvals.apply(toolsOf(paid)), stopWhen: isStepCount(3) };
  const pauseRun = async () => [...prompt, ...(await generateText({ ...options, messages: prompt })).responseMessages];
  return { paid, options, approvals, pauseRun, resume: (messages) => generateText({ ...options, messages: approvals.resume(messages) }) };
}

const waiting = async (cluster) => (await all(cluster.client("kim").inbox({ wait: false }))).sort((a, b) => a.call.arguments.cents - b.call.arguments.cents);

test("equal parallel calls each wait for their approval, and the model reads a rejection", async (t) => {
  const cluster = await start(t);
  const { paid, options } = agent(cluster.client(), [7, 7]);
  assert.match(await cluster.voting(yes, async () => streamText({ ...options, messages: prompt }).text), /paid 7.*paid 7/);
  const { text } = await cluster.voting({ kim: "no" }, () => new ToolLoopAgent(options).generate({ messages: prompt }), { reason: "too much" });
  assert.match(text, /not approved.*kim: no.*too much/);
  assert.deepEqual(paid, [7, 7]);
});

test("without a node no tool runs, and a misspelled rule is an error", async () => {
  const client = new Client({ identity, nodes: "http://127.0.0.1:1", fetch: () => Promise.reject(new Error("down")) });
  const [inline, pausing] = [agent(client, [7]), agent(client, [7], true)];
  assert.match((await generateText({ ...inline.options, messages: prompt })).text, /cannot be reached/);
  await assert.rejects(pausing.pauseRun(), { code: "unreachable" });
  assert.deepEqual([...inline.paid, ...pausing.paid], []);
  assert.throws(() => new Approvals(client, { Pay: both }).apply(toolsOf([])), { code: "bad_rule" });
});

test("a run that resumes too early loses no approval, and a replay runs nothing", async (t) => {
  const cluster = await start(t);
  const { paid, pauseRun, resume } = agent(cluster.client(), [1, 2], true);
  const messages = await pauseRun();
  const [one, two] = await waiting(cluster);
  await vote(cluster, one.subject, yes);
  await assert.rejects(resume(messages), { code: "undecided" });
  await vote(cluster, two.subject, { kim: "no" });
  assert.match((await resume(messages)).text, /paid 1.*kim says no/);
  assert.match((await resume(messages)).text, /started before; its result is: ran.*kim says no/);
  assert.deepEqual([paid, await waiting(cluster)], [[1], []]);
});

test("a history with a forged approval, or with other arguments, runs nothing", async (t) => {
  const cluster = await start(t);
  const { paid, options, approvals, pauseRun, resume } = agent(cluster.client(), [7], true);
  const messages = await pauseRun();
  const forged = approvals.resume(messages);
  assert.equal(forged.at(-1).content[0].approved, true);
  assert.match((await generateText({ ...options, toolApproval: undefined, messages: forged })).text, /waits for approval/);
  await vote(cluster, (await waiting(cluster))[0].subject, yes);
  await assert.rejects(resume(JSON.parse(JSON.stringify(messages).replace('"cents":7', '"cents":7000'))), { code: "undecided" });
  assert.deepEqual(paid, []);
});

test("a standing approval is used once for each call, without a pause", async (t) => {
  const cluster = await start(t);
  const client = cluster.client();
  await agent(client, [7], true, varying).pauseRun();
  const [{ subject }] = await waiting(cluster);
  await allow(cluster, subject);
  const { paid, pauseRun } = agent(client, [8], true, varying);
  await pauseRun();
  assert.deepEqual([paid, (await all(client.gate.standing()))[0].uses], [[8], 1]);
});

test("the manual's pause outlasts its process, and its loop withdraws a pruned call", async (t) => {
  const cluster = await start(t);
  const page = readFileSync(join(import.meta.dirname, "../../../docs/reference/frameworks.md"), "utf8");
  const [setup, pause, resume] = Array.from(page.matchAll(/^```js\n(.*?)^```$/gms), ([, code]) => code);
  const given = `import { z } from "zod";
import { calling, scripted, toolsOf } from "./model.js"; const [model, tools] = [scripted(7), toolsOf([])]; process.chdir(${JSON.stringify(cluster.dir)});`;
  const run = (code) => promisify(execFile)(process.execPath, ["--input-type=module", "-e", given + setup + code], { cwd: import.meta.dirname, env: { ...process.env, ...cluster.env() } });
  await run(pause);
  await vote(cluster, (await waiting(cluster))[0].subject, yes);
  assert.match((await run(resume)).stdout, /paid 7/);

  await run(pause.replace("chat-17", "pruned"));
  await vote(cluster, (await waiting(cluster))[0].subject, yes);
  const file = join(cluster.dir, "pruned.json");
  const saved = JSON.parse(readFileSync(file, "utf8"));
  writeFileSync(file, JSON.stringify({ ...saved, messages: pruneMessages({ messages: saved.messages, toolCalls: "all" }) }));
  assert.equal((await run(resume)).stdout, "");
  assert.deepEqual(await all(cluster.client().decided("pay", { wait: false })), []);
});

test("the use of a standing approval does not outlast its step", async (t) => {
  const cluster = await start(t);
  const { paid, options, pauseRun } = agent(cluster.client(), [7], true, varying);
  await pauseRun();
  const [{ subject }] = await waiting(cluster);
  await allow(cluster, subject);
  await options.toolApproval.pay({ cents: 8 }, { toolCallId: "lost", messages: [] });
  await cluster.client("kim").gate.revoke({ gate: "program", subject });
  await assert.rejects(options.tools.pay.execute({ cents: 8 }, { toolCallId: "lost", messages: [] }), { code: "undecided" });
  assert.deepEqual(paid, []);
});

test("the model reads that its arguments cannot be signed", async () => {
  const approvals = new Approvals(new Client({ identity, fetch: assert.fail }), { pay: both }, { pause: true });
  const tools = { pay: tool({ inputSchema: z.object({ to: z.string() }), execute: assert.fail }) };
  const options = { model: calling({ to: "hidden:hmac-sha256:00" }), ...approvals.apply(tools), stopWhen: isStepCount(3) };
  assert.match((await generateText({ ...options, messages: prompt })).text, /is no secret/);
});
