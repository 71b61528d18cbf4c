import assert from "node:assert/strict";
import { test } from "node:test";
import { ask, both, start, via } from "./support.js";

test("a retry learns that its call is voided once the recovery is accepted", async (t) => {
  const cluster = await start(t, 4);
  await ask(cluster.client(), "pay", {});
  const survivors = [cluster.nodes[0], cluster.nodes[2]];
  for (const lost of ["2", "4"]) await cluster.run("dev", "kill", lost, "--dir", ".");
  await cluster.run("recover", "close", "a", "--node", survivors[0]);
  await cluster.run("recover", "close", "b", "--node", survivors[1]);
  await cluster.run("recover", "make", "a", "b", "--as", "operator", "--node", survivors.join(","));
  const recovery = (await cluster.run("recover", "show", "recovery.json", "--field", "recovery")).trim();

  const retry = (options) => via(cluster, survivors, options).approve("pay", {}, { ...both, waitMs: 0 });
  await assert.rejects(retry(), { code: "recovery_not_accepted" });
  await assert.rejects(retry(), { code: "recovery_not_accepted" });
  await assert.rejects(retry({ acceptRecovery: [recovery] }), { code: "voided" });
});
