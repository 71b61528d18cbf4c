// A browser that loses its storage, or whose key expires.
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Page } from "@playwright/test";
import { random } from "../../sdk/typescript/src/bytes.js";
import { keyFromSeed, provePossession } from "../../sdk/typescript/src/keys.js";
import { formatToken } from "../src/identity/link.js";
import { inspect } from "./accessibility.js";
import { addPasskey, authenticator } from "./authenticator.js";
import { freePort, program } from "./cluster.js";
import { button, expect, phone, test } from "./fixtures.js";

/** A laptop on which `hook install` has made a local node, whose keys are only in the browser that opens `link`. */
interface Laptop {
  link: string;
  /** Runs the installed hook for a command, and resolves to its output. */
  hook(command: string): Promise<string>;
}

const onLaptop = test.extend<{ laptop: Laptop }>({
  async laptop({ page }, use) {
    const home = mkdtempSync(join(tmpdir(), "console-laptop-"));
    const options = { cwd: join(home, "project"), env: { HOME: home, PATH: process.env.PATH } };
    mkdirSync(options.cwd);
    const run = (...args: string[]) => promisify(execFile)(program("deliberd"), args, options);
    try {
      const address = `127.0.0.1:${await freePort()}`;
      const { stdout } = await run("hook", "install", "claude-code", "--person", "kim", "--json", "--http", address);
      const setup = JSON.parse(stdout) as { console: { url: string }; settings: { path: string } };
      const settings = JSON.parse(readFileSync(setup.settings.path, "utf8")) as { hooks: { PreToolUse: [{ hooks: [{ command: string }] }] } };
      await use({
        link: setup.console.url,
        async hook(command) {
          const running = promisify(execFile)("sh", ["-c", settings.hooks.PreToolUse[0].hooks[0].command], options);
          const call = { hook_event_name: "PreToolUse", session_id: "one", cwd: options.cwd, tool_name: "Bash", tool_input: { command } };
          running.child.stdin?.end(JSON.stringify(call));
          return (await running).stdout;
        },
      });
    } finally {
      await page.close();
      await run("gate", "stop");
      rmSync(home, { recursive: true, maxRetries: 3 });
    }
  },
});

const reminder = (page: Page) => page.getByText("Only this browser is signed in as you");

async function signInWith(page: Page, link: string) {
  await page.goto(link.trim());
  await button(page, "Sign in").click();
  await expect(page.getByRole("heading", { name: "Inbox" })).toBeVisible();
}

async function saveCode(page: Page) {
  const code = await page.getByLabel("New recovery code").inputValue();
  await page.getByLabel("I have saved it").check();
  await button(page, "Activate this code").click();
  await expect(button(page, "Replace the recovery code")).toBeVisible();
  return code;
}

async function clearStorage(page: Page) {
  const { origin } = new URL(page.url());
  await (await page.context().newCDPSession(page)).send("Storage.clearDataForOrigin", { origin, storageTypes: "all" });
  await page.goto(origin);
}

async function recover(page: Page, code: string) {
  await page.getByLabel("Recovery code").fill(code);
  await button(page, "Recover").click();
}

onLaptop("a laptop's only browser loses its storage, recovers, and approves on the same cluster", async ({ laptop, page }) => {
  await authenticator(page);
  await signInWith(page, laptop.link);
  await expect(reminder(page)).toBeVisible();
  await expect(page.getByText("has not promised to keep your key")).toBeVisible();
  await inspect(page, "inbox-reminders");
  await addPasskey(page);
  const origin = await page.getByText(/Origin /).locator("code").last().innerText();

  await test.step("a code that is not activated leaves the reminder", async () => {
    await page.getByRole("link", { name: "Inbox" }).click();
    await page.getByRole("link", { name: "Get a recovery code" }).click();
    await expect(page.getByLabel("New recovery code")).toBeVisible();
    await page.goBack();
    await page.getByRole("link", { name: "Get a recovery code" }).click();
  });
  await expect(page.getByText("that an agent can read")).toBeVisible();
  await inspect(page, "recovery-code");
  const code = await saveCode(page);

  await clearStorage(page);
  await expect(page.getByLabel("Recovery code")).toBeVisible();
  await inspect(page, "sign-in");
  const mistyped = (code.startsWith("A") ? "B" : "A") + code.slice(1);
  for (const [wrong, words] of [[code.slice(0, 30), "not a complete recovery code"], [mistyped, "does not know this recovery code"]] as const) {
    await recover(page, wrong);
    await expect(page.getByRole("alert")).toContainText(words);
  }
  await recover(page, ` ${code.slice(0, 20)}\r\n${code.slice(20, 40)} ${code.slice(40)}\n`);
  await expect(reminder(page)).toBeVisible();

  const held = laptop.hook("git push origin main");
  await button(page, "Approve").click();
  expect(await held).toContain('"allow"');

  await page.getByRole("link", { name: "Revoke the lost browser" }).click();
  const lost = page.getByRole("listitem").filter({ hasText: "From before the recovery" });
  await button(page, "Make a recovery code").click();
  await saveCode(page);
  await lost.getByRole("button", { name: "Revoke" }).click();
  await lost.getByRole("button", { name: "Yes, revoke" }).click();
  await expect(lost).toBeHidden();
  const own = page.getByRole("listitem").filter({ hasText: "This device" }).first();
  await expect(own).toContainText(`Origin ${origin}`);
  await expect(own).toContainText("May manage people and upgrade the cluster");
  await expect(button(page, "Replace the recovery code")).toBeVisible();
  // Only an assertion by the passkey removes it.
  await button(page, "Remove: Laptop").click();
  await button(page, "Yes, remove: Laptop").click();
  await expect(page.getByLabel("Keys file line of Laptop")).toBeHidden();

  await clearStorage(page);
  await recover(page, code);
  await expect(page.getByRole("alert")).toContainText("This recovery code has been used");
});

