// A job of release 0.4.0 that uses one call id every night. Its day is the rule's timeout.
import { setTimeout as sleep } from "node:timers/promises";
import { Cluster } from "deliberd/testing";

const day = 4000;
const options = { callId: "shard-1", approvers: ["kim"], timeoutMs: day };
const cluster = await Cluster.start();
try {
  const client = cluster.client();
  for (const pause of [0, day]) {
    await sleep(pause);
    const decision = await cluster.voting({ kim: "yes" }, () => client.approve("vacuum", { shard: 1 }, options));
    if (!decision.approved) continue;
    await client.report(decision, "ran");
    console.log(decision.subject);
  }
} finally {
  await cluster.close();
}
