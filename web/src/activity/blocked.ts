// A laptop reports that a call has failed, but not why. The cluster can tell whether a rule blocks that agent today.
import { html, nothing } from "lit";
import { customElement, property } from "lit/decorators.js";
import { checkRecords } from "../team/defects.js";
import { encloses } from "../team/records.js";
import { recordLink } from "../team/wording.js";
import { Component } from "../ui/component.js";
import { names } from "../ui/format.js";
import { notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { named } from "../ui/named.js";
import type { Item } from "./feed.js";

export const failedUnasked = ({ call }: Item) => call?.result === "failed" && !call.subject;

export function blockedNotices(items: Item[]) {
  const failed = items.filter(failedUnasked);
  return failed.length > 0 ? html`<dd-blocked .failed=${failed}></dd-blocked>` : nothing;
}

@customElement("dd-blocked")
export class Blocked extends Component {
  @property({ attribute: false }) failed: Item[] = [];
  private check = new Loader(this, () => checkRecords("*"));

  override render() {
    return this.check.value?.defects.map(({ domain, claim, unmet, requesters }) => {
      // A rule that nobody can meet names no requesters. It concerns those whose policy is the same team's.
      const blocks = (item: Item) => (unmet ? encloses(claim, item.domain ?? "") : requesters?.includes(item.actor));
      const agents = [...new Set(this.failed.filter(blocks).map(({ actor }) => actor))];
      if (agents.length === 0) return nothing;
      return notice("warn", html`Requests of ${named(names(agents))} fail in ${recordLink(domain)}`,
        "Too few people can approve them under its rule. Open the rule to see who is missing.");
    });
  }
}