test("a recovery code works after a restore, and one that was replaced does not", async ({ cluster, browser }) => {
  const page = await browser.newPage(phone);
  await signInWith(page, await cluster.cli("console", "--person", "kim"));
  await expect(reminder(page)).toBeVisible();
  await expect(page.getByText("has not promised to keep your key")).toBeVisible();
  await inspect(page, "inbox-reminders");
  await page.getByRole("link", { name: "Get a recovery code" }).click();
  await expect(page.getByLabel("New recovery code")).toBeVisible();
  await inspect(page, "recovery-code");
  const first = await saveCode(page);
  await button(page, "Replace the recovery code").click();
  const second = await saveCode(page);
  await cluster.restore();
  await clearStorage(page);
  await recover(page, first);
  await expect(page.getByRole("alert")).toContainText("has been replaced or revoked");
  await inspect(page, "sign-in");
  await recover(page, second);
  await expect(page.getByRole("heading", { name: "Inbox" })).toBeVisible();
  await page.close();
});

test("a second device ends the reminder", async ({ cluster, page, browser }) => {
  await signInWith(page, await cluster.cli("console", "--person", "kim"));
  await page.goto(`${cluster.url}/#/devices`);
  await button(page, "Add a device").click();
  const link = await page.getByRole("textbox", { name: "Sign-in link" }).inputValue();
  await page.getByRole("link", { name: "Inbox" }).click();
  await expect(reminder(page)).toBeVisible();
  const second = await browser.newPage();
  await signInWith(second, link);
  await expect(reminder(page)).toBeHidden();
  await second.close();
});

test("a device that expires says when, gets no recovery code, and says so afterwards", async ({ cluster, page }) => {
  const { cluster_id } = await cluster.query<{ cluster_id: string }>("node.status");
  const link = { seed: random(32), cluster: cluster_id, id: "kim" };
  const held = await provePossession({ ...link, ...(await keyFromSeed(link.seed)) });
  await cluster.act("ops", "registry.invite", { id: "kim", ...held, life_ms: 600_000, device_life_ms: 86_400_000 });
  await signInWith(page, `${cluster.url}/#/enrol/${formatToken(link)}`);
  await expect(page.getByText("Nothing waits for you")).toBeVisible();
  await expect(reminder(page)).toBeHidden();
  await page.getByTitle("Your devices").click();
  await expect(page.getByText("Its sign-in expires on")).toBeVisible();
  await expect(button(page, "Add a passkey")).toBeVisible();
  await expect(page.getByRole("heading", { name: "Recovery code" })).toBeHidden();

  // The page takes the time from the node's Date header.
  await page.route("**/deliberd-nodes.json", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, headers: { ...response.headers(), date: new Date(Date.now() + 90_000_000).toUTCString() } });
  });
  await page.reload();
  await expect(page.getByText("Your sign-in has expired")).toBeVisible();
});

for (const stolen of [false, true]) {
  test(`those whom a ${stolen ? "stolen" : "lost"} browser has invited ${stolen ? "lose" : "keep"} their devices`, async ({ cluster, page, browser }) => {
    await signInWith(page, await cluster.cli("console", "--person", "kim", "--scope", "people"));
    await page.getByRole("link", { name: "Get a recovery code" }).click();
    const code = await saveCode(page);
    await page.goto(`${cluster.url}/#/people/lee`);
    await button(page, "New sign-in link").click();
    const guest = await browser.newPage();
    await signInWith(guest, await page.getByLabel("Sign-in link for lee").inputValue());
    await guest.close();

    await clearStorage(page);
    await recover(page, code);
    await page.getByRole("link", { name: "Revoke the lost browser" }).click();
    const lost = page.getByRole("listitem").filter({ hasText: "From before the recovery" });
    await lost.getByRole("button", { name: "Revoke" }).click();
    await lost.getByLabel("It may be stolen").setChecked(stolen);
    await expect(lost).toContainText(`of lee ${stolen ? "stops" : "keeps"} working`);
    await lost.getByRole("button", { name: "Yes, revoke" }).click();
    await expect(lost).toBeHidden();
    expect((await cluster.query<{ keys: unknown[] }>("registry.keys", { id: "lee" })).keys).toHaveLength(stolen ? 0 : 1);
  });
}
