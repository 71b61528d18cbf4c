import type { RoundView } from "../src/decisions/wire.js";
import { inspect } from "./accessibility.js";
import { agents, allDone, argue, evidence, open, phase } from "./decisions.js";
import { expect, phone, test, verified } from "./fixtures.js";

test("a close verdict says what decided it, as the command line does", async ({ cluster, signIn }) => {
  const round = await open(cluster, "Which <b>database</b>?", [...agents, "lee"]);
  await argue(cluster, "ada", "position", { round, answer: "DynamoDB", evidence: evidence(0.75) });
  const winner = await argue(cluster, "ben", "position", { round, answer: "Postgres", evidence: evidence(0.7) });
  await argue(cluster, "lee", "support", { round, target: winner, text: "We run it already.", evidence: evidence(0.2) });
  await argue(cluster, "cyd", "resolve", { round });
  for (const who of ["ben", "lee"]) await argue(cluster, who, "confirm", { round, winner, accept: true });
  await allDone(cluster, round, ["ada", "cyd"]);
  await phase(cluster, round).toBe("verdict");

  const page = await signIn("kim", phone);
  await page.goto("/#/reputation/ben");
  const link = page.getByRole("link", { name: "Which <b>database</b>?" });
  await expect(page.getByRole("row").filter({ has: link })).toContainText(/, 20\d\d/);
  await expect(page.getByRole("img", { name: /^Rating/ })).toContainText(/, 20\d\d/);
  await inspect(page, "reputation-titles");
  await link.click();

  await expect(verified(page)).toBeVisible();
  const why = page.locator(".card", { has: page.getByRole("heading", { name: "Why" }) });
  await expect(why).toContainText("“Postgres” beat “DynamoDB” narrowly");
  await expect(why).toContainText("lee's support (“We run it already.”): without that, “DynamoDB” would have led.");
  await expect(why.locator("p")).toHaveText((await cluster.cli("round", "explain", round)).split("\n", 3));
  await expect(page.getByRole("row", { name: "cyd Moderated" })).toBeVisible();
  await expect(page.getByText("with the PBFT protocol")).toBeVisible();
  const { verdict } = await cluster.query<RoundView>("deliberatic.get", { round });
  await expect(page.getByText("Evidence root")).toContainText(verdict?.evidence_root ?? "no root");
  await inspect(page, "verdict");
});

test("a reviewer's choice has its reason, and none of the leader's figures", async ({ cluster, signIn }) => {
  const page = await signIn("kim", phone);
  const rules = { method: "merit", on_rejected: "human", reviewers: ["lee"] };
  const round = await open(cluster, "Which queue?", [...agents, "kim"], rules);
  const leader = await argue(cluster, "ada", "position", { round, answer: "Redis" });
  const winner = await argue(cluster, "ben", "position", { round, answer: "Postgres" });
  await argue(cluster, "cyd", "support", { round, target: leader });
  await page.goto(`/#/decisions/deliberatic/${round}`);
  await page.getByRole("button", { name: "Support", exact: true }).first().click();
  await expect(page.locator("dd-argument-form")).toHaveCount(1);
  await allDone(cluster, round, [...agents, "kim"]);
  for (const who of agents) await argue(cluster, who, "confirm", { round, winner: leader, accept: false });
  await phase(cluster, round).toBe("review");
  const reason = "We cannot lose <b>invoices</b>";
  await argue(cluster, "lee", "review", { round, winner, reason });

  await expect(page.locator(".card", { hasText: "The reviewer's reason" })).toContainText(reason);
  await expect(page.locator("dd-argument-form")).toHaveCount(0);
  await inspect(page, "verdict-reviewed");
  await page.getByText("Technical details").click();
  const { verdict } = await cluster.query<RoundView>("deliberatic.get", { round });
  const stated = /probability of ([\d.]+)/.exec(await page.getByText("the winner is right").innerText());
  expect(Number(stated?.[1])).toBeCloseTo(100 * (verdict?.forecast?.probability ?? NaN), 0);

  const shown = await cluster.cli("round", "show", round);
  expect(shown).toContain("the leading answer, with 0 for it and 3 against");
  expect(shown).toContain(reason);
  const explained = await cluster.cli("round", "explain", round);
  expect(explained).toContain("leader's probability");
  expect(explained).toContain(reason);
});
