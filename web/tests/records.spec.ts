import type { Page } from "@playwright/test";
import { generateKey, provePossession, signAction, ulid } from "../../sdk/typescript/src/keys.js";
import type * as api from "../src/api/generated.js";
import { differences } from "../src/team/differences.js";
import type { DomainRecord } from "../src/team/records.js";
import { inspect } from "./accessibility.js";
import { addPasskey, authenticator } from "./authenticator.js";
import type { Cluster } from "./cluster.js";
import { button, expect, phone, test } from "./fixtures.js";
import { card, editRule, makeLead, nameMembers, open, pinned, policy, reviewRule, setUpTeam } from "./team.js";

const shown = (cluster: Cluster, domain: string) => cluster.query<api.RegistryDomainResult>("registry.domain", { domain });

/** A key, a path into the record, or a word of the data model. */
const machinery = /[\w-]{43}|›|\b(grant|pin)/i;

const waiting = (page: Page) => card(page, "A change waits for agreement");

for (const [size, device] of Object.entries({ wide: {}, narrow: phone })) {
  test(`a member edits a rule and another agrees, on a ${size} screen`, async ({ cluster, signIn }) => {
    const both = await pinned(cluster, 2, "kim", "lee");
    const kept = { change: { groups: [both] }, readers: "members", acp: { grace_ms: 500, levels: ["open", "secret"] } };
    await setUpTeam(cluster, kept);
    const kim = await signIn("kim", device);
    await open(kim, "/rules");
    await expect(card(kim, "team.push")).toContainText(
      "A request needs the approval of 1 of those who may approve in team.push (now kim and lee).");
    await expect(card(kim, "team.push")).toContainText("A change needs the agreement of kim and lee.");
    await inspect(kim, "rules");

    await reviewRule(kim, "team.push", async (rule) => {
      await nameMembers(rule, 2, ["kim", "lee"]);
      await rule.getByLabel("Every yes needs a reason").check();
      await rule.getByLabel("The agent's owner").selectOption("");
      await rule.getByLabel("Add somebody").selectOption("lee");
      await expect(rule.locator(".pins li")).toContainText([/kim Key set up/, /lee Key set up/, /lee Key set up/]);
      expect(await rule.innerText()).not.toMatch(machinery);
      await inspect(kim, "rule-edit");
    });
    await expect(kim.getByText("Your proposal counts as your agreement.")).toBeVisible();
    await expect(button(kim, "Propose")).toBeEnabled();
    await expect(kim.getByRole("list", { name: "What changes" })).toContainText("Who approves kim and lee together Before: 1 of");
    expect(await card(kim, "Review the change").innerText()).not.toMatch(machinery);
    await inspect(kim, "rule-review");
    await button(kim, "Propose").click();
    await expect(waiting(kim)).toContainText(/Agreed\s*kim\s*Still asked\s*lee/);

    const lee = await signIn("lee", device);
    await open(lee, "/rules/team.push");
    await expect(button(lee, "Agree")).toBeEnabled();
    await inspect(lee, "rule-pending");
    await button(lee, "Agree").click();
    await expect(kim.getByText("Version 2")).toBeVisible();
    const rule = { groups: [both], reason: true, emergency: { lee: both.members.lee } };
    expect((await shown(cluster, "team.push")).record).toEqual({ domain: "team.push", owners: ["ops"], rule, ...kept });
  });
}

