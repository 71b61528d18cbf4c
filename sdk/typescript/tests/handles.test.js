import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { AlreadyStartedError, Client, currentApproval, NotApprovedError } from "deliberd";
import { Cluster } from "deliberd/testing";
import { all, allow, both, first, identity, observed, proxy, until, via, vote, yes } from "./support.js";

let cluster;
before(async () => (cluster = await Cluster.start()));
after(() => cluster.close());

/** Each test has a tool of its own, which is also its request's id. */
const request = (id, options, client = cluster.client()) =>
  client.request(id, { cents: 7 }, { ...both, id, ...options });

async function decided(id, choices = yes, options = {}) {
  const handle = await request(id, options);
  await vote(cluster, handle.subject, choices);
  await handle.wait();
  return handle;
}

const shownTo = async (name, subject) =>
  first(cluster.client(name).inbox({ wait: false }), (ask) => ask.subject === subject);

test("another client gets the request by its id, with every reason, and runs it once", async () => {
  const made = await request("once");
  assert.deepEqual([made.status, made.decision, made.result], ["pending", undefined, undefined]);
  await assert.rejects(made.run(assert.fail), { code: "undecided" });
  await vote(cluster, made.subject, yes);
  const handle = await cluster.client().getRequest("once");
  assert.deepEqual([handle.status, handle.tool, handle.arguments], ["approved", "once", { cents: 7 }]);
  assert.deepEqual(
    handle.decision.reasons.map(({ kind, reason }) => [kind, reason]),
    [
      ["yes", "kim says yes"],
      ["yes", "lee says yes"],
    ],
  );
  const paid = await handle.run(async ({ arguments: { cents } }) => [await cents, currentApproval().id]);
  assert.deepEqual([paid, currentApproval()], [[7, "once"], undefined]);
  assert.deepEqual([handle.status, handle.result, handle.decision.approved], ["approved", "ran", false]);
  await assert.rejects(
    made.run(assert.fail),
    (error) => error instanceof AlreadyStartedError && error.decision.result === "ran",
  );
  assert.equal((await cluster.client("kim").gate.get({ gate: "program", subject: made.subject })).result, "ran");
  await assert.rejects(cluster.client().getRequest("none"), { name: "RefusedError", code: "not_found" });
});

test("a repeat returns the earlier decision and its result, also under another reason or rule", async () => {
  const approve = (options) => cluster.client().approve("repeat", { cents: 7 }, { ...both, id: "repeat", ...options });
  const { subject } = await decided("repeat");
  const decision = await approve({ reason: "After a deploy.", timeoutMs: 5000 });
  assert.deepEqual([decision.approved, decision.subject, decision.id], [true, subject, "repeat"]);
  const crashed = await approve();
  assert.deepEqual([crashed.approved, crashed.outcome, crashed.result], [false, "approved", "unknown"]);
  await cluster.client().report(decision, "failed");
  assert.equal((await approve()).result, "failed");
});

test("another call under the same id is refused, and the error names what differs", async () => {
  await request("taken");
  const other = (tool, args) => cluster.client().request(tool, args, { ...both, id: "taken" });
  await assert.rejects(other("taken", { cents: 8 }), { name: "RefusedError", code: "other_call", message: /cents/ });
  await assert.rejects(other("wipe", { cents: 7 }), { code: "other_call", message: /tool/ });
});

test("a call id is an idempotency key that different calls may share", async () => {
  const client = cluster.client();
  const callId = `${"😀".repeat(200)}\n`;
  const approve = (cents) => client.approve("shared", { cents }, { approvers: ["ada"], callId });
  const [one, two] = await cluster.voting({ ada: "yes" }, () => Promise.all([approve(1), approve(2)]));
  assert.deepEqual([one.approved, two.approved, one.id === two.id], [true, true, false]);
  await client.report(one, "ran");
  const repeat = await approve(1);
  assert.deepEqual([repeat.approved, repeat.result, repeat.subject], [false, "ran", one.subject]);
});

