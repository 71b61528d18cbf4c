// The requests of the Vercel AI adapter across turns, threads, replays and stores.
import assert from "node:assert/strict";
import { after, before, mock, test } from "node:test";
import { convertToModelMessages, generateText, isStepCount, readUIMessageStream, streamText, tool } from "ai";
import { currentApproval } from "deliberd";
import { Approvals } from "deliberd/ai";
import { Cluster } from "deliberd/testing";
import fc from "fast-check";
import { z } from "zod";
import { calling } from "./model.js";
import { restarted } from "./restarted.js";
import { both, first, observed, until, via, vote, yes } from "./support.js";

mock.method(console, "warn", () => undefined);

const prompt = [{ role: "user", content: "Pay." }];
const inputSchema = z.object({ cents: z.number(), dry: z.boolean().default(false) });
let cluster;

before(async () => (cluster = await Cluster.start()));
after(() => cluster.close());

/** An agent whose `run` returns the messages as a store would give them back. */
function agent({ inputs = [{ cents: 7 }], rule = both, client = cluster.client(), ...options } = {}) {
  const [paid, model] = [[], calling(...inputs)];
  const approvals = new Approvals(client, { pay: rule }, { pause: true, ...options });
  const execute = (input, { context }) => `paid ${paid.push({ ...input, context, id: currentApproval()?.id })}`;
  const settings = ({ context, thread } = {}) => {
    const guarded = approvals.apply({ pay: tool({ inputSchema, execute }) }, thread && { thread });
    return { model, ...guarded, toolsContext: { pay: context }, stopWhen: isStepCount(3) };
  };
  async function run(given, more) {
    const messages = approvals.resume(given);
    const { responseMessages } = await generateText({ ...settings(more), messages });
    return JSON.parse(JSON.stringify([...messages, ...responseMessages]));
  }
  async function pause(given = prompt, more) {
    const saved = await run(given, more);
    return { saved, handle: await client.getRequest(approvals.waiting(saved)[0].id) };
  }
  return { paid, model, approvals, settings, run, pause };
}

const lastText = (messages) => messages.at(-1).content[0].text;

test("the approvers see the validated input with its defaults, and are not asked about an invalid one", async () => {
  const { paid, run, pause, approvals } = agent({ inputs: [{ cents: 7, dryRun: true }, { cents: "lots" }] });
  const { saved, handle } = await pause();
  assert.deepEqual([handle.call.arguments, approvals.waiting(saved).length], [{ cents: 7, dry: false }, 1]);
  await vote(cluster, handle.subject, yes);
  assert.match(lastText(await run(saved)), /Invalid input.*paid 1/);
  assert.deepEqual(paid, [{ cents: 7, dry: false, context: undefined, id: handle.id }]);
});

test("a repeated call id is another request in each run and each turn", async () => {
  const { paid, run, pause } = agent();
  const [first, second] = [await pause(), await pause()];
  await vote(cluster, first.handle.subject, yes);
  await assert.rejects(run(second.saved), { code: "undecided" });
  const third = await pause([...(await run(first.saved)), ...prompt]);
  assert.equal(new Set([first, second, third].map(({ handle }) => handle.subject)).size, 3);
  await vote(cluster, third.handle.subject, yes);
  await run(third.saved);
  assert.deepEqual(
    paid.map(({ id }) => id),
    [first.handle.id, third.handle.id],
  );
});

test("a run with another context or thread does not get the approval", async () => {
  const { paid, run, pause } = agent({ context: (call) => call.context });
  const own = { context: { customer: "ada" }, thread: "chat-1" };
  const { saved, handle } = await pause(prompt, own);
  assert.deepEqual([handle.call.arguments.$context, handle.thread], [own.context, "chat-1"]);
  await vote(cluster, handle.subject, yes);
  await assert.rejects(run(saved, { ...own, thread: "chat-2" }), { code: "undecided" });
  const other = { ...own, context: { customer: "ben" } };
  await assert.rejects(run(saved, other), { code: "undecided" });
  const again = await cluster.client().getRequest(handle.id);
  assert.deepEqual(
    [again.call.arguments.$context, again.earlier],
    [other.context, [{ subject: handle.subject, status: "withdrawn" }]],
  );
  await vote(cluster, again.subject, yes);
  await run(saved, other);
  assert.match(lastText(await run(saved, own)), /started before; its result is: ran/);
  assert.deepEqual(
    paid.map(({ context }) => context),
    [other.context],
  );
});

test("a call whose context is another object at each resume is not asked for without end", async () => {
  const { run, pause } = agent({ context: (call) => call.context });
  const fresh = () => ({ context: { db: new WeakMap() } });
  const { saved } = await pause(prompt, fresh());
  for (let resumes = 0; resumes < 3; resumes++) await assert.rejects(run(saved, fresh()), { code: "undecided" });
  assert.match(lastText(await run(saved, fresh())), /not approved: withdrawn/);
});