test("a lead proposes a policy that hooks can use, and only the operator's key agrees", async ({ cluster, signIn }) => {
  await setUpTeam(cluster);
  const page = await signIn("kim");
  await open(page, "/rules/team.agents");
  await expect(card(page, "The policy")).toContainText("commands: [git push]");
  await expect(button(page, "Propose a change")).toHaveCount(0);

  await makeLead(cluster, page, "kim");
  await reviewRule(page, "team.agents", () => Promise.resolve());
  await expect(page.getByRole("alert")).toContainText("Nothing has changed");
  const rewrite = async (text: string) => {
    await button(page, "Edit again").click();
    await page.getByRole("textbox", { name: "The policy" }).fill(text);
    await button(page, "Review the change").click();
  };
  const broken = {
    "Every call would fail": "rules: [",
    "no kind of tool": policy.replace("shell]\n    commands: [git push]", "Bash]"),
    "The policy is removed": "",
  };
  for (const [why, text] of Object.entries(broken)) {
    await rewrite(text);
    await expect(page.getByRole("alert")).toContainText(why);
    await expect(button(page, "Propose")).toBeDisabled();
  }
  await rewrite(policy.replace("team.push", "team.psuh"));
  await expect(page.getByText("decides in team.psuh, which has no rule")).toBeVisible();
  const next = policy.replace("[git push]", "[git push, npm publish]");
  await rewrite(next);
  await expect(page.getByText("is no agreement")).toBeVisible();
  await button(page, "Propose").click();
  await expect(waiting(page)).toContainText(/Agreed\s*Nobody yet\s*Still asked\s*ops/);
  await expect(waiting(page)).toContainText("deliberd inbox --as ops");

  const { record, version } = await shown(cluster, "team.agents");
  expect(version?.version).toBe(1);
  await cluster.act("ops", "registry.set_domain", { record: { ...record, policy: next }, previous: 1 });
  await expect(card(page, "The policy")).toContainText("npm publish");
  await inspect(page, "rule-policy");
});

test("a new record is proposed, declined and withdrawn, and a broken policy warns those asked", async ({ cluster, signIn }) => {
  await setUpTeam(cluster);
  const wide = { domain: "team.*", owners: ["ops"], change: { groups: [await pinned(cluster, 2, "kim", "lee")] } };
  await cluster.act("ops", "registry.set_domain", { record: wide });
  const [kim, lee] = [await signIn("kim"), await signIn("lee")];
  await editRule(kim, "team.deploy", (rule) => rule.getByLabel("A rule decides").check());
  await open(lee, "/rules");
  await lee.getByRole("link", { name: "team.deploy" }).click();
  await button(lee, "Decline").click();
  await expect(lee.getByText("Your answer is recorded: Decline")).toBeVisible();
  await button(kim, "Withdraw").click();
  await expect(waiting(lee)).toHaveCount(0);

  await cluster.act("ops", "registry.set_domain", { record: { ...wide, domain: "team.deploy", policy: "rules: [" } });
  await expect(waiting(lee).getByRole("alert")).toContainText("This change would stop agents");
});

test("a rule pins passkeys, and its change then needs them", async ({ cluster, signIn }) => {
  await setUpTeam(cluster, { change: { groups: [await pinned(cluster, 1, "kim")] } });
  const [kim, lee] = [await signIn("kim"), await signIn("lee")];
  const devices = [await authenticator(kim), await authenticator(lee)];
  const members = { kim: await addPasskey(kim), lee: await addPasskey(lee) };
  await editRule(kim, "team.push", async (rule) => {
    await rule.getByLabel("Every yes needs a passkey").check();
    await expect(rule.getByText("only their own passkeys count")).toBeVisible();
    await nameMembers(rule, 2, ["kim", "lee"]);
    await expect(rule.getByText("only their own passkeys count")).toBeHidden();
    const change = kim.getByRole("group", { name: "Who can change it" });
    await change.getByLabel("Every agreement needs a passkey").check();
    await nameMembers(change, 2, ["lee"]);
  });
  const { record } = await shown(cluster, "team.push");
  expect(record?.change).toEqual({ groups: [{ need: 2, members }], passkey: true });
  expect(record?.rule).toEqual({ ...record?.change, owner: "never" });

  await expect(kim.getByText("Version 2")).toBeVisible();
  const before = devices.map((one) => one.touches());
  await editRule(kim, "team.push", (rule) => rule.getByLabel("Needed").fill("1"));
  await open(lee, "/");
  await button(lee, "Agree").click();
  await expect(kim.getByText("Version 3")).toBeVisible();
  expect(devices.map((one) => one.touches())).toEqual(before.map((n) => n + 1));
});

