import { css } from "lit";

/** The styles of the fields that describe an event: its jobs and its times. */
export const startStyles = css`
.rooms {
  .job-fields { display: grid; grid-template-columns: minmax(0, 1fr) 8rem; gap: 0.5rem; align-items: end; }
}
`;
