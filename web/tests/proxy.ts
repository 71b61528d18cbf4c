import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, type Fixtures } from "@playwright/test";
import type { Cluster } from "./cluster.js";

const prefix = "/apps/deliberd";

export const proxy: Fixtures<{ proxied: string }, object, { cluster: Cluster }> = {
  /** A reverse proxy that maps the prefix to the node's root. Outside the prefix, only a client's OAuth discovery may look. */
  async proxied({ cluster }, use) {
    const lost: string[] = [];
    const server = createServer((from, to) => {
      const path = from.url ?? "";
      if (!path.startsWith(prefix)) {
        if (!/^\/(callback|favicon|\.well-known\/(oauth|openid)-)/.test(path)) lost.push(path);
        return void to.writeHead(path.startsWith("/callback") ? 200 : 404).end("elsewhere");
      }
      const onward = request(cluster.url + path.slice(prefix.length), { method: from.method, headers: { ...from.headers, "x-forwarded-prefix": prefix } }, (answer) => {
        to.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
        answer.pipe(to);
      });
      to.on("close", () => onward.destroy());
      from.pipe(onward.on("error", () => to.destroy()));
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    await use(`http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`);
    server.closeAllConnections();
    server.close();
    expect(lost).toEqual([]);
  },
};
