import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { repeat } from "lit/directives/repeat.js";
import { codeOf, query, type Principal } from "../api/index.js";
import { kindNames, pathOf, type Kind } from "../decisions/decision.js";
import { act, current } from "../identity/index.js";
import { navigate } from "../router.js";
import { Component } from "../ui/component.js";
import { errorNotice, pageHeader } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { text } from "../ui/text.js";
import { isObject } from "../ui/value.js";

interface Input {
  one(name: string): string | undefined;
  /** The checked principals. It throws if there are fewer than `least`. */
  some(name: string, least: number): string[];
}

/** What a form can offer. */
interface Offer {
  people: Principal[];
  /** A vote counts approvals, and not all votes. */
  approvals: boolean;
  /** The choice between those two. */
  rule: unknown;
  /** The cluster has refused a debate because its constitution asks for facts. */
  needsFacts: boolean;
}

interface Protocol {
  purpose: string;
  action: string;
  fields(offer: Offer): unknown;
  body(input: Input, approvals: boolean): object;
}

const line = (name: string, label: string, hint = "", required = true) =>
  html`<label>${label}<input name=${name} ?required=${required} maxlength="256" autocomplete="off" />${hint ? html`<small>${hint}</small>` : nothing}</label>`;

const area = (name: string, label: string, hint: string, required = false) =>
  html`<label>${label}<textarea name=${name} rows=${required ? 10 : 3} ?required=${required}></textarea><small>${hint}</small></label>`;

const whole = (name: string, label: string, value: string, hint = "") =>
  html`<label>${label}<input name=${name} type="number" min="1" .defaultValue=${value} ?required=${value !== ""} />${hint ? html`<small>${hint}</small>` : nothing}</label>`;

const timeLimit = (label: string, preset = "1 hour") =>
  html`<label>${label}<select name="time">
    ${Object.entries({ "5 minutes": 5, "1 hour": 60, "1 day": 1440, "7 days": 10_080 }).map(([name, minutes]) =>
      html`<option value=${minutes * 60_000} ?selected=${name === preset}>${name}</option>`)}
  </select></label>`;

const picker = (name: string, legend: string, people: Principal[], hint = "", preset?: string) =>
  html`<fieldset><legend>${legend}</legend><div class="picker">
    ${repeat(people, (p) => p.id, (p) => html`<label class="choice">
      <input type="checkbox" name=${name} .value=${p.id} ?checked=${p.id === preset} />${text(p.id)}
      <span class="muted">${p.kind === "human" ? "person" : p.kind}</span></label>`)}
  </div>${hint ? html`<small class="muted">${hint}</small>` : nothing}</fieldset>`;

const reviewerField = (people: Principal[]) =>
  html`<label>Reviewer<select name="reviewer"><option value="">Nobody</option>
    ${people.filter((p) => p.kind === "human").map((p) => html`<option .value=${p.id}>${text(p.id)}</option>`)}
  </select><small>Somebody who takes no part. If too few confirm, the reviewer or your operator decides alone.
    A reviewer can also report later what proved right.</small></label>`;

function task({ one }: Input): unknown {
  const source = one("task");
  try {
    return source && JSON.parse(source);
  } catch {
    throw new Error("the facts are not valid JSON");
  }
}

const proposalFields = html`${line("title", "Title")}${area("details", "Details", "Optional. Text, or a JSON object whose fields become part of the proposal.")}`;

function proposal({ one }: Input): object {
  const details = one("details");
  if (!details?.trimStart().startsWith("{")) return { title: one("title"), description: details };
  try {
    const parsed = JSON.parse(details) as unknown;
    return { ...(isObject(parsed) && parsed), title: one("title") };
  } catch {
    throw new Error("the details begin with { but are not valid JSON");
  }
}

