// The table of times and people. Times are its rows, because their labels need the width on a phone.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { plain, text } from "../ui/text.js";
import type { Availability, Overview, Person, Time } from "./overview-types.js";
import { availabilities } from "./overview-words.js";
import { timeInWords } from "./times.js";

const looks = { yes: ["good", "✓"], if_need_be: ["warn", "(✓)"], no: ["bad", "✕"] };

const answerOf = ({ you }: Overview, person: Person, time: Time) =>
  (person.seat === you.seat ? you : person).times[time.id];

function tally(overview: Overview, time: Time) {
  const answers = overview.people.map((person) => answerOf(overview, person, time));
  const yes = answers.filter((answer) => answer === "yes").length;
  const maybe = answers.filter((answer) => answer === "if_need_be").length;
  // More people who can come always rank higher. Plain yeses break a tie.
  return { time, answers, yes, maybe, rank: (yes + maybe) * (answers.length + 1) + yes };
}

function cell(answer?: Availability) {
  const [tone, sign] = answer ? looks[answer] : ["neutral", "?"];
  return html`<td><span class="vote ${tone}" data-sign=${sign} aria-hidden="true"></span>
    <span class="sr-only">${answer ? availabilities[answer] : "Not known"}</span></td>`;
}

/** Shows shared answers and the viewer's own. A page can add a control to each time. */
export function pollTable(overview: Overview, control?: (time: Time) => unknown) {
  const { people, times } = overview;
  if (times.length === 0) return nothing;
  const rows = times.map((time) => tally(overview, time));
  const top = Math.max(...rows.map(({ rank }) => rank));
  const differ = rows.some(({ rank }) => rank < top);
  const row = ({ time, answers, yes, maybe, rank }: (typeof rows)[number]) => html`<tr>
    <th scope="row"><div><span>${timeInWords(time)}
      <small>${yes} yes${maybe > 0 ? `, ${maybe} if need be` : ""}
        ${differ && rank === top ? html`<span class="badge good">Best</span>` : nothing}</small></span>
      ${control?.(time)}</div></th>
    ${answers.map(cell)}</tr>`;
  return html`<div class="poll" role="group" aria-label="Who can come when" tabindex="0"><table>
      <thead class=${people.length > 3 ? "crowded" : ""}><tr><th scope="col">Time</th>
        ${people.map(({ name }) => html`<th scope="col"><span title=${plain(name)}>${text(name)}</span></th>`)}
      </tr></thead>
      <tbody>${repeat(rows, ({ time }) => time.id, row)}</tbody></table></div>
    <small class="muted" aria-hidden="true">✓ yes · (✓) if need be · ✕ no · ? not known</small>`;
}
