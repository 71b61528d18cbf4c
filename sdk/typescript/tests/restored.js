// A restored cluster, which `deliberd dev` cannot start.
import { execFile, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { Client } from "deliberd";

const canListen = (socket) => once(socket, "listening").then(() => true, () => false);

/**
 * A TCP port for the rest of a test. It is below the ports that the system assigns, and the UDP port of the same
 * number reserves it against other tests while no node listens.
 */
async function reservePort(t) {
  for (let tries = 0; tries < 1000; tries++) {
    const port = randomInt(20_000, 30_000);
    const reservation = createSocket("udp4").unref();
    t.after(() => reservation.close());
    if (!(await canListen(reservation.bind(port, "127.0.0.1")))) continue;
    const probe = createServer();
    if (!(await canListen(probe.listen(port, "127.0.0.1")))) continue;
    await once(probe.close(), "close");
    return port;
  }
  throw new Error("no free port");
}

/** A directory in which one node will run. */
async function site(t) {
  const dir = mkdtempSync(join(tmpdir(), "deliberd-"));
  const http = `127.0.0.1:${await reservePort(t)}`;
  const peers = `/ip4/127.0.0.1/tcp/${await reservePort(t)}`;
  let stop;
  t.after(async () => {
    await stop?.();
    rmSync(dir, { recursive: true, force: true });
  });
  const run = async (...args) => (await promisify(execFile)("deliberd", args, { cwd: dir })).stdout;
  const serve = async () => {
    const node = spawn("deliberd", ["run"], { cwd: dir, stdio: "ignore" });
    const closed = once(node, "close");
    stop = () => node.kill("SIGKILL") && closed;
    await run("status", "--wait", "1m");
  };
  return { http, peers, run, serve };
}

/** Restores a backup of `cluster` elsewhere. The identities program, kim and lee move to the restored cluster. */
export async function restored(t, cluster, backup) {
  const { http, peers, run, serve } = await site(t);
  const identityOf = (name) => cluster.env(name).DELIBERD_AS;
  await run("restore", backup, ".", "--as", identityOf("operator"), "--http", http, "--listen", peers);
  await run("genesis", "accept", "data/genesis.json", ...["program", "kim", "lee"].map(identityOf));
  await serve();
  return { client: (name = "program") => new Client({ nodes: `http://${http}`, identity: identityOf(name) }) };
}
