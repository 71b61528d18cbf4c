import { html, nothing } from "lit";
import { customElement, state } from "lit/decorators.js";
import { current } from "../identity/index.js";
import { ownGenesis } from "../proof/check.js";
import { loadVerifier, ProofError, verify, type ProvenLeaf, type ProvenRound, type Verified } from "../proof/verifier.js";
import { attestation, proofFailure, signers } from "../proof/view.js";
import { Component } from "../ui/component.js";
import { dropZone } from "../ui/files.js";
import { dateTime, number, words } from "../ui/format.js";
import { card, facts, loading, notice, pageHeader } from "../ui/layout.js";
import { table } from "../ui/table.js";
import { text } from "../ui/text.js";
import { fields, inline, jsonValue } from "../ui/value.js";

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

@customElement("dd-verify")
export class VerifyPage extends Component {
  @state() private pin = (JSON.parse(localStorage.getItem(pinKey) ?? "null") ?? undefined) as Pin | undefined;
  @state() private pinning: { error?: unknown } | undefined;
  @state() private checked: { file: File; result?: Verified; error?: unknown } | undefined;

  /** After this download the page needs no network. If it fails, the first check tries again and reports it. */
  override connectedCallback() {
    super.connectedCallback();
    loadVerifier().catch(() => undefined);
  }

  private async setPin(source: Promise<string>) {
    [this.pinning, this.checked] = [{}, undefined];
    try {
      const genesis = await source;
      const { cluster, name } = await verify(genesis);
      localStorage.setItem(pinKey, JSON.stringify((this.pin = { genesis, cluster, name })));
      this.pinning = undefined;
    } catch (error) {
      this.pinning = { error };
    }
  }

  private unpin = () => {
    localStorage.removeItem(pinKey);
    this.pin = this.checked = undefined;
  };

  private async check(file: File, { genesis }: Pin) {
    const mine = (this.checked = { file });
    const outcome = await read(file).then((content) => verify(genesis, content)).then((result) => ({ result }), (error: unknown) => ({ error }));
    if (this.checked === mine) this.checked = { file, ...outcome };
  }

  override render() {
    const { pin } = this;
    return html`${pageHeader("Verify", "Check an exported round or a proof in this browser. The file is sent nowhere.")}
      <div class="columns">
        ${pin
          ? card("1. Trusted genesis", facts([["Cluster", text(pin.name)], ["Id", html`<code>${pin.cluster}</code>`]]), html`<button class="small" @click=${this.unpin}>Unpin</button>`)
          : card("1. Pin a genesis", this.renderPinning())}
        ${card("2. Check a file", pin
          ? dropZone("Choose or drop an export or a proof", "From deliberd evidence export, deliberd proof get, or a decision's page", (file) => void this.check(file, pin))
          : html`<p class="muted">Pin a genesis first. It names the voters whose signatures count, and is the only thing that the check trusts.</p>`)}
      </div>
      ${pin ? this.renderResult(pin) : nothing}`;
  }

  private renderPinning() {
    if (this.pinning && !this.pinning.error) return loading("Loading the verifier…");
    return html`${dropZone("Choose or drop genesis.json", "It is in every node's data directory. Get it from someone you trust.", (file) => void this.setPin(read(file)))}
      ${current() ? html`<button @click=${() => this.setPin(ownGenesis())}>Pin the cluster that this browser is enrolled in</button>` : nothing}
      ${this.pinning ? proofFailure(this.pinning.error, () => (this.pinning = undefined)) : nothing}`;
  }

  private renderResult(pin: Pin) {
    if (!this.checked) return nothing;
    const { file, result, error } = this.checked;
    if (error) {
      const refused = error instanceof ProofError && error.refuted;
      return card(html`${refused ? "Refused" : "Not verified"}: ${text(file.name)}`, proofFailure(error, () => void this.check(file, pin)));
    }
    if (!result) return loading("Verifying…");
    return html`${notice("good", html`Verified: ${text(file.name)}`, html`A quorum of the voters of ${text(result.name)} has signed the log that includes it.`)}
      <div class="columns">${result.round ? provenRound(result.round) : result.leaf ? provenLeaf(result.leaf) : nothing}</div>`;
  }
}

function provenRound(proven: ProvenRound) {
  const { round, verdict } = proven;
  const rows = proven.participants.map((p) => [text(p.agent), text(inline(p.answer)), p.sigma_nano === undefined ? "" : number(p.sigma_nano / 1e9), words(p.vote ?? "")]);
  return html`${card(text(round.title), html`${facts([
    ["Verdict", verdict.winner ? jsonValue(verdict.answer) : `None: ${words(verdict.reason ?? "").toLowerCase()}`],
    ["Question", round.question && html`<span class="prose">${text(round.question)}</span>`],
    ["Task", round.task && jsonValue(round.task)],
    ["Asked by", text(round.opener)],
    ["Decided", dateTime(verdict.decided_ms)],
    ["Carried by", proven.carried_by && text(proven.carried_by)],
    ["Round", html`<code>${round.id}</code>`],
  ])}${table("Participants", ["Participant", "Answer", ">σ", "Vote"], rows)}`)}
  ${card("Signatures", attestation(proven, ["Signed actions", number(proven.actions)], ["PBFT certificate", proven.certificate && signers(proven.certificate)]))}`;
}

function provenLeaf(proven: ProvenLeaf) {
  const { record, answer } = proven;
  return html`${card(record ? text(record.type) : "A withheld event", record
    ? html`${facts([["Subject", record.subject && text(record.subject)], ["Time", dateTime(record.stamp_ms)], ["Response", answer && jsonValue(answer.code ?? answer.result)]])}${fields(record.data)}`
    : html`<p>The proof shows that a leaf with this hash is in the log, but not what it says.</p>`)}
  ${card("Signatures", attestation(proven))}`;
}
