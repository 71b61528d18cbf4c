// With SCREENSHOTS=DIR, this also saves a picture of each family of the gallery.
import { join } from "node:path";
import type { Page } from "@playwright/test";
import table from "../src/catalog/components.json" with { type: "json" };
import type { Answer, Definition, Prop, SurfaceElement, SurfaceEvent, TreeNode } from "../src/catalog/index.js";
import { violations } from "./accessibility.js";
import { button, expect, phone, test } from "./fixtures.js";

async function picture(page: Page, name: string) {
  if (!process.env.SCREENSHOTS) return;
  for (const [i, family] of (await page.locator(".gallery").all()).entries()) await family.screenshot({ path: join(process.env.SCREENSHOTS, `catalog-${name}-${i}.png`) });
}

/** The props for which no visible or accessible effect makes sense. */
const unseen = [
  "Button.action", "IconButton.action", // what a press raises
  "CommitmentCard.commitment_id", "NeedCard.need_id", "OfferCard.offer_id", "PlanCompare.proposal_set_id", "TaskCard.task_id", "TensionCard.tension_id", // opaque ids, which events carry
  "Form.submit_event", // the name of an event
  "Form.presentation", // the catalog lists no values
  "PageHeader.actions", "Popover.actions", "TopBar.actions", // a number of actions, without their labels or events
  "ConsentSeal.holdMs", // how long to hold a button that signs, which no tree has
];

/** The changes to a sample under which a prop shows. */
const situations: Record<string, object> = {
  "List.empty": { items: [] }, "List.max": { max: "1" }, "List.template": { template: "TaskCard" }, "MetricTile.placeholder": { value: "" }, "Progress.steps": { max: "" },
  "Skeleton.previous": { previous: "42" }, "Skeleton.provenance": { previous: "42", provenance: "model" }, "Skeleton.state": { previous: "42" }, "Slider.format": { format: "percent" }, "Tabs.value": { value: "saturday" },
  "Button.tone": { tone: "danger" }, "Button.trailingIcon": { trailingIcon: "plus" }, "Form.conversation": { conversation: ["Hello"] },
  "CalendarWeek.range": { range: { start: "2020-01-01" } }, // on a Monday, the sample has the default range
  "ChoicePicker.display": { multiple: false }, "TextArea.error": { error: "Too long" }, "TextField.error": { error: "Too long" },
};

/** Events that the samples do not raise: they need media, a file, another state or a page that asks for them, or the tree's own action takes their place. */
const unraised = / (media\.\w+|file\.add|agent\.resume|tool|action\.name|(banner|table|toast)\.action)$|^(Card|EmptyState) /;

