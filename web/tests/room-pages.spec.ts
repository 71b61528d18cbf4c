// What the journeys of room.spec.ts leave out, on one node.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { patch } from "../src/room/patch.js";
import { inspect } from "./accessibility.js";
import { dayIn } from "./days.js";
import { button, expect, phone } from "./fixtures.js";
import { proxy } from "./proxy.js";
import { agree, test as base, type Visitor } from "./visitors.js";

const test = base.extend(proxy);
const goal = `The four of us need a van and a budget on ${dayIn(8).english} at 5pm`;

test("a patch changes only its path, and one that does not fit is refused", () => {
  const before = { "a/b": [1, 2], kept: { x: 1 }, gone: 1 };
  const after = patch(before, [{ op: "add", path: "/a~1b/-", value: 3 }, { op: "remove", path: "/a~1b/0" }, { op: "replace", path: "/a~1b/0", value: 4 }, { op: "remove", path: "/gone" }]);
  expect(after).toEqual({ "a/b": [4, 3], kept: { x: 1 } });
  expect(after.kept).toBe(before.kept);
  expect(patch(before, [{ op: "replace", path: "", value: 1 }])).toBe(1);
  for (const path of ["/a~1b/2", "/none/x", "/__proto__/x"]) expect(() => patch(before, [{ op: "replace", path, value: 1 }])).toThrow("cannot replace");
});

test.describe("where starting is off", () => {
  test.use({ settings: { DELIBERD_COALITION_START: "off", DELIBERD_STANDING_GOAL: "We need a place and a schedule" } });

  test("the page says what to configure, leads to the standing room, and says what is wrong with a code or an address", async ({ visit }) => {
    const ana = await visit("Ana", undefined, phone);
    const { page, node } = ana;
    await page.goto(node);
    await page.getByRole("link", { name: "start or join a room" }).click();
    await expect(page.getByText("coalition_start")).toBeVisible();
    await expect(ana.card("Open to everybody")).toBeVisible();
    await inspect(page, "room-off");
    await page.getByRole("link", { name: "Join this room" }).click();
    await ana.enter("Join the room");
    await page.getByRole("link", { name: "Rooms" }).click();
    await expect(ana.card("Your rooms")).toContainText("We need a place");
    await page.getByLabel("Code or link").fill("AAAA-AAAA");
    await button(page, "Find the room").click();
    await expect(page.getByText("Nobody new can join")).toBeVisible();
    await inspect(page, "room-wrong-code");
    await page.goto(`${node}/#/room/01J00000000000000000000000/p1`);
    await expect(page.getByText("works only in the browser that joined")).toBeVisible();
  });
});

test("behind a path prefix, a personal link admits one guest, a device reports, and a resource is booked", async ({ proxied, visit }) => {
  const people = [await visit("Ana", proxied), await visit("Bo", proxied, phone)] as const;
  const [ana, bo] = people;
  await ana.page.goto(`${proxied}/#/rooms`);
  await expect(button(ana.page, "Start the room")).toBeVisible();
  await inspect(ana.page, "room-lobby");
  await ana.draft(goal);
  await ana.enter("Start the room");
  await ana.unfold("More ways to invite");
  await button(ana.page, "Make a link for one person").click();
  const link = await ana.page.getByRole("textbox", { name: "Link for one person" }).inputValue();
  expect(link.startsWith(`${proxied}/#/join/`), link).toBe(true);
  await bo.page.goto(link);
  await bo.enter("Join the room");
  await ana.answer({ budget: "I'll do it" });
  await expect(button(ana.page, /helpers/)).toHaveCount(0);

  await ana.unfold("Behind the scenes");
  await ana.unfold("Add a sensor");
  await expect(ana.page.getByLabel("Or a short video")).toHaveCount(0);
  await ana.page.getByLabel("Name of the sensor").fill("Gauge");
  await ana.page.getByRole("form", { name: "New sensor" }).getByRole("checkbox", { name: "budget" }).check();
  await ana.page.getByLabel("Template").setInputFiles(join(import.meta.dirname, "../../examples/packs/on-call-handover/mint/error-rate.json"));
  await button(ana.page, "Add the sensor").click();
  await button(ana.page, "Approve it").click();
  await expect(bo.card("Sensors and bookings")).toContainText("In use");
  await ana.unfold("Report a reading");
  await ana.card("Sensors and bookings").getByRole("spinbutton").first().fill("0.25");
  await button(ana.page, "Report it").click();
  await expect(bo.card("Sensors and bookings")).toContainText("0.25");

  await bo.unfold("Add something to book");
  const form = bo.page.getByRole("form", { name: "New resource" });
  await form.getByLabel("Name of the resource").fill("Transit");
  await form.getByRole("checkbox", { name: "van" }).check();
  await form.getByLabel("Minutes a slot").fill("15");
  await form.getByLabel("A condition").fill("The key is back");
  await form.getByLabel("Until").fill("09:10");
  await button(bo.page, "Add the resource").click();
  await expect(form.getByRole("alert")).toContainText("No slot fits");
  await form.getByLabel("Until").fill("21:30");
  await button(bo.page, "Add the resource").click();
  const transit = ({ page }: Visitor) => page.getByRole("group", { name: "Transit" });
  await expect(transit(bo)).toContainText(/09:00-21:30.*15 min.*The key is back.*in your name/s);
  await expect(transit(ana)).toContainText("Tested");
  await expect(transit(ana).getByRole("button")).toHaveCount(0);
  await inspect(bo.page, "room-resource");
  await button(bo.page, "Approve it").click();
  await expect(transit(ana)).toContainText("In use");

  await bo.answer();
  await button(ana.page, "Plan now").click();
  for (const { page } of people) await button(page, "I agree").click(); // to go on with two of the four
  await expect(transit(ana).getByRole("listitem")).toHaveText(/van.*Held/s);
  await agree([...people]);
  await expect(ana.job("van")).toContainText("Transit is booked");
  await expect(transit(ana).getByRole("listitem")).toHaveText(/van.*Confirmed/s);
  await inspect(ana.page, "room-device");
});

