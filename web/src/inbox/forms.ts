// Turns the allowed moves into forms. A form gives a move its words and its body, but never allows one.
import type { Decision } from "../decisions/decision.js";
import type { Move } from "../decisions/moves.js";
import type { Ask } from "../decisions/wire.js";
import { debateForms } from "./debate-forms.js";
import { documentForms } from "./document-forms.js";
import type { Form, Forms } from "./form.js";
import { requestForms } from "./request-forms.js";
import { reviewForms } from "./review-forms.js";
import { voteForms } from "./vote-forms.js";

/** What the page shows. `document` is the current text of a Bounce run. */
interface Shown {
  decision: Decision | undefined;
  asks: Ask[];
  document: string;
}

/** The id keeps what the person has typed with its form while other forms come and go. */
export type PlacedForm = Form & { id: string };

export function formsOf(allowed: Move[], { decision, asks, document }: Shown): PlacedForm[] {
  const draw = <T>(forms: Forms<T>, shown: T) =>
    Object.entries(forms).flatMap(([kind, formOf]) => {
      const moves = allowed.filter((move) => move.kind === kind);
      return moves.length === 0 ? [] : [formOf(moves, shown)].flat().map((form, i) => ({ ...form, id: `${kind} ${i}` }));
    });
  switch (decision?.kind) {
    case "agora": return draw(voteForms, { decision, allowed });
    case "acp": return draw(reviewForms, { decision });
    case "deliberatic": return draw(debateForms, { decision, asks });
    case "bounce": return draw(documentForms, { decision, document });
    case undefined: return asks[0] ? draw(requestForms(asks[0]), asks[0]) : [];
  }
}
