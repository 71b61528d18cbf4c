// The MCP App ui://coalitionkit/surface-v1.html. It shows the result of my_view, and reaches the server only through its host.
import { App, type McpUiHostContext } from "@modelcontextprotocol/ext-apps";
import { html, nothing, render } from "lit";
import { errorNotice, loading } from "../ui/layout.js";
import { text } from "../ui/text.js";
import { isObject } from "../ui/value.js";
import "./app-room.js";
import type { CallTool, RoomView } from "./app-room.js";
import "./index.js";
import type { Message, SurfaceEvent } from "./types.js";
import { isSubject } from "./values.js";

const refreshEvery = 10_000;
/** While a room is about to change by itself. */
const refreshSoon = 1500;
const formTime = 600_000;
/** A surface leaves out the buttons of other events. */
const events = ["consent.open"];

type Result = Awaited<ReturnType<App["callServerTool"]>>;

const app = new App({ name: "deliberd", version: "1" });
let coalition: unknown;
let messages: Message[] | undefined;
let view: Partial<RoomView> & { caveat?: string; decisions?: { subject: { kind: string } }[] } = {};
let timer: number | undefined;
let failure: unknown;
let busy = false;

const canCall = () => coalition !== undefined && app.getHostCapabilities()?.serverTools !== undefined;

function content() {
  const heading = html`<h1 class="sr-only">Your Coalition</h1>`;
  if (!messages) return [heading, failure ? nothing : loading()];
  // An overview has no place for a tension's options.
  if (view.room && !view.decisions?.some(({ subject }) => subject.kind === "tension_option")) {
    return html`<dd-app-room .view=${view} .act=${act}></dd-app-room>`;
  }
  return html`${heading}
    <dd-surface door="mcp-app" .messages=${messages} .events=${events} @surface-event=${handle}></dd-surface>`;
}

function draw() {
  render(html`<div ?inert=${busy} @click=${openLink}>${content()}</div>${failure ? errorNotice(failure) : nothing}
    ${view.caveat ? html`<p class="muted">${text(view.caveat)}</p>` : nothing}
    ${canCall() ? html`<button class="small" ?disabled=${busy} @click=${() => attempt(refresh)}>Refresh</button>` : nothing}`, document.querySelector("main") ?? document.body);
}

/** The content of a result. A tool's error is thrown. */
function contentOf({ isError, structuredContent: content }: Result) {
  const fields = isObject(content) ? content : {};
  if (isError) throw Object.assign(new Error("the call failed"), fields.error);
  return fields;
}

function take(result: Result) {
  coalition = contentOf(result).coalition_id;
  const given = result._meta?.["deliberd/a2ui"];
  if (!Array.isArray(given)) throw Object.assign(new Error("the result has no surface"), { fix: "read the text of my_view instead" });
  messages = given as Message[];
  view = contentOf(result);
  pollIn(view.room?.state === "planning" ? refreshSoon : refreshEvery);
}

const call = (name: string, given: object, timeout?: number) => app.callServerTool({ name, arguments: { coalition_id: coalition, ...given } }, { timeout });

const refresh = async () => take(await call("my_view", { device: "mcp-app" }));

async function attempt(work: () => unknown) {
  [busy, failure] = [true, undefined];
  draw();
  try {
    await work();
  } catch (error) {
    failure = error;
  }
  busy = false;
  draw();
}

/** The tools have the host ask the person in a form of its own. Nothing that is pressed here is an answer. */
function act(work: (call: CallTool) => Promise<unknown>) {
  void attempt(async () => {
    if (!canCall()) throw Object.assign(new Error("this host does not let views call tools"), { fix: "ask for the decision in the chat" });
    try {
      await work(async (name, given) => contentOf(await call(name, given, formTime)));
    } finally {
      await refresh(); // a refusal often means that the view is out of date
      pollIn(refreshSoon);
    }
  });
}

function handle({ detail: { name, context: { subject, choice } } }: CustomEvent<SurfaceEvent>) {
  if (name === "consent.open" && isSubject(subject)) act((callTool) => callTool("decide", { subject, choice }));
}

/** A sandboxed frame cannot open a tab. */
function openLink(event: Event) {
  const url = (event.target as Element).closest("a")?.href;
  if (!url) return;
  event.preventDefault();
  void attempt(() => app.openLink({ url }));
}

function follow({ theme, locale }: McpUiHostContext = {}) {
  if (theme) document.documentElement.dataset.theme = theme;
  if (locale) document.dir = /^(ar|ckb|dv|fa|he|ps|sd|ug|ur|yi)\b/i.test(locale) ? "rtl" : "ltr";
}

/** A refresh that fails stops the polling until the person asks for one. */
function pollIn(delay: number) {
  clearTimeout(timer);
  timer = window.setTimeout(() => {
    if (!canCall() || busy || document.hidden) pollIn(delay);
    else void refresh().catch((error: unknown) => (failure = error)).then(draw);
  }, delay);
}

app.addEventListener("toolresult", (result) => void attempt(() => take(result)));
app.addEventListener("hostcontextchanged", follow);
draw();
app.connect().then(() => follow(app.getHostContext()), (error: unknown) => {
  failure = error;
  draw();
});
