// Steps on the People and Rules pages. Each opens its page, in a browser that is signed in.
import type { Locator, Page } from "@playwright/test";
import type * as api from "../src/api/generated.js";
import type { Cluster } from "./cluster.js";
import { button, expect } from "./fixtures.js";

export const open = (page: Page, path: string) => page.goto(new URL(`/#${path}`, page.url()).href);

export const card = (page: Page, title: string) =>
  page.locator("section.card").filter({ has: page.getByRole("heading", { name: title, exact: true }) });

/** Signs a page in with a link. */
export async function follow(page: Page, link: string) {
  await page.goto(link.trim());
  await button(page, "Sign in").click();
  await expect(page.getByRole("heading", { name: "Inbox" })).toBeVisible();
}

/** Reads the command of an invitation that has just been made, and closes it. */
export async function readCommand(page: Page): Promise<string> {
  const command = await page.getByLabel("Command to send").inputValue();
  await button(page, "Close").click();
  return command;
}

/** Invites a new developer, and returns the command that they run. */
export async function invite(page: Page, name: string): Promise<string> {
  await open(page, "/people");
  await button(page, "Invite a developer").click();
  await page.getByLabel("Name", { exact: true }).fill(name);
  await button(page, "Make the invitation").click();
  return readCommand(page);
}

export function decodeInvitation(command: string) {
  const json = Buffer.from(command.split("ddj1.")[1] ?? "", "base64url").toString();
  return JSON.parse(json) as { cluster: string; nodes: string[]; policy: string; agent: string; person?: string };
}

/** Removes a person, and returns what the page said would end. */
export async function remove(page: Page, id: string): Promise<string> {
  await open(page, `/people/${encodeURIComponent(id)}`);
  await button(page, "Remove…").click();
  await expect(page.getByRole("list", { name: "What ends" })).toBeVisible();
  const preview = await page.locator(".removal").innerText();
  await button(page, "Yes, remove").click();
  await expect(page.getByText("Removed by")).toBeVisible();
  return preview;
}

/** Edits a record and opens the review. `edit` gets the form of the rule. */
export async function reviewRule(page: Page, domain: string, edit: (rule: Locator) => Promise<unknown>) {
  await open(page, `/rules/${encodeURIComponent(domain)}`);
  await button(page, "Propose a change").click();
  await edit(page.getByRole("group", { name: "Who approves" }));
  await button(page, "Review the change").click();
  await expect(button(page, "Edit again")).toBeVisible();
}

/** Edits a record and proposes it. It applies at once if the proposer's agreement is enough. */
export async function editRule(page: Page, domain: string, edit: (rule: Locator) => Promise<unknown>) {
  await reviewRule(page, domain, edit);
  await button(page, "Propose").click();
  await expect(button(page, "Propose a change")).toBeVisible();
}

/** Makes a rule's only group one of named people. Each must have one key, or one passkey, to pin. */
export async function nameMembers(rule: Locator, need: number, ids: string[]) {
  await rule.getByLabel("Out of").selectOption("members");
  await rule.getByLabel("Needed").fill(String(need));
  for (const id of ids) await rule.getByLabel("Add a member").selectOption(id);
  await expect(rule.locator(".pins select")).toHaveCount(0);
}

export const policy = `server: agents
otherwise: defer
rules:
  - tools: [shell]
    commands: [git push]
    agora: {domain: team.push, approvals: 1}
`;

/** Gives ops a team in which kim and lee approve. Only ops can change its records. */
export async function setUpTeam(cluster: Cluster, push: object = {}) {
  await cluster.act("ops", "membership.claim", { pattern: "team.*", owners: ["ops"] });
  for (const principal of ["kim", "lee"]) {
    await cluster.act("ops", "registry.grant", { principal, pattern: "team.*", authority: 1, trust: 1 });
  }
  const record = (domain: string, rule: object) =>
    ({ domain, owners: ["ops"], rule: { groups: [{ need: 1, holders: domain }], ...rule } });
  const records = [
    { ...record("team.agents", { owner: "only", standing: true }), policy },
    { ...record("team.push", { owner: "never" }), ...push },
  ];
  for (const one of records) await cluster.act("ops", "registry.set_domain", { record: one });
}

/** A group of people, pinned to their primary keys. */
export async function pinned(cluster: Cluster, need: number, ...ids: string[]) {
  const pin = async (id: string) => [id, (await cluster.query<api.RegistryGetResult>("registry.get", { id })).origin];
  return { need, members: Object.fromEntries(await Promise.all(ids.map(pin))) as Record<string, string> };
}

/** Gives a signed-in page of somebody a new key with the scope people, which the operator has installed. */
export async function makeLead(cluster: Cluster, page: Page, id: string) {
  await follow(page, await cluster.cli("console", "--person", id, "--scope", "people", "--no-open"));
  return page;
}
