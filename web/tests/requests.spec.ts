// What approvers see of a program's calls.
import { inspect } from "./accessibility.js";
import type { Cluster } from "./cluster.js";
import { propose, toolCall } from "./decisions.js";
import { button, expect, phone, standing, test, verified } from "./fixtures.js";

const key = "0".repeat(64);
const refund = (args: object) => toolCall("refund", { $self: { id: "A-17" }, ...args }, "shop");

/** Opens a round that one approval decides. With an id, it is that request's. */
const ask = (cluster: Cluster, call: object, id?: string, by = "ada") =>
  propose(cluster, call, ["kim", "lee"], { quorum: undefined, approvals: 1, request: id && { id, key } }, by);

test("a person sees a colleague's no, a withdrawal, and what has changed since", async ({ cluster, signIn }) => {
  const first = await ask(cluster, refund({ cents: 900, note: "Invoice 17" }), "refund-17");
  const [page, narrow] = await Promise.all([signIn("lee"), signIn("lee", phone)]);
  await expect(page.locator(".requests .detail")).toContainText("$self.id: A-17");
  await narrow.locator(".requests a").click();
  await cluster.act("kim", "agora.vote", { roundId: first, choice: "no", reason: "duplicate invoice\u202e, do not pay" });
  const objection = "kim rejected: duplicate invoiceU+202E, do not pay";
  await expect(narrow.getByText(objection)).toBeInViewport();
  await inspect(narrow, "inbox-objection");

  const { call_sha256 } = await cluster.query<{ call_sha256: string }>("gate.request", { id: "refund-17" }, "ada");
  await cluster.act("ada", "gate.withdraw", { id: "refund-17", call_sha256, reason: "the amount is wrong" });
  await expect(standing(page)).toHaveText("Withdrawn by ada.");
  await expect(verified(page)).toBeVisible();
  await expect(page.locator(".requests .badge")).toHaveText("Withdrawn");
  await inspect(page, "inbox-withdrawn");

  const record = await cluster.query<{ result?: string }>("gate.request", { id: "refund-17" }, "ada");
  const $earlier = [{ subject: first, status: "withdrawn", result: record.result }];
  await ask(cluster, refund({ cents: 90, note: "Invoice 17", to: "acme", $earlier }), "refund-17");
  await narrow.getByRole("link", { name: "Inbox" }).last().click();
  for (const screen of [page, narrow]) {
    await screen.getByRole("link", { name: /Asked again, last withdrawn/ }).click();
    await expect(screen.locator(".notice", { hasText: "Asked again, last withdrawn" })).toBeVisible();
    const earlier = screen.getByRole("region", { name: "Earlier decisions" });
    await expect(earlier).toContainText(objection);
    await expect(earlier).toContainText("ada withdrew it: the amount is wrong");
    await expect(earlier.getByRole("term")).toHaveText(["cents", "to"]);
    await expect(earlier.getByRole("definition")).toHaveText(["900 → 90", "absent → acme"]);
    await expect(button(screen, "Approve")).toBeEnabled();
    await inspect(screen, "asked-again");
  }
  await page.getByRole("link", { name: first, exact: true }).click();
  await expect(standing(page)).toHaveText("Withdrawn by ada.");
});

test("an $earlier that no round bears out is not compared, and hides nothing", async ({ cluster, signIn }) => {
  const page = await signIn("lee");
  const foreign = await ask(cluster, refund({ cents: 1 }), undefined, "ben");
  const cases: [decision: object, shown: RegExp][] = [
    [{ subject: foreign, status: "approved", result: "ran" }, /has already run.*Not compared: .*another requester's/s],
    [{ subject: "ada/none", status: "rejected", restored: true }, /a restore or recovery came later.*cannot be read/s],
    [{ subject: "ada/given", status: "standing" }, /Covered by a standing approval.*it had no round/s],
    [{ subject: foreign, status: "rejected", to: "eve" }, /\$earlier.*"to": "eve"/s],
  ];
  for (const [decision, shown] of cases) {
    await page.goto(`/#/decisions/agora/${await ask(cluster, refund({ $earlier: [decision] }))}`);
    await expect(page.locator(".call-body")).toContainText(shown);
  }
});

test("the scope of a program's call says what may vary", async ({ cluster, signIn }) => {
  const call = refund({ cents: 900, to: "acme" });
  const scope = { words: ["(same)", '$self={"id":"A-17"}', 'to="acme"', "(any)", "cents"] };
  await cluster.act("ada", "gate.use", { call, terms_sha256: key, parts: [scope], scopes: [scope], timeout_ms: 3_600_000 });
  await ask(cluster, call);
  const page = await signIn("kim");
  await button(page, "Allow calls like this…").click();
  await expect(page.getByRole("list", { name: "Scope" }))
    .toHaveText('Calls with any value of cents, only with $self={"id":"A-17"} to="acme"');
  await expect(button(page, "Approve and allow")).toBeEnabled();
  await inspect(page, "inbox-varying");
  await page.setViewportSize(phone.viewport);
  await inspect(page, "inbox-varying");
});

test("an approver withdraws a push that the server has not used", async ({ cluster, signIn }) => {
  await cluster.act("ops", "membership.claim", { pattern: "ops.*", owners: ["ops"] });
  const rule = { groups: [{ need: 1, holders: "ops.push" }] };
  await cluster.act("ops", "registry.set_domain", { record: { domain: "ops.push", owners: ["ops"], rule } });
  const updates = [{ ref: "refs/heads/main", old: "a".repeat(40), new: "b".repeat(40) }];
  const action = { repository: "git.example/shop", server: "git-server", updates };
  const { roundId } = (await cluster.act("ada", "agora.propose", { action, domain: "ops.push", approvals: 1 })).result;
  await cluster.act("kim", "agora.vote", { roundId, choice: "yes" });
  const page = await signIn("kim", phone);
  await page.goto(new URL(`#/decisions/agora/${roundId}`, page.url()).href);
  await button(page, "Withdraw").click();
  await expect(page.locator("dd-ticket")).toContainText("kim has withdrawn the approval");
});
