import { css } from "lit";

/** The rooms' additions to the console's styles. */
export const styles = css`
.rooms {
  max-width: 70rem; padding-bottom: 3rem;
  dd-room-join { justify-self: center; width: 100%; max-width: 32rem; }
  dd-room-talk:not(:has(*)) { display: none; }
  .room-columns { display: grid; grid-template-columns: minmax(0, 1fr) 23rem; gap: 1rem; align-items: start; }
  dd-room-start:has(dd-room-time-picker) + .stack { display: none; }
  .notice p + p { margin-top: 0.5rem; }
  .card { overflow-wrap: anywhere; }
  small.muted { font-size: 0.8125rem; }
  button, .button { max-width: 100%; padding-block: 0.3rem; white-space: normal; }
  .example { font-weight: 400; text-align: start; }
  .bullets { padding-inline-start: 1.2rem; }
  .fields-row { display: grid; grid-template-columns: repeat(auto-fit, minmax(9rem, 1fr)); gap: 1rem; align-items: end; }
  .link-field { display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: 0.5rem; align-items: end; }
  .pair { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 0.75rem; }
  .thing + .thing { padding-top: 0.85rem; border-top: 1px solid var(--line); }
  .result img { max-height: 28rem; }
  .copied::after { content: "✓" / ""; color: var(--good); }
  .grow { flex: 1 1 0; min-width: 0; }
  :is(.job, .result .heading)::first-letter { text-transform: uppercase; }
  :is(.grow, .wish) small { display: block; color: var(--muted); font-size: 0.8125rem; }

  .rows, .shared, .progress, .talk > ul { padding: 0; list-style: none; }
  .rows > li { display: flex; flex-wrap: wrap; align-items: center; gap: 0.4rem 0.65rem; padding-block: 0.5rem; }
  .rows > li:first-child { padding-top: 0; }
  .rows > li:last-child { padding-bottom: 0; }
  .rows > li + li { border-top: 1px solid var(--line); }
  .rows .notice, dd-room-reader .notice { flex-basis: 100%; }
  .face { display: grid; flex: none; place-items: center; width: 1.9rem; height: 1.9rem; border-radius: 50%; background: var(--tint); color: var(--tone); font-size: 0.8rem; font-weight: 650; }
  .face::before { content: attr(data-initial); }
  .face.vacant { border: 1.5px dashed var(--line-strong); background: none; }
  .fold > summary { margin: 0; padding: 0.7rem 1rem; color: var(--text); font-weight: 600; }
  .fold[open] > summary { border-bottom: 1px solid var(--line); }

  .progress { display: flex; gap: 0.3rem; }
  .progress > li { flex: 1 1 0; padding-top: 0.3rem; border-top: 4px solid var(--line); color: var(--muted); font-size: 0.8125rem; white-space: nowrap; }
  .progress > .reached { border-color: var(--primary); }
  .progress > [aria-current] { color: var(--accent); font-weight: 650; }
  .for-you { display: flex; gap: 0.6rem; padding: 0.7rem 0.9rem; border-radius: var(--radius); background: var(--accent-tint); font-size: 0.95rem; font-weight: 550; }
  .for-you .grow small { color: inherit; font-weight: 400; }
  .for-you > .icon { margin-top: 0.15rem; color: var(--accent); }
  .turn > .card { border-color: var(--accent); box-shadow: 0 0 0 3px var(--accent-tint); }

  .short-code { color: var(--text); white-space: nowrap; user-select: all; }
  .question + .question { padding-top: 0.85rem; border-top: 1px solid var(--line); }
  .question > legend { float: left; margin: 0; }
  .question > legend, .question h3, .inset > h3 { color: var(--text); font-size: 0.95rem; font-weight: 600; }
  .wish { display: flex; flex-wrap: wrap; justify-content: space-between; gap: 0.2rem 0.75rem; }
  .wish > legend { float: left; margin: 0; }
  .wish > :is(small, .choices) { flex-basis: 100%; }
  .sign-up { display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: 0 0.75rem; }
  .sign-up > legend { float: left; margin: 0; }
  .sign-up > div { grid-column: 1; }
  .sign-up > .choices { grid-area: 1 / 2 / 3; align-self: center; }
  .companions { display: flex; align-items: center; justify-content: space-between; select { width: auto; } }
  .choices { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 13.5rem), 1fr)); gap: 0.4rem; }
  .choices > label { min-height: 2.5rem; padding: 0.25rem 0.75rem; border: 1px solid var(--line-strong); border-radius: 6px; cursor: pointer; }
  .choices > label:has(:checked) { border-color: var(--accent); background: var(--accent-tint); }
  .choices.inline { display: flex; flex-wrap: wrap; }
  .choices.inline > label { flex: 1 1 auto; gap: 0.35rem; min-height: 2.75rem; padding-inline: 0.5rem; }
  .amount > input { width: 8rem; }
  .actions:has(> dd-room-reader):not(:has(button)) { display: none; }
  dd-room-reader { display: contents; button { padding-inline: 0.5rem; } }

  .plan + .plan { padding-top: 0.85rem; border-top: 2px solid var(--line-strong); }
  .inset { padding: 0.65rem 0.75rem; border-radius: var(--radius); background: var(--sunken); }
  .rows .below { flex: 1 1 100%; min-width: 0; margin-inline-start: 2.55rem; }
  .job-list :is(.below, .notice) { flex: 1 1 100%; min-width: 0; }
  .phone { display: inline-block; padding-block: 0.2rem; }
  :is(.rows, .job-list) button.quiet { padding-inline: 0.4rem; color: var(--accent); }
  .asked { color: var(--warn); font-size: 0.8125rem; font-weight: 550; }
  .summary { background: var(--sunken); }
  .shared { display: flex; flex-wrap: wrap; gap: 0.4rem; }
  .shared > li { padding: 0.2rem 0.6rem; border-radius: 6px; background: var(--good-tint); color: var(--good); font-weight: 600; }
  .talk { max-height: 24rem; overflow-y: auto; }
  .talk > ul { display: grid; gap: 0.6rem; }
  .talk li { display: flex; gap: 0.5rem; }
  .talk .bubble { min-width: 0; padding: 0.4rem 0.7rem; border-radius: 2px 10px 10px; background: var(--sunken); }
  .head-hash { display: block; margin-top: 0.25rem; }

  @media (max-width: 50rem) {
    h1 { font-size: 1.2rem; }
    &, dd-room, .room-columns, :is(.room-columns, dd-room-return) > .stack { gap: 0.5rem; }
    .room-columns { grid-template-columns: minmax(0, 1fr); }
    .card > header { padding: 0.5rem 0.75rem; }
    .card-body { gap: 0.6rem; padding: 0.6rem 0.75rem; }
    .fold > summary { padding-inline: 0.75rem; }
  }
}
`;
