// Finds the nodes and the identity where the deliberd command does. See docs/reference/configuration.md.
/// <reference types="node" />
import { fromStrictBase64 } from "./bytes.js";
import { InputError } from "./errors.js";
import { keyFromSeed, type Signer } from "./keys.js";
import { dataDirectory, system } from "./system.js";

/** The parsed content of an identity file. */
export interface IdentityFile {
  cluster: string;
  id: string;
  key: { d: string };
}

export interface Sources {
  /** The nodes' URLs; DELIBERD_NODE by default. */
  nodes?: string | readonly string[];
  /** An identity file, a name in the keys directory, the file's content, or a WebCrypto key; DELIBERD_AS by default. */
  identity?: string | IdentityFile | Signer;
  /** The hashes of the recoveries that proofs may lead through; DELIBERD_ACCEPT_RECOVERY by default. */
  acceptRecovery?: readonly string[];
}

export interface Settings {
  nodes: string[];
  id: string;
  cluster: string;
  signer: () => Promise<Signer>;
  acceptRecovery: readonly string[];
}

const register = "run `deliberd sdk init NAME`, and set the variables that it prints";
const keys = ["node", "as", "keys", "cacert", "accept_recovery", "autostart"];
const quoted = String.raw`(?:"(?:[^"\\\n]|\\.)*"|'(?:[^'\n]|'')*')`;

const isPath = (name: string) => /[/\\]|\.json$/.test(name);

const list = (text: string) => text.split(",").map((item) => item.trim()).filter(Boolean);

/** An option overrides the environment, which overrides the configuration file. */
export function findSettings({ nodes, identity, acceptRecovery }: Sources): Settings {
  const values = fromSystem({ ...(nodes !== undefined && { node: String(nodes) }), ...(typeof identity === "string" && { as: identity }) });
  const file = typeof identity === "object" ? identity : readIdentity(values.as, values.keys);
  const urls = [...new Set(list(values.node ?? "http://127.0.0.1:7700").map((url) => url.replace(/\/+$/, "")))];
  if (!urls.length || !urls.every((url) => /^https?:\/\/(\[[\da-f:.]+\]|[\w.-]+)(:\d{1,5})?(\/[^\s?#]*)?$/i.test(url))) {
    throw new InputError("bad_endpoint", `the nodes ${JSON.stringify(urls)} are not HTTP or HTTPS URLs`, "use a URL such as http://127.0.0.1:7700");
  }
  return { nodes: urls, signer: signerOf(file), id: file.id, cluster: file.cluster, acceptRecovery: acceptRecovery ?? list(values.accept_recovery ?? "") };
}

function fromSystem(options: Record<string, string>): Record<string, string> {
  const { host, fs, path } = system() ?? {};
  if (!host || !fs || !path) return options;
  const { env } = host;
  const given: Record<string, string> = {};
  for (const key of keys) {
    const value = options[key] ?? (env[`DELIBERD_${key.toUpperCase()}`] || undefined);
    if (value !== undefined) given[key] = value;
  }
  const local = `${dataDirectory()}/gate/deliberd.yaml`;
  const config = env.DELIBERD_CONFIG || ["deliberd.yaml", ...(given.node || given.keys ? [] : [local])].find((name) => fs.existsSync(name));
  const file = config ? parseConfig(config, readFile(config, "bad_config", "check DELIBERD_CONFIG")) : {};
  if (file.autostart === "true") delete file.as; // on the local node, that is the person who approves
  const beside = (name: string) => path.resolve(path.dirname(config ?? "."), name);
  return { ...file, keys: beside(file.keys ?? "keys"), ...(file.as && isPath(file.as) && { as: beside(file.as) }), ...given };
}

function readFile(name: string, code: string, fix: string): string {
  const fs = system()?.fs;
  if (!fs) throw new InputError(code, "this runtime has no files", "give the identity's content as an option");
  try {
    return fs.readFileSync(name, "utf8").replace(/^\uFEFF/, "");
  } catch (error) {
    throw new InputError(code, `${name} cannot be read: ${(error as NodeJS.ErrnoException).code}`, fix);
  }
}

function readIdentity(name: string | undefined, directory = "keys"): IdentityFile {
  if (!name) throw new InputError("no_identity", "DELIBERD_AS does not name the program's identity", register);
  const file = isPath(name) ? name : `${directory}/${name}.json`;
  const text = readFile(file, "no_identity", register);
  try {
    return Object(JSON.parse(text)) as IdentityFile;
  } catch {
    throw new InputError("bad_identity", `the identity file ${file} is not JSON`, register);
  }
}

function signerOf(identity: IdentityFile | Signer): () => Promise<Signer> {
  if ("ciphertext" in identity) throw new InputError("identity_locked", "the identity is encrypted under a passphrase", `give the program its own: ${register}`);
  const { cluster, id } = identity;
  if (!id || typeof id !== "string" || !/^[0-9a-f]{64}$/.test(cluster)) throw new InputError("bad_identity", "the identity has no id, or no cluster because it is not registered", register);
  if ("jwk" in identity) return () => Promise.resolve(identity);
  if (!/^[\w-]{42}[AEIMQUYcgkosw048]$/.test(identity.key?.d)) throw new InputError("bad_identity", "the identity has no private key", register);
  let signer: Promise<Signer> | undefined;
  return () => (signer ??= keyFromSeed(fromStrictBase64(identity.key.d)).then((pair) => ({ ...pair, cluster, id })));
}

/** Reads the client's keys, with lists joined by commas. It takes one-line scalars and lists of them, and refuses other YAML. */
export function parseConfig(name: string, text: string): Record<string, string> {
  const fix = "write each setting as `key: value` at the start of a line, or set DELIBERD_NODE and DELIBERD_AS instead";
  const bare = text.replace(/^\uFEFF/, "").replace(/\r\n?/g, "\n").replace(new RegExp(String.raw`(?<=[\s[,])(${quoted})|(?:^|[ \t])#.*|^---[ \t]*$`, "gm"), "$1");
  const settings = new Map<string, string>();
  for (const entry of bare.split(/\n(?=[^\s\]-])/).filter((lines) => lines.trim())) {
    const [, key, value = ""] = /^([a-z_]+)[ \t]*:(\s.*|)$/s.exec(entry) ?? [];
    if (!key || settings.has(key)) throw new InputError("bad_config", `${name} has an entry that the SDK cannot read, or has it twice`, fix);
    try {
      if (keys.includes(key)) settings.set(key, split(value.trim()).map((item) => scalar(item.trim())).join());
    } catch {
      throw new InputError("bad_config", `${name} has a value for ${key} that the SDK cannot read`, fix);
    }
  }
  return Object.fromEntries([...settings].filter(([, value]) => value));
}

function split(value: string): string[] {
  if (value.startsWith("[") && value.endsWith("]")) return value.slice(1, -1).split(",");
  return value.startsWith("- ") ? value.slice(2).split(/\n\s*- /) : [value];
}

function scalar(text: string): string {
  if (new RegExp(`^${quoted}$`).test(text)) return text[0] === '"' ? (JSON.parse(text) as string) : text.slice(1, -1).replaceAll("''", "'");
  if (/^[[{&*!|>"']|\n|: /.test(text)) throw new SyntaxError(text);
  return text === "~" || text === "null" ? "" : text;
}