/** The props that leave a sample as it is, whether they are removed or changed. */
function propsWithoutEffect(page: Page) {
  return page.evaluate(async ([components, situations]) => {
    const found: string[] = [];
    const canvas = new OffscreenCanvas(1, 1);
    canvas.getContext("2d");
    const picture = await canvas.convertToBlob();
    for (const surface of document.querySelectorAll("dd-surface")) {
      const [root, ...children] = surface.tree as [TreeNode, ...TreeNode[]];
      const look = async (node: TreeNode) => {
        const copy = Object.assign(document.createElement("dd-surface"), { tree: [node, ...children], data: surface.data, hidden: true, onConsent: () => undefined, media: () => Promise.resolve(picture) });
        document.body.append(copy);
        while (!copy.querySelector(".surface")) await new Promise((resolve) => setTimeout(resolve));
        const shown = copy.getHTML().replace(/surface\d+|blob:[^"]*/g, "") + [...copy.querySelectorAll<HTMLInputElement>("input, textarea")].map(({ value, checked }) => `${value}${checked}`).join();
        copy.remove();
        return shown;
      };
      const whole = look(root);
      const check = async ({ name, type, values = [] }: Prop) => {
        const situation = situations[`${root.component}.${name}`];
        const base = { ...root, ...situation };
        const variants = type === "enum" ? values : type === "number" ? ["7"] : type === "string" ? ["other"] : [true, false].filter(() => type === "boolean" || name === "open");
        const before = await (situation ? look(base) : whole);
        for (const value of [undefined, ...variants]) if ((await look({ ...base, [name]: value })) !== before) return;
        found.push(`${root.component}.${name}`);
      };
      await Promise.all(components.find(({ name }) => name === root.component)?.props?.map(check) ?? []);
    }
    return found;
  }, [table.components as Definition[], situations] as const);
}

/** Uses every control of every sample twice, and lists the events as "Component event". */
function useEverything(page: Page) {
  return page.evaluate(async () => {
    const raised = new Set<string>();
    addEventListener("click", (event) => (event.target as Element).closest("a") && event.preventDefault());
    for (const surface of document.querySelectorAll("dd-surface")) {
      surface.addEventListener("surface-event", (event) => {
        event.stopPropagation();
        raised.add(`${event.detail.component} ${event.detail.name}`);
      });
      const inputs = surface.querySelectorAll<HTMLInputElement>("textarea, input:not([type=checkbox], [type=radio], [type=file])");
      const fill = () => inputs.forEach((input) => {
        input.value ||= "7";
        for (const type of ["input", "change"]) input.dispatchEvent(new Event(type));
      });
      fill();
      for (const input of inputs) input.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter" }));
      for (const control of surface.querySelectorAll<HTMLElement>("button, a, [type=checkbox], [type=radio]")) {
        fill();
        for (let i = 0; i < 2; i++, await surface.updateComplete) control.click();
      }
    }
    return [...raised];
  });
}

const subject = { kind: "plan", id: "01JA2B3C4D5E6F7G8H9J0K1M2N", revision: 2 };
const card = { id: "root", component: "ConsentCard", consequence: "You book the hall.", decision_deadline: "2099-01-01T00:00:00Z", subject };

const messages = (components: object[], value: object = {}, catalogId = table.id) => [
  { version: "v0.9", createSurface: { surfaceId: "s", catalogId } },
  { version: "v0.9", updateComponents: { surfaceId: "s", components } },
  { version: "v0.9", updateDataModel: { surfaceId: "s", path: "/", value } },
];

/** Puts one surface on the page, and records what it reports. */
async function mount(page: Page) {
  const [events, answers, fetched]: [SurfaceEvent[], Answer[], string[]] = [[], [], []];
  await page.exposeFunction("record", (kind: "events" | "answers" | "fetched", value: never) => ({ events, answers, fetched })[kind].push(value));
  const element = await page.evaluateHandle(() => {
    const { record } = window as unknown as { record: (kind: string, value: unknown) => void };
    const surface = document.createElement("dd-surface");
    surface.addEventListener("surface-event", ({ detail }) => record("events", detail));
    surface.onConsent = (answer) => record("answers", answer);
    surface.media = async (path) => {
      record("fetched", path);
      const canvas = new OffscreenCanvas(8, 8);
      canvas.getContext("2d");
      return canvas.convertToBlob();
    };
    document.querySelector("dd-gallery")?.replaceWith(surface);
    return surface;
  });
  const show = (given: Partial<Record<keyof SurfaceElement, unknown>>) => element.evaluate((surface, props) => void Object.assign(surface, { messages: undefined, data: undefined }, props), given);
  return { show, events, answers, fetched, surface: page.locator("dd-surface") };
}

test("the gallery loads lazily, passes axe in both directions, and each component shows its props and raises its events", async ({ signIn }) => {
  const page = await signIn("kim");
  const scripts = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name).filter((name) => /\.js(\?|$)/.test(name)));
  expect(scripts.length).toBeGreaterThan(0);
  for (const script of scripts) expect((await (await page.request.get(script)).text()).includes("DiarizedTranscript"), script).toBe(false);
  await page.goto("/#/catalog");
  await expect(page.locator(".surface")).toHaveCount(201);
  await expect(page.getByText(/cannot be shown|\[object|undefined|NaN|\{"/)).toHaveCount(0);
  expect.soft(await violations(page), "wide, left to right").toEqual([]);
  await picture(page, "wide");

  await page.setViewportSize(phone.viewport);
  await page.emulateMedia({ colorScheme: "dark" });
  await page.goto("/#/catalog?dir=rtl&door=compact");
  await expect(page.locator('.surface[data-door="compact"]:dir(rtl)')).toHaveCount(201);
  // The fixed navigation covers a part of whichever sample the fonts put under it.
  await page.getByRole("navigation", { name: "Main" }).evaluate((nav: HTMLElement) => (nav.hidden = true));
  expect.soft(await violations(page), "compact, right to left").toEqual([]);
  expect.soft(await page.locator("[data-sample]").evaluateAll((all) => all.filter((sample) => sample.scrollWidth > sample.clientWidth).map((sample) => sample.dataset.sample))).toEqual([]);
  await picture(page, "compact");

  expect.soft((await propsWithoutEffect(page)).filter((prop) => !unseen.includes(prop))).toEqual([]);

  const raised = await useEverything(page);
  const consent = /^(decide|approve|commit|charter\.accept|tension\.choose|plan\.decide|commit\.approve|sign\.confirm|elicitation\.(accept|decline))$/;
  const declared = table.components.flatMap(({ name, events = [] }) => events.map((event) => `${name} ${consent.test(event.name) ? "consent.open" : event.name}`));
  expect.soft(declared.filter((event) => !raised.includes(event) && !unraised.test(event))).toEqual([]);
  expect(raised.filter((event) => consent.test(event.split(" ")[1] ?? ""))).toEqual([]);
});

test("a surface refuses other catalogs, shows text as text, keeps what was entered, and gives no consent for a tree", async ({ signIn }) => {
  const page = await signIn("kim");
  await page.goto("/#/catalog?family=places");
  await expect(page.locator(".surface").first()).toBeVisible();
  const { show, events, answers, fetched, surface } = await mount(page);
  const column = (...nodes: object[]) => [{ id: "root", component: "Column", children: nodes.map((_, i) => `c${i}`) }, ...nodes.map((node, i) => ({ ...node, id: `c${i}` }))];

  await test.step("an answer survives updates, and reaches the action", async () => {
    const question = column({ component: "TextField", label: "City", value: { path: "/answer" } }, { component: "Text", text: { path: "/note" } },
      { component: "Button", label: "Send", action: { event: { name: "room.brief", context: { value: { path: "/answer" } } } } });
    await show({ messages: messages(question, { note: "first" }) });
    await page.getByLabel("City").fill("Porto");
    await show({ messages: messages(question, { note: "second" }) });
    await expect(surface).toContainText("second");
    await button(page, "Send").click();
    await expect.poll(() => events.at(-1)).toMatchObject({ name: "room.brief", context: { value: "Porto" }, data: { answer: "Porto", note: "second" } });
    await show({ messages: messages(question, { note: "third", answer: "Faro" }) });
    await expect(page.getByLabel("City")).toHaveValue("Faro");
    await show({ tree: question });
    await page.getByLabel("City").fill("private");
    await show({ tree: column({ component: "TextField", label: "Next question", value: { path: "/answer" } }, { component: "Text", text: "third" }) });
    await expect(page.getByLabel("Next question")).toHaveValue("");
  });

  await test.step("refused messages leave the last surface", async () => {
    const other = column({ component: "Text", text: "other" });
    for (const [code, given] of Object.entries({ unknown_catalog: messages(other, {}, "basic"), unknown_surface: messages(other).slice(1), shape: [null], too_large: messages(column(...Array<object>(500).fill({ component: "Divider" }))) })) {
      await show({ messages: given });
      await expect(page.getByRole("alert")).toContainText(code);
      await expect(surface).toContainText("third");
    }
  });

  await test.step("markup, links, media and cycles", async () => {
    await show({ tree: column(
      { component: "Text", text: "<img src=x>a\u202Eb" }, { component: "Link", text: "script", href: "javascript:void 0" }, { component: "Column", children: ["root", "c2", "c0"] },
      { component: "RichText", markdown: "[data](data:text/html,x) [page](https://example.org/)" }, { component: "List", items: { path: "/__proto__" } },
      ...["https://example.org/a.png", "//example.org/a.png", "/v1/../rpc", "/v1/room/media/ab"].map((src) => ({ component: "Image", alt: src, src }))) });
    await expect(surface.getByText("<img src=x>a[U+202E]b")).toHaveCount(1);
    await expect(surface.getByRole("link")).toHaveText(["page"]);
    await expect(surface.locator("img")).toHaveJSProperty("naturalWidth", 8);
    expect(fetched).toEqual(["/v1/room/media/ab"]);
  });

  await test.step("many components that bind to one long list", async () => {
    await show({ tree: column(...Array<object>(400).fill({ component: "List", items: { path: "/all" }, max: "1" })), data: { all: Array<string>(20_000).fill("x") } });
    await expect(surface).toContainText("too large to show");
    await expect(surface.getByRole("listitem")).toHaveCount(1);
  });

  await test.step("a list's template draws each item, and an event says which one it is about", async () => {
    const items = [{ task_id: "T1", title: "Book the hall" }, { task_id: "T2", title: "Order the food" }];
    await show({ tree: column({ component: "List", template: "TaskCard", items }, { component: "Tooltip", tip: "Soon", target: "c2" }, { component: "Button", label: "Pay" },
      { component: "List", template: "List", items: { path: "/loop" } }), data: { loop: [{ template: "List", items: { path: "/loop" } }, { template: "List", items: { path: "/loop" } }] } });
    await expect(surface).toContainText("About “Pay”");
    await expect(surface).toContainText("too large to show");
    await page.getByRole("group", { name: "Order the food" }).getByRole("button", { name: "Open" }).click();
    await expect.poll(() => events.at(-1)).toMatchObject({ name: "task.open", context: { task_id: "T2" } });
  });

  await test.step("a pack's component", async () => {
    const extension = [{ name: "Pager", family: "pack", devices: [], props: [{ name: "title", type: "any" }, { name: "onCall", type: "array" }], events: [{ name: "pager.page" }] }];
    await show({ tree: [{ id: "root", component: "Pager", title: "Tonight", onCall: [{ name: "Kim", status: "live" }] }], extension });
    await expect(page.getByRole("group", { name: "Tonight" }).getByRole("listitem")).toHaveText(/Kim\s*Live/);
    await button(page, "Page").click();
    await expect.poll(() => events.at(-1)?.name).toBe("pager.page");
    await show({ events: [] });
    await expect(button(page, "Page")).toHaveCount(0);
  });

  await test.step("only the page's own tree takes an answer", async () => {
    events.length = 0;
    await show({ messages: messages(column(card, { component: "Button", label: "Close", action: { event: { name: "coalition.decide", context: { subject, consent: true } } } })) });
    await button(page, "Review and answer").click();
    await button(page, "Close").click();
    await expect.poll(() => events.map(({ name, context }) => [name, context])).toEqual([["consent.open", { subject }], ["consent.open", { subject }]]);
    expect(answers).toEqual([]);
    await show({ tree: [card] });
    await button(page, "Decline").click();
    await show({ tree: [{ ...card, component: "TensionCard", deciders: ["kim"], options: [{ option_id: "a", summary: "Early" }, { option_id: "b", summary: "Late" }] }] });
    await button(page, "Choose").last().click();
    await expect.poll(() => answers).toEqual([{ subject, consent: false }, { subject, consent: true, choice: "b" }]);
  });
});
