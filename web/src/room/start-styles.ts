import { css } from "lit";

/** The styles of the fields that describe an event: its jobs and its times. */
export const startStyles = css`
.rooms {
  .job-fields { display: grid; grid-template-columns: minmax(0, 1fr) 8rem; gap: 0.5rem; align-items: end; }

  dd-room-month { display: grid; gap: 0.5rem; max-width: 26rem; }
  .month-head { display: flex; align-items: center; justify-content: space-between; }
  .month-head > button { min-width: 2.75rem; }
  .month-days { display: grid; grid-template-columns: repeat(7, minmax(0, 1fr)); gap: 2px; text-align: center; }
  .month-days > button { min-width: 0; min-height: 2.75rem; padding: 0; }
  .month-days > :is(.outside, :disabled) { border-color: transparent; box-shadow: none; font-weight: 400; }
  .month-days > button[aria-pressed="true"] {
    border: 2px solid var(--accent); background: var(--accent-tint); color: var(--accent); font-weight: 700;
  }
  .picked { padding: 0; list-style: none; }
  .picked > li { display: flex; align-items: center; gap: 0.5rem; }
  .picked > li + li { border-top: 1px solid var(--line); }
}
`;
