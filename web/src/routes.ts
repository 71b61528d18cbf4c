import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import { until } from "lit/directives/until.js";
import { isKind } from "./decisions/decision.js";
import "./decisions/view.js";
import "./pages/amendment.js";
import "./pages/authorize.js";
import "./pages/cluster.js";
import { lastList } from "./pages/decisions.js";
import "./pages/enrol.js";
import "./pages/inbox.js";
import "./pages/new-decision.js";
import "./pages/reputation.js";
import "./pages/sign-in.js";
import "./pages/standing.js";
import "./pages/verify.js";
import type { Route } from "./router.js";
import { icon } from "./ui/icons.js";
import { emptyState, errorNotice, loading, pageHeader } from "./ui/layout.js";

export const notFound = () => html`${pageHeader("Not found")}${emptyState("search", "There is no such page", html`<a href="#/">Go to the inbox</a>`)}`;

/** A page whose code loads when it is opened. It is drawn once for each address. */
const lazy = (page: () => Promise<unknown>) => html`${guard([], () => until(page().catch((error) => errorNotice(error)), loading()))}`;

const team = () => import("./team/index.js");
const activity = () => import("./activity/page.js").then(() => nothing);
const rooms = () => import("./room/index.js");
const approver = (query: URLSearchParams) => lazy(async () => (await team()).approverPage(query));

export const routes: Route[] = [
  {
    path: "/", title: "Inbox", keepsState: true,
    render: (_, query, inbox) => inbox.render(({ requests, omitted }) => html`<dd-inbox .requests=${requests} .omitted=${omitted} .selected=${query.get("request") ?? ""}></dd-inbox>`),
  },
  {
    path: "/standing", title: "Standing approvals",
    render: (_, query) => html`<a class="back" href="#/">${icon("back")}Inbox</a><dd-standing .cursor=${query.get("after") ?? ""}></dd-standing>`,
  },
  { path: "/standing/:gate/:subject", title: "Decision", render: ({ gate = "", subject = "" }) => html`<dd-standing-source .gate=${gate} .subject=${subject}></dd-standing-source>` },
  { path: "/decisions", title: "Decisions", keepsState: true, render: (_, query) => html`<dd-decisions .query=${query.toString()}></dd-decisions>` },
  { path: "/decisions/new", title: "New decision", render: () => html`<dd-new-decision></dd-new-decision>` },
  {
    path: "/decisions/:kind/*id", title: "Decision",
    render({ kind = "", id = "" }, _, inbox) {
      if (!isKind(kind)) return notFound();
      const asks = inbox.value?.requests.find((request) => request.kind === kind && request.id === id)?.asks ?? [];
      return html`<a class="back" href="#${lastList()}">${icon("back")}Decisions</a><dd-decision .kind=${kind} .subject=${id} .asks=${asks}></dd-decision>`;
    },
  },
  {
    path: "/activity", title: "Activity", keepsState: true,
    render: (_, query) => html`${lazy(activity)}<dd-activity .query=${query.toString()}></dd-activity>`,
  },
  { path: "/amendment", title: "Amendment", render: () => html`${pageHeader("Amendment")}<dd-amendment class="stack"></dd-amendment>` },
  { path: "/reputation", title: "Reputation", render: (_, query) => html`<dd-leaders .domain=${query.get("domain") ?? ""}></dd-leaders>` },
  { path: "/reputation/:agent", title: "Reputation", render: ({ agent = "" }, query) => html`<dd-reputation .agent=${agent} .domain=${query.get("domain") ?? ""}></dd-reputation>` },
  { path: "/verify", title: "Verify", open: true, render: () => html`<dd-verify></dd-verify>` },
  { path: "/cluster", title: "Cluster", render: () => html`<dd-cluster></dd-cluster>` },
  { path: "/catalog", title: "Catalog", open: true, render: (_, query) => lazy(async () => (await import("./catalog/gallery.js")).gallery(query)) },
  {
    // Set-up commands print this address with a person to add.
    path: "/devices", title: "Devices",
    render: (_, query) =>
      (query.has("person") ? approver(query) : lazy(async () => (await import("./pages/devices.js")).devicesPage())),
  },
  {
    path: "/devices/recovery", title: "Recovery code",
    render: () => lazy(async () => (await import("./recovery/card.js")).recoveryPage()),
  },
  {
    path: "/devices/passkeys", title: "Passkeys",
    render: () => lazy(async () => (await import("./passkey/card.js")).passkeysPage()),
  },
  { path: "/people", title: "People", render: () => lazy(async () => (await team()).peoplePage()) },
  { path: "/people/*id", title: "People", render: ({ id = "" }) => lazy(async () => (await team()).personPage(id)) },
  { path: "/approver", title: "Add an approver", render: (_, query) => approver(query) },
  { path: "/chat", title: "Slack or Mattermost", render: (_, query) => lazy(async () => (await team()).chatPage(query)) },
  { path: "/rules", title: "Rules", render: () => lazy(async () => (await team()).rulesPage()) },
  { path: "/rules/*domain", title: "Rules", render: ({ domain = "" }) => lazy(async () => (await team()).recordPage(domain)) },
  { path: "/rooms", title: "Rooms", guest: true, render: () => lazy(async () => (await rooms()).lobbyPage()) },
  { path: "/join/*code", title: "Join a room", guest: true, render: ({ code = "" }) => lazy(async () => (await rooms()).joinPage(code)) },
  { path: "/room/:id/:seat", title: "Room", guest: true, render: ({ id = "", seat = "" }, query) => lazy(async () => (await rooms()).roomPage(id, seat, query)) },
  {
    path: "/enrol/*token", title: "Sign in", bare: true,
    render: ({ token = "" }, query) => html`<dd-enrol .token=${token} .moved=${query.get("moved") ?? ""}></dd-enrol>`,
  },
  {
    path: "/sso", title: "Single sign-on", bare: true,
    render: (_, query) => lazy(async () => (await import("./sso/return.js")).returnPage(query)),
  },
  { path: "/authorize", title: "Authorize", bare: true, render: (_, query) => html`<dd-authorize .query=${query.toString()}></dd-authorize>` },
];
