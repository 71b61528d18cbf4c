import { join } from "node:path";
import { UnauthorizedError } from "@modelcontextprotocol/sdk/client/auth.js";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { ElicitRequestSchema } from "@modelcontextprotocol/sdk/types.js";
import type { Page } from "@playwright/test";
import { violations } from "./accessibility.js";
import { withApplication, type Application } from "./application.js";
import type { Cluster } from "./cluster.js";
import { button, expect, phone } from "./fixtures.js";
import { test as base } from "./visitors.js";

const test = base.extend<{ app: Application }>({ app: withApplication });

/** A person without an account, whose MCP client has only a node's address. */
class Guest {
  private client = new Client({ name: "test", version: "1" }, { capabilities: { elicitation: {} } });

  constructor(private app: Application, private page: Page, private url: string) {
    this.client.setRequestHandler(ElicitRequestSchema, () => ({ action: "accept", content: { consent: "yes" } }));
  }

  private transport = () => new StreamableHTTPClientTransport(new URL(this.url), { authProvider: this.app });

  /** Fails if the client's access token or its refresh token still works. */
  async isAskedToAuthorize() {
    await this.client.close();
    await expect(this.client.connect(this.transport())).rejects.toThrow(UnauthorizedError);
    await this.page.goto(this.app.authorizationUrl);
  }

  async paste(invitation: string) {
    await this.page.getByLabel("Invitation, link or short code").fill(invitation);
    await button(this.page, "Next").click();
  }

  async allow(label = "Allow") {
    await this.transport().finishAuth((await this.app.answer(this.page, label)).get("code") ?? "");
    await this.app.connect(this.client, this.url);
  }

  async call(name: string, args: Record<string, unknown> = {}) {
    return (await this.client.callTool({ name, arguments: args })).structuredContent;
  }
}