test("a seat's link opens it in another browser, which sends a message once and refuses a log that was changed", async ({ visit }) => {
  const [ana, elsewhere] = [await visit("Ana"), await visit("Ana")];
  await ana.draft(goal);
  await ana.enter("Start the room");
  await ana.answer();
  const { page } = elsewhere;
  await page.goto(await ana.field("Your own link").inputValue());
  await expect(page).toHaveURL(ana.page.url());
  await expect(page.getByText("You are Ana")).toBeVisible();
  // The node takes the message, and its response is lost.
  await page.route("**/v1/room/say", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await elsewhere.say("Only once");
  await expect(page.getByLabel("Message to the room")).toHaveValue("");
  await elsewhere.say("And the next");
  await expect(page.getByRole("log")).toContainText("And the next");
  await expect(page.getByRole("log").getByText("Only once")).toHaveCount(1);
  await elsewhere.unfold("What is kept");

  const forgeries: [string, (log: string) => string][] = [
    ["signature of entry 1", (log) => log.replace("a van", "a bus")],
    ["entry 2 does not follow", (log) => log.replace(/"ts":"2/, '"ts":"3')],
    ["entry 1 does not follow", (log) => log.replace(/"created_at":"2/, '"created_at":"3')],
    ["entry 2 is missing", (log) => log.split("\n").toSpliced(2, 1).join("\n")],
    ["it has 1 entries", (log) => log.replace(/"size":\d+/, '"size":1').split("\n", 2).join("\n")],
    ["its host key", (log) => log.replace('"x":"', '"x":"A')],
    ["a line is not an entry", () => "<html>"],
  ];
  for (const [reason, forge] of forgeries) {
    await page.route("**/v1/log", async (route) => route.fulfill({ body: forge(await (await route.fetch()).text()) }), { times: 1 });
    await button(page, "Verify the log").click();
    await expect(page.getByRole("alert")).toContainText(reason);
  }
  await button(page, "Verify the log").click();
  await expect(page.getByText("The log is verified")).toBeVisible();
});

test.describe("with a model, where only the operator starts rooms", () => {
  const picture = join(import.meta.dirname, "../../docs/guide/console.png");
  const reading = { text: "Heard words", words: "Seen words", description: "A note", answer: ["s2"], want: "refuse", job: "Write the letter", subject: "Hello", body: "Drafted words" };
  const fridge = { template: "device", name: "Fridge", fields: [{ id: "temperature", unit: "°C", threshold: 8 }], interval_seconds: 60 };

  function reply(path: string, request: string) {
    if (path.endsWith("/images/generations")) return { data: [{ b64_json: readFileSync(picture, "base64") }] };
    return { choices: [{ message: { content: JSON.stringify(request.includes("video/webm") ? fridge : reading) }, finish_reason: "stop" }] };
  }

  test.use({
    // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern
    async settings({}, use) {
      const model = createServer((request, response) => {
        text(request).then((body) => response.setHeader("Content-Type", "application/json").end(JSON.stringify(reply(request.url ?? "", body))), () => response.destroy());
      }).listen(0, "127.0.0.1");
      await once(model, "listening");
      const mock = `mock@http://127.0.0.1:${(model.address() as AddressInfo).port}`;
      await use({ DELIBERD_COALITION_START: "admin", DELIBERD_ROOM_MODEL: mock, DELIBERD_ROOM_MODEL_INPUTS: "images,audio", DELIBERD_ROOM_MODEL_INPUTS: "text,images,audio", DELIBERD_ROOM_IMAGE_MODEL: mock });
      model.closeAllConnections();
      model.close();
    },
  });

  test("a recording and a photo only fill a field, a video mints a device, and drafts and suggestions wait for a person", async ({ cluster, visit }) => {
    const ana = await visit("Ana", undefined, phone);
    const { page } = ana;
    await page.goto(`${ana.node}/#/rooms`);
    await page.getByLabel("Admin token").fill(readFileSync(join(cluster.dir, "n0/data/admin.token"), "utf8"));
    await ana.draft(`The two of us need a poster on ${dayIn(8).english} at 5pm`);
    await ana.fill({ Jobs: "Write the letter\nWrite the report" });
    await button(page, "Add a time to choose from").click();
    await ana.field("Day").last().fill(dayIn(12).iso);
    await ana.enter("Start the room");
    await ana.unfold("Behind the scenes");
    await ana.unfold("Add a sensor");
    await page.getByLabel("Name of the sensor").fill("Fridge");
    await page.getByLabel("Or a short video").setInputFiles(cluster.genesis);
    await button(page, "Add the sensor").click();
    await expect(page.getByRole("form", { name: "New sensor" }).getByRole("alert")).toContainText("unsupported_media_type");
    await page.getByLabel("Or a short video").setInputFiles({ name: "fridge.webm", mimeType: "video/webm", buffer: Buffer.from(`1a45dfa3${"00".repeat(60)}`, "hex") });
    await button(page, "Add the sensor").click();
    await expect(ana.card("Sensors and bookings")).toContainText(/temperature\s*Alarm above 8 °C/);

    await ana.form.locator("[type=file]").setInputFiles(cluster.genesis);
    await expect(ana.form.getByRole("alert")).toContainText("bad_image");
    await ana.form.locator("[type=file]").setInputFiles(picture);
    await expect(ana.form.getByRole("radio", { name: "Yes" }).nth(1)).toBeChecked();
    for (const job of ["letter", "poster"]) await ana.signUp(job).check();
    await ana.send();
    await button(page, "Plan with AI helpers too").click();
    await expect(ana.status).toContainText("choose a time");
    await button(page, "Pick").last().click();
    await expect(ana.job("letter")).toContainText("Confirmed");
    await ana.changeJob("report", "AI helper");
    await agree([ana], /report: Helper/);
    await expect(ana.job("report")).toContainText(/may be wrong.*Drafted words.*Mark done/s);

    const letter = page.getByRole("form", { name: "letter" });
    await letter.getByRole("button", { name: "Edit it" }).click();
    await expect(ana.job("letter")).not.toContainText("Drafted words");
    await expect(ana.summary).not.toHaveValue(/Drafted words/);
    await letter.getByRole("button", { name: "Share the note" }).click();
    await expect(ana.summary).toHaveValue(/Drafted words/);
    await page.getByRole("form", { name: "poster" }).getByRole("button", { name: "Use it" }).click();
    await expect.poll(() => ana.job("poster").getByRole("img", { name: /poster/ }).evaluate((image: HTMLImageElement) => image.naturalWidth)).toBeGreaterThan(0);

    await button(page, "Speak").click(); // it stops by itself
    await expect(page.getByLabel("Message to the room")).toHaveValue("Heard words");
    await expect(page.getByRole("log")).toHaveCount(0);
    await button(page, "Send").click();
    await expect(page.getByText("Do you want to turn down “Write the letter”?")).toBeVisible();
    await expect(ana.job("letter")).toContainText("Confirmed");
    await expect(ana.card("Sensors and bookings")).toContainText(/Tested.*Approve it/s);
    await inspect(page, "room-picture");
    await button(page, "Yes, change it").click();
    await expect(ana.job("letter")).toContainText("Nobody yet");
  });
});
