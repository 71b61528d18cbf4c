// The host's files and variables, in a runtime that has them.
/// <reference types="node" />

/** Node's modules are not imported, so that a bundle for browsers needs none. */
export function system() {
  const host = globalThis.process as NodeJS.Process | undefined;
  return host?.getBuiltinModule && { host, fs: host.getBuiltinModule("node:fs"), path: host.getBuiltinModule("node:path") };
}

/** Where deliberd keeps the user's data. The path is not absolute if the user has no home directory. */
export function dataDirectory(): string {
  const { host, path } = system() ?? {};
  if (!host || !path) return "";
  const { env, platform } = host;
  const below = platform === "darwin" ? "Library/Application Support" : ".local/share";
  const data = platform === "win32" ? env.LOCALAPPDATA : `${env.HOME}/${below}`;
  return `${path.isAbsolute(env.XDG_DATA_HOME ?? "") ? env.XDG_DATA_HOME : data}/deliberd`;
}
