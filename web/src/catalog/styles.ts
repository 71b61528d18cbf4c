import { css } from "lit";

/** The catalog's additions to the console's styles. They use logical properties, so that right-to-left needs few rules. */
export const styles = css`
dd-surface { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.75rem; min-width: 0; }
.surface, .surface :is(.frame, .well) { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.75rem; align-content: start; min-width: 0; }
.surface {
  position: relative; overflow-wrap: anywhere;
  .component { display: contents; }
  .stack { gap: 0.75rem; }
  .stack.tight { gap: 0.35rem; }
  button { max-width: 100%; justify-self: start; white-space: normal; }
  button[data-size="lg"] { min-height: 3rem; padding-inline: 1.25rem; font-size: 1rem; }
  :is(ul, ol):not(.bullets) { padding: 0; list-style: none; }
  .bullets { padding-inline-start: 1.2rem; }
  hr { width: 100%; margin: 0; border: 0; border-top: 1px solid var(--line); }
  small, .time { font-size: 0.8125rem; font-weight: 400; }
  small { color: var(--muted); }
  .badge { max-width: 100%; justify-self: start; white-space: normal; }
  .aside { margin-inline-start: auto; }
  .row > * { min-width: 0; max-width: 100%; }
  .row.nowrap > :not(input) { flex: none; }
  .inline { gap: 0.35rem 0.75rem; }
  .eyebrow { color: var(--muted); font-size: 0.75rem; font-weight: 600; }
  .heading { font-size: 0.95rem; font-weight: 600; }
  .heading.h1 { font-size: 1.4rem; line-height: 1.3; }
  .heading.h2 { font-size: 1.1rem; }
  .figure { font-size: 1.35rem; font-weight: 620; font-variant-numeric: tabular-nums; }
  .divider { display: flex; align-items: center; gap: 0.75rem; color: var(--muted); }
  .divider::before, .divider::after { content: ""; flex: 1; border-top: 1px solid var(--line); }

  .frame.card { padding: 1rem; }
  details.frame { display: block; }
  .head { display: flex; flex-wrap: wrap; align-items: center; gap: 0.35rem 0.5rem; }
  .head > .toned { display: inline-flex; }
  .head > .heading { flex: 1 1 6rem; }
  .card.ask { border-inline-start: 3px solid var(--warn); }
  .card.live { border-inline-start: 3px solid var(--good); }
  .dashed { border-style: dashed; border-color: var(--line-strong); box-shadow: none; }
  .raised { box-shadow: 0 6px 20px light-dark(#1018281f, #0008); }
  .well { gap: 0.5rem; padding: 0.75rem; border-radius: var(--radius); background: var(--sunken); }
  .well .badge.neutral { outline: 1px solid var(--line); }
  .well .bar .track { fill: var(--line); }
  .callout { gap: 0.5rem; padding: 0.75rem 0.9rem; border: 1px solid color-mix(in srgb, var(--tone) 30%, transparent); border-radius: var(--radius); background: var(--tint); }
  .callout > .head > .icon { color: var(--tone); }
  .grid { --columns: 3; display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, max(12rem, 100% / var(--columns) - 1rem)), 1fr)); gap: 0.75rem; }
  .grid[data-columns="1"], &[data-door="compact"] .grid { --columns: 1; }
  &:not([data-door="compact"]) { .grid[data-columns="2"] { --columns: 2; } .grid[data-columns="4"] { --columns: 4; } }
  &[data-door="compact"] { .frame.card { padding: 0.8rem; } .actions > .primary { flex: 1 1 auto; } .gantt > li { grid-template-columns: minmax(0, 1fr); } }
  [data-gap="4"] { gap: 4px; } [data-gap="8"] { gap: 8px; } [data-gap="16"] { gap: 16px; }
  [data-align="start"] { align-items: start; } [data-align="end"] { align-items: end; }
  .row > .stack:has(> .component > :is(.frame, label, .gauge, .scroll)) { flex: 1 1 12rem; }

  .records > li { display: flex; flex-wrap: wrap; align-items: center; gap: 0.25rem 0.5rem; padding-block: 0.45rem; }
  .records > li + li { border-top: 1px solid var(--line); }
  .records > li:first-child { padding-top: 0; }
  .records > li:last-child { padding-bottom: 0; }
  .records > li > :is(.record, label) { flex: 1 1 9rem; }
  .record { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.1rem; min-width: 0; }
  .record > bdi { justify-self: start; }
  .record > .row { gap: 0.1rem 0.5rem; }
  .name { font-weight: 550; }
  .details { display: flex; flex-wrap: wrap; gap: 0 0.9rem; font-size: 0.8125rem; }
  li[aria-current="true"] { padding-inline-start: 0.6rem; border-inline-start: 3px solid var(--accent); }
  .opener { min-height: 1.5rem; padding: 0; border: 0; background: none; color: var(--accent); font: inherit; text-align: start; }
  .opener:hover { text-decoration: underline; }
  .numbered { counter-reset: place; }
  .numbered > ul > li::before { content: counter(place); counter-increment: place; color: var(--muted); }
  .chip, .pills > label { display: inline-flex; align-items: center; gap: 0.4rem; min-height: 1.75rem; padding: 0.1rem 0.7rem; border: 1px solid var(--line-strong); border-radius: 1rem; background: var(--surface); font-weight: 400; }
  span.chip { min-height: 0; border-color: var(--line); background: var(--sunken); font-size: 0.8125rem; }
  .chip[aria-pressed="true"], .pills > label:has(:checked) { border-color: var(--accent); background: var(--accent-tint); color: var(--accent); }
  .options { display: grid; gap: 0.25rem; }
  .pills { display: flex; flex-wrap: wrap; gap: 0.4rem; }
  .pills > label { min-height: 2.25rem; cursor: pointer; }
  label.choice > .record { flex: 1 1 auto; }
  input[type="range"] { padding: 0; accent-color: var(--primary); }
  input[role="switch"] { width: 2.25rem; min-height: 1.25rem; padding: 0; border-radius: 1rem; appearance: none; cursor: pointer; }
  input[role="switch"]::before { content: ""; display: block; width: 0.9rem; height: 0.9rem; margin: 0.1rem; border-radius: 50%; background: var(--muted); }
  input[role="switch"]:checked { border-color: var(--primary); background: var(--primary); }
  input[role="switch"]:checked::before { margin-inline-start: auto; background: var(--on-primary); }
  .actions:has(> :not(.small)) > .small { align-self: stretch; }
  .marks { justify-content: space-between; }
  .write > input { flex: 1 1 10rem; width: auto; }
  .tabs { display: flex; flex-wrap: wrap; border-bottom: 1px solid var(--line); }
  .tabs > button { border: 0; border-radius: 0; background: none; color: var(--muted); }
  .tabs > [aria-selected="true"] { box-shadow: 0 2px 0 var(--accent); color: var(--accent); }
  :is(th, td) { text-align: start; vertical-align: baseline; overflow-wrap: normal; }
  :is(th, td):is(:first-child, :last-child) { padding-inline: 0.75rem; }
  tr > :is(th, td):first-child { padding-inline-start: 0; }
  tr > :is(th, td):last-child { padding-inline-end: 0; }
  .numeric { text-align: end; }
  [aria-sort="ascending"]::after { content: "↑" / ""; } [aria-sort="descending"]::after { content: "↓" / ""; }
  .change { display: inline-flex; flex-wrap: wrap; gap: 0.4rem; }
  del, ins { padding-inline: 0.3rem; border-radius: 4px; }
  del { background: var(--bad-tint); color: var(--bad); }
  ins { background: var(--good-tint); color: var(--good); text-decoration: none; }

  .avatar { position: relative; display: inline-grid; flex: none; place-items: center; width: 2.5em; height: 2.5em; border-radius: 50%; background: var(--tint); color: var(--tone); font-size: 0.75rem; font-weight: 650; }
  .avatar:is([data-size="xs"], [data-size="sm"]) { font-size: 0.65rem; }
  .avatar:is([data-size="lg"], [data-size="xl"]) { font-size: 1.1rem; }
  .avatar > i { position: absolute; inset-block-end: 0; inset-inline-end: 0; width: 0.8em; height: 0.8em; border: 2px solid var(--surface); border-radius: 50%; background: var(--tone); }
  .ringed > .avatar { outline: 2px solid var(--tone); outline-offset: 1px; }
  [data-size="24"] > .icon { width: 1.5rem; height: 1.5rem; }
  .people, .steps { display: flex; flex-wrap: wrap; gap: 0.5rem 1.1rem; }
  :is(.people, .steps) > li { display: flex; align-items: center; gap: 0.45rem; }
  .marker { display: grid; flex: none; place-items: center; width: 1.5rem; height: 1.5rem; border-radius: 50%; background: var(--tint); color: var(--tone); font-size: 0.75rem; font-weight: 650; }
  [aria-current="step"] { font-weight: 600; }
  .thread, .bars, .gantt { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0.5rem; }
  .thread > li { display: flex; gap: 0.5rem; }
  .bubble { min-width: 0; padding: 0.4rem 0.7rem; border-radius: 10px; border-start-start-radius: 2px; background: var(--sunken); }
  .timeline > li { position: relative; margin-inline-start: 0.3rem; padding-block-end: 0.75rem; padding-inline-start: 1rem; border-inline-start: 2px solid var(--line); }
  .timeline > li:last-child { padding-block-end: 0; border-color: transparent; }
  .timeline > li::before { content: ""; position: absolute; inset-block-start: 0.4rem; inset-inline-start: calc(-0.3rem - 1px); width: 0.6rem; height: 0.6rem; border-radius: 50%; background: var(--tone); }
  .figures { display: flex; flex-wrap: wrap; gap: 0.5rem; }
  .figures > li { display: grid; flex: 1 1 6rem; align-content: start; padding: 0.5rem 0.75rem; border-radius: var(--radius); background: var(--sunken); }
  .gantt .row { row-gap: 0; }
  .gantt > li { display: grid; grid-template-columns: minmax(0, 1fr) minmax(0, 2fr); gap: 0 0.75rem; align-items: start; }
  .bar line.tick { stroke: var(--line-strong); stroke-width: 1; }
  .wave { width: 100%; height: 2rem; stroke: var(--accent); stroke-width: 0.6; }
  .drawer { width: 100%; }
  .drawer[data-side="right"] { margin-left: auto; } .drawer[data-side="left"] { margin-right: auto; }
  .bar line.due { stroke: var(--bad); stroke-dasharray: 3 2; }
  .layers { display: flex; flex-wrap: wrap; gap: 0.5rem; }
  .layers > li { display: grid; flex: 1 1 8rem; gap: 0.5rem; align-content: start; }
  .layers .well { gap: 0; border-inline-start: 3px solid var(--tone); }
  .gauge { display: grid; gap: 0.1rem; }
  progress, audio, video { width: 100%; accent-color: var(--primary); }
  .spark { width: 100%; height: 4rem; fill: none; }
  .spark * { stroke: var(--accent); stroke-width: 2; vector-effect: non-scaling-stroke; }
  .spark path { stroke: var(--bad); stroke-width: 1; stroke-dasharray: 4 3; }
  &:dir(rtl) :is(.bar, .spark, .wave) { transform: scaleX(-1); }
  .map { width: 100%; max-height: 18rem; border-radius: var(--radius); background: var(--sunken); }
  .map circle { fill: var(--tint); stroke: var(--tone); stroke-width: 1.5; }
  .map text { fill: var(--tone); font-size: 9px; font-weight: 650; text-anchor: middle; }
  .map polyline { fill: none; stroke: var(--accent); stroke-width: 2; stroke-dasharray: 5 3; }
  .map polygon, .masks * { fill: color-mix(in srgb, var(--good) 18%, transparent); stroke: var(--good); vector-effect: non-scaling-stroke; }
  .picture { position: relative; overflow: hidden; border-radius: var(--radius); }
  .picture:has(img) { justify-self: start; }
  .picture img { display: block; max-width: 100%; }
  .absent { display: grid; place-content: center; justify-items: center; gap: 0.3rem; min-height: 7rem; padding: 0.75rem; background: var(--sunken); color: var(--muted); text-align: center; }
  .masks { position: absolute; inset: 0; width: 100%; height: 100%; }
  .masks .opaque { fill: var(--text); }
  .skeleton { display: grid; align-content: start; gap: 0.5rem; }
  .skeleton > i { height: 0.8rem; border-radius: 4px; background: var(--line); }
  .skeleton:is([data-shape="block"], [data-shape="card"]) > i { height: 3rem; }
  .skeleton[data-shape="avatar"] > i { width: 2rem; height: 2rem; border-radius: 50%; }
  .spinner { flex: none; width: 1rem; height: 1rem; border: 2px solid; border-inline-end-color: transparent; border-radius: 50%; }
  @media (prefers-reduced-motion: no-preference) { .spinner { animation: surface-spin 1s linear infinite; } }
  @media (pointer: coarse) { button.chip, .pills > label { min-height: 2.75rem; } }
}
.gallery { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 21rem), 1fr)); grid-auto-flow: dense; gap: 1.5rem; align-items: start; }
.gallery > :is([data-sample="PlanCompare"], [data-sample="TensionCard"], [data-sample="Gantt"], [data-sample="Table"]) { grid-column: 1 / -1; }
.gallery > [data-sample="CalendarWeek"] { grid-column: 1 / -1; }
dd-tree-preview textarea[spellcheck] { font-family: monospace; }
@keyframes surface-spin { to { rotate: 1turn; } }
`;
