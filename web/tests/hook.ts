// A developer's laptop, whose real hook puts calls to the cluster.
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { program, type Cluster } from "./cluster.js";

const policy = `server: our-team
timeout: 10m
takeover: true
rules:
  - name: pushes
    reason: others will see this
    tools: [shell]
    commands: [git push]
    acp: &person {domain: ops.agents, human: true, classification: 1}
  - name: everything else
    tools: ["*"]
    acp: *person
unparsed: everything else
otherwise: deny
`;

/** Its agent is lee-laptop, whose owner is lee. */
export class Laptop {
  readonly project: string;
  private home: string;
  private hooks: ChildProcess[] = [];

  /** `keys` are further top-level keys of its policy. */
  constructor(private cluster: Cluster, keys = "") {
    this.home = join(realpathSync(cluster.dir), "home");
    this.project = join(this.home, "shop");
    mkdirSync(this.project, { recursive: true });
    cluster.file("policy.yaml", policy + keys);
  }

  private get env() {
    return { HOME: this.home, PATH: process.env.PATH };
  }

  git(...args: string[]) {
    const author = ["-c", "user.name=Lee", "-c", "user.email=lee@example.com"];
    execFileSync("git", [...author, ...args], { cwd: this.project, env: this.env, stdio: "pipe" });
  }

  async register() {
    await this.cluster.cli("agent", "new", "lee-laptop");
    await this.cluster.cli("agent", "register", "lee-laptop", "--owner", "lee");
    await this.cluster.act("ops", "registry.grant", { principal: "lee-laptop", pattern: "ops.*", authority: 0, trust: 0 });
  }

  /** Writes a file of the project, and returns its path. */
  write(name: string, lines: string[]) {
    writeFileSync(join(this.project, name), `${lines.join("\n")}\n`);
    return join(this.project, name);
  }

  /** Makes a call as the agent does, and resolves to the hook's exit code. */
  call(tool_name: string, tool_input: object, { agent = "claude-code", session_id = "first" } = {}) {
    const { dir, url } = this.cluster;
    const flags = ["--policy", join(dir, "policy.yaml"), "--key", join(dir, "n0/keys/lee-laptop.json"), "--node", url];
    const hook = spawn(program("deliberd"), ["hook", "run", agent, ...flags, "--wait", "10m"], {
      cwd: this.project, env: this.env, stdio: ["pipe", "ignore", "inherit"],
    });
    hook.stdin.end(JSON.stringify({ hook_event_name: "PreToolUse", cwd: this.project, session_id, tool_name, tool_input }));
    this.hooks.push(hook);
    return new Promise<number | null>((resolve) => hook.on("exit", resolve));
  }

  stop() {
    for (const hook of this.hooks) hook.kill("SIGKILL");
  }
}