test("a call id whose approval falls short of today's rule is asked for again, and a strict id is not", async () => {
  const approve = (rule) => cluster.client().approve("stricter", { cents: 7 }, { ...rule, waitMs: 0 });
  for (const named of [{ callId: "stricter" }, { id: "stricter" }]) {
    const { details } = await approve({ approvers: ["kim"], ...named }).catch((error) => error);
    await vote(cluster, details.subject, { kim: "yes" });
    const error = await approve({ ...both, ...named }).catch((thrown) => thrown);
    assert.equal(error.code, named.id ? "too_few_approvals" : "undecided");
    if (named.id) continue;
    const { call } = await shownTo("lee", error.details.subject);
    assert.deepEqual(
      call.arguments.$earlier.map(({ subject }) => subject),
      [details.subject],
    );
  }
});

test("two workers that race open one round, and run it once", async () => {
  const handles = await Promise.all([request("race"), request("race")]);
  assert.equal(handles[0].subject, handles[1].subject);
  await vote(cluster, handles[0].subject, yes);
  let runs = 0;
  const ends = await Promise.allSettled(handles.map((handle) => handle.run(() => runs++)));
  assert.equal(runs, 1);
  assert.deepEqual(
    ends.flatMap(({ reason }) => reason?.code ?? []),
    ["already_started"],
  );
});

test("an exception is reported as failed, and with retryAfterMs the call is tried again", async () => {
  const down = () => Promise.reject(new Error("the provider is down"));
  const failed = await decided("failed");
  await assert.rejects(failed.run(down), /is down/);
  await assert.rejects(failed.run(assert.fail, { retryAfterMs: 0 }), { code: "already_started" });
  assert.equal(failed.result, "failed");

  const retried = await decided("retried");
  await assert.rejects(retried.run(down, { retryAfterMs: 0 }), /is down/);
  assert.equal(retried.result, "unknown");
  await assert.rejects(retried.run(assert.fail, { retryAfterMs: 3600_000 }), { code: "already_started" });
  assert.equal(await retried.run(() => currentApproval().approved, { retryAfterMs: 0 }), true);
  assert.equal(retried.result, "ran");
});

test("a withdrawal ends the wait, leaves the inboxes, and makes an approval unusable", async () => {
  const pending = await request("cancelled");
  const waiting = pending.wait();
  await (await cluster.client().getRequest("cancelled")).withdraw("the customer has cancelled");
  const { approved, outcome } = await waiting;
  assert.deepEqual([approved, outcome, await shownTo("kim", pending.subject)], [false, "withdrawn", undefined]);

  const stale = await decided("unwanted");
  await (await cluster.client().getRequest("unwanted")).withdraw();
  await assert.rejects(
    stale.run(assert.fail),
    (error) => error instanceof NotApprovedError && /withdrawn/.test(error.message),
  );

  const done = await decided("done");
  await done.run(() => undefined);
  await assert.rejects(done.withdraw(), { code: "already_started" });
});

test("asking again shows the approvers the history, and an old handle cannot run the new call", async () => {
  const refused = await decided("again", { kim: "no" });
  assert.equal((await request("again")).decision.objections[0].reason, "kim says no");
  const corrected = await refused.askAgain({ cents: 4 });
  const history = [{ subject: refused.subject, status: "rejected" }];
  assert.deepEqual((await shownTo("lee", corrected.subject)).call.arguments, { cents: 4, $earlier: history });
  assert.deepEqual([corrected.status, corrected.arguments, corrected.earlier], ["pending", { cents: 4 }, history]);
  await vote(cluster, corrected.subject, yes);
  await assert.rejects(refused.run(assert.fail), { code: /^(other_call|not_approved)$/ });
  assert.equal(await corrected.run((handle) => handle.arguments.cents), 4);

  const found = await cluster.client().getRequest("again");
  await assert.rejects(found.askAgain(), { code: "bad_rule" });
  const third = await found.askAgain(undefined, { approvers: ["kim"] });
  const fourth = await third.askAgain();
  assert.deepEqual(
    fourth.earlier.map(({ status, result }) => [status, result]),
    [
      ["rejected", undefined],
      ["approved", "ran"],
      ["withdrawn", undefined],
    ],
  );
  assert.deepEqual(
    [fourth.arguments, (await shownTo("kim", fourth.subject)).details.proposal.voters],
    [{ cents: 4 }, ["kim"]],
  );
});

