// A decision's page offers what its protocol allows the person now, whether or not the inbox asks for it.
import type { Page } from "@playwright/test";
import { inspect } from "./accessibility.js";
import { allDone, argue, clearRound, evidence, open, phase, propose, submit, terms, toolCall } from "./decisions.js";
import { button, expect, forge, phone, standing, test } from "./fixtures.js";

/** A label may be followed by its shortcut key. */
const offered = (page: Page, ...labels: string[]) =>
  expect(page.locator("dd-answer button")).toHaveText(labels.map((label) => new RegExp(`^\\s*${label}\\w?\\s*$`)));

async function press(page: Page, ...labels: string[]) {
  for (const label of labels) await button(page, label).click();
}

const needing = (approvals: number) => ({ quorum: undefined, approvals });

test("a voter delegates, votes and changes the vote, and cannot reject by abstaining", async ({ cluster, signIn }) => {
  const page = await signIn("kim", phone);
  const roundId = await propose(cluster, { title: "Lunch at noon" }, ["kim", "lee", "ben"], { allowDelegation: true });
  const round = () => cluster.query("agora.get", { roundId });
  await page.goto(`/#/decisions/agora/${roundId}`);
  await offered(page, "Options", "Approve", "Reject", "Abstain");
  await press(page, "Options", "Let somebody vote for me");
  await page.getByRole("radio", { name: "lee" }).check();
  await press(page, "Hand over my vote");
  await expect.poll(round).toMatchObject({ delegations: { kim: "lee" } });
  await press(page, "Take back my vote", "Approve", "Change my vote");
  await offered(page, "Reject", "Abstain", "Cancel");
  await press(page, "Reject");
  await expect.poll(round).toMatchObject({ votes: { kim: { choice: "no" } } });

  await page.goto(`/#/decisions/agora/${await propose(cluster, toolCall("alone", {}), ["kim"], needing(1))}`);
  await offered(page, "Approve", "Reject");

  const last = await propose(cluster, toolCall("last", {}), ["kim", "lee"], needing(1));
  await page.goto(`/#/decisions/agora/${last}`);
  await expect(button(page, "Abstain")).toBeEnabled();
  await cluster.act("lee", "agora.vote", { roundId: last, choice: "abstain" });
  await expect(button(page, "Abstain")).toBeDisabled();
  await cluster.act("kim", "agora.vote", { roundId: last, choice: "abstain" });
  await expect(standing(page)).toHaveText("Not approved: kim and lee abstained.");
});

test("a person rejects a close winner, declines, and reports what proved right", async ({ cluster, signIn }) => {
  const page = await signIn("kim", phone);
  const round = await open(cluster, "Which database?", ["ada", "ben", "kim"]);
  const winner = await argue(cluster, "ada", "position", { round, answer: "DynamoDB", evidence: evidence(0.72) });
  await argue(cluster, "kim", "position", { round, answer: "Postgres", evidence: evidence(0.7) });
  await page.goto(`/#/decisions/deliberatic/${round}`);
  await press(page, "Nothing to add");
  await expect(button(page, "Nothing to add")).toHaveCount(0);
  await allDone(cluster, round, ["ada", "ben"]);
  await phase(cluster, round).toBe("prepare");
  await expect(button(page, "Confirm “DynamoDB”")).toBeEnabled();
  await expect(page.getByText("unless most participants reject it")).toBeVisible();
  await inspect(page, "inbox-close-winner");
  await argue(cluster, "ben", "confirm", { round, winner, accept: false });
  await press(page, "Reject “DynamoDB”");
  await allDone(cluster, round, ["ada"]);
  await phase(cluster, round).toBe("no_verdict");
  await expect(page.getByText("only others can report")).toBeVisible();

  await page.goto(`/#/decisions/deliberatic/${await open(cluster, "Which cache?", ["ada", "ben", "kim"])}`);
  await press(page, "Decline");
  await page.getByLabel("Reason", { exact: true }).fill("not my field");
  await press(page, "Leave the debate");
  await expect(page.getByText("Your answer is recorded: Leave the debate")).toBeVisible();
  await expect(button(page, "Decline")).toHaveCount(0);
  await expect(button(page, "Nothing to add")).toHaveCount(0);

  const ended = await clearRound(cluster, "Which pump?", {}, { on_rejected: "human", reviewers: ["kim"] });
  await page.goto(`/#/decisions/deliberatic/${ended}`);
  await press(page, "Report what proved right");
  await page.getByRole("radio", { name: "pump B" }).check();
  await press(page, "Report outcome");
  await expect(page.getByText("Your answer is recorded: Report outcome")).toBeVisible();
  await offered(page);
  await expect(page.getByText("This answer proved wrong")).toBeVisible();
  await expect(page.getByRole("row", { name: "ben" })).toContainText("Backed another");
  await expect(page.getByText("reported that “pump B” proved right")).toBeVisible();
});

test("a tie names its lot, and how many must confirm", async ({ cluster, signIn }) => {
  const page = await signIn("kim", phone);
  const everybody = ["ada", "ben", "cyd", "kim"];
  const round = await open(cluster, "Where?", everybody, { method: "merit", min_confirmations: 3 });
  for (const [author, backer, answer] of [["ada", "ben", "north"], ["cyd", "kim", "south"]] as const) {
    await argue(cluster, backer, "support", { round, target: await argue(cluster, author, "position", { round, answer }) });
  }
  await allDone(cluster, round, everybody);
  await page.goto(`/#/decisions/deliberatic/${round}`);
  await expect(page.locator(".decision-header")).toContainText(/drawn by lot.*3 of 4 must confirm it.*Confirming/s);
});

test("a reviewer sees what a weight is made of and passes the review on, and an author stops", async ({ cluster, signIn }) => {
  const page = await signIn("kim", phone);
  const proposal_id = await submit(cluster, { title: "Scale up" }, { quorum: 3 });
  await cluster.act("ben", "acp.respond", { proposal_id, response_type: "endorse", confidence: 0.5, trust_score: 0.8 });
  await page.goto(`/#/decisions/acp/${proposal_id}`);
  await expect(page.getByRole("row", { name: "ben" })).toHaveText("ben Authority 0.9 × trust 0.8 × 50% sure Approved 0.36", { useInnerText: true });
  await press(page, "Options");
  await inspect(page, "inbox-more");
  await press(page, "Let one person decide", "Pass it on");
  await expect(page.getByText("kim has passed it to a person")).toBeVisible();

  const run = (await cluster.act("kim", "bounce.start", { document: terms, agents: ["ben", "kim"], passes: 2 })).action_id;
  await page.goto(`/#/decisions/bounce/${run}`);
  await press(page, "Stop the work");
  await page.getByLabel("Reason", { exact: true }).fill("the deal is off");
  await press(page, "Stop for everybody");
  await expect(standing(page)).toHaveText("The work on this document was stopped.");
});

test("a request of a machine that has no query for the moves offers its own action", async ({ signIn }) => {
  const page = await signIn("kim");
  const knock = { ask: "admit", kind: "coalition.respond", subject: "picnic", title: "Somebody knocks", context: { knock: "1" } };
  await forge(page, "agent.inbox", (inbox: object) => Object.assign(inbox, { asks: [knock] }));
  await page.reload();
  await offered(page, "Admit", "Decline");
});
