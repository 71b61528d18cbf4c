// Runs the Go verifier. The first message is its compressed WebAssembly, and each later one a request.
import "./wasm_exec.js";

declare const Go: new () => { importObject: WebAssembly.Imports; run(instance: WebAssembly.Instance): Promise<void> };
declare const deliberdVerify: (request: string) => string;

let started: Promise<void>;

async function start(compressed: Blob) {
  const go = new Go();
  const code = await new Response(compressed.stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
  void go.run((await WebAssembly.instantiate(code, go.importObject)).instance);
}

onmessage = async ({ data, ports }: MessageEvent<Blob | string>) => {
  if (typeof data !== "string") {
    started = start(data);
    return;
  }
  try {
    await started;
    ports[0]?.postMessage(deliberdVerify(data));
  } catch (error) {
    ports[0]?.postMessage(JSON.stringify({ error: { code: "verifier_unavailable", message: `the verifier failed: ${String(error)}`, fix: "reload the page" } }));
  }
};
