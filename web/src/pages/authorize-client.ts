// What both forms of the consent page say about the client.
import { html } from "lit";
import type { AuthorizationRequest } from "../identity/consent.js";
import { text } from "../ui/text.js";

/** Who gets the code. Unlike its name, a client cannot make this up. */
export function destination(uri: string): string {
  const url = new URL(uri);
  if (url.protocol === "https:") return url.host;
  if (url.protocol === "http:") return `a program on this computer (${url.host})`;
  // The app may be a browser, as with microsoft-edge:https://example.com, so the scheme alone would hide a website.
  return `the app that opens ${uri}`;
}

export const clientFacts = (request: AuthorizationRequest): [string, unknown][] => [
  ["Client", html`<strong>${text(request.client_name)}</strong> <span class="muted">(the name is not verified)</span>`],
  ["Access goes to", html`<strong>${destination(request.redirect_uri)}</strong>`],
];
