import type { Page } from "@playwright/test";
import type * as api from "../src/api/generated.js";
import { attestedKey, edDsa, es256, rs256 } from "../src/identity/attestation.js";
import { inspect } from "./accessibility.js";
import { addPasskey, afterNextAssertion, authenticator, limitTo } from "./authenticator.js";
import type { Cluster } from "./cluster.js";
import { toolCall } from "./decisions.js";
import { button, expect, phone, standing, test, verified } from "./fixtures.js";

const call = toolCall("deploy", { to: "production" }, "ci");

async function setRule(cluster: Cluster, rule: object) {
  await cluster.act("ops", "membership.claim", { pattern: "ops.*", owners: ["ops"] });
  const record = { domain: "ops.deploy", owners: ["ops"], rule: { ...rule, passkey: true } };
  await cluster.act("ops", "registry.set_domain", { record });
}

/** Has ada ask for a call, and opens the round. */
async function request(cluster: Cluster, page: Page) {
  const { roundId } = (await cluster.act("ada", "agora.propose", { action: call, domain: "ops.deploy", approvals: 1 })).result;
  await page.goto(new URL(`#/decisions/agora/${roundId}`, page.url()).href);
  return roundId;
}

const passkeysOf = async (cluster: Cluster) =>
  (await cluster.query<api.RegistryPasskeysResult>("registry.passkeys", { id: "kim" })).passkeys?.map(({ name }) => name);

test("a yes takes one touch, also if its response is lost, and verifies with the passkey's line", async ({ cluster, signIn }) => {
  const page = await signIn("kim");
  const device = await authenticator(page);
  const kid = await addPasskey(page);
  const keys = cluster.file("approvers.keys", await page.getByLabel("Keys file line of Laptop").inputValue());
  await inspect(page, "devices-passkey");
  await setRule(cluster, { groups: [{ need: 1, members: { kim: kid } }] });
  const roundId = await request(cluster, page);

  await device.verifies(false);
  await button(page, "Approve").click();
  await expect(page.getByRole("alert")).toContainText("The passkey was not confirmed, so nothing was sent");
  await device.verifies(true);

  const [before, sent] = [device.touches(), [] as string[]];
  await page.route("**/rpc?wait=attested", async (route) => {
    if (sent.push(route.request().postData() ?? "") > 1) return route.fallback();
    await route.fetch();
    return route.abort("connectionreset");
  });
  await expect(button(page, "Approve")).toBeEnabled();
  await page.keyboard.press("y");
  await expect.poll(() => sent.length).toBe(2);
  expect([device.touches() - before, new Set(sent).size]).toEqual([1, 1]);
  await expect(verified(page)).toBeVisible();

  await cluster.cli("proof", "get", "--decision", roundId, "--out", "call.proof", "--as", "ada");
  const demands = ["--call", JSON.stringify(call), "--approvals", "1", "--passkeys", "--keys", keys];
  expect(await cluster.cli("proof", "verify", "call.proof", "--trust", cluster.genesis, ...demands)).toContain("kim");
});

for (const [sort, algorithm, format] of [["p256", es256, 1], ["eddsa", edDsa, 2], ["rsa", rs256, 2]] as const) {
  test(`a device that has only ${sort} approves, in a proof of format ${format}`, async ({ cluster, signIn }) => {
    const page = await signIn("kim");
    await authenticator(page);
    await limitTo(page, algorithm);
    const kid = await addPasskey(page);
    const line = await page.getByLabel("Keys file line of Laptop").inputValue();
    expect(line).toContain(`kim ${sort}:`);
    await setRule(cluster, { groups: [{ need: 1, members: { kim: kid } }] });
    const roundId = await request(cluster, page);
    await button(page, "Approve").click();
    await expect(verified(page)).toBeVisible();

    const proof = await cluster.cli("proof", "get", "--decision", roundId, "--as", "ada");
    expect(JSON.parse(proof)).toMatchObject({ v: format });
    const demands = ["--call", JSON.stringify(call), "--approvals", "1", "--passkeys", "--keys", cluster.file("approvers.keys", line)];
    expect(await cluster.cli("proof", "verify", cluster.file("call.proof", proof), "--trust", cluster.genesis, ...demands)).toContain("kim");
  });
}

test("a damaged attestation gives a key or a SyntaxError", () => {
  const x = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"; // RFC 8032
  const whole = Buffer.from(`a16861757468446174615862${"00".repeat(53)}0001ffa4010103272006215820${x}`, "hex");
  const outcome = (data: Uint8Array) => {
    try {
      return attestedKey(data).kty;
    } catch (error) {
      return (error as Error).name;
    }
  };
  expect(outcome(whole)).toBe("OKP");
  for (const at of whole.keys()) {
    expect(outcome(whole.subarray(0, at))).toBe("SyntaxError");
    for (const head of [0x1b, 0x5b, 0x9b, 0xbb, 0xc0, 0xff]) expect(outcome(whole.with(at, head))).toMatch(/^(OKP|SyntaxError)$/);
  }
});

