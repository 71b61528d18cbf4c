// The node checks which rules cannot be met, now or after an action. This file asks it, and words the result.
import { html } from "lit";
import { customElement, property } from "lit/decorators.js";
import type * as api from "../api/generated.js";
import { query } from "../api/index.js";
import { current } from "../identity/index.js";
import { Component } from "../ui/component.js";
import { names } from "../ui/format.js";
import { notice } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { named } from "../ui/named.js";

export type Defect = api.Filled<api.RegistryDefectsResult>["defects"][number];

/** The result of a check. A failed check must not keep anybody from acting, so it is only a warning. */
export interface Check {
  defects: Defect[];
  barred?: { domain: string; requesters: string[] }[];
  failure?: string;
}

async function check(method: string, params: object): Promise<Check> {
  try {
    const { defects = [], barred = [] } = await query<Partial<Check>>(method, params);
    return { defects, barred };
  } catch (error) {
    return { defects: [], failure: `The check of the rules has failed: ${error instanceof Error ? error.message : ""}` };
  }
}

export const checkRecords = (within: string) => check("registry.defects", { within });

/** What an action of this browser would break, once it is approved. */
export const preview = (kind: string, body: object) =>
  check("membership.preview", { action: { kind, body, signer: current()?.jwk.kid } });

export function warningsOf({ defects, barred = [], failure }: Check): string[] {
  const sentences = defects.flatMap(({ domain, claim, dead, unmet, requesters, frozen, unchecked }) => [
    dead && `${names(dead)} could not sign in ${domain}.`,
    unmet && `No request in ${domain} could be approved: ${unmet}.`,
    requesters && `Requests of ${names(requesters)} in ${domain} could not be approved.`,
    frozen && `Too few could agree to a later change of ${domain}.`,
    unchecked && `${claim} has too many records and grants: its rules from ${domain} on were not checked.`,
  ]);
  const losses = barred.map(({ domain, requesters }) => `${names(requesters)} could no longer ask in ${domain}.`);
  return [failure, ...sentences, ...losses].filter((sentence) => typeof sentence === "string");
}

/** Warns somebody who is asked to agree to a record. */
@customElement("dd-record-preview")
export class RecordPreview extends Component {
  @property({ attribute: false }) body!: object;
  private result = new Loader(this, () => preview("registry.set_domain", this.body));

  override render() {
    return this.result.render((result) =>
      html`${warningsOf(result).map((one) => notice("warn", "After this change", named(one)))}`);
  }
}
