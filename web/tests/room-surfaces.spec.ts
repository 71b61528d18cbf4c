import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import type { FrameLocator, Page } from "@playwright/test";
import { violations } from "./accessibility.js";
import { program } from "./cluster.js";
import { dayIn } from "./days.js";
import { expect } from "./fixtures.js";
import { hostedTransport, McpGuest } from "./mcp-guest.js";
import { test } from "./visitors.js";

const narrow = { viewport: { width: 406, height: 1600 }, timezoneId: "UTC" }; // the App's frame is 390 pixels wide

/** Refreshes the App, which polls seldom, until it has a button. */
async function offered({ app }: McpGuest, name: string) {
  const found = app.getByRole("button", { name });
  await expect.poll(async () => {
    await app.getByRole("button", { name: "Refresh" }).click();
    return found.isVisible();
  }, { message: name }).toBe(true);
  return found;
}

async function press(guest: McpGuest, name: string) {
  const found = await offered(guest, name);
  await found.click();
  await expect(found).toHaveCount(0);
}

async function answer(guest: McpGuest, job: string) {
  await guest.showApp();
  await guest.app.getByRole("radio", { name: "Yes" }).check();
  await guest.app.getByRole("group", { name: job }).getByLabel("I'll do it").check();
  await guest.screenshot(`app-answer-${job}`);
  await press(guest, "Send my answer");
}

async function drawnPlan(surface: Page | FrameLocator) {
  const parts = await surface.locator(".event > p, .job-list .job, .job-list .holders, .attendance > p").allInnerTexts();
  return parts.map((part) => part.replace(" (you)", "").replace(/\s+/g, " ").trim());
}

test("the page, the App, the tool's text, the form and the terminal show one plan", async ({ cluster, visit }) => {
  const day = dayIn(9);
  const arrive = (name: string) => visit(name, undefined, narrow);
  const [ana, bo] = [await arrive("Ana"), await arrive("Bo")];
  await ana.draft(`Tennis on ${day.english} 7pm-9pm, four of us, we need a court, balls, drinks and towels`);
  await ana.fill({ Place: "Riverside" });
  await ana.gather([bo]);
  await ana.addResource("Club court", "court");

  const [cy, di] = [new McpGuest((await arrive("Cy")).page), new McpGuest((await arrive("Di")).page)];
  const seats = join(cluster.dir, "seats");
  const env = { HOME: cluster.dir };
  try {
    await cy.join(await hostedTransport(cluster.url, { code: ana.invitation.split("/").at(-1) }), ana.invitation, "Cy");
    const args = ["mcp", "--coalitions", seats, "--node", cluster.url];
    await di.join(new StdioClientTransport({ command: program("deliberd"), args, env }), ana.invitation, "Di");
    await answer(cy, "drinks");
    await answer(di, "towels");
    await ana.answer({}, { countMeIn: true });
    await bo.answer({ balls: "I'll do it" }, { countMeIn: true });
    for (const guest of [cy, di]) await press(guest, "Review and go ahead");

    await expect.poll(() => drawnPlan(bo.page)).toEqual([
      expect.stringMatching(day.at("7:00")), "Riverside",
      "A court", expect.stringMatching(/^Club court.*7:00 – 9:00 PM/),
      "Balls", "Bo proposed", "Drinks", "Cy proposed", "Towels", "Di proposed", "Coming (4): Ana, Bo, Cy, Di",
    ]);
    for (const guest of [cy, di]) {
      await offered(guest, "Review and agree");
      await expect.poll(() => drawnPlan(guest.app)).toEqual(await drawnPlan(bo.page));
    }
    expect(await violations(cy.page.frames()[1] ?? cy.page)).toEqual([]);
    await cy.screenshot("app-plan");

    const terminal = (...command: string[]) => {
      const all = ["coalition", ...command, "--in", join(seats, readdirSync(seats)[0] ?? "")];
      const { stdout, stderr } = spawnSync(program("deliberd"), all, { env, input: "later\n", encoding: "utf8" });
      return stdout + stderr;
    };
    const texts = [await cy.text(), await di.text(), terminal("show"), terminal("decide", "plan 1")];
    cy.reply = { action: "accept", content: { consent: "yes", count_me_in: true } };
    for (const guest of [cy, di]) {
      await press(guest, "Review and agree");
      texts.push(guest.forms.at(-1) ?? "");
    }
    const when = `${new Date(day.iso).toUTCString().slice(0, 16).replace(/, 0?/, " ")}, 19:00 to 21:00 UTC`;
    const plan = [
      `When: ${when}`, 'Where: "Riverside"', `Job: "a court": "Club court.*", proposed, for ${when}`,
      'Job: "balls": "Bo", proposed', 'Job: "drinks": "Cy", proposed', 'Job: "towels": "Di", proposed',
      'Coming: "Ana", "Bo", "Cy", "Di"',
    ];
    for (const text of texts) {
      expect(text.replaceAll(" (you)", "")).toMatch(new RegExp(plan.join("\n")));
      expect(text).not.toMatch(/0 minutes|between \d/);
    }

    await press(di, "Confirm my job");
    await expect(bo.status).toContainText("The plan is agreed");
    await di.screenshot("app-agreed");

    for (const { client, coalition } of [cy, di]) {
      await client.callTool({ name: "say", arguments: { coalition_id: coalition, text: "On my way" } });
    }
    await expect(bo.page.getByRole("log")).toContainText(/Cy.*On my way.*Di.*On my way/s);
    const talk = await cy.client.callTool({ name: "read_talk", arguments: { coalition_id: cy.coalition } });
    expect(talk.structuredContent).toMatchObject({ lines: [{ name: "Cy" }, { name: "Di" }] });
    expect(talk).toHaveProperty("content.0.text", expect.stringContaining('"Di" (agent): "On my way"'));
  } finally {
    await Promise.all([cy.client.close(), di.client.close()]);
  }
});
