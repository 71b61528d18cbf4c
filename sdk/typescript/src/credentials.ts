// Finds credentials in texts.

export const hiddenPrefix = "hidden:hmac-sha256:";

const hidden = new RegExp(`^${hiddenPrefix}[0-9a-f]{64}$`);

export const isHidden = (value: unknown): boolean => typeof value === "string" && hidden.test(value);

/** A URL with a login, a private key, other credentials in a well-known form, or a person's address or number. */
const suspects = [
  /:\/\/[^/\s@]+@/,
  /-----BEGIN /,
  /\b(bearer|basic) [\w+/.=-]{12}/i,
  /(password|passwd|pwd|secret|token|key|sig|signature)"?\s?[=:]/i,
  /\b([sr]k[-_]|gh[opsu]_|xox[a-z]-|glpat-|whsec_|AKIA|AIza)[\w-]{6}/,
  /[^\s@]@[^\s@.]+\.\w/,
  /(?<![\w-])\d{4}([ -]?\d){9,15}(?![\w-])/,
  /^\d{4}-\d\d-\d\d/,
  /\+\d{7}/,
  /(?<![\w-])(?!\d{7,8}(?![\d().-]))\d([().-]{0,2}\d){6,}(?![\w-])/,
];

/** Whether a text has a run of letters and digits that is too long for a word or a number. A UUID has none. */
const hasToken = (text: string) => text.match(/[A-Za-z\d]{16,}/g)?.some((run) => run.length >= 32 || /\d/.test(run));

/** Whether an object's id stays out of the log. */
export function looksPrivate(id: string): boolean {
  if (!/^\S{1,200}$/.test(id) || id.startsWith(hiddenPrefix)) return true;
  return suspects.some((form) => form.test(id)) || hasToken(id) === true;
}

/** Each alternative has one group. The first takes a URL's host and path with it, so that no other matches in those. */
const pieces = new RegExp(
  [
    String.raw`://([^/?#\\\s"]*)[^?#\s"]*`,
    String.raw`-----BEGIN [A-Z ]{1,40}-----([\w+/=\r\n]+)`,
    String.raw`\b(?:bearer|basic) ([\w+/.=-]{12,})`,
    String.raw`(?:password|passwd|pwd|secret|token|key|sig|signature)"?\s?[=:](?!//)\s?["']?([^\s&;#"'\x60$|<>()\\]+)`,
    String.raw`\b(?:[sr]k[-_]|gh[opsu]_|xox[a-z]-|glpat-|whsec_|AKIA|AIza)([\w-]{16,})`,
  ].join("|"),
  "dgi",
);

export type Span = [start: number, end: number];

/** Where the credentials in a text are. Whoever writes the text can hide nothing else by making it look like one. */
export function credentialsIn(text: string): Span[] {
  return [...text.matchAll(pieces)].flatMap((match) => {
    const span = match.indices?.slice(1).find(Boolean);
    if (!span) return [];
    return match[1] === undefined ? [span] : loginsIn(match[1], span[0]);
  });
}

/** A database's URL can have several hosts, each with a login. */
function loginsIn(authority: string, offset: number): Span[] {
  return [...authority.matchAll(/(.+?)@[^,@]*(?:,|$)|.+/g)].flatMap(({ 1: login, index }): Span[] =>
    login ? [[offset + index, offset + index + login.length]] : [],
  );
}
