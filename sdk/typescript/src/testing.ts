// A temporary cluster for tests in Node. It needs the deliberd program on the PATH.
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { Client } from "./client.js";
import { InputError, UnavailableError } from "./errors.js";
import { sleep } from "./http.js";
import { parseConfig } from "./settings.js";

/** Runs `deliberd dev` on free loopback ports. It has the agents ada, ben, cyd, dee and eve, the people kim and lee, and `program` for the code under test. */
export class Cluster {
  readonly dir: string = mkdtempSync(join(tmpdir(), "deliberd-"));
  nodes: string[] = [];
  readonly #options = { cwd: this.dir, env: Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("DELIBERD_"))) };
  readonly #process: ChildProcess;
  readonly #ended: Promise<unknown>;
  readonly #kill = () => this.#process.kill("SIGKILL");
  #failure: Error | undefined;

  private constructor(nodes: number, private readonly program: string) {
    let log = "";
    const command = ["dev", "--nodes", String(nodes), "--dir", ".", "--http", "127.0.0.1:0", "--timeout", "2m"];
    this.#process = spawn(program, command, { ...this.#options, stdio: ["ignore", "ignore", "pipe"] });
    this.#process.stderr?.on("data", (chunk: Buffer) => (log = (log + chunk.toString()).slice(-2000)));
    this.#process.on("error", () => (this.#failure = new InputError("no_program", `${program} is not on the PATH`, "run `go install ./cmd/deliberd` in a clone")));
    this.#ended = new Promise((ended) => this.#process.on("close", ended));
    void this.#ended.then(() => (this.#failure ??= new UnavailableError("not_ready", `deliberd dev has ended: ${log}`, "correct what it reports")));
    process.on("exit", this.#kill);
  }

  static async start({ nodes = 1, program = "deliberd" }: { nodes?: number; program?: string } = {}): Promise<Cluster> {
    const cluster = new Cluster(nodes, /[/\\]/.test(program) ? resolve(program) : program);
    const config = join(cluster.dir, "deliberd.yaml");
    try {
      while (!cluster.nodes.length) {
        await sleep(20);
        if (cluster.#failure) throw cluster.#failure;
        if (existsSync(config)) cluster.nodes = parseConfig(config, readFileSync(config, "utf8")).node?.split(",") ?? [];
      }
      await cluster.add("lee", { kind: "human" });
      await cluster.add("program");
      return cluster;
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  /** The variables with which `new Client()` acts as this principal. */
  env(name = "program"): { DELIBERD_CONFIG: string; DELIBERD_NODE: string; DELIBERD_AS: string } {
    return { DELIBERD_CONFIG: join(this.dir, "deliberd.yaml"), DELIBERD_NODE: this.nodes.join(), DELIBERD_AS: join(this.dir, "keys", `${name}.json`) };
  }

  client(name = "program"): Client {
    return new Client({ nodes: this.nodes, identity: this.env(name).DELIBERD_AS });
  }

  /** Registers another agent, or a human. */
  async add(name: string, { kind = "agent" }: { kind?: "agent" | "human" } = {}): Promise<void> {
    await this.run("agent", "new", name);
    await this.run("agent", "register", name, "--kind", kind, "--as", "operator");
  }

  /** While `work` runs, these principals vote on every request, in this order: `voting({ kim: "yes", lee: "no" }, work)`. */
  async voting<T>(choices: Record<string, "yes" | "no" | "abstain">, work: () => Promise<T>, { reason = "" }: { reason?: string } = {}): Promise<T> {
    const clients = Object.keys(choices).map((name) => this.client(name));
    let done = false;
    const vote = async () => {
      for (; !done; await sleep(20)) {
        for (const client of clients) {
          for await (const request of client.inbox({ wait: false })) {
            if (request.kind !== "agora.vote") continue;
            const { proposal, votes } = request.details;
            const next = clients.find(({ id }) => proposal.voters?.includes(id) && !votes?.[id]);
            if (next === client) await request.answer({ choice: choices[client.id], reason });
          }
        }
      }
    };
    const voters = vote();
    try {
      return await Promise.race([work(), voters as Promise<never>]);
    } finally {
      done = true;
      await voters;
    }
  }

  /** Stops the node that leads. `run("dev", "heal", "--dir", ".")` starts it again. */
  async killLeader(): Promise<void> {
    for (let at = 0; ; at = (at + 1) % this.nodes.length) {
      const status = await new Client({ nodes: this.nodes[at], identity: this.env().DELIBERD_AS }).node.status().catch(() => undefined);
      if (status?.role === "leader") return void (await this.run("dev", "kill", String(at + 1), "--dir", "."));
    }
  }

  /** Runs a deliberd command in the cluster's directory, and returns its output. */
  async run(...args: string[]): Promise<string> {
    try {
      return (await promisify(execFile)(this.program, args, this.#options)).stdout;
    } catch (error) {
      throw new InputError("command_failed", (error as Error).message, "correct the command");
    }
  }

  async close(): Promise<void> {
    process.off("exit", this.#kill);
    this.#kill();
    await this.#ended;
    rmSync(this.dir, { recursive: true, force: true });
  }
}