test("a review names who lacks a passkey and whose requests would fail, as Activity does", async ({ cluster, signIn }) => {
  await setUpTeam(cluster, { change: { groups: [await pinned(cluster, 1, "kim")] } });
  await cluster.cli("agent", "new", "kim-laptop");
  await cluster.cli("agent", "register", "kim-laptop", "--owner", "kim");
  await cluster.act("ops", "registry.grant", { principal: "kim-laptop", pattern: "team.*", authority: 0, trust: 0 });
  const kim = await signIn("kim", phone);
  await authenticator(kim);
  await addPasskey(kim);
  await reviewRule(kim, "team.push", (rule) => rule.getByLabel("Every yes needs a passkey").check());
  const lacking = "lee cannot approve until they add a passkey under Devices.";
  await expect(card(kim, "Review the change").locator(".notice p"))
    .toHaveText(["Requests of kim and kim-laptop in team.push could not be approved.", lacking]);
  await expect(kim.getByText("are trusted not to weaken it")).toBeVisible();
  await button(kim, "Propose").click();
  await expect(kim.getByText("Version 2")).toBeVisible();

  const row = { time_ms: Date.now(), call: ulid(Date.now()), server: "agents", tool: "shell", result: "failed" };
  await cluster.act("kim-laptop", "gate.log", { source: "a", first: 1, policy: { sha256: "0".repeat(64) }, rows: [row] });
  await open(kim, "/activity");
  await kim.getByText("Requests of kim-laptop fail in").getByRole("link", { name: "team.push" }).click();
  await expect(card(kim, "Who approves")).toContainText(lacking);
});

test("the words of a review leave out no change", () => {
  const crowd = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`p${i}`, "key"]));
  const groups = (members: object, need = 1) => [{ need, members: { ...crowd, ...members } }];
  const [rule, change] = [{ groups: groups({ kim: "a" }) }, { groups: groups({ kim: "b" }) }];
  const record: DomainRecord = { domain: "team.push", owners: ["ops"], rule, change };
  const topics = (edit: object) => differences(record, { ...record, ...edit }).map(({ topic }) => topic);
  const edits: [edit: object, topic: string][] = [
    [{ rule: { groups: groups({ zed: "a" }) }, change }, "Who approves"],
    [{ rule: { ...rule, operators: 2 } }, "Who approves"],
    [{ rule: change }, "Who signs with another key"],
    [{ rule: { ...rule, emergency: { p1: "key" } } }, "Who may act alone in an emergency"],
    [{ rule: { ...rule, veto: true } }, "One rejection ends a request"],
    [{ rule: { ...rule, later: true } }, "Other settings"],
    [{ change: { groups: groups({ kim: "b" }, 2) } }, "Who can change the rule"],
    [{ change: { ...change, passkey: true } }, "Who can change the rule"],
    [{ owners: ["bolt"] }, "Owned by"],
    [{ acp: { grace_ms: 1 } }, "Other settings"],
  ];
  expect(topics({})).toEqual([]);
  for (const [edit, topic] of edits) expect(topics(edit)).toContain(topic);
});

test("a device with every scope cannot change the voters", async ({ cluster }) => {
  const { cluster_id: id, node_id: node } = await cluster.query<api.NodeStatusResult>("node.status");
  const newKey = async () => ({ cluster: id, id: "ops", ...(await generateKey()) });
  const [link, device] = [await newKey(), await newKey()];
  const send = async (key: typeof link, method: string, body: object) => {
    const params = await signAction(key, ulid(Date.now()), method, body);
    const request = { method: "POST", headers: { "Content-Type": "application/json" } };
    const response = await fetch(`${cluster.url}/rpc`,
      { ...request, body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }) });
    return ((await response.json()) as { error?: { data: { code: string } } }).error?.data.code;
  };
  const scopes = { people: true, upgrade: true };
  await cluster.act("ops", "registry.invite", { id: "ops", ...(await provePossession(link)), life_ms: 600_000, ...scopes });
  expect(await send(link, "registry.enrol", { ...(await provePossession(device)), name: "browser" })).toBeUndefined();
  expect(await send(device, "registry.register", { id: "pat", kind: "human" })).toBeUndefined();

  const newVoter = { role: "voter", key: (await newKey()).jwk.x, expires_in_ms: 60_000 };
  expect(await send(device, "membership.invite", newVoter)).toBe("out_of_scope");
  expect(await send(device, "membership.remove", { node })).toBe("out_of_scope");
});