test("a deadline limits deciding, not collecting", async () => {
  const approved = await request("late", { approvers: ["kim"], approvals: 1, timeoutMs: 3000 });
  await vote(cluster, approved.subject, { kim: "yes" });
  const ignored = await request("ignored", { timeoutMs: 3000 });
  await assert.rejects(ignored.wait({ timeoutMs: 0 }), {
    code: "undecided",
    details: { subject: ignored.subject, id: "ignored" },
  });
  assert.equal((await ignored.wait()).outcome, "timed-out");
  const repeat = await request("ignored", { timeoutMs: 3000 });
  assert.deepEqual([repeat.status, repeat.subject], ["timed-out", ignored.subject]);
  assert.equal(await (await cluster.client().getRequest("late")).run(() => "ran"), "ran");
});

test("only a rule that says what may vary offers a standing approval, which also releases a waiting request", async () => {
  const [client, rule] = [cluster.client(), { ...both, mayVary: ["cents"] }];
  const pay = (id, args, options = rule) => client.request("vary", { to: "acme", ...args }, { ...options, id });
  const plain = await pay("vary-0", { cents: 0 }, both);
  const offer = first(cluster.client("kim").gate.standing({ gate: "program", subject: plain.subject }));
  await assert.rejects(offer, { code: "not_found" });

  const [given, waiting] = [await pay("vary-1", { cents: 1 }), await pay("vary-2", { cents: 2 })];
  const released = waiting.wait();
  await allow(cluster, given.subject);
  assert.equal((await released).outcome, "standing");
  assert.equal((await pay("vary-3", { cents: 3 })).status, "standing");
  assert.equal((await pay("vary-4", { cents: 3, to: "eve" })).status, "pending");
  const covered = await cluster.client().getRequest("vary-3");
  assert.deepEqual(await covered.run((handle) => handle.arguments), { to: "acme", cents: 3 });
  assert.equal((await covered.askAgain(undefined, rule)).status, "pending");
});

test("a policy verifies the request by the rule for its call", async () => {
  await decided("policy", { kim: "yes" }, { approvers: ["kim"], approvals: 1 });
  const above = (limit) => (call) => (call.arguments.cents > limit ? both : { approvers: ["kim"] });
  const short = await cluster.client().getRequest("policy", { policy: above(5) });
  assert.deepEqual([short.status, short.decision.approved], ["approved", false]);
  await assert.rejects(short.run(assert.fail), { name: "NotApprovedError", message: /1 of the 2 required/ });
  await assert.rejects(cluster.client().getRequest("policy", { policy: () => undefined }), { code: "bad_rule" });
  assert.equal((await cluster.client().getRequest("policy", { policy: above(100) })).decision.approved, true);
});

test("the queue yields a request until it is finished, and finishes those that cannot run", async () => {
  const client = cluster.client();
  const open = (id) => client.request("queue", { id }, { approvers: ["kim"], id });
  const [early, refused, late] = await Promise.all(["queue-early", "queue-refused", "queue-late"].map(open));
  await vote(cluster, early.subject, { kim: "yes" });
  await vote(cluster, refused.subject, { kim: "no" });
  const seen = [];
  for await (const handle of client.decided("queue", { everyMs: 200 })) {
    seen.push(handle.id);
    if (seen.length === 2) await vote(cluster, late.subject, { kim: "yes" });
    if (handle.id === late.id) await handle.run(() => undefined);
    if (handle.id === early.id && seen.includes(late.id)) break;
  }
  assert.deepEqual(
    seen.filter((id) => id !== early.id),
    [refused.id, late.id],
  );
  assert.equal((await client.getRequest(refused.id)).result, "not_run");
  assert.deepEqual(
    (await all(client.decided(["queue"], { wait: false }))).map(({ id }) => id),
    [early.id],
  );
});