const protocols: Record<Kind, Protocol> = {
  agora: {
    purpose: "Named voters approve or reject it",
    action: "agora.propose",
    fields: ({ people, approvals, rule }) => html`${proposalFields}
      ${approvals ? picker("voters", "Voters", people.filter((p) => p.id !== current()?.id), "You cannot approve your own request.") : picker("voters", "Voters", people)}
      ${picker("vetoers", "May veto", people)}${rule}
      <div class="columns">${approvals
        ? whole("needed", "Approvals needed", "", "More than half of the voters, if empty. It stays open while that many can still approve.")
        : whole("needed", "Votes needed", "", "All voters, if empty. It ends as soon as that many have voted, for or against, and the majority of those wins.")}${timeLimit("Time limit")}</div>`,
    body(input, approvals) {
      const voters = input.some("voters", 1);
      const needed = Number(input.one("needed") ?? (approvals ? Math.floor(voters.length / 2) + 1 : voters.length));
      if (needed > voters.length) throw new Error(`choose at least ${needed} voters, or lower the number needed`);
      const rule = approvals ? { approvals: needed } : { quorum: { type: "count", value: needed }, autoEvaluate: true };
      return { action: proposal(input), voters, vetoers: input.some("vetoers", 0), timeoutMs: Number(input.one("time")), ...rule };
    },
  },
  deliberatic: {
    purpose: "Choose between competing answers",
    action: "deliberatic.open",
    fields: ({ people, needsFacts }) => html`${line("title", "Question")}${area("question", "Background", "Optional.")}
      ${area("options", "Allowed answers", "One per line, at least two. If empty, any answer is allowed.")}
      ${picker("participants", "Participants", people.filter((p) => p.kind !== "operator"),
        "More than half of them must confirm the answer, so of two, either can block it.", current()?.id)}
      ${reviewerField(people)}
      ${timeLimit("Time limit of each step", "1 day")}
      ${needsFacts ? area("task", "Facts for the constitution", 'As JSON. For task.stakes, write {"stakes": "low"}.') : nothing}`,
    body(input) {
      const [participants, ms] = [input.some("participants", 1), Number(input.one("time"))];
      const options = input.one("options")?.split("\n").map((option) => option.trim()).filter(Boolean);
      const reviewer = input.one("reviewer");
      if (reviewer && participants.includes(reviewer)) throw new Error(`${reviewer} takes part, so choose another reviewer`);
      return {
        task: task(input), ...(reviewer && { reviewers: [reviewer], on_rejected: "human" }),
        title: input.one("title"), question: input.one("question"), options, participants, minimum: Math.min(3, participants.length),
        windows: { collect_ms: ms, confirm_ms: ms, evidence_ms: ms, review_ms: reviewer && ms },
        influence: "one-vote",
        // Without it, a close debate ends with its leader even if nobody confirms that.
        min_confirmations: Math.floor(participants.length / 2) + 1,
      };
    },
  },
  acp: {
    purpose: "Ask all who are responsible for an area",
    action: "acp.submit",
    fields: () => html`${proposalFields}${line("domain", "Area", "A domain, such as ops.deploy. You need a grant in it, and the others who have one are asked.")}
      <div class="columns">${whole("needed", "Answers needed", "1", "After that many, for or against, the side with more authority wins.")}${timeLimit("Time limit")}</div>`,
    body: (input) => ({ type: "proposal", domain: input.one("domain"), payload: proposal(input), quorum: Number(input.one("needed")), expires_in_ms: Number(input.one("time")) }),
  },
  bounce: {
    purpose: "Two authors refine a text in turns",
    action: "bounce.start",
    fields: ({ people }) => html`${area("document", "Document", "Markdown.", true)}${line("task", "What it is for", "Optional.", false)}${picker("agents", "The two authors", people)}
      <div class="columns">${whole("passes", "Turns", "4")}${timeLimit("Time limit of each turn")}</div>`,
    body: (input) => ({ document: input.one("document"), task: input.one("task"), agents: input.some("agents", 2), passes: Number(input.one("passes")), turn_ms: Number(input.one("time")) }),
  },
};

async function fetchPrincipals(): Promise<Principal[]> {
  const all: Principal[] = [];
  let after: string | undefined;
  do {
    const page = await query<{ principals: Principal[]; next?: string }>("registry.list", { after });
    all.push(...page.principals.filter((p) => p.active));
    after = page.next;
  } while (after);
  return all;
}

/** A debate uses merit unless the constitution forbids it, which the cluster's refusal tells. */
async function open(kind: Kind, body: object) {
  const send = (fields: object) => act<{ roundId?: string }>(protocols[kind].action, fields);
  if (kind !== "deliberatic") return send(body);
  try {
    return await send({ ...body, method: "merit", influence: undefined });
  } catch (error) {
    if (codeOf(error) !== "constitution_violated") throw error;
    return send(body);
  }
}

@customElement("dd-new-decision")
export class NewDecisionPage extends Component {
  @state() private kind: Kind = "agora";
  @state() private sending = false;
  @state() private error: unknown;
  @state() private byMajority = false;
  @state() private needsFacts = false;
  private people = new Loader(this, fetchPrincipals);

  private async submit(event: SubmitEvent) {
    event.preventDefault();
    const data = new FormData(event.target as HTMLFormElement);
    const input: Input = {
      one: (name) => (data.get(name) as string | null) || undefined,
      some(name, least) {
        if (data.getAll(name).length < least) throw new Error(`choose at least ${least} of the ${name}`);
        return data.getAll(name) as string[];
      },
    };
    const { kind } = this;
    [this.sending, this.error] = [true, undefined];
    try {
      const answer = await open(kind, protocols[kind].body(input, !this.byMajority));
      navigate(pathOf(kind, answer.result.roundId ?? answer.action_id), true);
    } catch (error) {
      this.error = error;
      this.needsFacts ||= codeOf(error) === "missing_facts";
    }
    this.sending = false;
  }

  override render() {
    return html`${pageHeader("New decision", "You sign it with this device's key, and those you name are asked at once.")}
    ${this.people.render((people) => html`<form class="card card-body new-decision" @submit=${this.submit}>
      <fieldset><legend>Kind</legend><div class="tiles">
        ${(["agora", "deliberatic", "acp", "bounce"] as const).map((kind) => html`<label>
          <input type="radio" name="kind" ?checked=${kind === this.kind} @change=${() => ([this.kind, this.error] = [kind, undefined])} />
          ${kindNames[kind]}<small>${protocols[kind].purpose}</small>
        </label>`)}
      </div></fieldset>
      ${keyed(this.kind, protocols[this.kind].fields({
        people, approvals: !this.byMajority, needsFacts: this.needsFacts, rule: this.renderRule(),
      }))}
      ${this.error ? errorNotice(this.error) : nothing}
      <div class="actions"><button class="primary" ?disabled=${this.sending}>Open decision</button><a class="button" href="#/decisions">Cancel</a></div>
    </form>`)}`;
  }

  private renderRule() {
    const choice = (majority: boolean, label: string) =>
      html`<label class="choice"><input type="radio" name="rule" ?checked=${majority === this.byMajority} @change=${() => (this.byMajority = majority)} />${label}</label>`;
    return html`<fieldset><legend>It passes with</legend>${choice(false, "Enough approvals")}${choice(true, "A majority of those who vote first")}</fieldset>`;
  }
}
