// Writes the files of `deliberd activity --export`. See docs/reference/activity.md.
import { clusterId, query } from "../api/index.js";
import type { Item, Page } from "./feed.js";
import type { Filter } from "./filter.js";

export interface Exported {
  items: number;
  /** JSON lines, with the proofs. */
  jsonl: string[];
  csv: string[];
}

/** An agent's word on what others have decided must not look like a decision. */
const hearsay = ({ kind, result = "" }: Item) => kind === "call" && ["approved", "standing", "rejected"].includes(result);

const columns: Record<string, (item: Item) => string | number | undefined> = {
  time: (item) => new Date(item.time_ms).toISOString(),
  kind: (item) => item.kind,
  owner: (item) => item.owner,
  actor: (item) => item.actor,
  project: (item) => item.project,
  run: (item) => item.run,
  agent: (item) => item.call?.agent,
  tool: (item) => item.call?.tool,
  title: (item) => item.title,
  rule: (item) => item.rule ?? item.call?.rule,
  result: (item) => (hearsay(item) ? `reported ${item.result}` : item.result),
  by: (item) => item.by?.join(" "),
  passkeys: (item) => item.passkeys?.join(" "),
  against: (item) => item.against?.join(" "),
  subject: (item) => item.call?.subject ?? item.subject,
  index: (item) => item.index,
  row: (item) => item.row,
};

/** A spreadsheet may also begin a cell at a semicolon, a tab or a line end. An apostrophe keeps it from running that. */
function cell(value: string | number | undefined): string {
  const guarded = String(value ?? "")
    .replace(/^[\t\r\n]/, "'$&")
    .replace(/(^|[;\r\n\t])([ "]*[=+\-@＝＋－＠])/g, "$1'$2");
  return /^ |[",;\t\r\n]/.test(guarded) ? `"${guarded.replaceAll('"', '""')}"` : guarded;
}

const byteOrderMark = "\ufeff";

const csvLine = (cells: (string | number | undefined)[]) => `${cells.map(cell).join(",")}\r\n`;

/** Canonical JSON, so that leaves keep their hashes, but without the limits on what may be signed. */
function json(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(json).join(",")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${json(field)}`).join(",")}}`;
}

const jsonLine = (value: object) => `${json(value)}\n`;

/** Reads everything that matches, with the proof of each event. */
export async function collect(filter: Filter, progress: (items: number) => void, signal: AbortSignal): Promise<Exported> {
  const jsonl = [jsonLine({ kind: "export", format: 1, cluster: await clusterId(), filter })];
  const csv = [byteOrderMark + csvLine(Object.keys(columns))];
  let items = 0;
  let proven: number | undefined;
  let cursor: string | undefined;
  do {
    const page = await query<Page>("log.activity", { ...filter, limit: 1000, proofs: true, ...(cursor && { cursor }) }, signal);
    const proofs = new Map(page.proofs?.map(({ index, proof }) => [index, proof]));
    for (const item of page.items) {
      if (item.index !== proven) jsonl.push(jsonLine({ kind: "proof", index: item.index, proof: proofs.get(item.index) }));
      proven = item.index;
      jsonl.push(jsonLine(item));
      csv.push(csvLine(Object.values(columns).map((column) => column(item))));
    }
    items += page.items.length;
    cursor = page.next;
    progress(items);
  } while (cursor);
  jsonl.push(jsonLine({ kind: "end", items }));
  return { items, jsonl, csv };
}
