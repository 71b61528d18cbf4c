import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";
import { approversTable, emergencyNotice, ruleName, withPasskeys } from "../decisions/rule.js";
import type { Approval } from "../decisions/wire.js";
import { current } from "../identity/index.js";
import { provenCall, type Named } from "../proof/call.js";
import { ownGenesis } from "../proof/check.js";
import { loadVerifier, ProofError, verify, type ProvenLeaf, type ProvenRound, type Verified } from "../proof/verifier.js";
import { attestation, proofFailure, signers, vouching } from "../proof/view.js";
import { Component } from "../ui/component.js";
import { dropZone } from "../ui/files.js";
import { dateTime, names, number, words } from "../ui/format.js";
import { card, facts, loading, notice, pageHeader, technical } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { text } from "../ui/text.js";
import { readToolCall } from "../ui/toolcall.js";
import { fields, inline, isObject, jsonValue } from "../ui/value.js";

interface Pin {
  genesis: string;
  cluster: string;
  name: string;
}

const pinKey = "deliberd.pinned-genesis";
const maxFileSize = 64 << 20;

/** A file's exact text. File.text() would repair bytes that are not UTF-8, and drop a byte order mark. */
async function read(file: File): Promise<string> {
  if (file.size > maxFileSize) throw new ProofError("too_large", "the file is larger than any export", "choose a file from `deliberd evidence export` or `deliberd proof get`", true);
  const bytes = await file.arrayBuffer();
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new ProofError("malformed", "the file is not UTF-8 text", "choose the file as it was exported", true);
  }
}

/** What a file seems to be, for the message that refuses it. It is not a check. */
function looksLike(content: string): "genesis" | "proof" | undefined {
  if (/"(leaf|leaves|signed)"\s*:/.test(content)) return "proof";
  return /"operators"\s*:/.test(content) && /"nonce"\s*:/.test(content) ? "genesis" : undefined;
}

/** Says in plain words why a file is refused. The verifier's own message is folded away. */
const refusal = ([title, advice]: [string, string], error: ProofError) =>
  notice("bad", title, html`<p>${advice}</p><details><summary>Technical details</summary><p>${text(error.message)} <code>${error.code}</code></p></details>`);

function whyNoGenesis(content: string): [string, string] {
  const advice = "Choose genesis.json from a node's data directory.";
  if (looksLike(content) === "proof") return ["This is an export or a proof, not a genesis file", `${advice} Then check this file in step 2.`];
  return looksLike(content) ? ["This genesis file was changed or is damaged", advice] : ["This is not a genesis file", advice];
}

function whyRefused(content: string, cluster: string): [string, string] {
  const advice = "Choose a file from a decision's Download button, deliberd evidence export or deliberd proof get.";
  const elsewhere = /"cluster"\s*:\s*"[0-9a-f]{64}"/.test(content) && !content.includes(cluster);
  if (elsewhere) return ["This file is from another cluster, or was changed", "Do not rely on it, unless it verifies with the genesis file of a cluster that you trust."];
  if (looksLike(content) === "proof") return ["This file was changed", "It is not what this cluster signed. Do not rely on it, and ask for a new copy."];
  return [looksLike(content) ? "This is a genesis file, not an export or a proof" : "This is not an export or a proof", advice];
}

const isRefuted = (error: unknown): error is ProofError => error instanceof ProofError && error.refuted;

@customElement("dd-verify")
export class VerifyPage extends Component {
  @state() private pin = (JSON.parse(localStorage.getItem(pinKey) ?? "null") ?? undefined) as Pin | undefined;
  @state() private pinning: { content?: string; error?: unknown } | undefined;
  @state() private checked: { file: File; content?: string; result?: Verified; error?: unknown } | undefined;

  /** After this download the page needs no network. If it fails, a check that needs it tries again. */
  override connectedCallback() {
    super.connectedCallback();
    loadVerifier().catch(() => undefined);
  }

