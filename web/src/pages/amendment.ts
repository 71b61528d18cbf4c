// The open vote on the constitution. It needs no request, so a person who has answered can return and change that.
import { html } from "lit";
import { customElement, state } from "lit/decorators.js";
import type { DeliberaticConstitutionResult } from "../api/generated.js";
import { query } from "../api/index.js";
import type { Ask } from "../decisions/wire.js";
import { amendmentCard } from "../inbox/amendment.js";
import "../inbox/answer.js";
import { Live } from "../live.js";
import { Component } from "../ui/component.js";
import { emptyState } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";

@customElement("dd-amendment")
export class AmendmentPage extends Component {
  @state() private checked: string[] = [];
  private law = new Loader(this, () => query<DeliberaticConstitutionResult>("deliberatic.constitution", {}));
  readonly live = new Live(this, this.law.reload, ({ type }) => /^deliberatic\.(vote_|amendment_|ratified)/.test(type));

  constructor() {
    super();
    this.addEventListener("checked", (event) => (this.checked = [...this.checked, (event as CustomEvent<string>).detail]));
  }

  override render() {
    return this.law.render(({ vote, constitution, precedents, vindicated_dissents }) => {
      if (!vote) {
        const inForce = constitution ? `Version ${constitution.version} is in force.` : "This cluster has none.";
        return emptyState("decisions", "No vote on the constitution is open", inForce);
      }
      const ask: Ask = {
        ask: "vote", kind: vote.texts?.length ? "deliberatic.vote" : "deliberatic.amend", subject: String(vote.version),
        title: "Amend the constitution", body_schema: {},
        context: { ...vote, current_text: constitution?.text, precedents, vindicated_dissents, checked: this.checked },
      };
      return html`${amendmentCard(ask)}<dd-answer .asks=${[ask]} @answered=${this.law.reload}></dd-answer>`;
    });
  }
}
