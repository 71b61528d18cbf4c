import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { inspect } from "./accessibility.js";
import { button, expect, phone, test } from "./fixtures.js";
import { makeLead, open } from "./team.js";

const withLoopback = test.extend({ environment: { DELIBERD_WEBHOOK_NETWORKS: "127.0.0.0/8" } });

withLoopback("a lead connects a channel from the command's link, and a member cannot", async ({ cluster, signIn }) => {
  const messages: unknown[] = [];
  const chat = createServer((request, response) => void json(request).then((message) => {
    messages.push(message);
    response.end();
  }));
  await once(chat.listen(0, "127.0.0.1").unref(), "listening");
  const url = `http://127.0.0.1:${(chat.address() as AddressInfo).port}/services/T0000000000/B0000000000/SECRETSECRETSECRETSECRET`;
  const link = `/chat?${new URLSearchParams({ url, team: "commands" })}`;

  const page = await signIn("kim", phone);
  await open(page, link);
  await expect(page.getByText("Only a lead's browser can connect a channel")).toBeVisible();

  await open(await makeLead(cluster, page, "kim"), link);
  await expect(page.getByText("Connect only if you have created this webhook yourself")).toBeVisible();
  await inspect(page, "chat-offer");
  await button(page, "Connect").click();
  await expect(page.getByText("The test message has arrived")).toBeVisible();
  await expect(page.getByText("Messages name the command.")).toBeVisible();
  expect(JSON.stringify(messages)).toContain("test message from deliberd");
  expect(page.url()).not.toContain("SECRET");
  await inspect(page, "chat");

  await open(page, "/people");
  await page.getByRole("link", { name: "Slack or Mattermost" }).click();
  await page.getByLabel("Webhook URL").fill(url);
  await button(page, "Connect").click();
  await expect(page.getByText("Messages leave out the command.")).toBeVisible();
  await button(page, "Disconnect").click();
  await expect(page.getByText("Connected channel")).toHaveCount(0);
  chat.close();
});