test("an emergency and its acknowledgement each take the pinned passkey", async ({ cluster, signIn }) => {
  const [kim, lee] = [await signIn("kim"), await signIn("lee", phone)];
  const devices = [await authenticator(kim), await authenticator(lee)];
  const pins = { kim: await addPasskey(kim), lee: await addPasskey(lee, "Phone") };
  await inspect(lee, "devices-passkey");
  await setRule(cluster, { groups: [{ need: 1, members: { kim: pins.kim } }], emergency: { lee: pins.lee } });
  await request(cluster, lee);
  await lee.getByLabel("Reason", { exact: true }).fill("the site is down");
  await lee.getByLabel("This is an emergency").check();
  await button(lee, "Allow as an emergency").click();
  await expect(standing(lee)).toHaveText("Emergency: allowed by lee alone.");

  await kim.goto("/");
  await button(kim, "Acknowledge").click();
  await expect(kim.getByText("Nothing waits for you")).toBeVisible();
  expect(devices.map((device) => device.touches())).toEqual([2, 2]);
});

test("a person without a passkey is told so, and can still reject", async ({ cluster, signIn }) => {
  const [kim, lee] = [await signIn("kim"), await signIn("lee")];
  await Promise.all([authenticator(kim), authenticator(lee)]);
  await addPasskey(lee);
  await addPasskey(kim);
  await setRule(cluster, { groups: [{ need: 1, holders: "ops.deploy" }] });
  const roundId = await request(cluster, kim);
  await kim.goto("/#/devices");
  await button(kim, "Remove: Laptop").click();
  await button(kim, "Yes, remove: Laptop").click();
  await expect.poll(() => passkeysOf(cluster)).toEqual([]);

  await kim.goto(`/#/decisions/agora/${roundId}`);
  await expect(kim.getByText("This needs a passkey, and you have none")).toBeVisible();
  await expect(button(kim, "Approve")).toHaveCount(0);
  await button(kim, "Reject").click();
  await expect(kim.getByText("Your answer is recorded: Reject")).toBeVisible();
});

test("a passkey is suggested only to those whom a rule asks for one", async ({ cluster, signIn }) => {
  const page = await signIn("kim");
  const reminders = page.locator("dd-reminders");
  const lee = await signIn("lee");
  await authenticator(lee);
  await setRule(cluster, { groups: [{ need: 1, members: { lee: await addPasskey(lee) } }] });
  await page.reload();
  await page.waitForFunction(() => document.querySelector<Element & { due: { value?: object } }>("dd-reminders")?.due.value);
  await expect(reminders).not.toContainText("passkey");
  const rule = { groups: [{ need: 1, holders: "ops.push" }], passkey: true };
  await cluster.act("ops", "registry.set_domain", { record: { domain: "ops.push", owners: ["ops"], rule } });
  await page.reload();
  await page.getByRole("link", { name: "Set up a passkey" }).click();
  await expect(button(page, "Add a passkey")).toBeVisible();
  await page.goBack();
  await button(page, "Not now").click();
  await expect(reminders).not.toContainText("passkey");
});

test("a second passkey needs the first, and goes on after a cancellation", async ({ cluster, signIn }) => {
  const page = await signIn("kim");
  const laptop = await authenticator(page, "usb");
  await addPasskey(page);
  await button(page, "Add a passkey").click();
  await expect(page.getByRole("alert")).toContainText("already has one of your passkeys");

  await laptop.responds(false);
  const stick = await authenticator(page, "usb");
  // The person cancels the first dialog that asks for an assertion.
  await page.evaluate(() => {
    navigator.credentials.get = () => {
      Reflect.deleteProperty(navigator.credentials, "get");
      return Promise.reject(new DOMException("cancelled", "NotAllowedError"));
    };
  });
  await page.getByLabel("Name of a new passkey").fill("Stick");
  await button(page, "Add a passkey").click();
  await expect(page.getByRole("alert")).toContainText("not confirmed");
  // Touching a device that lacks the passkey ends the dialog, so the person touches only the stick, and then only the laptop.
  await afterNextAssertion(page, () => Promise.all([stick.responds(false), laptop.responds(true)]));
  await button(page, "Finish adding the passkey").click();
  await expect.poll(() => passkeysOf(cluster)).toEqual(["Laptop", "Stick"]);
  expect(stick.touches()).toBeGreaterThan(0);
});

