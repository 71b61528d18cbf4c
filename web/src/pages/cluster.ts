import { html, nothing } from "lit";
import { customElement } from "lit/decorators.js";
import type * as api from "../api/generated.js";
import type { Filled } from "../api/generated.js";
import { now, query } from "../api/index.js";
import { Live } from "../live.js";
import { Component } from "../ui/component.js";
import { downloadButton } from "../ui/files.js";
import { count, duration, nodeName, number, words } from "../ui/format.js";
import { badge, card, facts, notice, pageHeader, section, technical } from "../ui/layout.js";
import { Loader } from "../ui/loader.js";
import { stats, table } from "../ui/table.js";
import { text } from "../ui/text.js";
import { ago, timeLeft } from "../ui/time.js";

type Status = Filled<api.NodeStatusResult>;
type Peer = Filled<NonNullable<api.NodePeersResult>>[number];
type Equivocation = NonNullable<api.NodeGuiltResult>[number];
type Member = Filled<api.MembershipMembersResult>["members"][number];
type Quota = Filled<api.RegistryWantedResult>["quotas"][number];

/** A pending change, with the notes of its preview: what it does to f and to the operators' power. */
type Change = Filled<api.MembershipChangesResult>["changes"][number] & Partial<Pick<api.MembershipPreviewResult, "notes">> & { failure?: string };

/** Stale reads work without a leader, which is when this page matters most. */
async function fetchCluster() {
  const [status, peers, equivocations, { members }] = await Promise.all([
    query<Status>("node.status"), query<Peer[]>("node.peers"), query<Equivocation[] | null>("node.guilt"), query<{ members: Member[] }>("membership.members", { stale: true }),
  ]);
  return { status, peers, members, equivocations: equivocations ?? [] };
}

async function fetchApprovals() {
  const [{ changes }, { quotas }] = await Promise.all([query<{ changes: Change[] }>("membership.changes", { stale: true }), query<{ quotas: Quota[] }>("registry.wanted", { stale: true })]);
  const preview = (c: Change) => query<api.MembershipPreviewResult>("membership.preview", { change: c.change, stale: true }).then(
    ({ notes }) => ({ ...c, notes }),
    (error: unknown) => ({ ...c, failure: error instanceof Error ? error.message : "No answer" }),
  );
  // A quota is among the changes, unless it was requested before state-machine version 5.
  const unlisted = quotas.filter((q) => !changes.some((c) => c.what === "quota" && c.subject === q.principal));
  return { changes: await Promise.all(changes.map(preview)), quotas: unlisted };
}

@customElement("dd-cluster")
export class ClusterPage extends Component {
  private cluster = new Loader(this, async () => {
    const cluster = await fetchCluster();
    if (cluster.status.attested && cluster.status.attested.size !== this.checkpoint.value?.size) this.checkpoint.reload();
    return cluster;
  });
  private approvals = new Loader(this, fetchApprovals);
  /** The time of the last signed leaf. The node withholds a leaf that the person may not read. */
  private checkpoint: Loader<{ size: number; at?: number }> = new Loader(this, async () => {
    const size = (await query<Status>("node.status")).attested?.size ?? 0;
    return { size, at: size ? (await query<{ leaf: { text?: { stamp_ms: number } } }>("node.proof", { leaf: size - 1 })).leaf.text?.stamp_ms : undefined };
  });
  readonly live = new Live(this, () => [this.cluster, this.approvals].forEach((loader) => loader.reload()), () => false, 2000);

  override render() {
    return html`${pageHeader("Cluster", this.cluster.value ? html`As node ${nodeName(this.cluster.value.status.node_id)} sees it` : undefined)}
    ${this.cluster.render(({ status, peers, members, equivocations }) => html`
      ${equivocations.length > 0 ? notice("bad", "A node has cheated", "Give the proof below to the cluster's operators.") : nothing}
      ${this.renderHealth(status, peers)}${this.renderAlerts(status, peers)}
      ${card("Nodes", table("Nodes", ["Node", "State", "Role", "Operator", ">Behind by", ">Free disk", "Version"], peers.map((peer) => peerRow(peer, status, members))))}
      <div class="columns">
        ${card("Changes that wait for operators", this.approvals.render(({ changes, quotas }) => approvalsTable(changes, quotas)))}
        ${card("Proof of cheating", equivocationsTable(equivocations))}
      </div>
      ${technical([this.renderStats(status), section("Identity", facts([
        ["Cluster id", html`<code>${status.cluster_id}</code>`], ["This node", html`<code>${status.node_id}</code>`], ["Signed root", status.attested && html`<code>${status.attested.root}</code>`],
      ]))])}`)}`;
  }

  private renderHealth(status: Status, peers: Peer[]) {
    const up = peers.filter((p) => p.role === "voter" && (p.self || p.answers)).length;
    const { byzantine_tolerance: f, voters } = status;
    const nodes = voters.length === 1 && up === 1 ? "Its one node is up." : `${up} of its ${count(voters.length, "voting node")} ${up === 1 ? "is" : "are"} up.`;
    const cheating = f > 0 ? `Decisions cannot be forged while at most ${f} of them ${f === 1 ? "cheats" : "cheat"}.` : "With fewer than four, every node must be trusted.";
    const spare = status.may_fail ?? 0;
    const margin = spare > 0 ? `${count(spare, "more voting node")} may fail.` : "No further voting node may fail.";
    if (!status.ready || spare < 0) return notice("warn", "This node cannot record decisions now", nodes);
    if (status.problems) return notice("warn", "The cluster needs attention", `${nodes} ${margin}`);
    return notice("good", "The cluster is working", `${nodes} ${margin} ${cheating}`);
  }