test("a call that has died while it ran is not repeated, unless its tool may be retried", async (t) => {
  const { paid, run, pause } = agent({ client: via(cluster, cluster.nodes, { patienceMs: 10_000 }) });
  const { saved, handle } = await pause();
  await vote(cluster, handle.subject, yes);
  await assert.rejects(
    handle.run(() => assert.fail("killed"), { retryAfterMs: 0 }),
    /killed/,
  );
  const clock = Date.now;
  t.mock.method(Date, "now", () => clock() + 10_000);
  assert.match(lastText(await run(saved)), /started before; its result is: unknown/);
  await assert.rejects(agent({ retryAfterMs: { pay: 3600_000 } }).run(saved), { code: "undecided" });
  const retrying = agent({ retryAfterMs: { pay: 0 } });
  await retrying.run(saved);
  assert.match(lastText(await retrying.run(saved)), /its result is: ran/);
  assert.deepEqual([paid, retrying.paid.map(({ id }) => id)], [[], [handle.id]]);
});

test("functions of the call give the rule, the context and the thread", async () => {
  const rule = ({ arguments: { cents }, context }) => (cents > context.limit ? both : null);
  const named = { context: ({ context }) => context.customer, thread: ({ context }) => `chat-${context.customer}` };
  const { paid, run, pause } = agent({ inputs: [{ cents: 5 }, { cents: 500 }], rule, ...named });
  const fresh = (limit = 100) => ({ context: { customer: "ada", limit, db: new WeakMap() } });
  const { saved, handle } = await pause(prompt, fresh());
  assert.deepEqual(handle.call.arguments, { cents: 500, dry: false, $context: "ada", $thread: "chat-ada" });
  await vote(cluster, handle.subject, yes);
  await run(saved, fresh());
  assert.match(lastText(await run(saved, fresh(1000))), /started before/);
  assert.deepEqual(
    paid.map(({ cents }) => cents),
    [5, 500],
  );
  const asking = { pay: tool({ inputSchema, execute: assert.fail, needsApproval: true }) };
  assert.throws(() => new Approvals(cluster.client(), { pay: rule }).apply(asking), { code: "bad_rule" });
});

test("a resumed call that needs no approval neither uses the earlier request nor escapes its refusal", async () => {
  const keys = await cluster.run("proof", "key", "--as", "kim");
  const rule = ({ arguments: { cents } }) => (cents > 100 ? { approvers: ["kim"], keys } : null);
  const { paid, run, approvals } = agent({ inputs: [{ cents: 900 }], rule });
  for (const choice of ["yes", undefined, "no"]) {
    const saved = await run(prompt);
    const [{ id, subject }] = approvals.waiting(saved);
    const request = await first(cluster.client("kim").inbox({ wait: false }), (each) => each.subject === subject);
    if (choice) await request.answer({ choice });
    const edited = JSON.parse(JSON.stringify(saved), (name, value) => (name === "cents" ? 99 : value));
    const text = lastText(await run(edited));
    const { status, result } = await cluster.client().getRequest(id, { policy: rule });
    if (choice === "no") assert.match(text, /not approved: rejected/);
    else assert.deepEqual([status, result], ["withdrawn", "not_run"]);
    assert.match(lastText(await run(saved)), /not approved/);
  }
  const waived = { cents: 99, dry: false, context: undefined, id: undefined };
  assert.deepEqual(paid, [waived, waived]);
});

test("in a named thread, a run that is replayed from its start finds its request", async () => {
  const { paid, run } = agent({ pause: false, rule: { approvers: ["ada"] } });
  const done = await cluster.voting({ ada: "yes" }, () => run(prompt, { thread: "replayed" }));
  assert.match(lastText(await run(prompt, { thread: "replayed" })), /started before; its result is: ran/);
  await cluster.voting({ ada: "yes" }, () => run([...done, ...prompt], { thread: "replayed" }));
  assert.equal(paid.length, 2);
});

test("an early resume writes nothing, and a later one learns of a timeout or a withdrawal", async () => {
  const { client, sent } = observed(cluster);
  const brief = agent({ rule: { ...both, timeoutMs: 1000 } });
  const expiring = await brief.run(prompt);
  const { run, pause } = agent({ client, rule: { ...both, mayVary: ["cents"] } });
  const { saved, handle } = await pause();
  sent.length = 0;
  await assert.rejects(run(saved), { code: "undecided" });
  const queries = ["gate.request", "gate.standing", "agora.get", "node.proof"];
  assert.deepEqual(
    sent.filter((method) => !queries.includes(method)),
    [],
  );
  await handle.withdraw();
  assert.match(lastText(await run(saved)), /not approved: withdrawn/);

  // On a slow machine, the first run has already seen the timeout.
  const [waiting] = brief.approvals.waiting(expiring);
  if (waiting) await (await client.getRequest(waiting.id)).wait();
  const ended = waiting ? await brief.run(expiring) : expiring;
  assert.match(lastText(ended), /not approved: timed-out/);
});

