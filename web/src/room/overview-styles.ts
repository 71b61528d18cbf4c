import { css } from "lit";

/** The overview's additions to the console's styles. */
export const overviewStyles = css`
.event, .attendance { display: grid; gap: 0.25rem; overflow-wrap: anywhere; }
.event > p { display: flex; align-items: center; gap: 0.5rem; }
.event > .when { font-size: 1.05rem; font-weight: 600; }
.event > .when small { display: block; font-weight: 400; }
.plan-note { padding: 0.65rem 0.75rem; border-radius: var(--radius); background: var(--sunken); }

.job-list {
  padding: 0; border-top: 1px solid var(--line); list-style: none; overflow-wrap: anywhere;
  > li {
    display: flex; flex-wrap: wrap; align-items: center; gap: 0.4rem 0.65rem;
    padding-block: 0.4rem; border-bottom: 1px solid var(--line);
  }
  > li > :first-child { flex: 1 1 0; min-width: 0; }
  .job::first-letter { text-transform: uppercase; }
}
.holders {
  display: flex; flex-wrap: wrap; gap: 0 0.4rem;
  .taken, .toned { display: inline-flex; flex-wrap: wrap; align-items: center; gap: 0 0.25rem; }
  small { color: var(--muted); font-size: 0.8125rem; }
}

.poll {
  position: relative; overflow-x: auto;
  th, td { padding: 0.3rem 1px; text-align: center; vertical-align: middle; }
  th:first-child {
    position: sticky; inset-inline-start: 0; z-index: 1; min-width: 11rem; padding-inline-end: 0.4rem;
    background: var(--surface); text-align: start; white-space: normal;
  }
  thead th { vertical-align: bottom; }
  thead:not(.crowded) th + th { padding-inline: 0.25rem; }
  thead span { display: inline-block; max-inline-size: 4.5rem; overflow: hidden; text-overflow: ellipsis; }
  tbody th { color: var(--text); font-size: 0.8125rem; }
  tbody th > div { display: flex; align-items: center; justify-content: space-between; gap: 0.3rem; }
  button { flex: none; }
  small { display: block; color: var(--muted); font-size: 0.75rem; font-weight: 400; }
  .vote {
    display: block; min-width: 1.5rem; border-radius: 4px; background: var(--tint); color: var(--tone);
    font-size: 0.8125rem; line-height: 2rem; white-space: nowrap;
  }
  .vote::before { content: attr(data-sign); }
  @media (max-width: 50rem) {
    .crowded span { writing-mode: vertical-rl; }
  }
}
`;
