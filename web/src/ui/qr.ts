import { html } from "lit";
import { encode } from "uqr";

export function qrCode(url: string, label: string) {
  const { size, data } = encode(url, { border: 4 });
  const modules = data.flatMap((row, y) => row.map((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : ""))).join("");
  // Dark on white in both themes: not every scanner reads an inverted code.
  return html`<svg class="qr" viewBox="0 0 ${size} ${size}" role="img" aria-label=${label} shape-rendering="crispEdges">
    <rect width=${size} height=${size} fill="#fff" /><path d=${modules} fill="#000" />
  </svg>`;
}