  private async setPin(source: Promise<string>) {
    [this.pinning, this.checked] = [{}, undefined];
    let genesis = "";
    try {
      genesis = await source;
      const { cluster, name } = await verify({ genesis });
      localStorage.setItem(pinKey, JSON.stringify((this.pin = { genesis, cluster, name })));
      this.pinning = undefined;
    } catch (error) {
      this.pinning = { content: genesis, error };
    }
  }

  private unpin = () => {
    localStorage.removeItem(pinKey);
    this.pin = this.checked = undefined;
  };

  private async check(file: File, { genesis, cluster }: Pin) {
    const mine = (this.checked = { file });
    let content = "";
    let outcome;
    try {
      content = await read(file);
      outcome = { result: await verify({ genesis, knownCluster: cluster, file: content }) };
    } catch (error) {
      outcome = { error };
    }
    if (this.checked === mine) this.checked = { file, content, ...outcome };
  }

  override render() {
    const { pin } = this;
    return html`${pageHeader("Verify", "Check that a downloaded decision is genuine. The check runs in this browser. The file is sent nowhere.")}
      <div class="columns">
        ${pin
          ? card("1. The cluster that you trust", facts([["Cluster", text(pin.name)], ["Id", html`<code>${pin.cluster}</code>`]]), html`<button class="small" @click=${this.unpin}>Change</button>`)
          : card("1. Choose the cluster that you trust", this.renderPinning())}
        ${card("2. Check a file", pin
          ? dropZone("Choose or drop an export or a proof", "From deliberd evidence export, deliberd proof get, or a decision's page", (file) => void this.check(file, pin))
          : html`<p class="muted">Choose a cluster first. Its genesis file names the nodes whose signatures count, and is the only thing that the check trusts.</p>`)}
      </div>
      ${pin ? this.renderResult(pin) : nothing}`;
  }

  private renderPinning() {
    if (this.pinning && !this.pinning.error) return loading("Loading the verifier…");
    const { content = "", error } = this.pinning ?? {};
    return html`${dropZone("Choose or drop genesis.json", "It is in every node's data directory. A file from deliberd proof trust also names the current voters. Get either from someone you trust.", (file) => void this.setPin(read(file)))}
      ${current() ? html`<button @click=${() => this.setPin(ownGenesis())}>Use the cluster that I am signed in to</button>` : nothing}
      ${isRefuted(error) ? refusal(whyNoGenesis(content), error) : error ? proofFailure(error, () => (this.pinning = undefined)) : nothing}`;
  }

  private renderResult(pin: Pin) {
    if (!this.checked) return nothing;
    const { file, content = "", result, error } = this.checked;
    if (isRefuted(error)) return card(html`Refused: ${text(file.name)}`, refusal(whyRefused(content, pin.cluster), error));
    if (error) return card(html`Not verified: ${text(file.name)}`, proofFailure(error, () => void this.check(file, pin)));
    if (!result) return loading("Verifying…");
    const proven = result.round ?? result.leaf;
    return html`${notice("good", html`Verified: ${text(file.name)}`, html`This file is unchanged, and comes from ${text(result.name)}. ${proven && vouching(proven)}`)}
      ${result.round ? provenRound(result.round) : result.leaf ? provenLeaf(result.leaf, result.cluster) : nothing}`;
  }
}

function provenRound(proven: ProvenRound) {
  const { round, verdict } = proven;
  const rows = proven.participants.map((p) => [text(p.agent), text(inline(p.answer)), words(p.vote ?? "")]);
  const strengths = proven.participants.flatMap((p) => (p.sigma_nano === undefined ? [] : [`${p.agent} ${number(p.sigma_nano / 1e9)}`]));
  const call = readToolCall(round.task) && provenCall(round.task as object, round.opener);
  return html`${call ?? nothing}${card(text(round.title), html`${facts([
    ["Answer", verdict.winner ? jsonValue(verdict.answer) : `None: ${words(verdict.reason ?? "").toLowerCase()}`],
    ["Question", round.question && html`<span class="prose">${text(round.question)}</span>`],
    ["Task", call ? undefined : round.task && jsonValue(round.task)],
    ["Asked by", text(round.opener)],
    ["Decided", dateTime(verdict.decided_ms)],
  ])}${table("Participants", ["Participant", "Proposed", "Confirmation"], rows)}`)}
  ${technical(attestation(proven,
    ["Round", html`<code>${round.id}</code>`], ["Carried by", proven.carried_by && text(proven.carried_by)], ["Strengths σ", text(strengths.join(", "))],
    ["Evidence root", html`<code>${verdict.evidence_root}</code>`],
    ["Signed actions", number(proven.actions)], ["PBFT certificate", proven.certificate && signers(proven.certificate)],
  ))}`;
}

