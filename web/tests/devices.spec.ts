import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "@playwright/test";
import type { SecondaryKey } from "../src/api/types.js";
import type { Cluster } from "./cluster.js";
import { button, expect, phone, test } from "./fixtures.js";

const newLink = async (cluster: Cluster, ...flags: string[]) => (await cluster.cli("console", "--as", "kim", "--no-open", ...flags)).trim();
const keysOf = async (cluster: Cluster, id = "kim") => (await cluster.query<{ keys: SecondaryKey[] }>("registry.keys", { id })).keys;
const roles = (cluster: Cluster, id?: string) => expect.poll(async () => (await keysOf(cluster, id)).map((key) => key.role));
const atInbox = (page: Page) => expect(page.getByRole("heading", { name: "Inbox" })).toBeVisible();

async function use(page: Page, link: string) {
  await page.goto(link);
  await button(page, "Sign in").click();
}

test("a link works once, also if the response is lost, and its secret stays in the browser", async ({ cluster, page, browser }) => {
  const link = await newLink(cluster);
  const seed = Buffer.from(link.split("/").pop() ?? "", "base64url").subarray(0, 30).toString("base64url");
  let sent = "";
  page.on("request", (request) => (sent += [request.url(), request.postData(), JSON.stringify(request.headers())].join()));
  await page.route("**/rpc?wait=attested", async (route) => {
    await route.fetch();
    await route.abort("connectionreset");
  }, { times: 1 });
  await use(page, link);
  await atInbox(page);
  expect(link).toContain(seed);
  expect(sent).toContain("registry.enrol");
  expect(sent + page.url()).not.toContain(seed);
  const extractable = await page.evaluate(() => new Promise((resolve) => {
    const open = indexedDB.open("deliberd");
    open.onsuccess = () => {
      const all = open.result.transaction("keys").objectStore("keys").getAll();
      all.onsuccess = () => resolve((all.result as { key: CryptoKey }[]).map(({ key }) => key.extractable));
    };
  }));
  expect(extractable).toEqual([false]);

  const other = await browser.newPage();
  await use(other, link);
  await expect(other.getByRole("alert")).toContainText("link_used");
  await other.goto(link.slice(0, -20));
  await expect(other.getByRole("alert")).toContainText("not a complete sign-in link");
  const brief = await newLink(cluster, "--for", "1s");
  await roles(cluster).toEqual(["device"]);
  await use(other, brief);
  await expect(other.getByRole("alert")).toContainText("link_expired");
  await other.close();

  await test.step("a browser that is signed in gets no second key, and loses its first to another person", async () => {
    await page.goto("about:blank");
    await page.goto(await newLink(cluster));
    await atInbox(page);
    await roles(cluster).toEqual(["device"]);
    await use(page, (await cluster.cli("console", "--person", "lee")).trim());
    await roles(cluster, "lee").toEqual(["device"]);
    await roles(cluster).toEqual([]);
  });
});

test("a second device is added and revokes the first, whose signature still verifies", async ({ cluster, signIn, browser }) => {
  const laptop = await signIn("kim");
  await laptop.goto("/#/decisions/new");
  await laptop.getByRole("radio", { name: "Debate" }).check();
  await laptop.getByLabel("Question").fill("Which pump: α, “b” or 😀?");
  for (const name of ["ada", "ben", "cyd"]) await laptop.getByRole("checkbox", { name }).check();
  await laptop.getByRole("checkbox", { name: "kim" }).uncheck();
  await button(laptop, "Open decision").click();
  await laptop.waitForURL(/deliberatic\//);
  const round = laptop.url().slice(-26);

  await laptop.goto("/#/devices");
  await button(laptop, "Add a device").click();
  await expect(laptop.getByRole("img", { name: "QR code" })).toBeVisible();
  const second = await browser.newPage(phone);
  await second.goto(await laptop.getByRole("textbox", { name: "Sign-in link" }).inputValue());
  await second.getByLabel("Name of this device").fill("Phone");
  await button(second, "Sign in").tap();
  await expect(button(laptop, "Revoke: Phone")).toBeVisible();
  await expect(laptop.getByRole("img", { name: "QR code" })).toBeHidden();

  await atInbox(second);
  await second.goto(`${cluster.url}/#/devices`);
  await button(second, /^Revoke: Chrome/).tap();
  await button(second, /^Yes, revoke/).tap();
  await expect(laptop.getByText("This device has been revoked")).toBeVisible();
  await button(second, "Sign out: Phone").tap();
  await button(second, "Yes, sign out: Phone").tap();
  await expect(button(second, "Sign in")).toBeVisible();
  await second.close();
  expect(await keysOf(cluster)).toEqual([]);

  const winner = (await cluster.act("ada", "deliberatic.position", { round, answer: "α", final: true })).action_id;
  await cluster.act("ben", "deliberatic.position", { round, answer: "b", final: true });
  await cluster.act("cyd", "deliberatic.support", { round, target: winner, final: true });
  for (const who of ["ada", "cyd"]) await cluster.act(who, "deliberatic.confirm", { round, winner, accept: true });
  await cluster.cli("evidence", "export", round, "--out", "round.json");
  expect(readFileSync(join(cluster.dir, "round.json"), "utf8")).toMatch(/"method":"merit".*registry\.key_added/);
  expect(await cluster.cli("evidence", "verify", "round.json", "--trust", cluster.genesis, "--json")).toContain(round);
});

test("off loopback and without HTTPS, the page says what it needs", async ({ cluster, page }) => {
  // The name is never resolved: every request is answered from the test's node.
  await page.route("**/*", async (route) => route.fulfill({ response: await route.fetch({ url: route.request().url().replace("http://node.test", cluster.url), headers: {} }) }));
  for (const path of ["/", (await newLink(cluster)).replace(cluster.url, "")]) {
    await page.goto(`http://node.test${path}`);
    await expect(page.getByRole("alert")).toContainText("needs HTTPS");
  }
});

test("a browser whose clock is a day off signs in", async ({ cluster, page }) => {
  await page.clock.setSystemTime(Date.now() + 86_400_000);
  await use(page, await newLink(cluster));
  await page.getByTitle("Your devices").click();
  await expect(page.getByText("This device", { exact: true })).toBeVisible();
});
