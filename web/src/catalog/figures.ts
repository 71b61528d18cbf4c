// The primitives that draw. Each also gives its values as text. Positions are SVG attributes, since the CSP allows no inline styles.
import { html, nothing, svg } from "lit";
import { bar } from "../ui/charts.js";
import { number } from "../ui/format.js";
import { isObject } from "../ui/value.js";
import { list, opener, parts, rows, titled, type Part } from "./parts.js";
import { caption, isEmpty, Item, itemsOf, listOf, nameOf, numberOf, safe, say, show, status, stringOf, timeOf, toneOf, when } from "./values.js";

/** Maps the range of the values to the range from..to. */
function scale(values: number[], from: number, to: number) {
  const [low, high] = values.reduce(([least, most], value) => [Math.min(least, value), Math.max(most, value)], [Infinity, -Infinity]);
  return (value: number) => (high > low ? from + ((value - low) / (high - low)) * (to - from) : (from + to) / 2);
}

/** A value in a range: props value, max, min, unit and label. Without a maximum it is a share of 1 or of 100. */
export const meter: Part = (view, [prop = "", most, least, unit, label]) => {
  const value = view.number(prop);
  const name = view.string(label) || nameOf(prop);
  if (value === undefined) return label ? html`<div class="gauge"><span>${say(name)}</span><progress aria-label=${safe(name)}></progress></div>` : nothing;
  const [min, max] = [view.number(least) ?? 0, view.number(most) ?? (value <= 1 ? 1 : Math.max(100, value))];
  const figure = view.number(most) === undefined && !view.string(unit) && value <= 100
    ? `${Math.round((100 * value) / max)}%`
    : html`${show(view.get(prop))}${view.number(most) === undefined ? nothing : html` of ${show(view.get(most))}`} ${say(view.string(unit))}`;
  return html`<div class="gauge">
    <div class="row"><span>${say(name)}</span>${status(view.get("provenance"))}<strong class="aside"><bdi>${figure}</bdi></strong></div>
    <div role=${view.definition.name === "Meter" ? "meter" : "progressbar"} aria-label=${safe(name)} aria-valuenow=${value} aria-valuemin=${min} aria-valuemax=${max}>${bar([[value - min, value > max ? "bad" : "accent"]], max - min)}</div>
  </div>`;
};

/** A bar for each {label, value}, with an optional limit. */
export function bars(items: Item[], limit?: number, least = limit ?? 0) {
  const values = items.map((item) => item.take("value", "share", "amount", "score", "hours", "cost"));
  const whole = values.reduce<number>((most, value) => Math.max(most, numberOf(value) ?? 0), least);
  return html`<ul class="bars">${items.map((item, i) => {
    const value = numberOf(values[i]) ?? 0;
    return html`<li><div class="row"><span>${show(item.label())}</span><strong class="aside">${show(values[i])} ${show(item.take("unit"))}</strong></div>
      ${bar([[value, limit !== undefined && value > limit ? "bad" : "accent"]], whole, limit)}${item.rest()}</li>`;
  })}</ul>`;
}

const chart: Part = (view, [prop, unit, limits]) =>
  titled(view, prop, () => {
    const valuesOf = (name?: string) => view.list(name).flatMap((point) => numberOf(point) ?? numberOf(new Item(point).take("value", "y", "v")) ?? []);
    const [values, lines] = [valuesOf(prop), valuesOf(limits)];
    if (values.length === 0) return show(view.get(prop));
    const [x, y] = [scale([0, values.length - 1], 0, 300), scale([...values, ...lines], 56, 4)];
    const sorted = values.toSorted((a, b) => a - b).map(number);
    const range = `From ${sorted[0]} to ${sorted.at(-1)}${lines.length > 0 ? `, limit ${lines.map(number).join(", ")}` : ""}`;
    return html`<div class="row"><span class="figure">${number(values.at(-1) ?? 0)} <small>${show(view.get(unit))}</small></span><span class="muted aside">${range}</span></div>
      <svg class="spark" viewBox="0 0 300 60" preserveAspectRatio="none" aria-hidden="true">
        ${lines.map((line) => svg`<path d="M0 ${y(line)}H300" />`)}<polyline points=${values.map((value, i) => `${x(i)},${y(value)}`).join(" ")} />
      </svg>`;
  });

const hoursIn = new Map([["hours", 1], ["days", 24], ["weeks", 168]]);

/** The starts of local hours, days or weeks between two times. There are none if they would be too close to tell apart. */
function ticksOf(from: number, to: number, unit: string) {
  const step = (hoursIn.get(unit) ?? 0) * 3_600_000;
  if (step === 0 || (to - from) / step > 60) return [];
  const monday = 4 * 86_400_000 + new Date(from).getTimezoneOffset() * 60_000; // 5 January 1970
  const first = monday + Math.ceil((from - monday) / step) * step;
  return Array.from({ length: Math.floor((to - first) / step) + 1 }, (_, i) => first + i * step);
}

