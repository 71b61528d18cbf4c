import { diffLines, diffWordsWithSpace } from "diff";
import { html, nothing, type PropertyValues } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { Component } from "./component.js";
import { count } from "./format.js";
import { text } from "./text.js";

interface Line {
  sign: "+" | "−" | " ";
  text: string;
  /** The line that this one replaces, or is replaced by. */
  other?: string;
}

/** How many lines are shown at first, and added by each click. */
const pageLines = 500;

const split = (value: string) => value.replace(/\n$/, "").split("\n");

function compare(before: string, after: string): Line[] {
  // An added or removed final newline must show, but two fragments without one are not a change.
  const end = before && after && before.endsWith("\n") !== after.endsWith("\n") ? "\n" : "";
  const terminate = (value: string) => (value && (end || !value.endsWith("\n")) ? `${value}\n` : value);
  const [old, now] = [terminate(before), terminate(after)];
  const changes = diffLines(old, now, { maxEditLength: 1000 }) ?? [
    { value: old, added: false, removed: true },
    { value: now, added: true, removed: false },
  ];
  return changes.flatMap((change, i) => {
    const lines = change.value ? split(change.value) : [];
    const neighbour = changes[change.removed ? i + 1 : i - 1];
    const others = neighbour && (change.removed ? neighbour.added : change.added && neighbour.removed) ? split(neighbour.value) : [];
    const sign = change.added ? "+" : change.removed ? "−" : " ";
    return lines.map((line, n): Line => ({ sign, text: line, other: others.length === lines.length ? others[n] : undefined }));
  });
}

/** A line with its changed words emphasized. */
function emphasize(line: Line) {
  const changes = line.other === undefined || line.text.length > 2000 ? undefined : diffWordsWithSpace(line.other, line.text, { maxEditLength: 40 });
  if (!changes) return text(line.text);
  return changes.filter((change) => !change.removed).map((change) => (change.added ? html`<b>${text(change.value)}</b>` : text(change.value)));
}

/** The difference between two texts, line by line. With `fold`, long unchanged stretches are left out. */
@customElement("dd-diff")
export class Diff extends Component {
  @property() label = "";
  @property() earlier = "";
  @property() later = "";
  @property({ type: Boolean }) fold = false;
  /** The earlier text is not known, so the later one is shown without signs. */
  @property({ type: Boolean }) whole = false;
  @state() private limit = pageLines;
  private lines: Line[] = [];

  override willUpdate(changed: PropertyValues<this>) {
    if (!changed.has("earlier") && !changed.has("later")) return;
    this.lines = compare(this.earlier, this.later).map((line) => (this.whole ? { ...line, sign: " " } : line));
  }

  override render() {
    const changedNear = (i: number) => this.lines.slice(Math.max(0, i - 3), i + 4).some((line) => line.sign !== " ");
    const rows = this.lines.flatMap((line, i) => (!this.fold || changedNear(i) ? [line] : i === 0 || changedNear(i - 1) ? [undefined] : []));
    const total = (sign: string) => this.lines.filter((line) => line.sign === sign).length;
    const more = rows.length - this.limit;
    return html`<div class="diff">
      <div class="diff-head"><span>${text(this.label)}</span>${this.whole
        ? html`<span class="nowrap">${count(this.lines.length, "line")}</span>`
        : html`<span class="toned good">+${total("+")}</span><span class="toned bad">−${total("−")}</span>`}</div>
      ${rows.slice(0, this.limit).map((line) => this.renderLine(line))}
      ${more > 0
        ? html`<div class="diff-head warn"><span class="toned">${count(more, "more line")} not shown</span>
            <button class="small" @click=${() => (this.limit += pageLines)}>Show more</button></div>`
        : nothing}
    </div>`;
  }

  private renderLine(line: Line | undefined) {
    if (!line) return html`<div class="diff-line muted"><span>⋯</span><span>unchanged lines</span></div>`;
    const tone = { "+": "good", "−": "bad", " ": "" }[line.sign];
    return html`<div class="diff-line ${tone}"><span>${line.sign}</span><span>${emphasize(line)}</span></div>`;
  }
}
