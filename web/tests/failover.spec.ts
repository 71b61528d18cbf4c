import { propose, toolCall } from "./decisions.js";
import { button, expect, test } from "./fixtures.js";

test.use({ voters: 4 });

test("a page leaves a frozen node, sends the same vote elsewhere, and resumes its stream", async ({ cluster, page }) => {
  const leader = await cluster.leader();
  const home = cluster.nodes.findLast((node) => node !== leader) ?? leader;
  const requests: { url: string; body: string }[] = [];
  page.on("request", (request) => requests.push({ url: request.url(), body: request.postData() ?? "" }));
  // The link names another node than the one at which it is used.
  await page.goto((await cluster.cli("console", "--as", "kim", "--no-open")).trim().replace(cluster.url, home.url));
  await button(page, "Sign in").click();
  const roundId = await propose(cluster, toolCall("write_file", { path: "/a", content: "b" }), ["kim"]);
  await expect(button(page, "Approve")).toBeEnabled();

  // The node in use freezes just as the vote leaves. On a busy machine, that need not be the first one any more.
  const portOf = (url: string) => new URL(url).port;
  let frozen = home;
  await page.route("**/rpc?wait=attested", (route) => {
    frozen = cluster.nodes.find(({ url }) => portOf(url) === portOf(route.request().url())) ?? home;
    frozen.process.kill("SIGSTOP");
    return route.fallback();
  }, { times: 1 });
  await button(page, "Approve").click();
  await expect(page.getByText("Approved by kim.")).toBeVisible();
  const votes = requests.filter(({ body }) => body.includes('"agora.vote"'));
  expect(new Set(votes.map(({ url }) => url)).size).toBeGreaterThan(1);
  expect(new Set(votes.map(({ body }) => body)).size).toBe(1);
  await expect.poll(() => requests.some(({ url }) => portOf(url) !== portOf(frozen.url) && /\/events\?since=\d+$/.test(url))).toBe(true);

  frozen.process.kill("SIGCONT");
  expect((await cluster.events(roundId, "agora.resolved")).filter(({ type }) => type === "agora.voted")).toHaveLength(1);
  const foreign = await fetch(`${leader.url}/rpc`, { method: "OPTIONS", headers: { Origin: "http://127.0.0.1:1" } });
  expect(foreign.status).toBe(403);
});

test.describe("with one node", () => {
  test.use({ voters: 1 });

  test("an action whose outcome is unknown is not signed again", async ({ signIn }) => {
    const page = await signIn("kim");
    await page.clock.install();
    await page.goto("/#/decisions/new");
    await page.getByRole("radio", { name: "Debate" }).check();
    await page.getByLabel("Question").fill("Which pump?");
    for (const name of ["ada", "ben", "cyd"]) await page.getByRole("checkbox", { name }).check();
    const sent = new Set<string | null>();
    let tries = 0;
    let failing = true;
    await page.route("**/rpc?wait=attested", async (route) => {
      sent.add(route.request().postData());
      if (!failing) return route.fallback();
      if (++tries === 2) await page.clock.fastForward(61_000);
      return route.abort("connectionreset");
    });
    await button(page, "Open decision").click();
    await expect(page.getByRole("alert")).toContainText("outcome_unknown");
    failing = false;
    await button(page, "Open decision").click();
    await page.waitForURL(/deliberatic\//);
    expect(sent.size).toBe(1);
  });

  test("a refusal without a proof is not taken for final", async ({ signIn }) => {
    const page = await signIn("kim");
    await page.goto("/#/decisions/new");
    await page.getByRole("radio", { name: "Debate" }).check();
    await page.getByLabel("Question").fill("Which valve?");
    for (const name of ["ada", "ben", "cyd"]) await page.getByRole("checkbox", { name }).check();
    const forged = { error: { code: -32000, message: "too old", data: { code: "id_too_old", fix: "make a new id" } } };
    const sent: (string | null)[] = [];
    await page.route("**/rpc?wait=attested", async (route) => {
      if (sent.push(route.request().postData()) > 1) await route.fetch(); // the second try is ordered, and refused too
      return route.fulfill({ json: forged });
    });
    await button(page, "Open decision").click();
    await expect(page.getByRole("alert")).toContainText("outcome_unknown");
    await expect(page.getByRole("alert")).not.toContainText("new id");
    await button(page, "Open decision").click();
    await page.waitForURL(/deliberatic\//);
    expect(sent).toEqual([sent[0], sent[0]]);
  });
});
