import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { expect, test } from "./fixtures.js";

test("the TypeScript SDK gets and verifies an approval in a browser", async ({ cluster, page }) => {
  const identity = readFileSync(join(cluster.dir, "n0/keys/ada.json"), "utf8");
  const contents = `
    import { Client } from "../../sdk/typescript/src/index.js";
    export const approval = new Client({ nodes: location.origin, identity: ${identity} }).approve("pay", { cents: 7 }, { approvers: ["kim", "lee"] });`;
  const { outputFiles } = await build({ stdin: { contents, resolveDir: import.meta.dirname }, bundle: true, platform: "browser", globalName: "sdk", write: false });
  await page.goto(`${cluster.url}/healthz`);
  const decision = page.evaluate(`(() => { ${outputFiles[0]?.text}; return sdk.approval; })()`);
  for (const person of ["kim", "lee"]) {
    const { asks } = await cluster.query<{ asks: { subject: string }[] }>("agent.inbox", { wait_ms: 60_000 }, person);
    await cluster.act(person, "agora.vote", { roundId: asks[0]?.subject, choice: "yes" });
  }
  expect(await decision).toMatchObject({ approved: true, approvedBy: ["kim", "lee"] });
});
