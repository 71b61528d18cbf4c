// A person behind the official MCP client, who sees the App under the official ext-apps host.
import { join } from "node:path";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { ElicitRequestSchema, type CallToolRequest, type ElicitResult } from "@modelcontextprotocol/sdk/types.js";
import type { Page } from "@playwright/test";
import { buildSync } from "esbuild";
import { expect } from "./fixtures.js";

/** Redeems an invitation or a short code for a hosted seat at /mcp. */
export async function hostedTransport(node: string, secret: { invitation?: string; code?: string }) {
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(secret) };
  const { token } = (await (await fetch(`${node}/invitations/redeem`, request)).json()) as { token: string };
  const requestInit = { headers: { Authorization: `Bearer ${token}` } };
  return new StreamableHTTPClientTransport(new URL(`${node}/mcp`), { requestInit });
}

export class McpGuest {
  readonly client = new Client({ name: "test", version: "1" }, { capabilities: { elicitation: { form: {} } } });
  /** The messages of the forms that the person was shown. */
  readonly forms: string[] = [];
  reply: ElicitResult = { action: "accept", content: { consent: "yes" } };
  coalition = "";

  constructor(readonly page: Page) {
    this.client.setRequestHandler(ElicitRequestSchema, ({ params }) => {
      this.forms.push(params.message);
      return this.reply;
    });
  }

  get app() {
    return this.page.frameLocator("iframe");
  }

  async join(transport: Parameters<Client["connect"]>[0], invite: string, name?: string) {
    await this.client.connect(transport);
    const joined = await this.client.callTool({ name: "join_coalition", arguments: { invite, name } });
    expect(joined.structuredContent).toHaveProperty("coalition_id");
    this.coalition = (joined.structuredContent as { coalition_id: string }).coalition_id;
  }

  view() {
    return this.client.callTool({ name: "my_view", arguments: { coalition_id: this.coalition } });
  }

  /** The text of my_view, without the JSON that follows it. */
  async text() {
    const [first] = (await this.view()).content as { text: string }[];
    return first?.text.split("\n\n{")[0] ?? "";
  }

  async showApp() {
    const { client, page } = this;
    const tool = (await client.listTools()).tools.find(({ name }) => name === "my_view");
    const { resourceUri: uri } = tool?._meta?.ui as { resourceUri: string };
    const { text, mimeType } = (await client.readResource({ uri })).contents[0] as { text: string; mimeType: string };
    expect([uri, mimeType]).toEqual(["ui://coalitionkit/surface-v1.html", "text/html;profile=mcp-app"]);
    const entryPoints = [join(import.meta.dirname, "app-host.ts")];
    const [host] = buildSync({ entryPoints, bundle: true, minify: true, write: false }).outputFiles;
    await page.exposeFunction("callTool", (params: CallToolRequest["params"]) => client.callTool(params));
    await page.addScriptTag({ content: host?.text });
    await page.evaluate(([html, result]) => window.showApp(html, result), [text, (await this.view()) as unknown] as const);
  }

  async screenshot(name: string) {
    const directory = process.env.SCREENSHOTS;
    if (directory) await this.page.locator("iframe").screenshot({ path: join(directory, `${name}.png`) });
  }
}
