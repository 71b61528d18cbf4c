// An MCP Apps host, which mcp-guest.ts bundles into a blank page.
import { AppBridge, PostMessageTransport } from "@modelcontextprotocol/ext-apps/app-bridge";

type Result = Parameters<AppBridge["sendToolResult"]>[0];

declare global {
  interface Window {
    callTool(params: unknown): Promise<Result>;
    showApp(page: string, result: unknown): Promise<void>;
  }
}

window.showApp = async (page, result) => {
  const frame = Object.assign(document.createElement("iframe"), { title: "App", width: "390", height: "900" });
  frame.sandbox.add("allow-scripts");
  document.body.append(frame);
  const bridge = new AppBridge(null, { name: "test", version: "1" }, { serverTools: {} }, { hostContext: { theme: "dark" } });
  bridge.oncalltool = (params) => window.callTool(params);
  bridge.addEventListener("initialized", () => void bridge.sendToolInput({ arguments: {} }).then(() => bridge.sendToolResult(result as Result)));
  bridge.addEventListener("sizechange", ({ height }) => (frame.height = String(height)));
  await bridge.connect(new PostMessageTransport(frame.contentWindow as Window, frame.contentWindow as Window));
  frame.srcdoc = page;
};