/** Items with a start and an end as bars: props rows, now, deadlines, the critical path and the unit of the grid. */
export const gantt: Part = (view, [prop, now, deadlines, critical, zoom], [event]) => {
  const items = itemsOf(view.get(prop));
  const spans = items.map(({ fields }) => [timeOf(fields.start), timeOf(fields.end) ?? timeOf(fields.start)]);
  const marks = view.list(deadlines).flatMap((due) => timeOf(due) ?? timeOf(new Item(due).take("at", "time", "deadline")) ?? []);
  const present = timeOf(view.get(now));
  const times = [...spans.flat(), ...marks, present].flatMap((at) => at ?? []).sort((a, b) => a - b);
  const x = scale(times, 1, 99);
  const ticks = ticksOf(times[0] ?? 0, times.at(-1) ?? 0, view.string(zoom));
  const line = (at: number, tone: string) => svg`<line class=${tone} x1="${x(at)}%" x2="${x(at)}%" y2="18" />`;
  return html`<ul class="gantt">${items.map((item, i) => {
    const [from, to] = spans[i] ?? [];
    const isCritical = view.list(critical).includes(item.id);
    const [label, state, time] = [item.label(), item.state(), item.time()];
    return html`<li><div class="row tight">${opener(view, event, item)(show(label))}${status(state)}${isCritical ? status("critical") : nothing}</div><div>
      <svg class="bar" aria-hidden="true"><rect class="track" y="4" width="100%" height="10" rx="2" />
        ${from && to ? svg`<rect class=${isCritical ? "warn" : state === "done" ? "good" : "accent"} x="${x(from)}%" y="4" width="${Math.max(1, x(to) - x(from))}%" height="10" rx="2" />` : nothing}
        ${ticks.map((at) => line(at, "tick"))}${marks.map((at) => line(at, "due"))}${present ? line(present, "") : nothing}
      </svg><div class="row"><span class="muted time">${time}</span>${item.rest()}</div>
    </div></li>`;
  })}</ul>${present || ticks.length > 0 ? html`<span class="muted time"><bdi>${present ? html`The solid line is now, ${when(view.get(now))}. ` : nothing}${ticks.length > 0 ? `The faint lines mark ${view.string(zoom)}.` : nothing}</bdi></span>` : nothing}${list(view, [deadlines ?? ""], [])}`;
};

/** Nodes in columns, each after those that lead to it. An edge is {from, to}. */
const graph: Part = (view, [prop, edges, changed, invalidated], [event]) => {
  const items = itemsOf(view.get(prop));
  const names = new Map(items.map((item) => [item.id, caption(item.source)]));
  const before = Map.groupBy(view.list(edges).map((edge) => new Item(edge).fields), (edge) => edge.to);
  const depths = new Map<unknown, number>();
  const depthOf = (id: unknown): number => {
    if (!depths.has(id)) depths.set(id, 0).set(id, (before.get(id) ?? []).reduce((most, edge) => Math.max(most, depthOf(edge.from) + 1), 0));
    return depths.get(id) ?? 0;
  };
  const layers = [...Map.groupBy(items, (item) => depthOf(item.id))].sort(([a], [b]) => a - b);
  return html`<ol class="layers">${layers.map(([, layer]) => html`<li>${layer.map((item) => {
    const state = item.id === view.get(changed) ? "changed" : view.list(invalidated).includes(item.id) ? "stale" : stringOf(item.state());
    const needs = (before.get(item.id) ?? []).map((edge) => names.get(edge.from) ?? stringOf(edge.from)).join(", ");
    return html`<div class="well ${toneOf(state)}"><div class="row tight">${opener(view, event, item)(show(item.label()))}${status(state)}</div>${needs ? html`<span class="muted"><bdi>After ${say(needs)}</bdi></span>` : nothing}</div>`;
  })}</li>`)}</ol>`;
};

type Point = [x: number, y: number];

/** The position of {lat, lon}, {x, y} or [x, y], with y downwards. */
function pointOf(value: unknown): Point[] {
  const at = isObject(value) ? value : { x: listOf(value)[0], y: listOf(value)[1] };
  const [lat, lon, x, y] = [at.lat, at.lon ?? at.lng, at.x, at.y].map(numberOf);
  if (lat !== undefined && lon !== undefined) return [[lon, -lat]];
  return x !== undefined && y !== undefined ? [[x, y]] : [];
}

const outlineOf = (value: unknown) => listOf(isObject(value) ? (value.points ?? value.polygon ?? value.path) : value).flatMap(pointOf);

function withoutGeometry(value: unknown) {
  const item = new Item(value);
  for (const key of ["lat", "lon", "lng", "x", "y", "w", "h", "points", "polygon", "path"]) item.take(key);
  return item;
}

