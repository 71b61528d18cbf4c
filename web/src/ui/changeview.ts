// Shows a call's change. It is only the requester's statement, so it has a dashed box, and replaces no other argument.
import { html, nothing } from "lit";
import { changeOf, type NamedCall } from "./calltitle.js";
import { isAbsent, refName, sharedFirst, summaryOf, type Change, type Commit, type Update } from "./change.js";
import { numbered, type Line } from "./difflines.js";
import { count, number } from "./format.js";
import { badge } from "./layout.js";
import { plain, text } from "./text.js";

/** The change in one line, for a list, and for the head of a page whose command can fill the screen. */
export function changeSummary(call: NamedCall | undefined, warning: unknown = nothing) {
  const change = call && changeOf(call);
  const summary = change && summaryOf(change);
  if (!summary) return nothing;
  return html`<span class="change-summary">
    <span class="muted">The requester says it</span> <b>${text(summary)}</b> ${warning}
  </span>`;
}

const commitId = (id: string) => html`<code title=${plain(id)}>${text(id.slice(0, 8))}</code>`;

const unlisted = (n: number, noun: string) => (n > 0 ? html`<li class="muted">${count(n, `unlisted ${noun}`)}</li>` : nothing);

function commitRow({ id, author, subject, files, more_files }: Commit) {
  return html`<li>
    ${text(subject)} <small class="muted">${commitId(id)} ${text(author)}</small>
    <ul class="change-files">${files.map((file) => html`<li>${text(file)}</li>`)}${unlisted(more_files, "file")}</ul>
  </li>`;
}

function commits(verb: string, tone: string, listed: Commit[], more: number) {
  if (listed.length + more === 0) return nothing;
  return html`<div class="change-list ${tone}">
    <strong class="toned">${verb} ${count(listed.length + more, "commit")}</strong>
    <ul>${listed.map(commitRow)}${unlisted(more, "commit")}</ul>
  </div>`;
}

function updateView(u: Update) {
  const [created, deleted] = [isAbsent(u.old), isAbsent(u.new)];
  const unseen = (u.forced || deleted) && u.dropped.length + u.more_dropped === 0;
  return html`<p class="change-ref">
      <strong title=${plain(u.ref)}>${text(refName(u.ref))}</strong>
      ${u.shared ? badge("Shared", "warn") : nothing}
      ${deleted || u.forced ? badge(deleted ? "Deleted" : "Forced", "bad") : nothing}
      <small class="muted">${created ? "new" : commitId(u.old)} → ${deleted ? "nothing" : commitId(u.new)}</small>
    </p>
    ${unseen ? html`<p class="toned bad">It can remove commits that are not listed.</p>` : nothing}
    ${commits("Removes", "bad", u.dropped, u.more_dropped)} ${commits("Adds", "good", u.commits, u.more_commits)}
    ${commits("Points to", "neutral", u.points_to, 0)}`;
}

function pushView({ remote, url, server, repository, unknown, updates }: Change["pushes"][number]) {
  const unresolved = html`<p class="change-list bad">
    <strong class="toned">Git cannot tell what this pushes. It may move any branch.</strong> ${text(unknown)}</p>`;
  // The server checks this name, and not the address.
  const valid = html`<p>Requested for <code>${text(repository)}</code> on the server <code>${text(server)}</code></p>`;
  return html`${unknown ? unresolved : nothing}
    ${remote || url ? html`<p>Push to ${text(remote)} <code>${text(url)}</code></p>` : nothing}
    ${server || repository ? valid : nothing} ${sharedFirst(updates).map(updateView)}`;
}

const lossWords = new Map([
  ["untracked", "never committed"], ["ignored", "ignored by git"], ["modified", "uncommitted changes"],
]);

function size(bytes: number): string {
  const unit = Math.min(3, Math.floor(Math.log2(bytes || 1) / 10));
  return `${number((bytes / 1024 ** unit).toFixed(1))} ${["B", "KiB", "MiB", "GiB"][unit] ?? ""}`;
}

function lossView({ lost, more_lost, may_lose_more }: Change) {
  if (lost.length + more_lost === 0) return nothing;
  const rows = lost.map(({ path, state, bytes }) => html`<li>
    <code>${text(path)}</code> <small class="muted">${text(lossWords.get(state) ?? state)}, ${size(bytes)}</small>
  </li>`);
  return html`<div class="change-list bad">
    <strong class="toned">Git cannot restore ${count(lost.length + more_lost, "file")}</strong>
    <ul>${rows}${unlisted(more_lost, "file")}</ul>
    ${may_lose_more ? html`<small>This list may be incomplete.</small>` : nothing}
  </div>`;
}

const cutNote = "The requester has sent only the beginning.";

const linesOf = (all: string) => (all ? all.replace(/\n$/, "").split("\n") : []);

function scriptView({ path, sha256, text: source, cut }: Change["scripts"][number]) {
  const lines = numbered(linesOf(source).map((line) => ({ sign: " ", text: line })), 1);
  const lacks = source ? cutNote : "Its text is not shown.";
  const note = `${cut || !source ? lacks : ""} SHA-256 ${sha256}`;
  return html`<dd-diff .label=${`Runs the script ${path}`} .note=${note} .compared=${lines}></dd-diff>`;
}

const signs = new Map<string, Line["sign"]>([["+", "+"], ["-", "−"], [" ", " "]]);

/** Any line that is not a file's is shown whole, like the head of a hunk. */
function hunkLines(unified: string): Line[] {
  let [old, now] = [1, 1];
  return linesOf(unified).map((line) => {
    const [sign, head] = [signs.get(line.charAt(0)), /^@@ -(\d{1,9})\S* \+(\d{1,9})/.exec(line)];
    if (head) [old, now] = [Number(head[1]), Number(head[2])];
    if (!sign) return { sign: "@", text: line };
    return { sign, text: line.slice(1), old: sign === "+" ? undefined : old++, now: sign === "−" ? undefined : now++ };
  });
}

const diffView = ({ path, text: unified, cut }: Change["diffs"][number]) =>
  html`<dd-diff .label=${`Changes ${path}`} .note=${cut ? cutNote : ""} .compared=${hunkLines(unified)}></dd-diff>`;

/** The held part is left out if the command, which stands above, has it word for word. */
export function changeView(change: Change, command = "") {
  const repeated = change.held.split("\n").every((line) => command.includes(line));
  const parts = [
    repeated ? nothing : html`<p>Held for <code>${text(change.held)}</code></p>`,
    ...change.pushes.map(pushView), lossView(change), ...change.scripts.map(scriptView), ...change.diffs.map(diffView),
  ];
  if (parts.every((part) => part === nothing)) return nothing;
  return html`<div class="call-change" role="group" aria-label="What it changes">
    <small class="muted">As the requester says. The call may do more.</small>${parts}
  </div>`;
}
