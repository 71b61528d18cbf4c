// One text in a vote on the constitution. A vote names its hash, so the page shows only a text that has that hash.
import { html } from "lit";
import { customElement, property } from "lit/decorators.js";
import { sha256, toHex, utf8 } from "../../../sdk/typescript/src/bytes.js";
import type { DeliberaticConstitutionResult } from "../api/generated.js";
import { ApiError, query } from "../api/index.js";
import { Component } from "../ui/component.js";
import "../ui/diff.js";
import { Loader } from "../ui/loader.js";

/** The author and the hash of an element never change. It fires "checked" with the hash once it has the text. */
@customElement("dd-amendment-text")
export class AmendmentText extends Component {
  @property() author = "";
  @property() hash = "";
  /** The text in force. */
  @property() current = "";

  private proposed = new Loader(this, async () => {
    const { constitution } = await query<DeliberaticConstitutionResult>("deliberatic.constitution", { author: this.author });
    const text = constitution?.text ?? "";
    if (toHex(await sha256(utf8(text))) !== this.hash) {
      throw new ApiError("forged_response", "the node's text is not the one in the vote", "read it and vote at another node");
    }
    this.dispatchEvent(new CustomEvent("checked", { bubbles: true, detail: this.hash }));
    return text;
  });

  override render() {
    return this.proposed.render((text) => html`<dd-diff label="The constitution" .earlier=${this.current} .later=${text}></dd-diff>`);
  }
}
