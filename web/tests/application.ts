import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { OAuthClientProvider } from "@modelcontextprotocol/sdk/client/auth.js";
import type { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import type { OAuthClientInformationMixed, OAuthTokens } from "@modelcontextprotocol/sdk/shared/auth.js";
import type { Page } from "@playwright/test";
import { button, expect } from "./fixtures.js";

/** What an application gives the SDK: somewhere to keep credentials, and a way to open a browser. */
export class Application implements OAuthClientProvider {
  client: OAuthClientInformationMixed | undefined;
  saved: OAuthTokens | undefined;
  authorizationUrl = "";
  private verifier = "";
  readonly clientMetadata;

  constructor(readonly redirectUrl: string) {
    this.clientMetadata = { client_name: "Test <b>client</b>", redirect_uris: [redirectUrl], grant_types: ["authorization_code", "refresh_token"], token_endpoint_auth_method: "client_secret_post" };
  }

  state = () => "a b&c=%2F#";
  clientInformation = () => this.client;
  saveClientInformation = (client: OAuthClientInformationMixed) => void (this.client = client);
  tokens = () => this.saved;
  saveTokens = (tokens: OAuthTokens) => void (this.saved = tokens);
  invalidateCredentials = () => void (this.saved = undefined);
  redirectToAuthorization = (url: URL) => void (this.authorizationUrl = url.href);
  saveCodeVerifier = (verifier: string) => void (this.verifier = verifier);
  codeVerifier = () => this.verifier;

  /** Presses a button on the consent page, and returns the parameters that come back. */
  async answer(page: Page, name: string) {
    await button(page, name).click();
    await page.waitForURL((url) => url.href.startsWith(this.redirectUrl));
    const { searchParams } = new URL(page.url());
    expect(searchParams.get("state")).toBe(this.state());
    return searchParams;
  }

  /**
   * Connects an authorized client, and waits for the response to the GET request that the SDK then sends
   * in the background. If the test ended the grant before that response, the SDK would start a second
   * authorization, and overwrite the PKCE verifier of the one that the test starts.
   */
  async connect(client: Client, url: string) {
    let status: number | undefined;
    const watchedFetch = async (target: string | URL, init?: RequestInit) => {
      const response = await fetch(target, init);
      if (init?.method === "GET" && String(target) === url) status = response.status;
      return response;
    };
    await client.connect(new StreamableHTTPClientTransport(new URL(url), { authProvider: this, fetch: watchedFetch }));
    await expect.poll(() => status, { message: "the background GET request should get 405" }).toBe(405);
  }
}

/** The fixture of an application whose redirect URI responds. */
// eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from the pattern.
export async function withApplication({}, use: (app: Application) => Promise<void>) {
  const callback = createServer((_, response) => response.end("done")).listen(0, "127.0.0.1");
  await once(callback, "listening");
  await use(new Application(`http://127.0.0.1:${(callback.address() as AddressInfo).port}/callback`));
  callback.closeAllConnections();
  callback.close();
}
