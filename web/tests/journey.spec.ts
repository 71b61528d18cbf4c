import { agents, argue, phase, propose } from "./decisions.js";
import { button, expect, openDetails, phone, standing, test, verified } from "./fixtures.js";

test.use({ voters: 4 });

test("two people and three agents go from enrolment to a verified proof while the leader is killed", async ({ cluster, signIn }) => {
  const leader = await cluster.leader();
  // Kim's page comes from the leader. Lee's, on a phone, comes from another node.
  const kim = await signIn("kim", { node: leader.url });
  const lee = await signIn("lee", { node: cluster.nodes.find((node) => node !== leader)?.url, ...phone });

  const everyone = [...agents, "kim", "lee"];
  const roundId = await propose(cluster, { title: "Ship on Monday" }, everyone);
  await cluster.act("ada", "agora.vote", { roundId, choice: "yes" });
  await lee.getByRole("link", { name: "Ship on Monday" }).tap();
  await expect(button(kim, "Approve")).toBeEnabled();
  await expect(button(lee, "Reject")).toBeEnabled();

  // The leader records Kim's vote and dies before she hears of it. The others vote while there is no leader.
  const sent = new Set<string>();
  let others: Promise<unknown> | undefined;
  let tries = 0;
  await kim.route("**/rpc?wait=attested", async (route) => {
    if (route.request().method() !== "POST") return route.fallback();
    sent.add(route.request().postData() ?? "");
    if (tries++ > 0) return route.fallback();
    await route.fetch();
    await cluster.kill(leader);
    others = Promise.all([button(lee, "Reject").tap(), ...["ben", "cyd"].map((who) => cluster.act(who, "agora.vote", { roundId, choice: "yes" }))]);
    return route.abort("connectionreset");
  });
  await kim.keyboard.press("y");
  await expect(kim.getByText(/Your answer is recorded: Approve|Approved by .*kim/)).toBeVisible();
  await others;
  await kim.unrouteAll();
  expect(tries).toBeGreaterThan(1);
  expect(sent.size).toBe(1);

  for (const page of [kim, lee]) {
    await expect(verified(page)).toBeVisible();
    await expect(standing(page)).toHaveText("Approved by ada, ben, cyd and kim.");
    await expect(page.getByText("3 of the cluster's 4 nodes")).toBeVisible();
  }
  const votes = (await cluster.events(roundId, "agora.resolved")).filter((event) => event.type === "agora.voted");
  expect(votes.map(({ data }) => [data.agentId, data.choice].join(" ")).sort()).toEqual(["ada yes", "ben yes", "cyd yes", "kim yes", "lee no"]);

  await test.step("the three voters that are left certify a contested round, which Kim opens", async () => {
    await kim.getByRole("link", { name: "Decisions" }).click();
    await kim.getByRole("link", { name: "New decision" }).click();
    await kim.getByRole("radio", { name: "Debate" }).check();
    await kim.getByLabel("Question").fill("Which region?");
    await kim.getByLabel("Allowed answers").fill("north\nsouth");
    for (const name of everyone) await kim.getByRole("checkbox", { name }).check();
    await button(kim, "Open decision").click();
    await kim.waitForURL(/deliberatic\//);
    const round = kim.url().slice(-26);

    const north = await argue(cluster, "ada", "position", { round, answer: "north", final: true });
    await argue(cluster, "ben", "position", { round, answer: "south", final: true });
    await argue(cluster, "cyd", "support", { round, target: north });
    await expect(standing(kim)).toContainText("“north” leads clearly.");
    await openDetails(kim);
    await expect(kim.getByText(/\d > τ/)).toBeVisible();
    await kim.getByRole("listitem").filter({ hasText: "ben proposes" }).getByRole("button", { name: "Support" }).click();
    await button(kim, "Send support").click();
    await expect(kim.getByText("0 ≤ τ")).toBeVisible();
    await button(kim, "Nothing to add").click();

    await button(lee, "Next request").tap();
    await button(lee, "Decline").tap();
    await lee.getByLabel("Reason").fill("not my field");
    await button(lee, "Leave the debate").tap();
    await argue(cluster, "cyd", "done", { round });
    await phase(cluster, round).toBe("prepare");
    await expect(button(kim, /^Reject “/)).toBeVisible();
    await button(kim, "Nothing to add").click();
    await Promise.all(agents.map((who) => argue(cluster, who, "done", { round })));
    await phase(cluster, round).toBe("certified");
    const { winner } = await cluster.query<{ winner: string }>("deliberatic.explain", { round });
    await Promise.all(agents.map((who) => argue(cluster, who, "confirm", { round, winner, accept: true })));
    // The WebAssembly has to come from another node than Kim's page did.
    await expect(verified(kim)).toBeVisible();
    await expect(kim.getByText("3 of 4 voting nodes committed")).toBeVisible();
    await expect(kim.locator(".signers li")).toHaveCount(3);
  });

  await kim.getByRole("link", { name: "Cluster" }).click();
  await expect(kim.getByText("1 node does not respond")).toBeVisible();
  await expect(kim.getByRole("cell", { name: "Leader" })).toHaveCount(1);
});
