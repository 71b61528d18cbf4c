import { css } from "lit";

/** The styles of AvailabilityGrid and CalendarWeek. */
export const timeStyles = css`
.surface .availability {
  position: relative;
  scroll-padding-inline-start: 5rem;
  user-select: none;
  table tr { border: 0; }
  table tr > :is(th, td):nth-child(n) { padding: 2px; border: 0; text-align: center; vertical-align: middle; }
  thead th { width: 10rem; white-space: normal; }
  tr > :first-child { position: sticky; inset-inline-start: 0; width: 1%; background: var(--surface); }
  button { display: flex; width: 100%; min-width: 2rem; padding: 0; outline-offset: 0; font-size: 0.75rem; }
  button[aria-pressed="true"] { border-color: var(--primary); background: var(--primary); color: var(--on-primary); }
  button[aria-disabled="true"] { border-style: dashed; background: var(--sunken); cursor: not-allowed; }
}
.surface .calendar {
  --hour: 3.25rem;
  container-type: inline-size;
  .hours { display: none; }
  .day {
    display: grid;
    grid-template-columns: 5.5rem minmax(0, 1fr);
    padding-block: 0.4rem;
    border-top: 1px solid var(--line);
  }
  .day > time { grid-row: span 2; }
  .day[aria-current] > time { color: var(--accent); text-decoration: underline; }
  .event {
    display: flex;
    flex-direction: column;
    align-items: start;
    justify-content: start;
    gap: 0;
    width: 100%;
    margin-block-end: 2px;
    padding: 0.2rem 0.35rem;
    border: 0;
    border-inline-start: 3px solid var(--accent);
    border-radius: 4px;
    background: var(--accent-tint);
    font-size: 0.8125rem;
    font-weight: 400;
    text-align: start;
  }
  @container (min-width: 40rem) {
    .week { display: grid; grid-template: auto auto auto / auto var(--days); }
    .hours {
      display: grid;
      grid-area: 3 / 1;
      grid-auto-rows: var(--hour);
      padding-inline-end: 0.4rem;
      color: var(--muted);
      font-size: 0.75rem;
    }
    .day {
      grid-row: 1 / 4;
      grid-template: subgrid / minmax(0, 1fr);
      padding: 0;
      border-top: 0;
      border-inline-start: 1px solid var(--line);
    }
    .day > time { grid-row: 1; padding: 0.3rem; text-align: center; }
    .timed { position: relative; background: linear-gradient(var(--line) 1px, transparent 0) 0 0 / 100% var(--hour); }
    .block {
      position: absolute;
      inset-block-start: calc(var(--from) * var(--hour));
      inset-inline-start: calc(100% * var(--lane) / var(--lanes));
      width: calc(100% / var(--lanes) - 2px);
      height: calc(var(--length) * var(--hour) - 1px);
    }
    .block > .event { height: 100%; min-height: 100%; overflow: hidden; font-size: 0.75rem; }
    .block > .event:focus { position: relative; z-index: 1; height: auto; }
  }
}
`;
