// Text that a person copies out of the page.
import { html, nothing } from "lit";
import { isLoopback } from "../api/nodes.js";

/** Copies the field in the button's .copyable. If the browser refuses, the text stays selected. */
export async function copy(event: Event) {
  const button = event.currentTarget as HTMLButtonElement;
  const source = button.closest(".copyable")?.querySelector<HTMLInputElement | HTMLTextAreaElement>("input, textarea");
  if (!source) return;
  source.focus();
  source.setSelectionRange(0, source.value.length);
  // A page without HTTPS has no navigator.clipboard.
  const copied = navigator.clipboard ? await navigator.clipboard.writeText(source.value).then(() => true, () => document.execCommand("copy")) : document.execCommand("copy");
  button.classList.toggle("copied", copied);
  setTimeout(() => button.classList.remove("copied"), 3000);
}

export const linkField = (label: string, link: string, style = "") => html`<div class="link-field copyable">
  <label>${label}<input readonly .value=${link} /></label>
  <button type="button" class=${style} aria-description=${label} @click=${copy}>Copy</button></div>`;

export const loopbackWarning = (link: string) => !isLoopback(link) ? nothing
  : html`<small class="asked">This link works only on this computer. For a phone, the server needs an address that
    other devices can reach.</small>`;
