import { html, nothing } from "lit";
import { icon, type IconName } from "./icons.js";
import { text } from "./text.js";

export type Tone = "neutral" | "accent" | "good" | "warn" | "bad";

export const pageHeader = (title: unknown, summary?: unknown, actions?: unknown) =>
  html`<header class="page-header">
    <div>
      <h1>${title}</h1>
      ${summary ? html`<p class="muted">${summary}</p>` : nothing}
    </div>
    ${actions ? html`<div class="actions">${actions}</div>` : nothing}
  </header>`;

export const card = (title: unknown, body: unknown, aside?: unknown) =>
  html`<section class="card">
    <header><h2>${title}</h2>${aside ?? nothing}</header>
    <div class="card-body">${body}</div>
  </section>`;

/** What only a specialist needs, folded away. */
export const technical = (body: unknown) => html`<details class="card technical"><summary>Technical details</summary><div class="card-body">${body}</div></details>`;

export const section = (title: string, body: unknown) => html`<h3>${title}</h3>${body}`;

export const badge = (label: unknown, tone: Tone = "neutral") => html`<span class="badge ${tone}">${label}</span>`;

/** A list of names and values. Rows without a value are left out. */
export const facts = (rows: [name: unknown, value: unknown][]) =>
  html`<dl class="facts">${rows.map(([name, value]) => (value === undefined || value === "" ? nothing : html`<dt>${name}</dt><dd>${value}</dd>`))}</dl>`;

export const emptyState = (name: IconName, title: string, hint: unknown) =>
  html`<div class="empty">${icon(name)}<h2>${title}</h2><div class="muted">${hint}</div></div>`;

export const loading = (label = "Loading…") => html`<p class="loading" role="status">${label}</p>`;

const noticeIcons = { neutral: "info", accent: "info", good: "check", warn: "alert", bad: "alert" } as const;

export const notice = (tone: Tone, title: unknown, body?: unknown) =>
  html`<div class="notice ${tone}" role=${tone === "bad" ? "alert" : "status"}>
    ${icon(noticeIcons[tone])}
    <div><strong>${title}</strong>${body ? html`<div>${body}</div>` : nothing}</div>
  </div>`;

const sentence = (words: string) => words.charAt(0).toUpperCase() + words.slice(1);

/** Shows any thrown value, with its `code` and `fix` if it has them. */
export function errorNotice(error: unknown, retry?: () => void) {
  const { message, fix, code } = Object(error) as Record<string, unknown>;
  return notice(
    "bad",
    text(sentence(typeof message === "string" ? message : String(error))),
    html`${typeof fix === "string" ? text(sentence(fix)) : nothing}
      <div class="row" ?hidden=${typeof code !== "string" && !retry}>
        <code>${typeof code === "string" ? code : nothing}</code>${retry ? html`<button type="button" class="small" @click=${retry}>Try again</button>` : nothing}
      </div>`,
  );
}