/** The outcome that an event records, if it ends a decision. */
function outcomeIn(data: Record<string, unknown>) {
  const { outcome } = isObject(data.resolution) ? data.resolution : data;
  const approval = data.approval as Approval | undefined;
  if (approval?.emergency && !approval.approved) return "Emergency";
  if (Array.isArray(approval?.approved_by)) return text(approval.approved ? `Approved by ${names(approval.approved_by)}` : "Not approved");
  return typeof outcome === "string" ? text(words(outcome)) : undefined;
}

/** What an event that ends a decision was about. */
function decided({ type, subject, data }: NonNullable<ProvenLeaf["record"]>, cluster: string) {
  const approval = data.approval as Approval | undefined;
  const callHash = approval?.call_sha256 ?? data.actionHash ?? data.payload_hash;
  if (typeof callHash !== "string") return nothing;
  const requester = approval?.requester ?? (typeof data.proposerId === "string" ? data.proposerId : "");
  const named: Named = { cluster, type, subject, requester, callHash, contentHash: approval?.content_sha256, call: data.call };
  return keyed(data, html`<dd-proven-call .named=${named}></dd-proven-call>`);
}

/** The use of a standing approval must not pass for a person's approval of this call. */
function standingUse(proven: ProvenLeaf, stamp: number, data: Record<string, unknown>, call: unknown) {
  const { approved_by: by = [], standing = [], rule } = (data.approval ?? {}) as Partial<Approval>;
  return [
    notice("warn", "Approved by a standing approval: nobody saw this call", html`Earlier, ${text(names(by))} allowed calls like it. The cluster found that this call, as its requester described it, was one of them.`),
    card("What the cluster recorded", [
      facts([["Outcome", "Covered by a standing approval"], ["Rule", rule && ruleName(rule)], ["Given in", text(standing.join(", "))],
        ["Instead of", typeof data.instead_of === "string" ? text(data.instead_of) : undefined],
        ["Time", dateTime(stamp)]]),
    ]),
    call,
    technical([attestation(proven, ["Event", "gate.used"]), fields(data)]),
  ];
}

const decisionEnds = ["agora.resolved", "acp.decided", "deliberatic.decided"];

function provenLeaf(proven: ProvenLeaf, cluster: string) {
  const { record, answer } = proven;
  if (!record) return [card("A withheld event", html`<p>The proof shows that the cluster recorded something, but not what it says.</p>`), technical(attestation(proven))];
  const data = isObject(record.data) ? record.data : {};
  if (record.type === "gate.used") return standingUse(proven, record.stamp_ms, data, decided(record, cluster));
  const outcome = outcomeIn(data);
  const response = answer && jsonValue(answer.code ?? answer.result);
  const approval = decisionEnds.includes(record.type) ? (data.approval as Approval | undefined) : undefined;
  const about = facts([
    ["Outcome", outcome], ["With a passkey", approval && withPasskeys(approval) && text(withPasskeys(approval))],
    ["Rule", approval?.rule && ruleName(approval.rule)], ["About", record.subject && text(record.subject)],
    ["Time", dateTime(record.stamp_ms)], ["Response", response],
  ]);
  return [
    approval ? emergencyNotice(approval) : nothing,
    card("What the cluster recorded", [about, approval ? approversTable(approval) : nothing, outcome ? nothing : [facts([["Event", text(record.type)]]), fields(data)]]),
    decisionEnds.includes(record.type) && record.data ? decided(record, cluster) : nothing,
    technical([attestation(proven, ["Event", text(record.type)]), outcome ? fields(data) : nothing]),
  ];
}
