// The faults of NATs and proxies. The console's tests use them too.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { URL } from "node:url";

/** A key and its self-signed certificate for localhost, in one text. */
export function selfSigned() {
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=localhost";
  return execFileSync("openssl", request.split(" "), { encoding: "utf8", stdio: "pipe" });
}

/**
 * Forwards TCP to a URL's port on loopback. After `forget`, the open connections are silent, and new ones work.
 * @param {string} target
 */
export async function forward(target, idleMs = 0) {
  const url = new URL(target);
  const port = Number(url.port);
  const sockets = [];
  let era = 0;
  const server = createServer((client) => {
    const [node, born] = [connect(port, "127.0.0.1"), era];
    sockets.push(client, node);
    client.setTimeout(idleMs, () => client.destroy());
    for (const [from, to] of [[client, node], [node, client]]) {
      from.on("data", (bytes) => born === era && to.write(bytes));
      from.on("close", () => born === era && to.end());
      from.on("error", () => undefined); // "close" follows
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  url.port = server.address().port;
  return {
    url: url.origin,
    forget: () => void era++,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
