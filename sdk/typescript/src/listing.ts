// One node's list of the decided requests, with limits on what a false list can cost.
import type { Caller } from "./caller.js";
import { DeliberdError, reading } from "./errors.js";
import { checkId, readFields, type Fields } from "./record.js";

/** Rows of a full page. */
const page = 100;
/** Of one page. */
const maxRows = 10 * page;
/** Milliseconds within which a node must return a page. */
const listTime = 5000;
/** A node passes over 10,000 other requests for each. */
const maxShortPages = 100;
/** Milliseconds for all of them. */
const shortPagesTime = 10_000;

interface Page {
  rows: Fields[];
  cursor: string;
}

/** A node's list cannot be read, is false, or has used up its budget. */
export class FaultyList extends Error {}

/** One reading of a node's list. */
export class Listing {
  #staleLeft = 2 * page;

  constructor(
    private readonly caller: Caller,
    private readonly node: string,
    private readonly tools: string[],
  ) {}

  async *rows(): AsyncGenerator<Fields> {
    let [after, shortPages, waited] = ["", 0, 0];
    while (shortPages < maxShortPages && waited < shortPagesTime) {
      const began = performance.now();
      const { rows, cursor } = await this.#page(after);
      if (rows.length < page) [shortPages, waited] = [shortPages + 1, waited + performance.now() - began];
      yield* rows;
      if (!cursor) return;
      after = cursor;
    }
    throw new FaultyList();
  }

  /** A row was not in the queue when it was read again. */
  noteStale(): void {
    if (--this.#staleLeft < 0) throw new FaultyList();
  }

  /** While the program has worked on a row, other workers may have finished the rest of its page. */
  noteDelivered(): void {
    this.#staleLeft = Math.min(this.#staleLeft + page, 2 * page);
  }

  async #page(after: string): Promise<Page> {
    const { session, signal } = this.caller;
    const read = async () => {
      const params = { tools: this.tools, ...(after && { after }) };
      return readPage(await session.ask(this.node, "gate.requests", params, listTime, signal), after);
    };
    return reading("the list of requests", read, signal).catch((error: unknown) => {
      throw error instanceof DeliberdError ? new FaultyList(error.message, { cause: error }) : error;
    });
  }
}

function readPage({ requests, next }: { requests: unknown[]; next?: string }, after: string): Page {
  if (requests.length > maxRows) throw new RangeError("the page has too many rows");
  const [rows, cursor] = [requests.map(readFields), next ? checkId(next) : ""];
  let last = after;
  for (const { id } of rows) {
    if (!precedes(last, checkId(id))) throw new RangeError("the ids do not ascend");
    last = id;
  }
  if (cursor && (precedes(cursor, last) || cursor === after)) throw new RangeError("the cursor does not advance");
  return { rows, cursor };
}

/** The nodes order ids by code point, and `<` would order them by UTF-16 unit. */
function precedes(first: string, second: string): boolean {
  let index = 0;
  while (index < first.length && first[index] === second[index]) index++;
  return (first.codePointAt(index) ?? -1) < (second.codePointAt(index) ?? -1);
}
