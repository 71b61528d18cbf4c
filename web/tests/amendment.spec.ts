import { inspect } from "./accessibility.js";
import { allDone, argue, evidence, open } from "./decisions.js";
import { button, expect, test } from "./fixtures.js";

test("a request to amend the constitution shows its precedents and the current text, and takes a new text and a vote", async ({ cluster, signIn }) => {
  const rules = 'name: Port\nversion: 1\namendment: {trigger: "vindicated_dissents >= 1", process: majority_vote, cooldown: 1d}\n';
  await cluster.cli("constitution", "ratify", cluster.file("rules.yaml", rules));
  const round = await open(cluster, "Which <b>pump</b>?", ["ada", "ben", "kim"]);
  const winner = await argue(cluster, "ada", "position", { round, answer: "pump A", evidence: evidence(0.9) });
  await argue(cluster, "kim", "position", { round, answer: "pump B", text: "Pump A leaks." });
  await allDone(cluster, round, ["ada", "ben", "kim"]);
  for (const who of ["ada", "ben"]) await argue(cluster, who, "confirm", { round, winner, accept: true });
  await cluster.cli("round", "outcome", round, "--answer", "pump B");

  const page = await signIn("kim");
  const request = page.getByRole("region", { name: "Selected request" });
  await expect(request).toContainText("Pump A leaks.");
  await expect(request).toContainText("name: Port");
  await request.getByRole("link", { name: "Which <b>pump</b>?" }).click();
  await expect(page).toHaveURL(new RegExp(round));

  await page.goBack();
  await button(page, "Propose a text").click();
  const draft = page.getByLabel("The new constitution");
  await draft.fill((await draft.inputValue()).replace("Port", "Harbour"));
  await button(page, "Put it to the vote").click();
  await expect(page.getByText("Your answer is recorded")).toBeVisible();

  await expect(request).toContainText("Proposed by kim");
  await page.goto("/#/reputation");
  await page.getByRole("link", { name: "Amendment" }).click();
  await expect(page.getByText("Nobody has voted for it yet.")).toBeVisible();
  await inspect(page, "inbox-amendment");

  const ops = await signIn("ops");
  // Without the author, the node answers with the text in force.
  await ops.route("**/rpc", (route) => route.fallback({ postData: route.request().postData()?.replace('"author":"kim"', "") }));
  await ops.reload();
  await expect(ops.getByText("text is not the one in the vote")).toBeVisible();
  await expect(button(ops, "Vote for no change")).toBeEnabled();
  await expect(button(ops, "Vote for it")).toHaveCount(0);
  await ops.unroute("**/rpc");
  await ops.reload();
  await expect(ops.locator(".diff-line.good")).toHaveText(["+name: Harbour", "+version: 2"]);
  await ops.getByRole("radio", { name: "The text by kim" }).check();
  await button(ops, "Vote for it").click();
  await expect.poll(() => cluster.query("deliberatic.constitution", {})).toMatchObject({ constitution: { name: "Harbour" } });
  await expect(page.getByText("Version 2 is in force.")).toBeVisible();
});
