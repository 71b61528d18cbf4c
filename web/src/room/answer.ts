// The one form that a person fills in on joining, and again to change an answer.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { prose } from "../ui/text.js";
import { field } from "./actions.js";
import { charterAsk, charterInWords } from "./consent.js";
import { jobsHeading, panelButton, post, turn, type Context } from "./context.js";
import { wishes } from "./jobs.js";
import { jobsOf, me, takesPart, wishOf } from "./outline.js";
import { choices, questionFields, valueOf } from "./questions.js";
import { keepSeat } from "./seats.js";
import type { Need, Question, Room } from "./types.js";

/** The questions for programs that may be given a job. The page asks about each job instead. */
const aboutJobs = ({ id }: Question) => id === "hours" || id === "prefer";

const wants = [{ id: "take", label: "I'll do it" }, { id: "any", label: "If needed" }, { id: "refuse", label: "I can't" }];

export const owesAnswer = (room: Room) => takesPart(room) && room.mine.brief.some(({ status }) => status === "open");

export const isAnswering = ({ room, panel }: Context) => owesAnswer(room) || (takesPart(room) && panel === "answers");

const hasShared = (room: Room) => me(room)?.times !== undefined;

/** It starts ticked, but not where somebody has made a choice that this browser does not know. */
function shareBox({ room, seat }: Context, { status, answer }: Question) {
  const ticked = status === "answered" ? hasShared(room) : (seat.sharesTimes ?? !answer);
  return html`<div><label class="choice"><input type="checkbox" name="share" ?checked=${ticked} />Let the others see my answer</label>
    <small class="muted">If not, they see only whether a time suits everybody, though they may guess. ${hasShared(room) ? "What you shared before stays in the room's log." : ""}</small></div>`;
}

/** Leaves out an answer that has not changed, since sending it may have the times compared again. */
function briefOf(room: Room, question: Question, fields: FormData): object[] {
  const value = valueOf(question, fields);
  const answered = question.status === "answered";
  if (value === undefined) return answered ? [{ question_id: question.id, skip: true }] : [];
  const share = question.id === "times" ? fields.has("share") : undefined;
  const same = JSON.stringify(value) === JSON.stringify(question.answer) && (share === undefined || share === hasShared(room));
  return answered && same ? [] : [{ question_id: question.id, value, share }];
}

async function send(context: Context, questions: Question[], jobs: Need[], fields: FormData) {
  const { room } = context;
  const answers = questions.flatMap((question) => briefOf(room, question, fields));
  if (fields.has("times")) keepSeat(Object.assign(context.seat, { sharesTimes: fields.has("share") }));
  const ask = charterAsk(room);
  if (ask) await post(context, "/v1/agent/answers", { interrupt_id: ask.interrupt_id, consent: true });
  for (const need of jobs) {
    const want = field(fields, need.id);
    if (want !== wishOf(room, need)) await post(context, "/v1/room/job", { need_id: need.id, want });
  }
  // Skipping the rest completes the answer, and planning may begin, so it comes last.
  for (const body of [...answers, { skip: true }]) await post(context, "/v1/room/brief", body);
  context.show("");
  scrollTo(0, 0);
}

const jobFields = (room: Room, jobs: Need[]) => html`<div class="stack question">
  <div><h3>${jobsHeading(room)}</h3><p class="muted">Everybody sees what you pick. You get no job without agreeing to the plan.</p></div>
  ${repeat(jobs, ({ id }) => id, (need) => html`<fieldset class="wish"><legend class="job">${prose(need.title)}</legend>
    ${need.detail && need.detail !== need.title ? html`<small>${prose(need.detail)}</small>` : nothing}
    <div class="choices inline">${choices(need.id, "radio", wants, [wishOf(room, need)])}</div>${wishes(room, need, room.mine.seat)}</fieldset>`)}</div>`;

export function answerForm(context: Context) {
  const { room, actions, armed, panel } = context;
  const { brief } = room.mine;
  // After a change of date, only the times are asked again.
  const whole = panel === "answers" || brief.some(({ id, status }) => id !== "times" && status === "open");
  const times = brief.filter(({ id }) => id === "times" && room.slots.length > 0);
  const further = brief.filter((one) => whole && one.id !== "times" && !aboutJobs(one) && !(one.public && one.status === "answered"));
  const jobs = whole && brief.some(aboutJobs) ? jobsOf(room).filter(({ status }) => status !== "done") : [];
  const charter = charterAsk(room) && charterInWords(context);
  const busy = actions.busy("answer");
  const ask = (questions: Question[]) => repeat(questions, ({ id }) => id + JSON.stringify(id === "times" && room.slots), (question) => questionFields(context, question));
  return turn(whole || room.when.revision === 0 ? "Your answer" : "The date has changed", html`<form class="stack" tabindex="-1" aria-label="Your answer" ?data-panel=${panel === "answers"}
      @submit=${actions.submit("answer", (fields) => send(context, [...times, ...further], jobs, fields))}>
    ${ask(times)}${times.map((question) => shareBox(context, question))}${jobs.length > 0 ? jobFields(room, jobs) : nothing}${ask(further)}
    ${charter ? html`<div class="muted">By sending, you agree to plan this ${charter.company}. ${charter.terms}</div>` : nothing}${actions.error("answer")}
    <div class="actions"><button class="primary" ?disabled=${busy || (charter !== undefined && !armed)}>${busy ? "Sending…" : "Send my answer"}</button>
      ${owesAnswer(room) ? nothing : panelButton(context, "", "Cancel")}</div>
  </form>`);
}
