// Small changes to a valid JSON file, on which verifiers could disagree.

const places = 8;

/** The file with one letter or digit changed, for each of several places. */
export function changedCharacters(file: string): string[] {
  return Array.from({ length: places }, (_, i) => {
    const from = Math.floor((file.length * (i + 0.5)) / places);
    return file.slice(0, from) + file.slice(from).replace(/[a-z0-9]/i, (char) => (char === "1" ? "2" : "1"));
  });
}

const replacements: [RegExp, string][] = [
  // Fields that are unknown, repeated, empty or null.
  [/^\{|"(leaf|answer|genesis|signatures|params)":\{|"links":\[\{/g, '$&"unknown":"x",'],
  [/"(v|trust|count)":\d+/g, "$&,$&"],
  [/"note":/g, '"keys":[],$&'],
  [/^\{/g, '{"genesis":{},'],
  [/^\{/g, '{"answer":null,'],
  [/"path":\[[^\]]*\]/g, '"path":null'],
  // Other spellings of a value.
  [/"v":1/g, '"v":1.0'],
  [/"v":1/g, '"\\u0076":1'],
  [/("signatures":\{"[^"]+":)("[^"]+")/g, "$1[$2]"],
  [/^/g, "\ufeff"],
  [/$/g, " ".repeat(1 << 20)],
  // Lines in a checkpoint: one that is too short, and one with a voter's key id but a witness's length.
  [/\\n\\n(?=—)/g, "$&— witness AAAA\\n"],
  [/\\n\\n(— \w+ \S{8})/g, `$&${"A".repeat(94)}==\\n$1`],
];

/** The file with one change each to its form, mostly where no signature covers it. */
export function changedForms(file: string): string[] {
  const compact = JSON.stringify(JSON.parse(file));
  return replacements.flatMap(([pattern, replacement]) =>
    Array.from(compact.matchAll(pattern), ({ index }) => {
      const here = new RegExp(pattern, "y");
      here.lastIndex = index;
      return compact.replace(here, replacement);
    }),
  );
}