test("a phone that lacks the laptop's passkey is told how to get one from there", async ({ cluster, signIn }) => {
  const [laptop, mobile] = [await signIn("kim"), await signIn("kim", phone)];
  const [builtIn] = [await authenticator(laptop), await authenticator(mobile)];
  await addPasskey(laptop);
  await setRule(cluster, { groups: [{ need: 1, holders: "ops.deploy" }] });
  const advice = /does not have “Laptop”, use the one that does.*Keep it on my phone/;
  await request(cluster, mobile);
  await button(mobile, "Approve").click();
  await expect(mobile.getByRole("alert")).toContainText(advice);
  await mobile.goto("/#/devices/passkeys");
  await button(mobile, "Add a passkey").click();
  await expect(mobile.getByRole("alert")).toContainText(advice);

  // Chromium has no virtual phone, so a security key stands in. The person touches it first, and then the laptop.
  const roaming = await authenticator(laptop, "usb");
  await builtIn.responds(false);
  await afterNextAssertion(laptop, () => Promise.all([roaming.responds(false), builtIn.responds(true)]));
  await laptop.getByLabel("Keep it on my phone").check();
  await addPasskey(laptop, "Phone");
  expect(roaming.touches()).toBeGreaterThan(0);
});

test("a browser at 127.0.0.1 is found from localhost, and moves there with its origin and scopes", async ({ cluster, page }) => {
  const numeric = (url: string) => url.trim().replace("localhost", "127.0.0.1");
  await page.goto(numeric(await cluster.cli("console", "--person", "kim", "--scope", "people")));
  await button(page, "Sign in").click();
  await expect(page.getByText("Only this browser is signed in as you")).toBeVisible();

  await page.goto(`${cluster.url}/#/devices?person=pat`);
  await page.getByRole("link", { name: "Open this page at 127.0.0.1" }).click();
  await expect(page.getByLabel("Id of a new person")).toHaveValue("pat");

  await page.goto(numeric(`${cluster.url}/#/devices/passkeys`));
  await expect(page.getByText("127.0.0.1 is an IP address")).toBeVisible();
  await inspect(page, "move");
  await button(page, "Move to localhost").click();
  await expect(page).toHaveURL(`${cluster.url}/#/`);
  await expect(page.getByText("Only this browser is signed in as you")).toBeVisible();
  const { keys } = await cluster.query<api.RegistryKeysResult>("registry.keys", { id: "kim" });
  const first = [keys?.[0]?.kid, ["people"]];
  expect(keys?.map(({ origin, scope }) => [origin, scope])).toEqual([first, first]);
  await authenticator(page);
  await addPasskey(page);
});

test("a pinned member's no and veto each take the passkey", async ({ cluster, signIn }) => {
  const page = await signIn("kim");
  const device = await authenticator(page);
  await setRule(cluster, { groups: [{ need: 1, members: { kim: await addPasskey(page) } }] });
  for (const [label, outcome] of [["Reject", "rejected"], ["Veto", "vetoed"]] as const) {
    const before = device.touches();
    const body = { action: call, domain: "ops.deploy", approvals: 1, vetoers: ["kim"] };
    const { roundId } = (await cluster.act("ada", "agora.propose", body)).result;
    await page.goto(new URL(`#/decisions/agora/${roundId}`, page.url()).href);
    await expect(standing(page)).not.toContainText("Rejected");
    await page.getByLabel("Reason", { exact: true }).fill("not today");
    await button(page, label).click();
    await expect.poll(async () => JSON.stringify(await cluster.query("agora.get", { roundId }))).toContain(`"outcome":"${outcome}"`);
    expect(device.touches() - before).toBe(1);
  }
});

test("a lead is told where their passkeys work, and removes a lost one", async ({ cluster, page }) => {
  await page.goto((await cluster.cli("console", "--person", "kim", "--scope", "people")).trim());
  await button(page, "Sign in").click();
  await expect(page.getByRole("heading", { name: "Inbox" })).toBeVisible();
  await authenticator(page);
  await addPasskey(page);
  // As if it had been added at another address.
  await page.route("**/rpc", async (route) => {
    if (!route.request().postData()?.includes("registry.passkeys")) return route.fallback();
    return route.fulfill({ contentType: "application/json", body: (await (await route.fetch()).text()).replaceAll(cluster.url, "https://a.example") });
  });
  await page.reload();
  await expect(page.getByText("Your passkeys work only at https://a.example")).toBeVisible();
  await button(page, "Remove: Laptop").click();
  await button(page, "Remove without a passkey").click();
  await expect.poll(() => passkeysOf(cluster)).toEqual([]);
});
