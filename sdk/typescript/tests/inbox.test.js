import assert from "node:assert/strict";
import { test } from "node:test";
import { Verifier } from "deliberd";
import { all, first, start } from "./support.js";

const hour = 3_600_000;

async function openRound(cluster) {
  const body = { title: "?", participants: ["ada", "ben", "cyd"], windows: { collect_ms: hour } };
  return (await cluster.client().deliberatic.open(body)).result.round;
}

async function endRound(cluster, round) {
  for (const name of ["ada", "ben", "cyd"]) await cluster.client(name).deliberatic.done({ round });
}

test("a late answer is noticed", async (t) => {
  const [cluster, warn] = [await start(t), t.mock.method(console, "warn", () => {})];
  const round = await openRound(cluster);
  const request = await first(cluster.client("ada").inbox());
  await endRound(cluster, round);
  assert.equal(await request.answer({ answer: "A" }), undefined);
  assert.equal(request.missed.code, "round_closed");
  assert.match(warn.mock.calls[0].arguments[0], /does not count/);

  const now = t.mock.method(Date, "now", () => request.deadlineMs - 7);
  assert.equal(request.timeLeftMs(), 7);
  now.mock.mockImplementation(() => request.deadlineMs + 7);
  assert.equal(request.timeLeftMs(), 0);
  now.mock.restore();
});

test("a round that is being handled waits while others are yielded", async (t) => {
  const [cluster, logged] = [await start(t), t.mock.method(console, "error", () => {})];
  const round = await openRound(cluster);
  const inbox = cluster.client("ada").inbox({ wait: false });
  let fail;
  (await inbox.next()).value.handledBy(new Promise((_, reject) => (fail = reject)));
  await cluster.client("ben").deliberatic.position({ round, answer: "B" }); // changes the request
  const second = await openRound(cluster);
  assert.equal((await inbox.next()).value.subject, second);
  fail(new Error("no model"));
  assert.deepEqual((await all(inbox)).map(({ subject }) => subject), [round]);
  assert.equal(logged.mock.calls[0].arguments[1].message, "no model");
});

test("a verifier says what another file is", async (t) => {
  const cluster = await start(t);
  const [client, round] = [cluster.client(), await openRound(cluster)];
  await endRound(cluster, round);
  const { genesis } = await client.membership.genesis();
  const verifier = await Verifier.create(genesis);
  await assert.rejects(verifier.verify(await client.deliberatic.export({ round })), { fix: /evidence verify/ });
  await assert.rejects(verifier.verify(genesis), { message: /is a genesis/ });
  await assert.rejects(verifier.verify({}), { fix: /proof get/ });
  await assert.rejects(verifier.verify({ v: 3 }), { fix: /newer SDK/ });
  await assert.rejects(Verifier.create((await client.prove(1)).proof), { message: /not a genesis/ });
});
