// The forms of a request whose subject is not a decision. They build their actions from the request that the page shows.
import { html } from "lit";
import type { Move } from "../decisions/moves.js";
import type { Ask } from "../decisions/wire.js";
import { current } from "../identity/index.js";
import { amendmentForms } from "./amendment.js";
import { agreement, type Change } from "./domain.js";
import { no, offer, yes, type Form, type Forms } from "./form.js";

const changeForms: Forms<Ask> = {
  // Nobody agrees to a record that they may not read.
  "registry.set_domain": (moves, { context }) => !context?.record ? [] : {
    about: [context.record, context.previous],
    choices: offer(moves, { label: "Agree", style: "primary", body: () => agreement(context as unknown as Change) }),
  },
  "registry.withdraw_domain": (moves, { subject, context }) => {
    const [{ by, agreed }, me] = [context as unknown as Change, current()?.id ?? ""];
    const label = by === me ? "Withdraw" : agreed?.includes(me) ? "Take back my agreement" : "Decline";
    return { choices: offer(moves, { label, style: "danger", body: () => ({ change: subject }) }) };
  },
};

const resetForms: Forms<Ask> = {
  "registry.agree_reset": (moves, { subject, context }) => {
    const reset = { claim: subject, owners: context?.owners, at_ms: context?.at_ms };
    const label = "Agree to a reset without notice";
    return { about: reset, choices: offer(moves, { label, style: "danger", body: () => reset }) };
  },
  "registry.withdraw_domain": (moves, { subject }) =>
    ({ choices: offer(moves, { label: "Call off the reset", style: "danger", body: () => ({ reset: subject }) }) }),
};

const acknowledgeForm = (moves: Move[], { subject }: Ask): Form =>
  ({ choices: offer(moves, { label: "Acknowledge", style: "primary", body: () => ({ roundId: subject }) }) });

function admitForm(moves: Move[], { subject: coalition, context }: Ask): Form {
  const admit = (accepted: boolean) => () => ({ coalition, knock: context?.knock, yes: accepted });
  return {
    choices: [
      ...offer(moves, { label: "Admit", ...yes, body: admit(true) }),
      ...offer(moves, { label: "Decline", ...no, body: admit(false) }),
    ],
  };
}

function parseBody(source = ""): object {
  try {
    return JSON.parse(source) as object;
  } catch {
    throw new Error("the body must be JSON");
  }
}

/** Any other request is answered with the action's body. */
const rawForm = (moves: Move[], { kind, body_schema }: Ask): Form => ({
  fields: html`<label>Body of <code>${kind}</code>, as JSON<textarea name="body" class="mono" rows="4"></textarea></label>
    <details><summary>Schema</summary><pre>${JSON.stringify(body_schema, null, 2)}</pre></details>`,
  choices: offer(moves, {
    label: "Sign and send", style: "primary", needs: { body: "Give the body." }, body: (read) => parseBody(read("body")),
  }),
});

export function requestForms({ kind }: Ask): Forms<Ask> {
  switch (kind) {
    case "registry.set_domain": return changeForms;
    case "registry.withdraw_domain": return resetForms;
    case "deliberatic.amend":
    case "deliberatic.vote": return amendmentForms;
    case "agora.acknowledge": return { [kind]: acknowledgeForm };
    case "coalition.respond": return { [kind]: admitForm };
    default: return { [kind]: rawForm };
  }
}