async function inspect(page: Page, name: string) {
  expect(await violations(page)).toEqual([]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(phone.viewport.width);
  const { SCREENSHOTS } = process.env;
  if (SCREENSHOTS) await page.screenshot({ path: join(SCREENSHOTS, `oauth-${name}.png`), fullPage: true });
}

async function post<T>(url: string, token: string, body: object) {
  const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
  const response = await fetch(url, { method: "POST", headers, body: JSON.stringify(body) });
  expect(response.ok, await response.clone().text()).toBe(true);
  return (await response.json()) as T;
}

async function createCoalition(cluster: Cluster, goal: string) {
  const printed = await cluster.cli("coalition", "create", goal, "--deciders", "mia", "--json");
  const made = JSON.parse(printed) as { coalition_id: string; invitations: [{ link: string }] };
  return { coalition_id: made.coalition_id, link: made.invitations[0].link };
}

test("an invitation gives an MCP client one seat in a Coalition", async ({ cluster, visit, app }) => {
  const { coalition_id, link } = await createCoalition(cluster, "Hold the <b>fair</b>");
  const other = await createCoalition(cluster, "Paint the hall");
  const { page } = await visit("Mia", cluster.url, phone);
  const mia = new Guest(app, page, `${cluster.url}/mcp`);
  await mia.isAskedToAuthorize();
  await mia.paste(link.slice(0, -20));
  await expect(page.getByRole("alert")).toContainText("only a part");
  await mia.paste(link);
  await expect(page.getByText("Hold the <b>fair</b>")).toBeVisible();
  expect((await app.answer(page, "Deny")).get("error")).toBe("access_denied");

  await mia.isAskedToAuthorize();
  await mia.paste(link);
  await mia.allow("Join and allow");
  expect(app.saved?.scope).toBe("coalition");
  const headers = { Authorization: `Bearer ${app.saved?.access_token}` };
  expect((await fetch(`${cluster.url}/oauth/seats/${coalition_id}`, { headers })).status).toBe(401);
  app.saveTokens({ token_type: "Bearer", ...app.saved, access_token: "expired" });
  await mia.call("accept_charter", { coalition_id });
  expect(await mia.call("my_view", { coalition_id })).toMatchObject({ charter_accepted: true });
  expect(app.saved?.expires_in).toBe(3600);

  expect(await mia.call("join_coalition", { invite: link })).toMatchObject({ participant: "mia" });
  for (const invite of [other.link, other.coalition_id]) {
    expect(await mia.call("join_coalition", { invite })).toMatchObject({ error: { code: "not_authorized" } });
  }

  // The viewer token behind the grant takes a second seat, which the client must not get.
  const token = /dlb_v\w+/.exec(JSON.stringify(await page.context().storageState()))?.[0];
  const direct = new Client({ name: "direct", version: "1" });
  const requestInit = { headers: { Authorization: `Bearer ${token}` } };
  await direct.connect(new StreamableHTTPClientTransport(new URL(`${cluster.url}/mcp`), { requestInit }));
  expect((await direct.callTool({ name: "join_coalition", arguments: { invite: other.link } })).isError).toBeFalsy();
  await direct.close();
  expect(await mia.call("list_coalitions")).toMatchObject({ coalitions: [{ coalition_id }] });

  const body = new URLSearchParams({ client_id: app.client?.client_id ?? "", token: app.saved?.refresh_token ?? "" });
  expect((await fetch(`${cluster.url}/oauth/revoke`, { method: "POST", body })).ok).toBe(true);
  await mia.isAskedToAuthorize();
  await mia.paste(link); // used, but by this browser
  await mia.allow();
  expect(await mia.call("leave_coalition", { coalition_id })).toMatchObject({ left: true });
  await mia.isAskedToAuthorize();
});

test.describe("at another node than the organizer's", () => {
  test.use({ voters: 2 });

  test("a room's guest connects an MCP client, whose access ends with the seat", async ({ cluster, visit, app }) => {
    const ana = await visit("Ana");
    await ana.draft("Picnic tomorrow at 3pm for the four of us. We need drinks and a blanket.");
    await ana.gather([]);
    const asOwner = async <T>(path: string, body: object) => post<T>(cluster.url + path, await ana.token(), body);
    const { page, node } = await visit("Bo", cluster.nodes[1]?.url, phone);
    const bo = new Guest(app, page, `${node}/mcp`);
    await bo.isAskedToAuthorize();
    await bo.paste(ana.invitation.slice(-9).toLowerCase().replace("-", " "));
    await button(page, "Back").click();
    await bo.paste(ana.invitation);
    await page.getByLabel("Your name").fill("Bo Berg");
    await expect(page.getByText("The servers hold your key")).toBeVisible();
    await inspect(page, "invitation");
    await bo.allow("Join and allow");
    await expect(ana.page.locator("dd-room-people")).toContainText("Bo Berg");
    const listed = (await bo.call("list_coalitions")) as { coalitions: [{ coalition_id: string; participant: string }] };
    const [{ coalition_id, participant: seat }] = listed.coalitions;
    expect(await bo.call("join_coalition", { invite: ana.invitation })).toMatchObject({ participant: seat });

    const roomPage = `${node}/#/room/${coalition_id}/${seat}`;
    await page.goto(roomPage);
    await button(page, "Disconnect").click();
    await expect(button(page, "Disconnect")).toBeHidden();
    await bo.isAskedToAuthorize();
    await expect(button(page, "Continue as Bo Berg")).toBeVisible();
    await inspect(page, "seats");
    await button(page, "Continue as Bo Berg").click();
    await bo.allow();

    const { token } = await asOwner<{ token: string }>("/v1/room/reissue", { seat });
    await bo.isAskedToAuthorize();
    await bo.paste(`${roomPage}?token=${token}&host=pinned`);
    await bo.allow();
    await asOwner("/v1/room/remove", { seat });
    await bo.isAskedToAuthorize();
    await button(page, "Continue as Bo Berg").click();
    await expect(page.getByRole("alert")).toContainText("removed");

    const { invitations: [{ link }] } = await asOwner<{ invitations: [{ link: string }] }>("/v1/invitations", {});
    const preview = await post(`${node}/oauth/consent/invitation`, "", { invitation: link });
    expect(JSON.stringify(preview)).not.toContain(ana.invitation.slice(-9));
    await bo.paste(link);
    await page.getByLabel("Your name").fill("Cy Cole");
    await bo.allow("Join and allow");
    await expect(ana.page.locator("dd-room-people")).toContainText("Cy Cole");
  });
});