  private renderAlerts(status: Status, peers: Peer[]) {
    const down = peers.filter((peer) => !peer.self && !peer.answers).length;
    const reset = status.attested?.last_reset;
    return html`${status.problems?.map((p) => notice(p.unready ? "bad" : "warn", words(p.code), html`${text(p.message)}. What to do: ${text(p.fix)}.`))}
      ${status.warnings?.map((w) => notice("warn", words(w.code), html`${text(w.message)}. What to do: ${text(w.fix)}.`))}
      ${down > 0 ? notice("warn", `${count(down, "node")} ${down === 1 ? "does" : "do"} not respond`) : nothing}
      ${reset ? notice("warn", html`The nodes replaced their leader ${ago(reset.at_ms)}`, `Reason: ${words(reset.ground).toLowerCase()}.`) : nothing}`;
  }

  private renderStats(status: Status) {
    const { attested } = status;
    const at = this.checkpoint.value?.at;
    const unsigned = status.decision_log.size - (attested?.size ?? 0);
    return stats([
      ["Leader", status.leader ? nodeName(status.leader) : "None", `Raft term ${status.term}`],
      ["Applied", number(status.applied_index), "index of the last entry"],
      ["View", `${status.epoch}.${status.generation}`, `epoch ${status.epoch}, generation ${status.generation}`],
      ["Checkpoint age", at ? duration(now() - at) : "Unknown", `${count(attested?.size ?? 0, "leaf", "leaves")} signed`],
      ["Signing lag", `${number(attested?.lag_ms ?? 0)} ms`, unsigned > 0 ? `${count(unsigned, "leaf", "leaves")} not signed yet` : "the whole log is signed"],
    ]);
  }
}

function peerState(peer: Peer, status: Status) {
  if (status.guilty?.includes(peer.node_id)) return badge("Has cheated", "bad");
  if (status.diverged?.includes(peer.node_id)) return badge("Has another log", "bad");
  if (!peer.self && !peer.answers) return html`${badge("Down", "bad")} ${peer.last_contact_ms ? html`<span class="muted">seen ${ago(peer.last_contact_ms)}</span>` : nothing}`;
  return peer.problems?.map((p) => badge(words(p.code), "warn")) ?? badge(peer.via ? html`Up, through ${nodeName(peer.via)}` : "Up", "good");
}

/** An unconfirmed node counts as its inviter's, who may run it. */
function operatorOf(peer: Peer, members: Member[]) {
  const { operator = peer.operator ?? "", unconfirmed_for: invited } = members.find(({ node }) => node === peer.node_id) ?? {};
  return html`${text(operator)} ${invited ? badge(html`Unconfirmed: invited for ${text(invited)}`, "warn") : nothing}`;
}

function peerRow(peer: Peer, status: Status, members: Member[]) {
  const says = peer.self || peer.answers ? peer.says : undefined;
  return [
    html`<span class="nowrap">${nodeName(peer.node_id)} ${peer.self ? html`<span class="muted">this node</span>` : nothing}</span>`,
    peerState(peer, status), peer.leader ? badge("Leader", "accent") : words(peer.role), operatorOf(peer, members),
    says ? count(says.lag, "entry", "entries") : "–",
    says?.disk_free_bytes === undefined ? "–" : `${(says.disk_free_bytes / 2 ** 30).toFixed(1)} GiB`, html`<span class="nowrap">${text(says?.version ?? "–")}</span>`,
  ];
}

function subjectOf({ what, subject }: Change) {
  if (what === "upgrade") return `to version ${subject}`;
  return what === "invite" || what === "remove" ? nodeName(subject) : text(subject);
}

function approvalsTable(changes: Change[], quotas: Quota[]) {
  if (changes.length + quotas.length === 0) return html`<p class="muted">No change of the nodes or operators, upgrade or quota waits for operators.</p>`;
  const changeRow = (c: Change) => [
    html`${words(c.what)} ${subjectOf(c)}
      ${c.notes?.map((note) => html`<div class="reason">${text(note)}</div>`)}
      ${c.failure ? notice("warn", "The preview of this change has failed", text(c.failure)) : nothing}
      ${c.rejections ? html`<div class="reason">Rejected by ${text(c.rejections.join(", "))}</div>` : nothing}
      <div class="reason">${c.awaits ? html`Waits for ${text(c.awaits.join(", "))}; ` : nothing}${timeLeft(c.expires_ms)}<br /><code>${c.change}</code></div>`,
    `${c.weight} of ${c.needed}`,
  ];
  const quotaRow = (q: Quota) => [html`Quota of ${text(q.principal)}`, `${q.approvals.length} of ${q.needed}`];
  return html`${table("Pending approvals", ["Change", ">Approved"], [...changes.map(changeRow), ...quotas.map(quotaRow)])}
    <p class="muted">Operators approve on the command line, with their identity file.</p>`;
}

function equivocationsTable(all: Equivocation[]) {
  if (all.length === 0) return html`<p class="muted">None. This node has seen no node sign two conflicting statements (equivocate).</p>`;
  return table("Equivocation proofs", ["Node", "Signed", "Proof"], all.map((e) => [
    nodeName(e.node_id), e.proof ? "Two conflicting votes" : "Two conflicting logs", downloadButton("Download", "equivocation.json", JSON.stringify(e)),
  ]));
}
