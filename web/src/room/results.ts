// What comes of a job: its assignee writes it, or confirms a draft.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { ApiError } from "../api/errors.js";
import "../catalog/index.js";
import { badge, card } from "../ui/layout.js";
import { plain, prose } from "../ui/text.js";
import { field, within } from "./actions.js";
import { callWith } from "./api.js";
import { contactPolicy, shareQuestion } from "./contact.js";
import { nameOf, post, stepButton, turn, type Context } from "./context.js";
import { withdrawn } from "./history.js";
import { isAskedOfMe, isHelpers, jobsOf, myself, resultOf, takesPart, toRecheck } from "./outline.js";
import type { Job } from "./overview-types.js";
import { jobName, whenInWords } from "./overview-words.js";
import { timeInWords } from "./times.js";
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

/** The last note of a job that has changed hands or is planned again, until there is a new one. */
function earlierNote(context: Context, need: Need) {
  const { room } = context;
  const last = room.results.findLast(({ need_id, replaced_by, draft }) => !draft && [need_id, replaced_by].includes(need.id));
  if (!last?.replaced_by || !last.text || withdrawn(context, last)) return nothing;
  return html`<p class="inset below prose"><span class="muted">${nameOf(room, last.by)} wrote earlier:</span> ${prose(last.text)}</p>`;
}

export const redoButton = (context: Context, name: string, need: Need) =>
  stepButton(context, name, "It needs doing again", "/v1/room/say", { text: "This needs doing again.", needs: [need.id] }, { about: plain(need.title) });

/** What everybody sees under a job. A draft is there only if a helper has the job, which a person then finishes. */
export function sharedResult(context: Context, need: Need, named: boolean) {
  const { room } = context;
  const [made, helped] = [resultOf(room, need), isHelpers(room, need)];
  return html`${made && (!made.draft || helped) ? html`<div class="stack tight inset below result">
      ${named ? html`<small class="muted">${nameOf(room, made.by)}</small>` : nothing}
      ${made.draft ? unchecked : nothing}${content(context, made)}</div>` : nothing}
    ${earlierNote(context, need)}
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

/** A note that was held back for its contact details. It remembers whether the job was to be marked done. */
class HeldNote extends Error {
  constructor(readonly finishing: boolean) {
    super("the note has contact details");
  }
}

async function postNote(context: Context, note: object, finishing: boolean) {
  try {
    await post(context, "/v1/room/result", note);
  } catch (error) {
    throw error instanceof ApiError && error.details.policy === contactPolicy ? new HeldNote(finishing) : error;
  }
}

const heading = ({ title, time }: Pick<Job, "title" | "time">) => html`<div><h3 class="job">${prose(title)}</h3>
  ${time ? html`<p class="muted">${timeInWords(time)}</p>` : nothing}</div>`;

const sharedJob = (job: Job) => html`<div class="question">${heading(job)}
  <p class="muted">Asked of everybody</p></div>`;

function ownJob(context: Context, need: Need) {
  const { room, actions } = context;
  const [name, made, task_id] = [`result ${need.id}`, resultOf(room, need), need.id];
  const job = room.overview.jobs.find(({ places }) => places.some(({ need_id }) => need_id === need.id))
    ?? { title: need.title };
  const written = made && !made.draft && made.kind !== "image" ? (made.text ?? "") : "";
  const save = actions.submit(name, async (fields) => {
    const text = within(maxResult, "The note", field(fields, "result"));
    const finishing = fields.has("done") || fields.get("share") === "done";
    const note = text ? { task_id, text, share: fields.has("share") || undefined } : { task_id, discard: true };
    if (text !== written) await postNote(context, note, finishing);
    else if (made?.draft && finishing) await post(context, "/v1/room/result", { task_id, discard: true });
    else if (need.recheck) await post(context, "/v1/room/result", made?.draft ? { task_id, discard: true } : { task_id, keep: true });
    if (finishing) await post(context, "/v1/room/done", { task_id });
  });
  const [busy, done] = [actions.busy(name), need.status === "done"];
  const buttons = need.recheck ? html`<button class="primary" ?disabled=${busy}>Yes, this is right</button>${done ? redoButton(context, name, need) : nothing}`
    : html`${done ? nothing : html`<button class="primary" name="done" ?disabled=${busy}>Mark done</button>`}<button ?disabled=${busy}>Share the note</button>`;
  const failure = actions.failure(name);
  const form = html`<form class="stack tight" aria-label=${plain(jobName(job))} @submit=${save}>
    ${made?.draft ? suggestion(context, name, made) : nothing}
    <textarea name="result" rows="2" aria-label="Note for the others" placeholder="Anything the others should know? (optional)" .value=${written}></textarea>
    ${failure instanceof HeldNote ? shareQuestion(failure.finishing ? "done" : "") : actions.error(name)}
    <div class="actions">${buttons}</div></form>`;
  if (done && !need.recheck) return html`<details class="question"><summary>Done: ${prose(jobName(job))}</summary>${form}</details>`;
  return html`<div class="stack tight question">${heading(job)}
    ${need.detail && need.detail !== need.title ? html`<p class="muted">${prose(need.detail)}</p>` : nothing}${form}</div>`;
}

export function ownJobs(context: Context) {
  const { room } = context;
  const own = jobsOf(room).filter(({ assignee, status, recheck }) => !recheck && assignee === room.mine.seat && ["committed", "done"].includes(status));
  const shared = myself(room)?.answered ? room.overview.jobs.filter((job) => isAskedOfMe(room, job)) : [];
  if (own.length + shared.length === 0 || room.phase === "ended") return nothing;
  return card("Your jobs", html`${repeat(own, ({ id }) => id, (need) => ownJob(context, need))}
    ${shared.map(sharedJob)}`);
}

export function rechecks(context: Context) {
  const { room } = context;
  const own = toRecheck(room);
  return own.length === 0 ? nothing : turn("Still right?", html`<p class="muted">This was for the earlier date. Now: ${whenInWords(room.overview)}. Change the note if you need to.</p>
    ${repeat(own, ({ id }) => id, (need) => ownJob(context, need))}`);
}
