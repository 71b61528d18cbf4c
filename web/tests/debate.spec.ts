import type { Page } from "@playwright/test";
import { respells } from "../src/decisions/respelling.js";
import { inspect } from "./accessibility.js";
import { allDone, argue, open, phase } from "./decisions.js";
import { button, expect, phone, standing, test, verified } from "./fixtures.js";

const card = (page: Page, name: string) =>
  page.getByRole("article").filter({ has: page.getByRole("heading", { name, exact: true }) });

const yourAnswer = (page: Page) => page.getByRole("textbox", { name: "Your answer" });

test("three people on phones mend a slip, and end with the answer that two of them want", async ({ cluster, signIn }) => {
  await cluster.register("human", "pat", "sam");
  const [kim, pat, sam] = await Promise.all([signIn("kim", phone), signIn("pat", phone), signIn("sam", phone)]);
  await kim.goto("/#/decisions/new");
  await kim.getByRole("radio", { name: "Debate" }).check();
  await kim.getByLabel("Question").fill("Which database for orders?");
  for (const name of ["pat", "sam"]) await kim.getByRole("checkbox", { name }).check();
  await button(kim, "Open decision").tap();
  await kim.waitForURL(/deliberatic\//);
  await Promise.all([pat.goto(kim.url()), sam.goto(kim.url())]);

  await yourAnswer(pat).fill("DynamoDB");
  await yourAnswer(kim).fill("Postgres");
  await kim.getByLabel("Why?").fill("We know how to run it.");
  await button(kim, "Send answer").tap();
  await expect(pat.getByText("would be level.")).toBeVisible();
  await button(pat, "Send answer").tap();

  await expect(card(sam, "DynamoDB")).toBeVisible();
  await expect(yourAnswer(sam)).toBeHidden();
  await button(sam, "Propose another answer").tap();
  await yourAnswer(sam).fill("postgres");
  await expect(sam.getByText("kim has already proposed “Postgres”")).toBeVisible();
  await expect(button(sam, "Send support")).toBeEnabled();
  await inspect(sam, "debate-respelling");
  await sam.getByLabel("Mine is a different answer").check();
  await button(sam, "Send answer").tap();
  await expect(card(sam, "postgres")).toContainText("This looks like “Postgres”");

  await card(sam, "Postgres").getByRole("button", { name: "Support" }).tap();
  await expect(sam.getByText("“Postgres” would lead.")).toBeVisible();
  await button(sam, "Send support").tap();
  await expect(kim.getByText("1 withdrawn answer")).toBeVisible();
  await expect(card(kim, "Postgres")).toContainText("Leads");

  await Promise.all([kim, pat, sam].map((page) => button(page, "Nothing to add").tap()));
  await Promise.all([kim, sam].map((page) => button(page, "Confirm “Postgres”").tap()));
  await expect(standing(pat)).toHaveText("The answer is “Postgres”.");
  await expect(verified(pat)).toBeVisible();
  const round = kim.url().slice(-26);
  expect(await cluster.query("deliberatic.get", { round })).toMatchObject({ round: { min_confirmations: 2 } });
});

test("a proposer who has a supporter is told how to change sides", async ({ cluster, signIn }) => {
  const round = await open(cluster, "Which town?", ["ada", "ben", "kim"], { method: "merit" });
  const target = await argue(cluster, "kim", "position", { round, answer: "Leeds" });
  await argue(cluster, "ada", "position", { round, answer: "York" });
  const argument = await argue(cluster, "ben", "support", { round, target });
  const page = await signIn("kim", phone);
  await page.goto(`/#/decisions/deliberatic/${round}`);
  await card(page, "York").getByRole("button", { name: "Support" }).tap();
  await expect(page.getByText("Ask ben to withdraw that support")).toBeVisible();
  await argue(cluster, "ben", "withdraw", { round, argument });
  await expect(page.getByText("“York” would be the only answer.")).toBeVisible();
  await button(page, "Send support").tap();
  await expect(page.getByText("1 withdrawn answer")).toBeVisible();
  await argue(cluster, "ben", "position", { round, answer: "Leeds" });
  await expect(card(page, "Leeds")).toBeVisible();
  await expect(card(page, "York")).toContainText("Leads");
});

test("a form warns of evidence that weakens an answer, and works without a preview", async ({ cluster, signIn }) => {
  const round = await open(cluster, "Which database?", ["ada", "ben", "kim"], { influence: "one-vote" });
  const rated = (value: number) => [{ type: "external", value, confidence: 0 }];
  await argue(cluster, "kim", "position", { round, answer: "Postgres", evidence: rated(0.75) });
  await argue(cluster, "ada", "position", { round, answer: "DynamoDB", evidence: rated(0.5) });
  const page = await signIn("kim", phone);
  await page.goto(`/#/decisions/deliberatic/${round}`);
  await button(page, "Add evidence").tap();
  await expect(page.getByText("“Postgres” would still lead.", { exact: true })).toBeVisible();
  await expect(page.getByText("This weakens")).toBeHidden();
  await page.getByLabel("Your evidence is").selectOption("Weak");
  await expect(page.getByText("This weakens your argument. “DynamoDB” would lead.")).toBeVisible();
  await button(page, "Cancel").tap();

  await page.route("**/rpc", (route) =>
    route.continue({ postData: route.request().postData()?.replace("deliberatic.preview", "deliberatic.unknown") }));
  await button(page, "Withdraw").tap();
  await expect(page.getByText("cannot say what this would change")).toBeVisible();
  await button(page, "Withdraw it").tap();
  await expect(standing(page)).toContainText("“DynamoDB” is the only answer");
});

test("two people state a constitution's facts, and their reviewer ends the deadlock", async ({ cluster, signIn }) => {
  const boundary = "{id: b, rule: 'token_budget <= task.allocated_tokens && consent.explicit && !pii_access'}";
  await cluster.cli("constitution", "ratify", cluster.file("rules.yaml", `name: P\nversion: 1\nhard_boundaries: [${boundary}]\n`));
  const kim = await signIn("kim", phone);
  await kim.goto("/#/decisions/new");
  await kim.getByRole("radio", { name: "Debate" }).check();
  await kim.getByLabel("Question").fill("Which crane?");
  await kim.getByRole("checkbox", { name: "ada" }).check();
  await kim.getByLabel("Reviewer").selectOption("lee");
  await button(kim, "Open decision").tap();
  await kim.getByLabel("Facts for the constitution").fill('{"allocated_tokens": 10}');
  await button(kim, "Open decision").tap();
  await expect(kim.getByText("lee or an operator decides alone")).toBeVisible();

  await yourAnswer(kim).fill("The old one");
  await kim.getByLabel("Token budget").fill("2.5");
  await kim.getByLabel("Consent explicit").selectOption("Yes");
  await kim.getByLabel("Pii access").selectOption("No");
  await inspect(kim, "debate-facts");
  await button(kim, "Send answer").tap();
  await expect(card(kim, "The old one")).toBeVisible();
  await button(kim, "Nothing to add").tap();
  const round = kim.url().slice(-26);
  await argue(cluster, "ada", "done", { round });
  await button(kim, "Confirm “The old one”").tap();
  const view = await cluster.query<{ arguments: { id: string }[] }>("deliberatic.get", { round });
  await argue(cluster, "ada", "confirm", { round, winner: view.arguments[0]?.id, accept: false });
  await phase(cluster, round).toBe("prepare");
  await allDone(cluster, round, ["ada", "kim"]);

  const lee = await signIn("lee");
  await button(lee, "Decide").click();
  await expect(button(lee, "Report what proved right")).toBeVisible();
  await expect(kim.getByText("Ask lee or your operator.")).toBeVisible();
});

test("a respelling is told from another answer", () => {
  const alike = (pair: string) => respells(...(pair.split("|") as [string, string]));
  const same = [
    "Postgres| postgres.", "Postgres|PostgreSQL", "Postgres|Postgers", "Postgres|Posgres", "DynamoDB|dynamo-db",
    "Zürich|zurich", "plan 2|Plan-2", "東京|東京。",
  ];
  const different = [
    "pump A|pump B", "C|C++", "C|C#", "1.5|15", "-1|1", "100000|100001", "north|south", "safe|unsafe",
    "typical|atypical", "👍|👎", "?|!", "$5|€5",
  ];
  expect([...same, ...different].filter(alike)).toEqual(same);
});
