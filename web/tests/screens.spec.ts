// With SCREENSHOTS=DIR, this also saves a picture of every screen.
import { join } from "node:path";
import { inspect, pictures } from "./accessibility.js";
import type { Cluster } from "./cluster.js";
import { bounceRun, clearRound, contestedRound, debate, propose, secret, submit, toolCall } from "./decisions.js";
import { button, expect, forge, openDetails, phone, test } from "./fixtures.js";

test.use({ voters: pictures ? 4 : 1 });

async function populate(cluster: Cluster) {
  await cluster.register("agent", "gate");
  const outcomes = [[0.9, "pump A"], [0.6, "pump B"], [0.9, "pump A"], [0.6, "pump A"], [0.3, "pump B"]] as const;
  for (const [i, [probability, answer]] of outcomes.entries()) {
    await cluster.act("ops", "deliberatic.outcome", { round: await clearRound(cluster, `Which pump for line ${i + 1}?`, { probability }), answer });
  }
  const agora = await propose(cluster, { title: "Release 4.2.0 to production", service: "checkout", rollback: "automatic" }, ["ada", "ben", "cyd"]);
  for (const [who, choice, reason] of [["ada", "yes"], ["ben", "no", "Not on a Friday."], ["cyd", "yes", "The canary is clean."]] as const) {
    await cluster.act(who, "agora.vote", { roundId: agora, choice, reason });
  }
  const acp = await submit(cluster, { title: "Add an index on orders.customer_id", concurrently: true }, { quorum: 2 });
  await cluster.act("ben", "acp.respond", { proposal_id: acp, response_type: "endorse", confidence: 0.9, reason: "It halves the p99." });
  await cluster.act("cyd", "acp.respond", { proposal_id: acp, response_type: "challenge", confidence: 0.4, reason: "Writes get slower." });
  const [contested, bounce] = [await contestedRound(cluster, "Which region for the archive?"), await bounceRun(cluster)];
  const live = await debate(cluster, "Which region for the orders database?", ["ada", "ben", "cyd", "kim"]);
  const edits = [{ oldText: "replicas: 3\nresources:\n  memory: 512Mi\n  cpu: 500m\ntimeout: 30s", newText: "replicas: 6\nresources:\n  memory: 1Gi\n  cpu: 500m\ntimeout: 30s\nretries: 2" }];
  const edit = await propose(cluster, { ...toolCall("edit_file", { path: "/srv/deploy/checkout.yaml", edits }), reason: "it changes production" }, ["ben", "kim", "lee"],
    { vetoers: ["kim"], quorum: undefined, approvals: 2, timeoutMs: 600_000 }, "gate");
  await cluster.act("ben", "agora.vote", { roundId: edit, choice: "yes", reason: "Matches the load test." });
  await propose(cluster, toolCall("write_file", { path: "/srv/reports/invoice\u202Efdp.sh", content: "#!/bin/sh\necho\u200B done\n", token: secret }), ["kim"], { timeoutMs: 1_800_000 }, "gate");
  await submit(cluster, toolCall("run_query", { sql: "DELETE FROM sessions WHERE seen < now() - interval '90 days'" }, "postgres"), { escalate_policy: "deletes", expires_in_ms: 3_000_000 }, "gate");
  const failed = await submit(cluster, toolCall("move_file", { destination: "/srv/b", source: "/srv/reports/2026.csv" }, "secure-filesystem-server"), { escalate_policy: "moves" }, "gate");
  await cluster.act("lee", "acp.resolve", { proposal_id: failed, outcome: "approved" });
  await cluster.act("gate", "gate.report", { subject: failed, result: "failed" });
  await cluster.cli("evidence", "export", contested, "--out", "round.json");
  return { agora, acp, contested, live, bounce, failed };
}

