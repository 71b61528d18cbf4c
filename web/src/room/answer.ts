// The one form that a person fills in on joining, and again to change an answer.
import { html, nothing } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";
import { Component } from "../ui/component.js";
import { AnswerDraft, withTaps, type Taps } from "./answer-draft.js";
import { checkbox, companionField, jobFields, timeFields } from "./answer-fields.js";
import { call } from "./api.js";
import { charterInWords, charterToSign } from "./consent.js";
import { jobsHeading, panelButton, post, turn, type Context } from "./context.js";
import { canAnswer, myself, organizes } from "./outline.js";
import type { Answer } from "./overview-types.js";
import { isHeldBy } from "./overview-words.js";
import { questionFields, valueOf } from "./questions.js";
import { keepSeat } from "./seats.js";
import type { Question, Room } from "./types.js";

export const owesAnswer = (room: Room) => canAnswer(room) && room.overview.you.next === "answer";

export const isAnswering = ({ room, panel }: Context) => owesAnswer(room) || (canAnswer(room) && panel === "answers");

/** After a change of date, the form asks only about the times, and whether people keep their jobs. */
function onlyTimes({ room, panel }: Context) {
  const others = room.mine.brief.filter(({ id }) => id !== "times");
  const answered = others.length > 0 && others.every(({ status }) => status === "answered" || status === "skipped");
  return panel !== "answers" && answered;
}

/** A pack's role that may take none is not asked for its hours. */
export function formListsAllJobs(context: Context) {
  const { brief } = context.room.mine;
  const mayOffer = brief.length === 0 || brief.some(({ id }) => id === "hours");
  return isAnswering(context) && mayOffer && !onlyTimes(context);
}

function jobsInForm(context: Context) {
  const { jobs, you } = context.room.overview;
  return formListsAllJobs(context) ? jobs : jobs.filter((job) => isHeldBy(job, you.seat));
}

function packQuestions(context: Context): Question[] {
  if (onlyTimes(context)) return [];
  return context.room.mine.brief.filter((one) => one.id.includes(":") && !(one.public && one.status === "answered"));
}

/** Leaves out an answer that has not changed, since sending it may have the answers compared again. */
function briefOf(question: Question, fields: FormData): object[] {
  const value = valueOf(question, fields);
  const answered = question.status === "answered";
  if (value === undefined) return answered ? [{ question_id: question.id, skip: true }] : [];
  const same = JSON.stringify(value) === JSON.stringify(question.answer);
  return answered && same ? [] : [{ question_id: question.id, value }];
}

@customElement("dd-room-answer")
export class AnswerForm extends Component {
  @property({ attribute: false }) context!: Context;
  @state() private taps: Taps = { times: {}, jobs: {} };
  @state() private shares = true;
  @state() private countMeIn = true;

  /** Both boxes start ticked, but never against a choice that the person has made. */
  override willUpdate() {
    if (this.hasUpdated) return;
    const { room, seat } = this.context;
    const { you } = room.overview;
    const hasTimes = Object.keys(you.times).length > 0;
    const first = !hasTimes && !myself(room)?.answered && !onlyTimes(this.context);
    this.shares = you.shares || (!hasTimes && (seat.sharesTimes ?? first));
    this.countMeIn = you.counted_in || first;
  }

  private tap = (taps: Partial<Taps>) => {
    this.taps = withTaps(this.taps, taps);
  };

  /** A guest who stays away and has no job signs nothing. The organizer signs every plan, even then. */
  private offersCounting(draft: AnswerDraft) {
    const { room } = this.context;
    const { you, jobs } = room.overview;
    const signs = !draft.away || organizes(room) || jobs.some((job) => draft.want(job) === "take");
    return signs || you.counted_in;
  }

  private async send(draft: AnswerDraft, fields: FormData) {
    const { context } = this;
    const body: Answer = {
      ...draft.answer(jobsInForm(context)),
      share: draft.times.length > 0 ? this.shares : undefined,
      charter: charterToSign(context.room)?.revision,
      count_me_in: this.offersCounting(draft) ? this.countMeIn : undefined,
    };
    // The answer skips all questions that are still open, so a pack's come first.
    for (const brief of packQuestions(context).flatMap((question) => briefOf(question, fields))) {
      await post(context, "/v1/room/brief", brief);
    }
    await call("/v1/room/answer", { token: context.seat.token, body });
    keepSeat(Object.assign(context.seat, { sharesTimes: body.share }));
    context.show("");
    scrollTo(0, 0);
  }

  override render() {
    const { context } = this;
    const { room, actions, armed, panel } = context;
    const draft = new AnswerDraft(room.overview, this.taps);
    const charter = charterToSign(room) && charterInWords(context);
    const busy = actions.busy("answer");
    const news = draft.times.length > 1 ? "There are new dates" : "The date has changed";
    const heading = formListsAllJobs(context) ? jobsHeading(room) : "Can you still do your part?";
    return turn(onlyTimes(context) ? news : "Your answer", html`
      <form class="stack" tabindex="-1" aria-label="Your answer" ?data-panel=${panel === "answers"}
        @submit=${actions.submit("answer", (fields) => this.send(draft, fields))}>
        ${timeFields(draft, this.tap, context)}${companionField(draft, this.tap)}
        ${jobFields(heading, draft, jobsInForm(context), this.tap)}
        ${repeat(packQuestions(context), ({ id }) => id, (question) => questionFields(context, question))}
        ${this.renderBoxes(draft)}
        ${charter && html`<div class="muted">By sending, you agree to plan this ${charter.company}.
          ${charter.terms}</div>`}
        ${actions.error("answer")}
        <div class="actions">
          <button class="primary" ?disabled=${busy || !armed}>${busy ? "Sending…" : "Send my answer"}</button>
          ${owesAnswer(room) ? nothing : panelButton(context, "", "Cancel")}</div>
      </form>`);
  }

  private renderBoxes(draft: AnswerDraft) {
    const kept = draft.overview.you.shares ? " What you shared before stays in the room's log." : "";
    const privacy = this.shares ? "" : `For each time that the organizer picks, they still learn if you can come.${kept}`;
    const sharing = checkbox("Let the others see my answer", privacy, this.shares, (on) => (this.shares = on));
    const absent = draft.away ? "This is about the plan: you are still not coming. " : "";
    const counting = checkbox(
      "Count me in unless the time or my job changes",
      `${absent}The room then signs for you, with your key, which this cluster's voters (its servers) hold.`,
      this.countMeIn,
      (on) => (this.countMeIn = on),
    );
    return html`<div class="question">
      ${draft.times.length > 0 ? sharing : nothing}${this.offersCounting(draft) ? counting : nothing}</div>`;
  }
}
