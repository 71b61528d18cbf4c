// A job of release 0.4.0 that uses one call id every night. Its day is the rule's timeout.
// With 0.4.0 the node's clock ends the day, so it is real. If a night outlasts it, the job starts over with a longer one.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Cluster } from "deliberd/testing";

const cluster = await Cluster.start();
const client = cluster.client();

async function night(day: number): Promise<string | undefined> {
  const [began, options] = [Date.now(), { callId: `every-${day}`, approvers: ["kim"], timeoutMs: day }];
  try {
    const decision = await cluster.voting({ kim: "yes" }, () => client.approve("vacuum", { shard: 1 }, options));
    assert.ok(decision.approved);
    await client.report(decision, "ran");
    return decision.subject;
  } catch (error) {
    if (Date.now() - began < day) throw error;
  }
}

try {
  for (const day of [1000, 4000, 16_000, 64_000]) {
    const first = await night(day);
    const second = first && (await sleep(day).then(() => night(day)));
    if (!second) continue;
    console.log(first, second);
    break;
  }
} finally {
  await cluster.close();
}
