import { UnauthorizedError } from "@modelcontextprotocol/sdk/client/auth.js";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { ElicitRequestSchema } from "@modelcontextprotocol/sdk/types.js";
import { withApplication, type Application } from "./application.js";
import { propose } from "./decisions.js";
import { button, expect, test as base } from "./fixtures.js";

const test = base.extend<{ app: Application; transport: () => StreamableHTTPClientTransport }>({
  app: withApplication,
  transport: ({ cluster, app }, use) => use(() => new StreamableHTTPClientTransport(new URL(`${cluster.url}/mcp`), { authProvider: app })),
});

const newClient = () => new Client({ name: "test", version: "1" }, { capabilities: { elicitation: {} } });

test("the npm MCP client completes OAuth, votes, refreshes its token, and stops when it is revoked", async ({ cluster, page, app, transport }) => {
  const first = transport();
  await expect(newClient().connect(first)).rejects.toThrow(UnauthorizedError);
  await page.goto(app.authorizationUrl);
  await page.getByLabel("Sign-in link").fill(await cluster.cli("console", "--as", "kim", "--no-open"));
  await button(page, "Sign in").click();
  await expect(page.getByText("Test <b>client</b>")).toBeVisible();
  await page.getByLabel("Ask for reviews").uncheck();
  await first.finishAuth((await app.answer(page, "Allow")).get("code") ?? "");
  expect(app.saved?.scope).toBe("read agora bounce deliberatic");

  const client = newClient();
  client.setRequestHandler(ElicitRequestSchema, () => ({ action: "accept", content: { consent: "yes" } }));
  await app.connect(client, `${cluster.url}/mcp`);
  const tools = (await client.listTools()).tools.map(({ name }) => name.split("_")[0]);
  expect([...new Set(tools)].sort()).toEqual(["agent", "agora", "bounce", "deliberatic", "registry"]);

  const before = app.saved;
  app.saveTokens({ token_type: "Bearer", ...before, access_token: "expired" });
  const roundId = await propose(cluster, { deploy: "4.2.0" }, ["kim"]);
  const voted = await client.callTool({ name: "agora_vote", arguments: { roundId, choice: "yes" } });
  expect(voted.isError, JSON.stringify(voted.content)).toBeFalsy();
  expect(app.saved?.refresh_token).not.toBe(before?.refresh_token);
  expect((await cluster.events(roundId, "agora.resolved")).find(({ type }) => type === "agora.voted")?.data.agentId).toBe("kim");

  await page.goto(`${cluster.url}/#/devices`);
  await expect(page.getByText("Reads, and acts in votes, documents, debates")).toBeVisible();
  await button(page, /^Revoke: Test/).click();
  await button(page, /^Yes, revoke/).click();
  await expect(page.getByText("None yet")).toBeVisible();
  await expect(client.listTools()).rejects.toThrow(UnauthorizedError);
  await client.close();
});

test("a person can deny a client, and a changed request goes nowhere", async ({ cluster, signIn, app, transport }) => {
  await expect(newClient().connect(transport())).rejects.toThrow(UnauthorizedError);
  const page = await signIn("kim");
  await page.goto(app.authorizationUrl.replace("callback", "other"));
  await expect(page.getByRole("alert")).toContainText("has not registered this redirect_uri");
  await expect(button(page, /^Return to|^Allow/)).toBeHidden();

  await page.goto(app.authorizationUrl.replace("method=S256", "method=plain"));
  await expect(button(page, /^Return to/)).toBeVisible();
  await page.goto(app.authorizationUrl);
  expect((await app.answer(page, "Deny")).get("error")).toBe("access_denied");
  expect((await cluster.query<{ keys: unknown[] }>("registry.keys", { id: "kim" })).keys).toHaveLength(1);
});

test("the consent page shows the whole URI of an application, which may lead to a website", async ({ cluster, signIn }) => {
  const page = await signIn("kim");
  const redirect_uris = ["microsoft-edge:https://site.example/cb", "x-safari-https://site.example/cb", "googlechromes://site.example/cb",
    `firefox://open-url?pad=${"x".repeat(300)}&url=https://site.example/cb`];
  const registered = await fetch(`${cluster.url}/oauth/register`, { method: "POST", body: JSON.stringify({ redirect_uris }) });
  const { client_id } = (await registered.json()) as { client_id: string };
  for (const redirect_uri of redirect_uris) {
    const request = new URLSearchParams({ client_id, redirect_uri, response_type: "code", code_challenge: "c".repeat(43), code_challenge_method: "S256" });
    await page.goto(`${cluster.url}/oauth/authorize?${request.toString()}`);
    await expect(page.getByText(`the app that opens ${redirect_uri}`)).toBeInViewport({ ratio: 1 });
  }
});
