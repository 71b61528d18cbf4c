import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Page } from "@playwright/test";
import type { SecondaryKey } from "../src/api/types.js";
import { inspect, pictures } from "./accessibility.js";
import { addPasskey, authenticator } from "./authenticator.js";
import { program, type Cluster } from "./cluster.js";
import { toolCall } from "./decisions.js";
import { button, expect, phone, verified } from "./fixtures.js";
import { startProvider, type Account } from "./sso-provider.js";
import { test as base } from "./sso-service.js";

const extended = Boolean(process.env.DELIBERD_LONG);

const test = base.extend<{ accounts: Map<string, Account> }>({
  async accounts({ ssoUrl, startSso }, use) {
    const accounts = new Map([["mia", { name: "Mia <b>Wong", groups: ["developers"] }]]);
    const { issuer, close } = await startProvider(ssoUrl, accounts);
    try {
      await startSso({ issuer, scopes: ["groups"], groups: { developers: { grants: ["team.*"] } } });
      await use(accounts);
    } finally {
      close();
    }
  },
});

const offer = (page: Page) => button(page, "Sign in with single sign-on");

const devicesOf = async (cluster: Cluster, id: string) => (await cluster.query<{ keys: SecondaryKey[] }>("registry.keys", { id })).keys;

/** Signs mia in for the first time, and returns her id. */
async function signIn(cluster: Cluster, page: Page) {
  await page.goto(cluster.url);
  await offer(page).click();
  await page.getByLabel("Login").fill("mia");
  await button(page, "Continue").click();
  await expect(page.getByRole("heading", { name: "Inbox" })).toBeVisible();
  const { grants } = await cluster.query<{ grants: { principal: string }[] }>("registry.grants", { domain: "team.push" });
  expect(grants).toHaveLength(1);
  return grants[0]?.principal ?? "";
}

async function setRecord(cluster: Cluster, record: object) {
  await cluster.act("ops", "membership.claim", { pattern: "team.*", owners: ["ops"] });
  await cluster.act("ops", "registry.set_domain", { record: { owners: ["ops"], ...record } });
}

/** Checks a screen at both widths, in the long form of the tests. */
async function look(page: Page, name: string) {
  if (!extended && !pictures) return;
  for (const viewport of [phone.viewport, { width: 1360, height: 860 }]) {
    await page.setViewportSize(viewport);
    await inspect(page, name);
  }
}

test("a person signs in, renews with one press, keeps their passkey, and is locked out", async ({ cluster, page, accounts }) => {
  await authenticator(page);
  const id = await signIn(cluster, page);
  const [first] = await devicesOf(cluster, id);
  expect((first?.expires_ms ?? Infinity) - (first?.since_ms ?? 0)).toBeLessThan(24 * 3_600_000);
  const pin = await addPasskey(page);
  await look(page, "sso-devices");
  await setRecord(cluster, { domain: "team.push", rule: { groups: [{ need: 1, members: { [id]: pin } }], passkey: true } });
  await cluster.act("ops", "registry.grant", { principal: "ada", pattern: "team.*", authority: 0, trust: 0 });
  const { result } = await cluster.act("ada", "agora.propose", { action: toolCall("push", {}), domain: "team.push", approvals: 1 });

  await test.step("the next day's key returns to the request, and carries the pinned passkey", async () => {
    await cluster.act("ops", "registry.revoke", { id, kid: first?.kid, reason: "ends as if it had expired" });
    await page.goto(`${cluster.url}/#/decisions/agora/${result.roundId}`);
    await expect(offer(page)).toBeVisible();
    await look(page, "sso-sign-in");
    await offer(page).click();
    await button(page, /^Approve/).click();
    await expect(verified(page)).toBeVisible();
    await expect(page.locator("dd-decision").getByText("Mia <b>Wong").first()).toBeVisible();
    await look(page, "sso-decision");
  });

  await test.step("without a mapped group, the grants and the device end", async () => {
    accounts.set("mia", { name: "Mia", groups: ["sales"] });
    await page.goto(`${cluster.url}/#/devices`);
    await button(page, "Renew").click();
    await expect(page.getByRole("alert")).toContainText("None of your groups may use deliberd");
    await look(page, "sso-refused");
    expect(await devicesOf(cluster, id)).toEqual([]);
    expect(await cluster.query("registry.grants", { principal: id })).toEqual({ grants: [] });
    await page.getByRole("link", { name: "Back to the console" }).click();
    await expect(offer(page)).toBeVisible();
  });
});

test("a person enrols their laptop's agent, and their redirect signs no other browser in", async ({ cluster, page, browser, accounts }) => {
  test.skip(!extended, "it runs with DELIBERD_LONG=1");
  const policy = "server: coding-agents\notherwise: allow\n";
  await setRecord(cluster, { domain: "team.agents", policy });
  let redirect = "";
  page.on("response", (response) => (redirect = /.*#\/sso.*/.exec(response.headers().location ?? "")?.[0] ?? redirect));
  const id = await signIn(cluster, page);
  const other = await browser.newPage();
  await other.goto(cluster.url);
  await offer(other).click();
  await expect(other.getByLabel("Login")).toBeVisible();
  await other.goto(redirect);
  await expect(other.getByRole("alert")).toContainText("not started in this browser");
  await other.close();

  await page.goto(`${cluster.url}/#/devices`);
  await button(page, "Set up my laptop").click();
  const [, ...command] = (await page.locator("dd-sso-return pre").innerText()).split(" ");
  await look(page, "sso-laptop");
  const HOME = join(cluster.dir, "laptop");
  mkdirSync(HOME);
  await promisify(execFile)(program("deliberd"), command, { cwd: HOME, env: { HOME, PATH: program("") } });
  expect(await devicesOf(cluster, `${id}-laptop`)).toMatchObject([{ role: "device" }]);
  expect(await devicesOf(cluster, id)).toHaveLength(1);

  await test.step("a day later, a person whom the provider has forgotten stays out", async () => {
    accounts.delete("mia");
    await page.context().clearCookies(); // her session there ends with her account
    test.skip(!cluster.shiftClocks(24 * 3600), "this machine cannot shift a node's clock");
    await page.goto(`${cluster.url}/#/`);
    await page.reload();
    await offer(page).click();
    await expect(page.getByLabel("Login")).toBeVisible();
  });
});
