import { join } from "node:path";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { ElicitRequestSchema, type CallToolRequest } from "@modelcontextprotocol/sdk/types.js";
import { buildSync } from "esbuild";
import { violations } from "./accessibility.js";
import { expect, test } from "./fixtures.js";

test("the MCP App shows my_view under the ext-apps host, and only the host's form gives consent", async ({ cluster, page }) => {
  const made = JSON.parse(await cluster.cli("coalition", "create", "Hold the <b>fair</b>", "--deciders", "mia", "--json")) as { coalition_id: string; invitations: { link: string }[] };
  const link = made.invitations[0]?.link ?? "";
  const redeemed = await fetch(`${cluster.url}/invitations/redeem`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ invitation: /invitation=([^&]+)/.exec(link)?.[1] }) });
  const { token } = (await redeemed.json()) as { token: string };
  const client = new Client({ name: "test", version: "1" }, { capabilities: { elicitation: { form: {} } } });
  let accepts = false;
  client.setRequestHandler(ElicitRequestSchema, () => (accepts ? { action: "accept", content: { consent: "yes" } } : { action: "cancel" }));
  await client.connect(new StreamableHTTPClientTransport(new URL(`${cluster.url}/mcp`), { requestInit: { headers: { Authorization: `Bearer ${token}` } } }));
  try {
    await client.callTool({ name: "join_coalition", arguments: { invite: link } });
    const view = () => client.callTool({ name: "my_view", arguments: { coalition_id: made.coalition_id } });
    const { resourceUri: uri } = (await client.listTools()).tools.find(({ name }) => name === "my_view")?._meta?.ui as { resourceUri: string };
    const { text, mimeType } = (await client.readResource({ uri })).contents[0] as { text: string; mimeType: string };
    expect([uri, mimeType]).toEqual(["ui://coalitionkit/surface-v1.html", "text/html;profile=mcp-app"]);

    const problems: string[] = [];
    page.on("pageerror", (error) => problems.push(error.message));
    page.on("request", (request) => problems.push(request.url()));
    page.on("console", (message) => message.text().includes("Content Security Policy") && problems.push(message.text()));
    await page.exposeFunction("callTool", (params: CallToolRequest["params"]) => client.callTool(params));
    await page.addScriptTag({ content: buildSync({ entryPoints: [join(import.meta.dirname, "app-host.ts")], bundle: true, minify: true, write: false }).outputFiles[0]?.text });
    await page.evaluate(([html, result]) => window.showApp(html, result), [text, (await view()) as unknown] as const);

    const app = page.frameLocator("iframe");
    const review = app.getByRole("button", { name: "Review and answer" });
    await expect(app.getByRole("heading", { name: "Hold the <b>fair</b>" })).toBeVisible();
    await expect(app.locator("html")).toHaveAttribute("data-theme", "dark");
    expect(await violations(page.frames()[1] ?? page)).toEqual([]);
    if (process.env.SCREENSHOTS) await page.locator("iframe").screenshot({ path: join(process.env.SCREENSHOTS, "mcp-app.png") });

    await review.click();
    await expect(app.getByRole("alert")).toContainText("undecided");
    expect((await view()).structuredContent).toMatchObject({ charter_accepted: false });
    accepts = true;
    await review.click();
    await expect(review).toHaveCount(0);
    expect((await view()).structuredContent).toMatchObject({ charter_accepted: true });
    expect(problems).toEqual([]);
  } finally {
    await client.close();
  }
});
