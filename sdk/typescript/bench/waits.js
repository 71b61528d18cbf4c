// Measures what waiting costs a client: node bench/waits.js [WAITS] [SECONDS]
// It needs the compiled SDK, and deliberd on the PATH. It fails if the waits take 2% of a core or more.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "deliberd";
import { Cluster } from "deliberd/testing";

const [waits = 1000, seconds = 60] = process.argv.slice(2).map(Number);
const limit = 0.02;
const rule = { approvers: ["kim"] };

/** Runs `work` for each item, a few at a time. */
async function each(items, work) {
  const rest = items.values();
  await Promise.all(
    Array.from({ length: 16 }, async () => {
      for (const item of rest) await work(item);
    }),
  );
}

/** Counts a client's HTTP requests. */
class Traffic {
  calls = 0;
  streams = 0;
  fetch = (url, options) => {
    if (url.includes("/events")) this.streams++;
    else this.calls++;
    return fetch(url, options);
  };

  async quiet() {
    for (let before = -1; before !== this.calls; await sleep(2000)) before = this.calls;
  }
}

async function measureIdle(traffic) {
  const [calls, cpu, began] = [traffic.calls, process.cpuUsage(), performance.now()];
  await sleep(1000 * seconds);
  const { user, system } = process.cpuUsage(cpu);
  return { share: (user + system) / 1000 / (performance.now() - began), calls: traffic.calls - calls };
}

const cluster = await Cluster.start();
try {
  const traffic = new Traffic();
  const client = new Client({ nodes: cluster.nodes, identity: cluster.env().DELIBERD_AS, fetch: traffic.fetch });
  const handles = [];
  await each([...Array(waits).keys()], async (cents) => {
    handles.push(await client.request("refund", { cents }, { ...rule, id: `refund-${cents}` }));
  });
  const decisions = Promise.all(handles.map((handle) => handle.wait()));
  await traffic.quiet();
  const { share, calls } = await measureIdle(traffic);
  console.log(`${waits} waits for ${seconds} s: ${(100 * share).toFixed(2)}% of a core, ${calls} queries`);

  const [kim, began] = [cluster.client("kim"), performance.now()];
  await each(handles, ({ subject }) => kim.agora.vote({ roundId: subject, choice: "yes" }, { verify: false }));
  assert.ok((await decisions).every(({ approved }) => approved));
  const took = ((performance.now() - began) / 1000).toFixed(1);
  console.log(`all approved and verified in ${took} s; event streams opened: ${traffic.streams}`);
  assert.ok(share < limit, `waiting takes ${100 * limit}% of a core or more`);
} finally {
  await cluster.close();
}
