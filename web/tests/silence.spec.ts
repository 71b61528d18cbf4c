// Pages whose connections all go silent. The browser's own timers take part, so these tests run in real time.
import { once } from "node:events";
import { request } from "node:http";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import type { Page } from "@playwright/test";
import { forward, selfSigned } from "../../sdk/typescript/tests/forwarder.js";
import { dayIn } from "./days.js";
import { propose, toolCall } from "./decisions.js";
import { button, expect, test } from "./fixtures.js";
import { test as roomTest } from "./visitors.js";

test.skip(!process.env.DELIBERD_LONG, "it runs with DELIBERD_LONG=1");
test.use({ ignoreHTTPSErrors: true });
test.describe.configure({ mode: "parallel" });

const promised = { timeout: 30_000 };
const servers: { close: () => void }[] = [];
test.afterEach(() => servers.splice(0).forEach((server) => server.close()));

/** Starts a reverse proxy that speaks only HTTP/2, and returns its URL. */
async function overHttp2(node: string) {
  const pem = selfSigned();
  const server = createSecureServer({ key: pem, cert: pem }, (from, to) => {
    const headers = { ...Object.fromEntries(Object.entries(from.headers).filter(([name]) => !name.startsWith(":"))), host: from.authority };
    const onward = request(node + from.url, { method: from.method, headers }, (answer) => {
      delete answer.headers["transfer-encoding"];
      answer.pipe(to.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    from.pipe(onward.on("error", () => to.destroy()));
  });
  servers.push(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `https://localhost:${(server.address() as AddressInfo).port}`;
}

/** A browser has one pool of connections for requests with credentials, and one for those without. */
const fillPools = (page: Page) => page.evaluate(async () => {
  for (const credentials of ["same-origin", "omit"] as const) {
    const get = async (n: number) => (await fetch(`/healthz?${n}`, { credentials })).text();
    await Promise.all(Array.from({ length: 12 }, (_, n) => get(n)));
  }
});

for (const protocol of ["HTTP/1.1", "HTTP/2"]) {
  const behindNat = async (node: string) => {
    const nat = await forward(protocol === "HTTP/2" ? await overHttp2(node) : node);
    servers.push(nat);
    return nat;
  };

  test(`over ${protocol}, the console resumes its stream and repeats a vote`, async ({ cluster, page }) => {
    const nat = await behindNat(cluster.url);
    await page.goto((await cluster.cli("console", "--as", "kim", "--no-open")).trim().replace(cluster.url, nat.url));
    await Promise.all([page.waitForResponse("**/events"), button(page, "Sign in").click()]);
    await fillPools(page);
    nat.forget();
    const resumed = page.waitForResponse(/\/events\?since=/, promised);
    await propose(cluster, toolCall("write_file", { path: "/a", content: "b" }), ["kim"]);
    await resumed;
    await expect(button(page, "Approve")).toBeEnabled();
    await fillPools(page);
    nat.forget();
    await Promise.all([page.waitForResponse("**/rpc?wait=attested", promised), button(page, "Approve").click()]);
    await expect(page.getByText("Approved by kim.")).toBeVisible();
  });

  roomTest(`over ${protocol}, a room resumes its feed and repeats a message`, async ({ cluster, visit }) => {
    const nat = await behindNat(cluster.url);
    const ana = await visit("Ana", nat.url, { ignoreHTTPSErrors: true });
    await ana.draft(`Picnic on ${dayIn(9).english} at 1pm`);
    await ana.enter("Start the room");
    await button(ana.page, "People and chat").click();
    await fillPools(ana.page);
    nat.forget();
    await ana.say("Is anybody there?");
    await expect(ana.page.getByRole("listitem").filter({ hasText: "Is anybody there?" })).toHaveCount(1, promised);
  });
}
