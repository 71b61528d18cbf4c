// An approved push waits for its git server. Until then, those who have asked for it or approved it can withdraw it.
import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import { ApiError, query } from "../api/index.js";
import { act } from "../identity/index.js";
import { Live } from "../live.js";
import { FormPage } from "../pages/enrol.js";
import { notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { text } from "../ui/text.js";
import type { Decision } from "./decision.js";

interface Ticket {
  state: "open" | "used" | "ended";
  why?: string;
}

/** It is absent if there is none that concerns the person. */
async function fetchTicket(subject: string): Promise<Ticket | undefined> {
  try {
    return await query<Ticket>("gate.ticket", { subject });
  } catch (error) {
    if (error instanceof ApiError && !error.transient) return undefined;
    throw error;
  }
}

/** Only an action that names a repository can have a ticket, so other decisions cost no query. */
export const ticketNotice = (d: Decision) =>
  d.kind === "agora" && d.ended && JSON.stringify(d.proposal ?? null).includes('"repository":')
    ? html`<dd-ticket .subject=${d.id}></dd-ticket>`
    : nothing;

@customElement("dd-ticket")
export class TicketNotice extends FormPage {
  @property() subject = "";
  private ticket = new Loader(this, () => fetchTicket(this.subject));
  readonly live = new Live(this, this.ticket.reload, (event) => event.subject === this.subject);

  private withdraw = () =>
    this.run(async () => {
      await act("gate.retract", { subject: this.subject }).finally(this.ticket.reload);
    });

  override render() {
    return html`${this.ticket.value ? this.renderState(this.ticket.value) : nothing}${this.failure()}`;
  }

  private renderState({ state, why = "" }: Ticket) {
    if (state === "used") return notice("good", "The git server has used this approval");
    if (state === "ended") return notice("warn", "The git server no longer accepts this approval", text(why));
    if (why) return notice("warn", "The git server still accepts this approval", text(why));
    return notice("accent", "This approval can be withdrawn until the git server has used it",
      html`<button class="small danger" ?disabled=${this.busy} @click=${this.withdraw}>Withdraw</button>`);
  }
}
