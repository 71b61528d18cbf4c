// What comes of a job: its assignee writes it, or confirms a draft.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import "../catalog/index.js";
import { badge, card } from "../ui/layout.js";
import { plain, prose } from "../ui/text.js";
import { field, within } from "./actions.js";
import { callWith } from "./api.js";
import { post, stepButton, type Context } from "./context.js";
import { isHelpers, jobsOf, resultOf, takesPart } from "./outline.js";
import type { Need, Result } from "./types.js";

const maxResult = 2000;

function content({ seat, door }: Context, made: Result) {
  if (made.text && made.kind !== "image") return html`<p class="prose">${prose(made.text)}</p>`;
  // A tree may name any path, so the token goes only to the route for pictures.
  const media = (path: string) =>
    /^\/v1\/room\/media\/\w+$/.test(path) ? callWith(path, { token: seat.token }, (response) => response.blob()) : Promise.reject(new Error("not a picture of this room"));
  return html`<dd-surface .messages=${made.messages} .door=${door} .level=${3} .events=${[]} .media=${media}></dd-surface>`;
}

const unchecked = html`<div>${badge("Automatic draft: may be wrong", "warn")}</div>`;

/** What everybody sees under a job. A draft is there only if a helper has the job, which a person then finishes. */
export function sharedResult(context: Context, need: Need) {
  const { room } = context;
  const [made, helped] = [resultOf(room, need), isHelpers(room, need)];
  return html`${made && (!made.draft || helped) ? html`<div class="stack tight inset below result">${made.draft ? unchecked : nothing}${content(context, made)}</div>` : nothing}
    ${helped && made && need.status === "committed" && takesPart(room)
      ? html`<div class="actions below">${stepButton(context, need.id, "Mark done", "/v1/room/done", { task_id: need.id }, { about: plain(need.title) })}</div>` : nothing}`;
}

function suggestion(context: Context, name: string, draft: Result) {
  const edit = (event: Event) => {
    const area = (event.target as Element).closest("form")?.querySelector<HTMLTextAreaElement>("[name=result]");
    area?.setRangeText(draft.text ?? "");
    area?.focus();
  };
  const button = (label: string, body: object) => stepButton(context, name, label, "/v1/room/result", { task_id: draft.need_id, ...body });
  return html`<div class="stack tight inset result">${unchecked}${content(context, draft)}
    <div class="actions">${button("Use it", { keep: true })}
      ${draft.text && draft.kind !== "image" ? html`<button type="button" @click=${edit}>Edit it</button>` : nothing}${button("Discard", { discard: true })}</div></div>`;
}

function ownJob(context: Context, need: Need) {
  const { room, actions } = context;
  const [name, made, task_id] = [`result ${need.id}`, resultOf(room, need), need.id];
  const written = made && !made.draft && made.kind !== "image" ? (made.text ?? "") : "";
  const save = actions.submit(name, async (fields) => {
    const text = within(maxResult, "The note", field(fields, "result"));
    if (text !== written) await post(context, "/v1/room/result", text ? { task_id, text } : { task_id, discard: true });
    else if (made?.draft && fields.has("done")) await post(context, "/v1/room/result", { task_id, discard: true });
    if (fields.has("done")) await post(context, "/v1/room/done", { task_id });
  });
  const form = html`<form class="stack tight" aria-label=${plain(need.title)} @submit=${save}>
    ${made?.draft ? suggestion(context, name, made) : nothing}
    <textarea name="result" rows="2" aria-label="Note for the others" placeholder="Anything the others should know? (optional)" .value=${written}></textarea>${actions.error(name)}
    <div class="actions">${need.status === "done" ? nothing : html`<button class="primary" name="done" ?disabled=${actions.busy(name)}>Mark done</button>`}
      <button ?disabled=${actions.busy(name)}>Share the note</button></div></form>`;
  if (need.status === "done") return html`<details class="question"><summary>Done: ${prose(need.title)}</summary>${form}</details>`;
  return html`<div class="stack tight question"><h3 class="job">${prose(need.title)}</h3>
    ${need.detail && need.detail !== need.title ? html`<p class="muted">${prose(need.detail)}</p>` : nothing}${form}</div>`;
}

export function ownJobs(context: Context) {
  const { room } = context;
  const own = jobsOf(room).filter(({ assignee, status }) => assignee === room.mine.seat && ["committed", "done"].includes(status));
  return own.length === 0 || room.phase === "ended" ? nothing : card("Your jobs", repeat(own, ({ id }) => id, (need) => ownJob(context, need)));
}
