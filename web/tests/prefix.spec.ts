import { UnauthorizedError } from "@modelcontextprotocol/sdk/client/auth.js";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { Application } from "./application.js";
import { expect, test as base, verified } from "./fixtures.js";
import { proxy as withProxy } from "./proxy.js";

const test = base.extend(withProxy);

test("behind a proxy with a path prefix, the console signs in, verifies a decision, and completes OAuth", async ({ cluster, proxied: proxy, signIn }) => {
  const page = await signIn("kim", { node: proxy });
  await cluster.cli("agora", "propose", "--id", "pay", "--action", "{}", "--voters", "ada", "--quorum", "1", "--auto");
  await cluster.cli("agora", "vote", "ops/pay", "yes", "--as", "ada");
  await page.goto(`${proxy}#/decisions/agora/ops/pay`); // without the slash too
  await expect(verified(page)).toBeVisible();

  const app = new Application(new URL("/callback", proxy).href);
  const transport = () => new StreamableHTTPClientTransport(new URL(`${proxy}/mcp`), { authProvider: app });
  const first = transport();
  await expect(new Client({ name: "test", version: "1" }).connect(first)).rejects.toThrow(UnauthorizedError);
  await page.goto(app.authorizationUrl);
  await first.finishAuth((await app.answer(page, "Allow")).get("code") ?? "");
  const client = new Client({ name: "test", version: "1" });
  await client.connect(transport());
  expect((await client.listTools()).tools.length).toBeGreaterThan(0);
  await client.close();
});

test("the console can be installed as an app, also under a path prefix", async ({ cluster, proxied: proxy, playwright, launchOptions }) => {
  const profile = await playwright.chromium.launchPersistentContext("", launchOptions); // a private window installs nothing
  const page = await profile.newPage();
  const devtools = await profile.newCDPSession(page);
  for (const home of [`${cluster.url}/`, `${proxy}/`]) {
    await page.goto(home);
    const { manifest, errors } = await devtools.send("Page.getAppManifest");
    expect([manifest.startUrl, manifest.scope, errors]).toEqual([home, home, []]);
    expect(await devtools.send("Page.getInstallabilityErrors")).toEqual({ installabilityErrors: [] });
  }
  await profile.close();
});