for (const [size, device] of Object.entries({ wide: {}, narrow: phone })) {
  test(`axe finds nothing on any ${size} screen, and none scrolls sideways`, async ({ cluster, signIn, browser }) => {
    const page = await signIn("kim", device);
    const visit = async (name: string, path: string, ready: string | RegExp, at = page) => {
      await at.goto(`${cluster.url}/#${path}`);
      await expect(at.getByText(ready).filter({ visible: true }).first()).toBeVisible();
      await inspect(at, name);
    };
    await visit("inbox-empty", "/", "You are up to date");
    await visit("decisions-empty", "/decisions", "No decisions yet");
    await visit("reputation-empty", "/reputation", "No ratings yet");

    const made = await populate(cluster);
    await visit("decisions", "/decisions", "Release 4.2.0");
    await visit("inbox-list", "/", "4 requests wait");
    for (const [name, request, answer] of [
      ["edit", "edit_file", "Veto"], ["hidden", "write_file", "Reject"],
      ["resolve", "run_query", "Approve"], ["position", "Which region", "Nothing to add"],
    ] as const) {
      if (size === "narrow") await page.goto("/#/");
      await page.getByRole("link", { name: request }).click();
      await expect(page.getByRole("region", { name: "Selected request" }).getByRole("heading", { name: request })).toBeVisible();
      await expect(button(page, answer)).toBeEnabled();
      await inspect(page, `inbox-${name}`);
    }
    await visit("agora", `/decisions/agora/${made.agora}`, "verified the outcome, the count, who asked");
    await visit("acp", `/decisions/acp/${made.acp}`, "verified the outcome, the count and");
    await visit("round-live", `/decisions/deliberatic/${made.live}`, "Propose another answer");
    await button(page, "Challenge").first().click();
    await inspect(page, "round-challenge");
    await visit("call-failed", `/decisions/acp/${made.failed}`, "verified the outcome");
    await visit("round", `/decisions/deliberatic/${made.contested}`, "verified the question");
    expect(await page.locator("main").innerText()).not.toMatch(/[στρ]|path|Deliberatic|epoch/);
    await openDetails(page);
    await inspect(page, "round-details");
    await visit("bounce", `/decisions/bounce/${made.bounce}`, "verified the outcome, the authors");
    await visit("missing", "/decisions/agora/ada/none", "not_found");
    await visit("new-agora", "/decisions/new", "May veto");
    for (const protocol of ["Debate", "Review", "Document"]) {
      await page.getByRole("radio", { name: protocol }).check();
      await inspect(page, `new-${protocol.toLowerCase()}`);
    }
    await visit("reputation", "/reputation", "Influence");
    await visit("reputation-ada", "/reputation/ada", "Latest changes");
    await visit("cluster", "/cluster", "No change of the nodes");
    await forge<unknown[]>(page, "node.guilt", (proofs) => proofs.push({ node_id: "12D3KooWEi5ZhNTXcrr3ZT1fX7S7KqwJxV7R15nMZXmTubG48NeQ", logs: {} }));
    await forge<{ changes: unknown[] }>(page, "membership.changes", ({ changes }) =>
      changes.push({ change: made.acp, what: "upgrade", subject: "3", approvals: ["ops"], awaits: ["lab-b", "lab-c"], weight: 1, needed: 3, expires_ms: Date.now() + 86_400_000 }));
    await expect(page.getByText("Two conflicting logs")).toBeVisible();
    await visit("cluster-trouble", "/cluster", "Upgrade to version 3");
    await visit("devices", "/devices", "This device");
    await visit("not-found", "/nothing", "There is no such page");
    await visit("verify-empty", "/verify", "Choose a cluster first");
    await page.getByLabel("genesis.json").setInputFiles(cluster.genesis);
    await page.getByLabel("an export or a proof").setInputFiles(join(cluster.dir, "round.json"));
    await visit("verify", "/verify", "Verified: round.json");
    await forge<{ resolution: { outcome: string } }>(page, "agora.get", (view) => (view.resolution.outcome = "rejected"));
    await visit("forged", `/decisions/agora/${made.agora}`, "forged_response");
    await page.unrouteAll({ behavior: "ignoreErrors" });

    const redirect_uri = "http://127.0.0.1:1/callback";
    const registered = await fetch(`${cluster.url}/oauth/register`, { method: "POST", body: JSON.stringify({ client_name: "Editor", redirect_uris: [redirect_uri] }) });
    const { client_id } = (await registered.json()) as { client_id: string };
    const request = new URLSearchParams({ client_id, redirect_uri, response_type: "code", code_challenge: "c".repeat(43), code_challenge_method: "S256" });
    await visit("authorize", `/authorize?${request.toString()}`, "Requested access");

    const stranger = await browser.newPage(device);
    await visit("signed-out", "/", "deliberd console --as", stranger);
    await visit("enrol", new URL(await cluster.cli("console", "--as", "lee", "--no-open")).hash.slice(1), "Name of this device", stranger);
    await stranger.close();
  });
}
