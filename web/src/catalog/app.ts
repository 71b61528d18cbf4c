// The MCP App ui://coalitionkit/surface-v1.html. It shows the result of my_view, and reaches the server only through its host.
import { App, type McpUiHostContext } from "@modelcontextprotocol/ext-apps";
import { html, nothing, render } from "lit";
import { errorNotice, loading } from "../ui/layout.js";
import { isObject } from "../ui/value.js";
import "./index.js";
import type { Message, SurfaceEvent } from "./types.js";
import { isSubject } from "./values.js";

const refreshEvery = 10_000;

type Result = Awaited<ReturnType<App["callServerTool"]>>;

const app = new App({ name: "deliberd", version: "1" });
let coalition: unknown;
let messages: Message[] | undefined;
let failure: unknown;
let busy = false;

const canCall = () => coalition !== undefined && app.getHostCapabilities()?.serverTools !== undefined;

function draw() {
  render(html`<h1 class="sr-only">Your Coalition</h1>${failure ? errorNotice(failure) : nothing}
    ${messages ? html`<dd-surface door="mcp-app" .messages=${messages} ?inert=${busy} @surface-event=${handle} @click=${openLink}></dd-surface>` : failure ? nothing : loading()}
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
}

const call = (name: string, given: Record<string, unknown>, timeout?: number) => app.callServerTool({ name, arguments: { coalition_id: coalition, ...given } }, { timeout });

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

/** `decide` has the host ask the person in a form of its own. Nothing that is pressed here is an answer. */
function handle({ detail: { name, context: { subject, choice } } }: CustomEvent<SurfaceEvent>) {
  if (name !== "consent.open" || !isSubject(subject)) return;
  void attempt(async () => {
    if (!canCall()) throw Object.assign(new Error("this host does not let views call tools"), { fix: "ask for the decision in the chat" });
    contentOf(await call("decide", { subject, choice }, 600_000));
    await refresh();
  });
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

// A refresh that fails stops the polling until the person asks for one.
setInterval(() => {
  if (canCall() && !busy && !failure && !document.hidden) void refresh().catch((error: unknown) => (failure = error)).then(draw);
}, refreshEvery);

app.addEventListener("toolresult", (result) => void attempt(() => take(result)));
app.addEventListener("hostcontextchanged", follow);
draw();
app.connect().then(() => follow(app.getHostContext()), (error: unknown) => {
  failure = error;
  draw();
});
