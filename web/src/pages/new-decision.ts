import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { query, type Principal } from "../api/index.js";
import { kindNames, pathOf, type Kind } from "../decisions/decision.js";
import { act } from "../identity/index.js";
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

interface Protocol {
  purpose: string;
  action: string;
  fields(people: Principal[]): unknown;
  body(input: Input): object;
}

const line = (name: string, label: string, hint = "", required = true) =>
  html`<label>${label}<input name=${name} ?required=${required} maxlength="256" autocomplete="off" />${hint ? html`<small>${hint}</small>` : nothing}</label>`;

const area = (name: string, label: string, hint: string, required = false) =>
  html`<label>${label}<textarea name=${name} rows=${required ? 10 : 3} ?required=${required}></textarea><small>${hint}</small></label>`;

const whole = (name: string, label: string, value: string, hint = "") =>
  html`<label>${label}<input name=${name} type="number" min="1" .defaultValue=${value} ?required=${value !== ""} />${hint ? html`<small>${hint}</small>` : nothing}</label>`;

const timeLimit = (label: string) =>
  html`<label>${label}<select name="time">
    ${Object.entries({ "5 minutes": 5, "1 hour": 60, "1 day": 1440, "7 days": 10_080 }).map(([name, minutes]) => html`<option value=${minutes * 60_000} ?selected=${minutes === 60}>${name}</option>`)}
  </select></label>`;

const picker = (name: string, legend: string, people: Principal[]) =>
  html`<fieldset><legend>${legend}</legend><div class="picker">
    ${people.map((p) => html`<label class="choice"><input type="checkbox" name=${name} .value=${p.id} />${text(p.id)} <span class="muted">${p.kind}</span></label>`)}
  </div></fieldset>`;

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
    purpose: "Vote yes or no on an action",
    action: "agora.propose",
    fields: (people) => html`${proposalFields}${picker("voters", "Voters", people)}${picker("vetoers", "May veto", people)}
      <div class="columns">${whole("quorum", "Votes needed", "", "All voters, if empty. It is decided as soon as that many have voted.")}${timeLimit("Time limit")}</div>`,
    body(input) {
      const voters = input.some("voters", 1);
      const quorum = { type: "count", value: Number(input.one("quorum") ?? voters.length) };
      return { action: proposal(input), voters, vetoers: input.some("vetoers", 0), quorum, timeoutMs: Number(input.one("time")), autoEvaluate: true };
    },
  },
  deliberatic: {
    purpose: "Choose between competing answers",
    action: "deliberatic.open",
    fields: (people) => html`${line("title", "Question")}${area("question", "Background", "Optional.")}${area("options", "Allowed answers", "One per line, at least two. If empty, any answer is allowed.")}
      ${picker("participants", "Participants", people.filter((p) => p.kind !== "operator"))}${timeLimit("Time limit of each phase")}`,
    body(input) {
      const [participants, ms] = [input.some("participants", 1), Number(input.one("time"))];
      const options = input.one("options")?.split("\n").map((option) => option.trim()).filter(Boolean);
      return {
        title: input.one("title"), question: input.one("question"), options, participants, minimum: Math.min(3, participants.length),
        windows: { collect_ms: ms, confirm_ms: ms, evidence_ms: ms },
      };
    },
  },
  acp: {
    purpose: "Weigh responses by authority",
    action: "acp.submit",
    fields: () => html`${proposalFields}${line("domain", "Domain", "Such as ops.deploy. You need a grant in it, and the others who have one are asked.")}
      <div class="columns">${whole("quorum", "Responses needed", "1")}${timeLimit("Time limit")}</div>`,
    body: (input) => ({ type: "proposal", domain: input.one("domain"), payload: proposal(input), quorum: Number(input.one("quorum")), expires_in_ms: Number(input.one("time")) }),
  },
  bounce: {
    purpose: "Refine a document in turns",
    action: "bounce.start",
    fields: (people) => html`${area("document", "Document", "Markdown.", true)}${line("task", "What it is for", "Optional.", false)}${picker("agents", "The two authors", people)}
      <div class="columns">${whole("passes", "Passes", "4")}${timeLimit("Time limit of each pass")}</div>`,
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

@customElement("dd-new-decision")
export class NewDecisionPage extends Component {
  @state() private kind: Kind = "agora";
  @state() private sending = false;
  @state() private error: unknown;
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
      const answer = await act<{ roundId?: string }>(protocols[kind].action, protocols[kind].body(input));
      navigate(pathOf(kind, answer.result.roundId ?? answer.action_id), true);
    } catch (error) {
      this.error = error;
    }
    this.sending = false;
  }

  override render() {
    return html`${pageHeader("New decision", "You sign it with this device's key, and those you name are asked at once.")}
    ${this.people.render((people) => html`<form class="card card-body new-decision" @submit=${this.submit}>
      <fieldset><legend>Protocol</legend><div class="tiles">
        ${(["agora", "deliberatic", "acp", "bounce"] as const).map((kind) => html`<label>
          <input type="radio" name="kind" ?checked=${kind === this.kind} @change=${() => ([this.kind, this.error] = [kind, undefined])} />
          ${kindNames[kind]}<small>${protocols[kind].purpose}</small>
        </label>`)}
      </div></fieldset>
      ${keyed(this.kind, protocols[this.kind].fields(people))} ${this.error ? errorNotice(this.error) : nothing}
      <div class="actions"><button class="primary" ?disabled=${this.sending}>Open decision</button><a class="button" href="#/decisions">Cancel</a></div>
    </form>`)}`;
  }
}
