// The components that ask for consent. In a host's tree they only lead to the page's own request: see View.answer.
import { html, nothing } from "lit";
import { icon } from "../ui/icons.js";
import { facts, notice } from "../ui/layout.js";
import { isObject } from "../ui/value.js";
import { bars } from "./figures.js";
import { frame } from "./frame.js";
import { deadline, eventButton, list, parts } from "./parts.js";
import { caption, isEmpty, isSubject, Item, itemsOf, listOf, nameOf, numberOf, pairs, personKeys, record, say, show, status, stringOf } from "./values.js";
import type { Design, View } from "./view.js";

/** A button that answers, if the page takes answers from this tree. */
function answerButton(view: View, subject: unknown, label: unknown, consent: boolean, choice?: string, about = "") {
  const { answer } = view;
  if (!answer || !isSubject(subject)) return undefined;
  return html`<button type="button" class=${consent ? "primary" : ""} aria-description=${about || nothing} ?disabled=${view.string("disabledReason") !== ""}
    @click=${() => answer({ subject, consent, ...(choice === undefined ? {} : { choice }) })}>${label}</button>`;
}

const reviewButton = (view: View, subject: unknown, about = "") =>
  html`<button type="button" class="primary" aria-description=${about || nothing} ?disabled=${view.string("disabledReason") !== ""} @click=${() => view.emit("consent.open", { subject })}>${icon("key")}Review and answer</button>`;

/** Yes and no, or the way to the page's request. */
export function consentButtons(view: View, yes = "Accept") {
  const subject = view.get("subject");
  return [answerButton(view, subject, say(yes), true) ?? reviewButton(view, subject), answerButton(view, subject, "Decline", false) ?? nothing];
}

const row = (view: View, name: string, prop: string): [string, unknown] => [name, isEmpty(view.get(prop)) ? undefined : show(view.get(prop))];

const ConsentCard: Design = (view) => frame(view, { title: view.string("summary") || "Your consent is needed", aside: status("needs-you"), style: "ask" }, html`
  ${facts([row(view, "About", "subject"), row(view, "Your part", "yourPart"), row(view, "Cost", "cost"), row(view, "If you accept", "consequence"), row(view, "If you decline", "consequenceOfNo")])}
  ${deadline(view, ["decision_deadline"], [])}
  <div class="actions">${consentButtons(view, view.string("acceptLabel") || undefined)}
    ${view.handles("compare") && new Item(view.get("subject")).fields.kind === "plan" ? html`<button type="button" @click=${() => view.emit("compare", { subject: view.get("subject") })}>Compare plans</button>` : nothing}</div>`);

const ApprovalButton: Design = (view) => html`<div class="stack tight" role="group" aria-label=${caption(view.get("label"))}>
  <div class="row">${answerButton(view, view.get("subject"), say(view.string("label")), true) ?? html`<strong>${say(view.string("label"))}</strong>${reviewButton(view, view.get("subject"))}`}</div>
  <div>${say(view.string("consequence"))} <span class="muted">(${show(view.get("subject"))})</span></div>${deadline(view, ["decision_deadline"], [])}
  ${view.string("disabledReason") ? notice("warn", say(view.string("disabledReason"))) : nothing}
</div>`;

const TensionCard: Design = (view) => {
  const subject = view.get("subject");
  const option = (item: Item) => {
    const button = answerButton(view, subject, "Choose", true, stringOf(item.id), caption(item.source));
    const tradeoffs = listOf(item.take("tradeoffs", "tradeoff"));
    return html`<li class="well">${record(item)}${tradeoffs.length > 0 ? html`<ul class="bullets">${tradeoffs.map((tradeoff) => html`<li>${show(tradeoff)}</li>`)}</ul>` : nothing}${button}</li>`;
  };
  const answered = view.number("answered") === undefined ? nothing : html`<span class="muted"><bdi>${show(view.get("answered"))} of ${view.list("deciders").length} answered</bdi></span>`;
  return frame(view, { title: "A conflict needs a decision", aside: answered, style: "ask" }, html`
    <ul class="grid" data-columns="3">${itemsOf(view.get("options")).map(option)}</ul>${facts([row(view, "About", "subject")])}${parts.people(view, ["deciders"], [])}${parts.chips(view, ["task_ids"], [])}
    ${deadline(view, ["decision_deadline"], [])}<div class="actions">${answerButton(view, subject, "None of these", false) ?? reviewButton(view, subject)}</div>`);
};

/** A plan's scores, given as an object or as a list of {label, value}. */
function scoresOf(plan: Item) {
  const scores = plan.take("objectives", "objective_scores", "scores");
  return isObject(scores) ? Object.entries(scores).map(([key, value]) => ({ label: nameOf(key), value })) : listOf(scores);
}

function plan(view: View, item: Item, i: number) {
  const revision = numberOf(item.take("revision"));
  const subject = item.take("subject") ?? (revision === undefined ? undefined : { kind: "plan", id: stringOf(item.id), revision });
  const assignments = itemsOf(item.take("assignments")).map((task) => ({ value: task.take(...personKeys), label: task.take("task", "title", "label", "need", "task_id") }));
  const scores = scoresOf(item);
  const shares = scores.every((score) => (numberOf(new Item(score).fields.value) ?? 2) <= 1);
  if (caption(item.source) === "" || !["label", "title", "name", "summary"].some((key) => key in item.fields)) item.fields.label = `Plan ${i + 1}`;
  const name = caption(item.fields);
  return html`<li class="well">${record(item)}${pairs(assignments)}${isEmpty(scores) ? nothing : html`<hr />${shares ? bars(itemsOf(scores), undefined, 1) : pairs(scores)}`}
    <div class="actions">${answerButton(view, subject, "Accept this plan", true, undefined, name) ?? reviewButton(view, subject ?? { kind: "plan", id: item.id }, name)}
      ${eventButton(view, "plan.details", item.id, name)}</div>
  </li>`;
}

const PlanCompare: Design = (view) => frame(view, { title: "Plans" }, html`
  <ul class="grid" data-columns="3">${itemsOf(view.get("plans")).map((item, i) => plan(view, item, i))}</ul>${list(view, ["rejected"], [])}${deadline(view, ["decision_deadline"], [])}`);

export const consentDesigns = { ConsentCard, ApprovalButton, TensionCard, PlanCompare };
