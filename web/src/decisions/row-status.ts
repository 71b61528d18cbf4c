import { html } from "lit";
import { customElement, property } from "lit/decorators.js";
import { Live } from "../live.js";
import { Component } from "../ui/component.js";
import { badge } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { fetchResult, fetchSummary, type Kind, type Summary } from "./decision.js";
import { resultBadge, statusBadge } from "./status.js";

/** What has become of a decision that no longer waits for the person, as the node reports it. */
@customElement("dd-row-status")
export class RowStatus extends Component {
  @property() kind: Kind = "agora";
  @property() subject = "";
  private summary: Loader<Summary> = new Loader(this, async () => {
    const last = this.summary.value;
    return last?.ended ? { ...last, result: await fetchResult(last) } : fetchSummary(this.kind, this.subject);
  });
  readonly live = new Live(this, this.summary.reload, (event) => event.subject === this.subject, 60_000);

  override render() {
    const { value } = this.summary;
    if (!value) return badge("Finished");
    return value.ended ? html`${statusBadge(value)} ${value.result && resultBadge(value)}` : badge("Waits for others");
  }
}
