// People, grants and rules in plain sentences.
import { html, nothing } from "lit";
import { count, names } from "../ui/format.js";
import { plain, text } from "../ui/text.js";
import { everybody } from "./differences.js";
import type { Directory, Domain, Grant } from "./directory.js";
import { groupsOf, guardOf, isEasierToChange, recordPath, type DomainRecord, type Group, type Rule } from "./records.js";

export const personPath = (id: string) => `#/people/${encodeURIComponent(id)}`;

/** Anybody can have any name, so the id goes with it. */
export function fullName(directory: Directory, id: string) {
  const name = directory.get(id)?.name;
  return name && name !== id ? `${plain(name)} (${id})` : id;
}

export const personLink = (directory: Directory, id: string) =>
  html`<a href=${personPath(id)}>${text(fullName(directory, id))}</a>`;

export const recordLink = (domain: string) => html`<a href=${recordPath(domain)}>${text(domain)}</a>`;

export const joined = (parts: unknown[], last = "and") =>
  parts.map((part, i) => html`${i === 0 ? "" : i === parts.length - 1 ? ` ${last} ` : ", "}${part}`);

const mostNames = 8;

export function peopleLinks(directory: Directory, ids: string[], last = "and") {
  const shown = ids.length > mostNames ? ids.slice(0, mostNames - 2) : ids;
  const others = shown === ids ? [] : [count(ids.length - shown.length, "other")];
  return joined([...shown.map((id) => personLink(directory, id)), ...others], last);
}

function groupPhrase(directory: Directory, { need, holders }: Group, ids: string[]) {
  const people = peopleLinks(directory, ids);
  if (holders) {
    return html`${need} of those who may approve in <code>${text(holders)}</code>
      (now ${ids.length > 0 ? people : "nobody"})`;
  }
  return need === ids.length ? people : html`${need} of ${people}`;
}

function needs(directory: Directory, rule: Rule, owners: string[]) {
  const seats = directory.seats(rule, owners);
  const groups = groupsOf(rule).map((group, i) => groupPhrase(directory, group, seats[i] ?? []));
  const spread = (rule.operators ?? 0) > 1 ? `, from ${rule.operators} different operators` : "";
  return html`${groups.map((group, i) => html`${i > 0 ? ", and also " : ""}${group}`)}${spread}`;
}

/** Who must approve a decision under a rule. */
export function approvers(directory: Directory, rule: Rule | undefined, owners: string[]) {
  if (!rule) return html`There is no rule: the grants that ${peopleLinks(directory, owners)} gave decide.`;
  const who = needs(directory, rule, owners);
  if (rule.owner === "only") return html`Only the agent's owner approves, who must be ${who}.`;
  const never = rule.owner === "never" ? " The agent's owner does not count, nor do their other agents." : "";
  return html`A request needs the approval of ${who}.${never}`;
}

/** What else a rule asks or permits. */
export function conditions(directory: Directory, rule: Rule) {
  const emergency = Object.keys(rule.emergency ?? {});
  return [
    rule.passkey && "Every yes needs a passkey.",
    rule.reason && "Every yes needs a reason.",
    rule.veto ? "One rejection ends a request." : "A rejection ends a request only if too few are left to approve it.",
    rule.standing ? "Approvers may allow similar calls for a while." : "There are no standing approvals.",
    emergency.length > 0 && html`In an emergency, ${peopleLinks(directory, emergency, "or")} may allow a call alone.`,
  ].filter(Boolean);
}

/** Who must agree to a change of a record. */
export function changers(directory: Directory, { record, owners }: Pick<Domain, "record" | "owners">) {
  const guard = guardOf(record, owners.length);
  const operators = guard.owners === owners.length
    ? html`the ${owners.length > 1 ? "operators" : "operator"} ${peopleLinks(directory, owners)}`
    : html`${guard.owners} of the operators ${peopleLinks(directory, owners)}`;
  const members = guard.rule && needs(directory, guard.rule, owners);
  return html`A change needs the agreement of
    ${members}${guard.rule?.passkey ? ", each with a passkey" : ""}${members && guard.owners > 0 ? ", and of " : ""}${
    guard.owners > 0 ? operators : nothing}.`;
}

/** What a proposed record would mean. */
export function afterwards(directory: Directory, record: DomainRecord) {
  const [{ rule }, owners] = [record, record.owners ?? []];
  const sentences = [
    approvers(directory, rule, owners), ...(rule ? conditions(directory, rule) : []), changers(directory, { record, owners }),
  ];
  const trust = html`<p class="muted">Those who can change this rule are trusted not to weaken it.</p>`;
  return html`<details>
      <summary>The whole rule afterwards</summary>
      <ul class="sentences">${sentences.map((one) => html`<li>${one}</li>`)}</ul>
    </details>
    ${isEasierToChange(record) ? trust : nothing}`;
}

export const compareKeys = (ids: string[]) =>
  `Ask ${everybody(ids)} whether the key under Technical details is the one on their Devices page. Whoever has it counts as them.`;

export const noPasskey = (ids: string[], verb: string) =>
  ids.length > 0 ? `${names(ids)} cannot ${verb} until they add a passkey under Devices.` : undefined;

function place(pattern: string) {
  if (pattern === "*") return "in every domain";
  return html`in <code>${text(pattern.replace(/\.\*$/, ""))}</code>${pattern.endsWith("*") ? " and below" : ""}`;
}

export function grantSentence({ pattern, authority }: Grant) {
  const weight = Number(authority);
  if (weight === 0) return html`May ask, but not approve, ${place(pattern)}`;
  return html`May approve ${place(pattern)}${weight < 1 ? `, with authority ${authority}` : ""}`;
}

/** Tells somebody without the controls whom to ask. */
export function whoManages(directory: Directory, operator: string) {
  const leads = directory.leadsOf(operator).map((one) => one.id);
  const { id, operator: mine } = directory.me;
  const command = `deliberd console --person ${id} --scope people --as ${operator}`;
  const offer = html`It can also let this browser do so, with a link from <code>${command}</code>.`;
  return html`<p class="muted">
    ${leads.length > 0 ? html`To invite, change or remove somebody, ask ${peopleLinks(directory, leads, "or")}.` : nothing}
    The operator ${text(operator)} manages people on the command line. ${operator === mine ? offer : nothing}
  </p>`;
}
