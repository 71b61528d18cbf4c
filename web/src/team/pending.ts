import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import type { Ask } from "../decisions/wire.js";
import "../inbox/answer.js";
import { commandLineNotice, difference, type Change } from "../inbox/domain.js";
import { Component } from "../ui/component.js";
import { card, facts } from "../ui/layout.js";
import { timeLeft } from "../ui/time.js";
import type { Directory } from "./directory.js";
import type { DomainView } from "./records.js";
import { afterwards, peopleLinks, personLink } from "./wording.js";

/** A change of a record that waits for agreement. It fires "answered" when the reader has acted on it. */
@customElement("dd-pending-change")
export class PendingChange extends Component {
  @property({ attribute: false }) directory!: Directory;
  @property({ attribute: false }) summary!: NonNullable<DomainView["pending"]>[number];
  /** Absent if the reader may not see the proposed text. */
  @property({ attribute: false }) change: Change | undefined;

  private answer() {
    const { summary, change } = this;
    const context = { ...summary, ...change };
    const ask: Ask = { ask: "review", kind: "registry.set_domain", subject: summary.sha256, title: "", body_schema: {}, context };
    return html`<dd-answer .asks=${[ask]}></dd-answer>`;
  }

  private operatorsHint() {
    const [operator] = this.summary.awaits?.filter((id) => this.directory.get(id)?.kind === "operator") ?? [];
    return operator ? commandLineNotice(operator) : nothing;
  }

  override render() {
    const { directory, change } = this;
    const { by, agreed, awaits = [], expires_ms } = this.summary;
    return card("A change waits for agreement", [
      facts([
        ["Proposed by", personLink(directory, by)],
        ["Agreed", agreed?.length ? peopleLinks(directory, agreed) : "Nobody yet"],
        ["Still asked", peopleLinks(directory, awaits)],
      ]),
      change ? [difference(change), afterwards(directory, change.record)] : nothing,
      this.operatorsHint(), this.answer(),
    ], html`<span class="muted">${timeLeft(expires_ms)}</span>`);
  }
}
