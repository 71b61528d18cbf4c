import { html } from "lit";

const upTo3 = new Intl.NumberFormat("en", { maximumFractionDigits: 3 });
const dates = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });
const days = new Intl.DateTimeFormat(undefined, { dateStyle: "medium" });

export const number = (value: number | string) => upTo3.format(Number(value)).replace("-", "−");

export const percent = (share: number) => `${Math.round(share * 100)}%`;

export const count = (n: number, noun: string, plural = `${noun}s`) => `${number(n)} ${n === 1 ? noun : plural}`;

const conjunction = new Intl.ListFormat("en-GB");

/** Some names as a phrase, such as "ada, ben and 4 others". */
export const names = (all: string[]) => conjunction.format(all.length > 6 ? [...all.slice(0, 5), count(all.length - 5, "other")] : all);

export const dateTime = (ms: number) => dates.format(ms);

export const date = (ms: number) => days.format(ms);

/** A length of time in its two largest units. */
export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const parts = [[Math.floor(seconds / 86400), "d"], [Math.floor(seconds / 3600) % 24, "h"], [Math.floor(seconds / 60) % 60, "min"], [seconds % 60, "s"]] as const;
  const first = parts.findIndex(([n]) => n > 0);
  if (first < 0) return "0 s";
  return parts.slice(first, first + 2).filter(([n]) => n > 0).map((part) => part.join(" ")).join(" ");
}

/** A code such as "no_verdict" as the label "No verdict". */
export const words = (code: string) => code.charAt(0).toUpperCase() + code.slice(1).replace(/[_-]/g, " ");

export const shorten = (value: string, length: number) => (value.length > length ? `${value.slice(0, length - 1).toWellFormed()}…` : value);

/** A node id by its end, since all begin alike. */
export const nodeName = (id: string) => html`<code class="nowrap" title=${id}>…${id.slice(-8)}</code>`;
