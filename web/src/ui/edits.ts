// Finds the file edits among a call's arguments.
import { changeOf, isHooked, type NamedCall } from "./calltitle.js";
import { compare, numbered, type Line } from "./difflines.js";
import { readPatch, type PatchedFile } from "./patch.js";
import { isObject, isSecret, without } from "./value.js";

type Fields = Record<string, unknown>;

export interface Edit {
  label: string;
  note: string;
  lines: Line[];
  /** Its unchanged stretches can be left out. */
  fold: boolean;
}

/** Nothing is dropped: what the edits cannot show stays in the rest. */
export interface Edits {
  edits: Edit[];
  rest: Fields;
}

/** A call with more is shown as it was sent. */
const mostEdits = 256;

/** What file servers and coding agents call the two sides of a replacement. */
const replacements = [
  ["oldText", "newText"], ["old_text", "new_text"], ["old_string", "new_string"], ["old_str", "new_str"],
  ["oldString", "newString"], ["search", "replace"],
] as const;
const contents = ["content", "contents", "file_text", "text"];

const isText = (value: unknown): value is string => typeof value === "string" && !isSecret(value);

function readReplacement(value: unknown) {
  if (!isObject(value)) return undefined;
  const pair = replacements.find(([from, to]) => isText(value[from]) && isText(value[to]));
  if (!pair) return undefined;
  const rest = without(value, ...pair, ...(typeof value.replace_all === "boolean" ? ["replace_all"] : []));
  return { earlier: value[pair[0]] as string, later: value[pair[1]] as string, all: value.replace_all === true, rest };
}

type Replacement = NonNullable<ReturnType<typeof readReplacement>>;

function replacementEdit({ earlier, later, all }: Replacement, label: string, start = 0): Edit {
  const notes = [all ? "Replaces every occurrence." : "", start ? "" : "Lines count from the start of this excerpt."];
  return { label, note: notes.join(" "), lines: numbered(compare(earlier, later), start || 1), fold: true };
}

function readReplacements(args: Fields, file: string, starts: number[] = []): Edits | undefined {
  const single = readReplacement(args);
  if (single) {
    const start = starts.length === 1 ? starts[0] : 0;
    return { edits: [replacementEdit(single, file || "Replacement", start)], rest: single.rest };
  }
  const sent: unknown[] = Array.isArray(args.edits) && args.edits.length <= mostEdits ? args.edits : [];
  const list = sent.flatMap((edit) => readReplacement(edit) ?? []).filter(({ rest }) => Object.keys(rest).length === 0);
  if (list.length === 0 || list.length < sent.length) return undefined;
  const label = (i: number) => `Edit ${i + 1} of ${list.length}${file ? `: ${file}` : ""}`;
  const edits = list.map((edit, i) => replacementEdit(edit, label(i), starts.length === list.length ? starts[i] : 0));
  return { edits, rest: without(args, "edits") };
}

function readWholeFile(call: NamedCall, args: Fields, file: string): Edits | undefined {
  const name = contents.find((key) => isText(args[key]));
  if (!name || !/^edit$|write|create.*file|save/i.test(call.tool)) return undefined;
  const lines = numbered(compare("", args[name] as string), 1).map((line): Line => ({ ...line, sign: " " }));
  const compared = Boolean(changeOf(call)?.diffs.length);
  const note = `New ${name}. It can replace all that is there now${compared ? "" : ", which is not shown"}.`;
  return { edits: [{ label: file || "Whole file", note, lines, fold: false }], rest: without(args, name) };
}

function patchEdit({ action, name, movedTo, lines, unplaced }: PatchedFile): Edit {
  const notes = {
    Add: "It replaces any file of this name.",
    Delete: "Its content is not shown.",
    Update: `${movedTo ? `Moves it to ${movedTo}. ` : ""}${unplaced ? "Not all line numbers are known." : ""}`,
  };
  return { label: action === "Update" ? name : `${action} ${name}`, note: notes[action], lines, fold: action === "Update" };
}

/** The argument paths, which a hook has resolved, is left out only if it says no more than these names. */
function withoutPaths(args: Fields, names: string[]): Fields {
  const paths: unknown[] = Array.isArray(args.paths) ? args.paths : [];
  const shown = new Set(names);
  return paths.every((path) => isText(path) && shown.has(path)) ? without(args, "paths") : args;
}

function readPatchOf({ held }: NamedCall, args: Fields, hooked: boolean): Edits | undefined {
  const files = isText(args.patch) ? readPatch(args.patch, held?.lines) : undefined;
  if (!files || files.length > mostEdits) return undefined;
  const names = files.flatMap(({ name, movedTo }) => (movedTo ? [name, movedTo] : [name]));
  return { edits: files.map(patchEdit), rest: without(hooked ? withoutPaths(args, names) : args, "patch") };
}

/**
 * Divides the arguments into file edits and the rest. A coding agent's file is named at the head of its edit,
 * in full: the project's root is the requester's word, which an approval does not cover.
 */
export function readEdits(call: NamedCall, args: Fields): Edits {
  const hooked = isHooked(call) && call.tool === "edit";
  const file = hooked && isText(args.file_path) ? args.file_path : "";
  const others = file ? without(withoutPaths(args, [file]), "file_path") : args;
  return readPatchOf(call, args, hooked) ?? readReplacements(others, file, call.held?.lines) ??
    readWholeFile(call, others, file) ?? { edits: [], rest: args };
}
