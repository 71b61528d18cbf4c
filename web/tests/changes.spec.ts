// What approvers see of the change that a call makes.
import type { Page } from "@playwright/test";
import { inspect } from "./accessibility.js";
import type { Cluster } from "./cluster.js";
import { propose, toolCall } from "./decisions.js";
import { button, expect, phone, test, verified } from "./fixtures.js";
import { Laptop } from "./hook.js";

const directory = "/home/ada/shop";

function ask(cluster: Cluster, tool: string, args: object, does: string[] = []) {
  const held = { agent: "claude-code", project: "shop", root: directory, run: "5f0c21aa", rule: "risky", does };
  return propose(cluster, toolCall(tool, { directory, ...args }, "coding-agents"), ["kim"], { held });
}

const commit = (id: string, author: string, subject: string, ...files: string[]) =>
  ({ id: id.repeat(5), author, subject, files });

const dropped = commit("9c41e07b", "Ben", "Fix rounding of VAT", "src/tax.ts");
const newest = commit("d27a5f13", "Ada", "Show the discount", "src/cart.ts", "src/cart.css");
const push = {
  command: "npm test && git push --force",
  change: {
    held: "git push --force",
    pushes: [{ remote: "origin", url: "git@example.com:acme/shop.git", updates: [{
      ref: "refs/heads/main", old: dropped.id, new: newest.id, forced: true, shared: true, dropped: [dropped],
      commits: [newest, commit("60be88c4", "Ada", "Add discount codes", "src/discount.ts")],
    }] }],
  },
};

const changeOn = (page: Page) => page.getByRole("group", { name: "What it changes" });

/** The command and the whole change are above the buttons, without scrolling. */
async function expectAtAGlance(page: Page, name: string) {
  await expect(button(page, "Approve")).toBeEnabled();
  await inspect(page, name);
  await expect(page.locator(".command")).toBeInViewport({ ratio: 1 });
  await expect(changeOn(page)).toContainText("As the requester says");
  const bottom = await changeOn(page).evaluate((box) => box.getBoundingClientRect().bottom);
  expect.soft((await page.locator(".answer").boundingBox())?.y).toBeGreaterThanOrEqual(bottom);
}

test("one screen of a phone tells what a push or a deletion changes", async ({ cluster, signIn }) => {
  await ask(cluster, "shell", push, ["publish", "destroy"]);
  await ask(cluster, "shell", { command: "rm -rf out notes.md src/old", change: { lost: [
    { path: "out/survey.csv", state: "ignored", bytes: 2_400_000 },
    { path: "notes.md", state: "untracked", bytes: 3100 },
    { path: "src/old/cart.ts", state: "modified", bytes: 870 },
  ] } }, ["destroy"]);
  const page = await signIn("kim", phone);
  await page.getByRole("link", { name: /loses out\/survey.csv, notes.md/ }).click();
  await expect(changeOn(page)).toContainText(/Git cannot restore 3 files\s+out\/survey.csv ignored by git, 2.3 MiB/);
  await expectAtAGlance(page, "inbox-deletion");

  await page.locator(".back").click();
  await page.getByRole("link", { name: /^git push --force — from: npm test.*drops 1 commit and force-pushes 2 commits to main at origin/ }).click();
  await expect(changeOn(page)).toContainText(/shop.git.*main.*Forced.*9c41e07b → d27a5f13.*Removes 1.*VAT.*Adds 2.*cart.css/s);
  await expectAtAGlance(page, "inbox-push");

  await button(page, "Approve").click();
  await expect(verified(page)).toBeVisible();
  await page.goto("/#/activity?search=to+main");
  await expect(page.locator(".happening")).toContainText(/2 commits to main.*Add discount codes.*by kim.*Approved/s);
  await inspect(page, "activity-push");
});

test("the page understands what the real hook has learned from git", async ({ cluster, signIn }) => {
  const laptop = new Laptop(cluster, "git: {}\n");
  await laptop.register();
  laptop.git("init", "--bare", "-b", "main", "../shop.git");
  laptop.git("init", "-b", "main");
  laptop.git("remote", "add", "origin", "../shop.git");
  laptop.git("add", laptop.write("cart.ts", ["export {};"]));
  laptop.git("commit", "-m", "Add a cart");
  const page = await signIn("lee", phone);
  void laptop.call("Bash", { command: "git push origin main", description: "Push the discount branch" });
  try {
    await page.getByRole("link", { name: /creates main with 1 commit/ }).click();
    await expect(changeOn(page)).toContainText(/origin.*main.*new →.*Add a cart.*Lee.*cart.ts/s);

    laptop.git("push", "origin", "main");
    laptop.git("tag", "-a", "v1", "-m", "First release");
    void laptop.call("Bash", { command: "git push origin v1" });
    await page.locator(".back").click();
    await page.getByRole("link", { name: /git push origin v1/ }).click();
    await expect(changeOn(page)).toContainText(/v1.*Points to 1 commit.*Add a cart/s);
  } finally {
    laptop.stop();
  }
});

test("a push that a person asks for shows its refs, unless it has other fields", async ({ cluster, signIn }) => {
  const updates = [
    { ref: "refs/heads/main", old: dropped.id, new: newest.id }, { ref: "refs/tags/v1", old: dropped.id, new: "0".repeat(40) },
  ];
  const action = { repository: "git.example/shop", server: "git-server", updates };
  await propose(cluster, action, ["kim"]);
  const page = await signIn("kim", phone);
  await page.getByRole("link", { name: "Delete tag v1, and push to main at git.example/shop" }).click();
  await expect(page.locator(".decision-body")).toContainText(new RegExp(`main.*After\\s*${newest.id}.*tag v1\\s+Deleted`, "s"));
  await inspect(page, "inbox-push-by-hand");
  await page.goto(`/#/decisions/agora/${await propose(cluster, { ...action, also: "this" }, ["kim"])}`);
  await expect(page.locator(".fields")).toContainText(/also\s*this/);
});

test("a change hides no argument, and a model's argument is no change", async ({ cluster, signIn }) => {
  const page = await signIn("kim");
  const scripts = [{ path: "sync.sh", sha256: "5e", text: "<b>git\u202e push</b>\n", cut: true }];
  const diffs = [{ path: "a.md", text: "@@ -7 +7 @@\n-old\n+claimed\n" }];
  const cases: [tool: string, args: object, shown: RegExp, changes: number][] = [
    ["shell", { command: "rm x", change: { held: "ls", scripts } }, /rm x.*for ls.*only the beginning.*<b>gitU\+202E/s, 1],
    ["edit", { file_path: "/a.md", content: "written", change: { diffs } }, /−old.*\+claimed.*written/s, 1],
    ["shell", { change: { pushes: [{ unknown: "No route.", state: "5e", updates: null }] } }, /any branch. No route/, 1],
    ["shell", { change: { pushes: [{ url: "a", server: "git", repository: "b" }] } }, /for b on the server git/, 1],
    ["mcp:db:run", push, /"forced": true/, 0],
    ["shell", { ...push, change: { ...push.change, also: "this" } }, /"also": "this"/, 0],
    ["shell", { ...push, change: { lost: [{ path: "a" }], more_lost: -1 } }, /"more_lost":-1/, 0],
  ];
  for (const [tool, args, shown, changes] of cases) {
    await page.goto(`/#/decisions/agora/${await ask(cluster, tool, args)}`);
    await expect(page.locator(".call-body")).toContainText(shown);
    await expect(changeOn(page)).toHaveCount(changes);
  }
});
