// What a call changes, as its requester has learned from git. toolcall.Change in Go agrees with it.
import { count, shorten } from "./format.js";
import { isObject, isSecret } from "./value.js";

// Each shape has the values of absent fields, and one example of a list's items.
const commit = { id: "", author: "", subject: "", files: [""], more_files: 0 };
const update = {
  ref: "", old: "", new: "", forced: false, shared: false,
  commits: [commit], more_commits: 0, dropped: [commit], more_dropped: 0, points_to: [commit],
};
const change = {
  held: "",
  pushes: [{ remote: "", url: "", server: "", repository: "", unknown: "", state: "", updates: [update] }],
  lost: [{ path: "", state: "", bytes: 0 }],
  more_lost: 0,
  may_lose_more: false,
  scripts: [{ path: "", sha256: "", text: "", cut: false }],
  diffs: [{ path: "", text: "", cut: false }],
};

export type Commit = typeof commit;
export type Update = typeof update;
export type Change = typeof change;

/** Fills in the absent fields of a value. It is undefined if the value has anything that the shape lacks. */
export function conform(value: unknown, shape: unknown): unknown {
  if (Array.isArray(shape)) {
    const list = value ?? [];
    const items = Array.isArray(list) ? list.map((item) => conform(item, shape[0])) : undefined;
    return items?.includes(undefined) ? undefined : items;
  }
  if (isObject(shape)) {
    if (!isObject(value) || Object.keys(value).some((name) => !Object.hasOwn(shape, name))) return undefined;
    const fields = Object.entries(shape).map(([name, part]) => [name, conform(value[name], part)] as const);
    return fields.some(([, field]) => field === undefined) ? undefined : Object.fromEntries(fields);
  }
  const given = isSecret(value) ? "(hidden)" : (value ?? shape);
  const isNoCount = typeof given === "number" && (!Number.isSafeInteger(given) || given < 0);
  return typeof given !== typeof shape || isNoCount ? undefined : given;
}

/** It is undefined unless all of the value is understood, which must then be shown as it was sent. */
export const readChange = (value: unknown) => conform(value, change) as Change | undefined;

/** Git writes zeros for a ref that does not exist. */
export const isAbsent = (id: string) => /^0+$/.test(id);

export const refName = (ref: string) => ref.replace(/^refs\/tags\//, "tag ").replace(/^refs\/heads\//, "");

function updateSummary(u: Update): string {
  const [name, gained] = [shorten(refName(u.ref), 80), u.commits.length + u.more_commits];
  if (isAbsent(u.new)) return `deletes ${name}`;
  if (isAbsent(u.old)) return `creates ${name}${gained > 0 ? ` with ${count(gained, "commit")}` : ""}`;
  const dropped = u.dropped.length + u.more_dropped;
  const drops = dropped > 0 ? `drops ${count(dropped, "commit")}` : "may drop commits";
  return `${u.forced ? `${drops} and force-pushes` : "pushes"}${gained > 0 ? ` ${count(gained, "commit")}` : ""} to ${name}`;
}

function some(list: string[], unlisted = 0): string {
  const more = list.slice(3).length + unlisted;
  return list.slice(0, 3).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

export const sharedFirst = <T extends Update>(updates: T[]) => updates.toSorted((a, b) => Number(b.shared) - Number(a.shared));

function placeOf({ remote, url }: Change["pushes"][number]): string {
  return remote ? ` at ${shorten(remote, 80)}` : url && " at an unnamed remote";
}

/** Such as "pushes 2 commits to main at origin". It is empty if the call neither pushes nor loses anything. */
export function summaryOf({ pushes, lost, more_lost }: Change): string {
  const updates = pushes.flatMap((push) => push.updates.map((u) => ({ ...u, place: placeOf(push) })));
  const pushed = some(sharedFirst(updates).map((u) => updateSummary(u) + u.place));
  const files = lost.length > 0 ? some(lost.map(({ path }) => shorten(path, 120)), more_lost) : count(more_lost, "file");
  const unknown = pushes.some((push) => push.unknown) ? "pushes to an unknown target" : "";
  return [unknown, pushed, lost.length + more_lost > 0 ? `loses ${files}` : ""].filter(Boolean).join("; ");
}
