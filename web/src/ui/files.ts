import { html } from "lit";
import { icon } from "./icons.js";

/** A file chooser on which a file can also be dropped. */
export function dropZone(label: string, hint: string, take: (file: File) => void) {
  const choose = (event: Event) => {
    const input = event.target as HTMLInputElement;
    if (input.files?.[0]) take(input.files[0]);
    input.value = "";
  };
  const drop = (event: DragEvent) => {
    event.preventDefault();
    if (event.dataTransfer?.files[0]) take(event.dataTransfer.files[0]);
  };
  return html`<label class="drop" @dragover=${(event: Event) => event.preventDefault()} @drop=${drop}>
    ${icon("upload")}${label}<small>${hint}</small><input class="sr-only" type="file" @change=${choose} />
  </label>`;
}

export function download(name: string, content: string, type = "") {
  const link = Object.assign(document.createElement("a"), { download: name, href: URL.createObjectURL(new Blob([content], { type })) });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

export const downloadButton = (label: string, name: string, content: string) =>
  html`<button class="small" @click=${() => download(name, content)}>${icon("download")}${label}</button>`;
