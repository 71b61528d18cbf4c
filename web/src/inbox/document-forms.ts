// The forms of a document that two authors revise in turns (Bounce).
import { html } from "lit";
import type { Decision } from "../decisions/decision.js";
import { hint, offer, type Forms } from "./form.js";

export const documentForms: Forms<{ decision: Decision & { kind: "bounce" }; document: string }> = {
  "bounce.pass": (moves, { decision: { id: run, view: { previous } }, document }) => ({
    about: previous,
    fields: html`<label>Your revision<textarea name="output" class="mono" rows="10" .defaultValue=${document}></textarea></label>`,
    choices: offer(moves, {
      label: "Submit revision", style: "primary", needs: { output: "Give the whole document." },
      body: (read) => ({ run, previous, output: read("output") }),
    }),
  }),
  "bounce.abort": (moves, { decision }) => ({
    opener: "Stop the work",
    reason: true,
    fields: hint("The document then ends without agreement."),
    choices: offer(moves, {
      label: "Stop for everybody", style: "danger", needs: { reason: "Say why you stop it." },
      body: (read) => ({ run: decision.id, reason: read("reason") }),
    }),
  }),
};