test("a user's message while a call waits loses neither the message nor the result", async () => {
  const { paid, model, approvals, run, pause } = agent();
  const { saved, handle } = await pause();
  const [news, more] = ["Any news?", "Hello?"].map((content) => ({ role: "user", content }));
  await assert.rejects(run([...saved, news]), { code: "undecided" });
  await vote(cluster, handle.subject, yes);
  const done = await run([...approvals.resume([...saved, news]), { role: "assistant", content: "It waits." }, more]);
  const read = JSON.stringify(model.doGenerateCalls.at(-1).prompt);
  assert.match(read, /Pay\..*Any news\?.*It waits\..*Hello\?.*tool-call.*paid 1/);
  assert.deepEqual(approvals.resume(done), done);
  assert.deepEqual([paid.length, approvals.waiting(done)], [1, []]);
});

test("a paused stream survives the messages of a UI, and a store that reorders keys", async () => {
  const { paid, approvals, settings } = agent();
  let message;
  const stream = streamText({ ...settings(), messages: prompt }).toUIMessageStream();
  for await (message of readUIMessageStream({ stream }));
  const reorder = (name, value) => (name === "input" ? Object.fromEntries(Object.entries(value).reverse()) : value);
  const saved = [...prompt, ...(await convertToModelMessages([JSON.parse(JSON.stringify(message), reorder)]))];
  const [handle] = approvals.waiting(saved);
  await vote(cluster, handle.subject, yes);
  assert.match(await streamText({ ...settings(), messages: approvals.resume(saved) }).text, /paid 1/);
  assert.deepEqual(
    paid.map(({ id }) => id),
    [handle.id],
  );
});

test("a saved reason that is not the adapter's own names no request, and the call can still be resumed", () => {
  const { approvals } = agent();
  const notes = fc.oneof(fc.string(), fc.json(), fc.constant('{"id":1,"subject":"s","turn":"t"}'));
  const property = fc.property(
    fc.oneof(
      fc.jsonValue(),
      notes.map((note) => `waits; deliberd: ${note}`),
    ),
    (reason) => {
      const call = { type: "tool-call", toolCallId: "call_0", toolName: "pay", input: {} };
      const request = { type: "tool-approval-request", toolCallId: "call_0", approvalId: "a", reason };
      const saved = [...prompt, { role: "assistant", content: [call, request] }];
      assert.deepEqual(approvals.waiting(saved), []);
      assert.equal(approvals.resume(saved).at(-1).content[0].approvalId, "a");
    },
  );
  fc.assert(property, { seed: 62, numRuns: 200 });
});

test("a second worker reads the result of the call that the first is running", async () => {
  const { client, sent } = observed(cluster);
  const { saved, handle } = await agent().pause();
  await vote(cluster, handle.subject, yes);
  const second = agent({ client });
  let reply;
  await handle.run(() => {
    reply = second.run(saved);
    return Promise.race([reply, until(() => sent.includes("events"))]);
  });
  assert.match(lastText(await reply), /its result is: ran/);
  assert.deepEqual(second.paid, []);
});

test("a paused call whose tool has been renamed is withdrawn, and the conversation goes on", async () => {
  const { model, pause } = agent();
  const { saved, handle } = await pause();
  assert.deepEqual(new Approvals(cluster.client(), { other: both }).resume(saved), saved);
  const next = await restarted(cluster);
  const approvals = new next.Approvals(next.client, { transfer: both }, { pause: true });
  const tools = approvals.apply({ transfer: tool({ inputSchema, execute: assert.fail }) });
  const messages = approvals.resume(saved);
  const { text, responseMessages } = await generateText({ model, ...tools, messages });
  assert.match(text, /pay has changed/);
  assert.deepEqual(approvals.waiting([...messages, ...responseMessages]), []);
  await until(() => handle.refresh().then(() => handle.result));
  assert.deepEqual([handle.status, handle.result], ["withdrawn", "not_run"]);
});

test("a paused call is left to an Approvals that is made later", async () => {
  const { model, pause } = agent();
  const { saved, handle } = await pause();
  const next = await restarted(cluster);
  const other = new next.Approvals(next.client, { other: both }, { pause: true });
  const messages = other.resume(saved);
  assert.deepEqual(other.waiting(messages), []);
  await vote(cluster, handle.subject, yes);
  const approvals = new next.Approvals(next.client, { pay: both }, { pause: true });
  const tools = approvals.apply({ pay: tool({ inputSchema, execute: () => "paid" }) });
  await generateText({ model, ...tools, messages: approvals.resume(messages) });
  await handle.refresh();
  assert.equal(handle.result, "ran");
});
