import { violations } from "./accessibility.js";
import { expect, test } from "./fixtures.js";
import { hostedTransport, McpGuest } from "./mcp-guest.js";

test("the MCP App shows my_view under the ext-apps host, and only the host's form gives consent", async ({ cluster, page }) => {
  const made = JSON.parse(await cluster.cli("coalition", "create", "Hold the <b>fair</b>", "--deciders", "mia", "--json")) as { coalition_id: string; invitations: { link: string }[] };
  const link = made.invitations[0]?.link ?? "";
  const mia = new McpGuest(page);
  mia.reply = { action: "cancel" };
  try {
    await mia.join(await hostedTransport(cluster.url, { invitation: /invitation=([^&]+)/.exec(link)?.[1] }), link);

    const problems: string[] = [];
    page.on("pageerror", (error) => problems.push(error.message));
    page.on("request", (request) => problems.push(request.url()));
    page.on("console", (message) => message.text().includes("Content Security Policy") && problems.push(message.text()));
    await mia.showApp();

    const { app } = mia;
    const review = app.getByRole("button", { name: "Review and answer" });
    await expect(app.getByRole("heading", { name: "Hold the <b>fair</b>" })).toBeVisible();
    await expect(app.locator("html")).toHaveAttribute("data-theme", "dark");
    expect(await violations(page.frames()[1] ?? page)).toEqual([]);
    await mia.screenshot("mcp-app");

    await review.click();
    await expect(app.getByRole("alert")).toContainText("undecided");
    expect((await mia.view()).structuredContent).toMatchObject({ charter_accepted: false });
    mia.reply = { action: "accept", content: { consent: "yes" } };
    await review.click();
    await expect(review).toHaveCount(0);
    expect((await mia.view()).structuredContent).toMatchObject({ charter_accepted: true });
    expect(problems).toEqual([]);
  } finally {
    await mia.client.close();
  }
});
