// What only the feed's events tell: how things were before.
import type { Context } from "./context.js";
import type { Charter, Need, Result } from "./types.js";

const eventsOf = <T>({ state }: Context, kind: string) => Object.values(state.events ?? {}).filter(({ type }) => type === `coalition.${kind}`)
  .sort((a, b) => a.seq - b.seq) as { seq: number; on_behalf_of: string; payload: Partial<T> }[];

/** The present charter, and the one that the viewer last accepted, or else the one before. */
export function charters(context: Context) {
  const all = eventsOf<Charter>(context, "charter");
  const accepted = eventsOf<{ consent: boolean; subject: { kind: string } }>(context, "decide")
    .findLast(({ on_behalf_of, payload }) => on_behalf_of === context.room.mine.seat && payload.consent && payload.subject?.kind === "charter");
  return { now: all.at(-1)?.payload ?? {}, before: all.slice(0, -1).findLast(({ seq }) => !accepted || seq < accepted.seq)?.payload };
}

export const lastHolder = (context: Context, need: Need) => eventsOf<{ task_id: string }>(context, "commit").findLast(({ payload }) => payload.task_id === need.id)?.on_behalf_of;

/** Whether its author has deleted a note. The room's documents are canonical JSON. */
export const withdrawn = (context: Context, note: Result) => eventsOf<{ content: string }>(context, "observe")
  .some(({ on_behalf_of, payload: { content = "" } }) => on_behalf_of === note.by && content.includes(`"for":"${note.id}"`) && content.includes('"status":"discarded"'));

/** The position in the log of the last event that the viewer sees. */
export const lastSeq = ({ state }: Context) =>
  Object.values(state.events ?? {}).reduce((last, { seq }) => Math.max(last, seq), 0);
