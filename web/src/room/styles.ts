import { css } from "lit";

/** The rooms' additions to the console's styles. */
export const styles = css`
.rooms {
  max-width: 70rem; padding-bottom: 3rem;
  dd-room-join { justify-self: center; width: 100%; max-width: 32rem; }
  dd-room-talk:not(:has(*)) { display: none; }
  .room-columns { display: grid; grid-template-columns: minmax(0, 1fr) 21rem; gap: 1rem; align-items: start; }
  .card { overflow-wrap: anywhere; }
  button { max-width: 100%; }
  .goal { font-size: 1.05rem; }
  p.goal { font-weight: 600; }
  .example, .turn button { padding-block: 0.3rem; white-space: normal; }
  .example { font-weight: 400; text-align: start; }
  .bullets { padding-inline-start: 1.2rem; }
  .fields-row { display: grid; grid-template-columns: repeat(auto-fit, minmax(9rem, 1fr)); gap: 1rem; align-items: end; }
  .link-field { display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: 0.5rem; align-items: end; }
  .pair { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 0.75rem; }
  .thing + .thing { padding-top: 0.85rem; border-top: 1px solid var(--line); }
  .result img { max-height: 28rem; }
  .copied::after { content: "✓"; color: var(--good); }
  .grow { flex: 1 1 0; min-width: 0; }
  :is(.job, .result .heading)::first-letter { text-transform: uppercase; }
  .grow small { display: block; color: var(--muted); font-size: 0.8125rem; }

  .rows, .plans, .part, .shared, .progress, .talk > ul { padding: 0; list-style: none; }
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
  .fold dd-room-share > .card { border: 0; box-shadow: none; > header { display: none; } > .card-body { padding: 0; } }

  .progress { display: flex; gap: 0.3rem; }
  .progress > li { flex: 1 1 0; padding-top: 0.3rem; border-top: 4px solid var(--line); color: var(--muted); font-size: 0.8125rem; white-space: nowrap; }
  .progress > .reached { border-color: var(--primary); }
  .progress > [aria-current] { color: var(--accent); font-weight: 650; }
  .for-you { display: flex; gap: 0.6rem; padding: 0.7rem 0.9rem; border-radius: var(--radius); background: var(--accent-tint); font-size: 0.95rem; font-weight: 550; }
  .for-you > .icon { margin-top: 0.15rem; color: var(--accent); }
  .turn > .card { border-color: var(--accent); box-shadow: 0 0 0 3px var(--accent-tint); }

  .invite { display: flex; flex-wrap: wrap; align-items: center; gap: 1rem; }
  .invite > div { flex: 1 1 10rem; }
  .invite .qr { width: 8rem; height: 8rem; }
  .short-code { font: 650 1.6rem/1.3 var(--mono); letter-spacing: 0.04em; }
  .question + .question { padding-top: 0.85rem; border-top: 1px solid var(--line); }
  .question legend { font-size: 0.95rem; }
  .choices { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 13.5rem), 1fr)); gap: 0.4rem; }
  .choices > label { min-height: 2.5rem; padding: 0.25rem 0.75rem; border: 1px solid var(--line-strong); border-radius: 6px; cursor: pointer; }
  .choices > label:has(:checked) { border-color: var(--accent); background: var(--accent-tint); }
  .amount > input { width: 8rem; }
  .answers .facts { grid-template-columns: minmax(0, 1fr); gap: 0; dd + dt { margin-top: 0.5rem; } }
  dd-room-reader { display: contents; button { padding-inline: 0.5rem; } }

  .plans { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 12rem), 1fr)); gap: 0.75rem; }
  .plans[data-count="4"] { grid-template-columns: repeat(auto-fit, minmax(min(100%, max(12rem, 40%)), 1fr)); }
  .plan { display: grid; grid-row: span 4; grid-template: subgrid / minmax(0, 1fr); gap: 0.6rem; padding: 0.85rem; border: 1px solid var(--line); border-radius: var(--radius); }
  .plan > .row { align-items: start; }
  .plan h3 { color: var(--text); font-size: 0.95rem; }
  .plan :is(h4, dt) { margin: 0; color: var(--muted); font-size: 0.75rem; font-weight: 550; }
  .measures { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, max(7rem, 40%)), 1fr)); gap: 0.3rem 0.9rem; }
  .least { color: var(--good); font-size: 0.75rem; font-weight: 600; }
  .part > li { display: flex; gap: 0.5rem; }
  .verdict { align-content: end; }
  .plan.chosen { border-color: var(--good); }
  .shared { display: flex; flex-wrap: wrap; gap: 0.4rem; }
  .shared > li { padding: 0.2rem 0.6rem; border-radius: 6px; background: var(--good-tint); color: var(--good); font-weight: 600; }
  .talk { max-height: 24rem; overflow-y: auto; }
  .talk > ul { display: grid; gap: 0.6rem; }
  .talk li { display: flex; gap: 0.5rem; }
  .talk .bubble { min-width: 0; padding: 0.4rem 0.7rem; border-radius: 2px 10px 10px; background: var(--sunken); }
  .head-hash { display: block; margin-top: 0.25rem; }

  @media (max-width: 50rem) {
    h1 { font-size: 1.2rem; }
    .room-columns { grid-template-columns: minmax(0, 1fr); }
    .progress > [aria-current] { flex: 2 0 auto; }
    .progress > :not([aria-current]) > span { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
    .invite .qr { width: 6.5rem; height: 6.5rem; }
  }
}
`;