test("neither a policy that fails nor an approval that falls short stops the queue", async (t) => {
  const warn = t.mock.method(console, "warn", () => undefined);
  const client = cluster.client();
  for (const [id, approvers] of [
    ["mixed-1", ["kim"]],
    ["mixed-2", ["lee"]],
    ["mixed-3", ["lee"]],
  ]) {
    const { subject } = await client.request("mixed", { id }, { approvers, id });
    await vote(cluster, subject, { [approvers[0]]: "yes" });
  }
  const policy = (call) =>
    call.arguments.id === "mixed-2" ? assert.fail("a bug in the policy") : { approvers: ["lee"] };
  const handles = await all(client.decided("mixed", { policy, wait: false }));
  assert.deepEqual(
    handles.map(({ id, decision }) => `${id} ${decision.approved}`),
    ["mixed-1 false", "mixed-3 true"],
  );
  assert.equal(warn.mock.callCount(), 2);
});

test("looking at a request writes nothing", async () => {
  const rule = { ...both, mayVary: ["cents"], waitMs: 0 };
  const look = async (client) => {
    for (const named of [{ id: "look" }, { callId: "look" }, {}]) {
      await assert.rejects(client.approve("look", { cents: 7 }, { ...rule, ...named }), { code: "undecided" });
    }
    await (await client.getRequest("look")).refresh();
    assert.deepEqual(await all(client.decided("look", { wait: false })), []);
  };
  await look(cluster.client());
  const { client, sent } = observed(cluster);
  await look(client);
  assert.deepEqual(
    sent.filter((method) => /^(agora\.propose|gate\.(use|hold|release|start))$/.test(method)),
    [],
  );
});

test("a lost report is sent again, and one that stays lost is logged", async (t) => {
  const warn = t.mock.method(console, "warn", () => undefined);
  let losses = 2;
  const lossy = await proxy(t, cluster, (method, _, forward) =>
    method === "gate.finish" && losses-- > 0 ? undefined : forward(),
  );
  const run = async (id, patienceMs) => {
    await decided(id);
    assert.equal(await (await via(cluster, lossy, { patienceMs }).getRequest(id)).run(() => "paid"), "paid");
    return (await cluster.client().getRequest(id)).result;
  };
  assert.deepEqual([await run("lost-1", 30_000), warn.mock.callCount()], ["ran", 0]);
  losses = Infinity;
  assert.deepEqual([await run("lost-2", 0), warn.mock.callCount()], ["unknown", 1]);
});

test("a signal ends each kind of wait, and leaves the request open", async () => {
  const { client, sent } = observed(cluster);
  const stop = new AbortController();
  const { signal } = stop;
  const handle = await request("abort", {}, client);
  const waits = Promise.allSettled([
    handle.wait({ signal }),
    client.approve("abort", { cents: 7 }, { ...both, id: "abort", signal }),
    all(client.decided("abort", { signal })),
  ]);
  await until(() => sent.includes("gate.requests"));
  stop.abort();
  assert.deepEqual(
    (await waits).map(({ reason }) => reason.name),
    ["AbortError", "AbortError", "AbortError"],
  );
  assert.equal((await cluster.client().getRequest("abort")).status, "pending");
});

test("a bad id or time is refused before anything is sent", async () => {
  const client = new Client({ identity, fetch: assert.fail });
  const malformed = { name: "InputError", code: "malformed" };
  for (const id of [undefined, "", 17, "a\nb", "x".repeat(201)]) {
    await assert.rejects(client.request("pay", {}, { ...both, id }), malformed);
    await assert.rejects(client.getRequest(id), malformed);
  }
  for (const options of [{ waitMs: "5" }, { waitMs: NaN }, { id: "1", callId: "1" }]) {
    await assert.rejects(client.approve("pay", {}, { ...both, ...options }), malformed);
  }
  assert.throws(() => client.decided("pay", { everyMs: "often" }), malformed);
  assert.throws(() => client.decided([]), malformed);
  await assert.rejects(client.getRequest("1", both), { ...malformed, message: /no option approvers/ });
});