/** Places relative to each other, without map tiles: props points, you, routes, areas and selected. */
export const map: Part = (view, [prop, you, routes, areas, selected], [pick, pickArea]) => {
  const [points, lines, shapes, me] = [view.list(prop), view.list(routes).map(outlineOf), view.list(areas).map(outlineOf), pointOf(view.get(you))];
  const all = [...points.flatMap(pointOf), ...lines.flat(), ...shapes.flat(), ...me];
  const [x, y] = [scale(all.map(([east]) => east), 24, 376), scale(all.map(([, south]) => south), 22, 158)];
  const path = (outline: Point[]) => outline.map(([east, south]) => `${x(east)},${y(south)}`).join(" ");
  const pin = ([east, south]: Point, label: string, style: string) => svg`<g class=${style}><circle cx=${x(east)} cy=${y(south)} r="11" /><text x=${x(east)} y=${y(south) + 3.5}>${label}</text></g>`;
  const named = (name: string | undefined, events: string[]) => titled(view, name, () => rows(view, view.list(name).map(withoutGeometry), events));
  return html`${all.length === 0 ? nothing : html`<svg class="map" viewBox="0 0 400 180" role="img" aria-label="A sketch of the places in the list below, not to scale">
      ${shapes.map((outline) => svg`<polygon points=${path(outline)} />`)}${lines.map((outline) => svg`<polyline points=${path(outline)} />`)}
      ${points.map((point, i) => pointOf(point).map((at) => pin(at, String(i + 1), new Item(point).id === view.get(selected) ? "warn" : "accent")))}${me.map((at) => pin(at, "You", "good"))}
    </svg>`}
    <div class="numbered">${rows(view, points.map(withoutGeometry), pick ? [pick] : [], view.get(selected))}</div>${named(routes, [])}${named(areas, pickArea ? [pickArea] : [])}`;
};

/** A picture, or its description until the page has fetched it, under masks of {x, y, w, h} or {points} between 0 and 1. */
export function picture(url: string, description: string, masks: unknown[] = [], hidden: unknown[] = []) {
  const shapes = masks.map((mask) => {
    const [[x, y] = [0, 0]] = pointOf(mask);
    const [w = 0, h = 0] = [new Item(mask).take("w", "width"), new Item(mask).take("h", "height")].map(numberOf);
    const style = hidden.includes(new Item(mask).id) ? "opaque" : "";
    return outlineOf(mask).length > 0 ? svg`<polygon class=${style} points=${outlineOf(mask).join(" ")} />` : svg`<rect class=${style} x=${x} y=${y} width=${w} height=${h} />`;
  });
  return html`<div class="picture">
    ${url ? html`<img src=${url} alt=${safe(description)} />` : html`<div class="absent"><span>${say(description)}</span></div>`}
    ${isEmpty(masks) ? nothing : html`<svg class="masks" viewBox="0 0 1 1" preserveAspectRatio="none" aria-hidden="true">${shapes}</svg>`}
  </div>`;
}

/** Media with its masks: props media, masks and the ids of the masks that cover what is under them. */
const masked: Part = (view, [prop = "", masks, hidden], [event]) => {
  const label = (item: Item) => html`<button type="button" class="chip" @click=${() => view.emit(event ?? "", { id: item.id, label: caption(item.source) })}>${say(caption(item.source))}</button>`;
  return html`${picture(view.mediaURL(prop), `Media: ${view.string(prop)}`, view.list(masks), view.list(hidden))}
    ${titled(view, masks, () => html`<div class="row tight">${view.list(masks).map(withoutGeometry).map((item) => (event ? label(item) : html`<span class="chip">${say(caption(item.source))}</span>`))}</div>`)}
    ${parts.chips(view, [hidden ?? ""], [])}`;
};

/** Audio or video. It never starts by itself. */
const player: Part = (view, [prop = "", poster]) => {
  const [url, name] = [view.mediaURL(prop), safe(view.string("title") || view.string("caption")) || nameOf(view.definition.name)];
  if (!url) return picture(poster ? view.mediaURL(poster) : "", "The recording is not available here.");
  const [play, pause] = [() => view.raise("media.play"), () => view.raise("media.pause")];
  const seek = (event: Event) => view.raise("media.seek", (event.target as HTMLMediaElement).currentTime);
  return poster
    ? html`<video controls src=${url} poster=${view.mediaURL(poster) || nothing} aria-label=${name} @play=${play} @pause=${pause} @seeked=${seek}></video>`
    : html`<audio controls src=${url} aria-label=${name} @play=${play} @pause=${pause} @seeked=${seek}></audio>`;
};

/** The loudness of a recording over time. */
const wave: Part = (view, [prop]) => {
  const levels = view.list(prop).flatMap((level) => numberOf(level) ?? []).map(Math.abs);
  const height = scale([0, ...levels], 1, 15);
  return levels.length === 0 ? nothing : html`<svg class="wave" viewBox="0 -16 ${levels.length} 32" preserveAspectRatio="none" aria-hidden="true">
    <path d=${levels.map((level, i) => `M${i + 0.5} ${-height(level)}V${height(level)}`).join("")} /></svg>`;
};

export const figures = {
  bars: (view, [prop, limit]) => titled(view, prop, () => html`${bars(itemsOf(view.get(prop)), view.number(limit))}
    ${view.number(limit) === undefined ? nothing : html`<span class="muted time"><bdi>${nameOf(limit ?? "")}: ${show(view.get(limit))}</bdi></span>`}`),
  meter, chart, graph, map, masked, player, wave,
} satisfies Record<string, Part>;
