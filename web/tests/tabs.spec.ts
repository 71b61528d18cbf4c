// A browser opens at most six HTTP/1.1 connections to a host. Headless Chromium shows every tab, so these are also twenty visible windows.
import type { Page } from "@playwright/test";
import { propose, toolCall } from "./decisions.js";
import { button, expect, standing, test } from "./fixtures.js";
import { test as roomTest } from "./visitors.js";

/** The page and 19 more at its address. */
async function twenty(first: Page, ready: string) {
  const tabs = [first];
  while (tabs.length < 20) {
    const tab = await first.context().newPage();
    await tab.goto(first.url());
    await expect(tab.getByText(ready).first()).toBeVisible();
    tabs.push(tab);
  }
  return tabs;
}

test("twenty tabs share one stream, and another takes it over when its tab closes", async ({ cluster, signIn }) => {
  const first = await signIn("kim");
  // Without the pages' slow timers, only an event can bring them up to date.
  await first.context().addInitScript(() => {
    const original = setInterval;
    Object.assign(window, { setInterval: (run: () => void, ms: number) => (ms < 10_000 ? original(run, ms) : 0) });
  });
  await first.reload();
  const tabs = await twenty(first, "You are up to date");
  await propose(cluster, toolCall("write_file", {}), ["kim"]);
  for (const tab of tabs) await expect(tab).toHaveTitle("(1) Inbox · deliberd");

  await tabs.pop()?.close();
  await button(first, "Approve").click();
  await expect(standing(first)).toHaveText("Approved by kim.");
  for (const tab of tabs) await expect(tab).toHaveTitle("Inbox · deliberd");
});

roomTest("twenty tabs of a room all follow it, without Web Locks or a shared worker", async ({ visit }) => {
  const ana = await visit("Ana");
  // A page on plain HTTP has no locks, except on loopback.
  await ana.page.context().addInitScript(() => Reflect.deleteProperty(Navigator.prototype, "locks") && Reflect.deleteProperty(window, "SharedWorker"));
  await ana.draft("Picnic tomorrow at 1pm for the three of us. We need a place and a budget.");
  await ana.enter("Start the room");
  await ana.answer();
  const tabs = await twenty(ana.page, "Message to the room");
  await ana.say("Hello from the first tab");
  for (const tab of tabs) await expect(tab.getByText("Hello from the first tab").first()).toBeVisible();
  await expect(ana.page).toHaveTitle(/Picnic.* · deliberd$/);
});
