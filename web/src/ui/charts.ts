import { html, nothing, svg } from "lit";
import { date, number, percent } from "./format.js";
import type { Tone } from "./layout.js";

const share = (value: number, whole: number) => (whole > 0 ? Math.min(100, Math.max(0, (100 * value) / whole)) : 0);

/** A bar of consecutive parts, with an optional threshold. The text next to it gives the numbers. */
export function bar(parts: [value: number, tone: Tone][], whole: number, threshold?: number) {
  let start = 0;
  const rects = parts.map(([value, tone]) => {
    const x = share(start, whole);
    start += Math.max(0, value);
    return svg`<rect class=${tone} x="${x}%" y="4" width="${share(value, whole)}%" height="10" rx="2" />`;
  });
  const at = `${share(threshold ?? 0, whole)}%`;
  return html`<svg class="bar" aria-hidden="true">
    <rect class="track" y="4" width="100%" height="10" rx="2" />${rects}${threshold === undefined ? nothing : svg`<line x1=${at} x2=${at} y2="18" />`}
  </svg>`;
}

export const legend = (items: [label: string, value: unknown, tone: Tone][]) =>
  html`<ul class="legend">${items.map(([label, value, tone]) => html`<li class=${tone}>${label} <strong>${value}</strong></li>`)}</ul>`;

const plot = { left: 44, right: 404, top: 12, bottom: 212 };

interface Axis {
  ticks: number[];
  title: string;
  format(value: number): string;
}

const scale = ({ ticks }: Axis, from: number, to: number) => (value: number) => {
  const [low = 0, high = 1] = [ticks[0], ticks.at(-1)];
  return from + ((value - low) / (high - low)) * (to - from);
};

function chart(description: string, across: Axis, up: Axis, draw: (x: (v: number) => number, y: (v: number) => number) => unknown) {
  const [x, y] = [scale(across, plot.left, plot.right), scale(up, plot.bottom, plot.top)];
  const anchor = (i: number) => (i === 0 ? "start" : i === across.ticks.length - 1 ? "end" : "middle");
  return html`<svg class="chart" viewBox="0 0 424 252" role="img" aria-label=${description}>
    ${up.ticks.map((t) => svg`<path class="grid" d="M${plot.left} ${y(t)}H${plot.right}" /><text x=${plot.left - 6} y=${y(t) + 4} text-anchor="end">${up.format(t)}</text>`)}
    ${across.ticks.map((t, i) => svg`<text x=${x(t)} y=${plot.bottom + 17} text-anchor=${anchor(i)}>${across.format(t)}</text>`)}
    <text x=${(plot.left + plot.right) / 2} y="248" text-anchor="middle">${across.title}</text>
    ${draw(x, y)}
  </svg>`;
}

/** About five whole, round numbers that enclose a range. */
function ticksOf(low: number, high: number): number[] {
  const rough = Math.max(1, (high - low) / 5);
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= rough) ?? 10);
  const first = Math.floor(low / step);
  return Array.from({ length: Math.max(1, Math.ceil(high / step) - first) + 1 }, (_, i) => (first + i) * step);
}

/** A value after each change. The changes are evenly spaced, because many can fall on one day. */
export function lineChart(name: string, points: { ms: number; value: number }[]) {
  const values = points.map(({ value }) => value);
  const end = points.length - 1;
  const ticks = end < 4 ? [0, end] : [0, Math.round(end / 2), end];
  const across = { ticks, title: "", format: (i: number) => date(points[i]?.ms ?? 0) };
  const up = { ticks: ticksOf(Math.min(...values), Math.max(...values)), title: name, format: (value: number) => String(value) };
  const last = values.at(-1) ?? 0;
  return chart(`${name}, from ${number(values[0] ?? 0)} to ${number(last)}`, across, up, (x, y) =>
    svg`<polyline points=${values.map((value, i) => `${x(i)},${y(value)}`).join(" ")} /><circle cx=${x(end)} cy=${y(last)} r="3.5" />`);
}

export interface Bin {
  stated: number;
  right: number;
  n: number;
}

/** A reliability diagram: a calibrated forecaster's points lie on the diagonal. */
export function calibrationChart(bins: Bin[]) {
  const axis = { ticks: [0, 0.25, 0.5, 0.75, 1], title: "Stated probability", format: percent };
  const tell = (bin: Bin) => `stated ${percent(bin.stated)}, right in ${percent(bin.right)} of ${bin.n}`;
  const most = Math.max(...bins.map((bin) => bin.n));
  return chart(`Calibration: ${bins.map(tell).join("; ")}`, axis, axis, (x, y) =>
    svg`<path class="ideal" d="M${x(0)} ${y(0)}L${x(1)} ${y(1)}" />
      ${bins.map((bin) => svg`<circle cx=${x(bin.stated)} cy=${y(bin.right)} r=${3 + 6 * Math.sqrt(bin.n / most)}><title>${tell(bin)}</title></circle>`)}`);
}
