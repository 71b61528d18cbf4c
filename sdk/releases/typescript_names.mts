// Prints the public names of the TypeScript SDK in the current directory, in the format of names.py.
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import ts from "typescript";

type Role = "input" | "output";

/** Matches the names of the types that programs supply. */
const inputType = /(Params|Options)$|^(Rule|Signer|IdentityFile)$/;

const manifest = JSON.parse(readFileSync("package.json", "utf8")) as { name: string; exports: Record<string, string> };
const entries = Object.entries(manifest.exports).map(([subpath, file]) => ({
  module: manifest.name + subpath.slice(1),
  source: resolve(file.replace("dist/", "src/").replace(/\.js$/, ".ts")),
}));
const { options } = ts.parseJsonConfigFileContent(JSON.parse(readFileSync("tsconfig.json", "utf8")), ts.sys, ".");
const program = ts.createProgram(entries.map(({ source }) => source), options);
const checker = program.getTypeChecker();

const isInTypes = (symbol: ts.Symbol | undefined) =>
  symbol?.declarations?.every((node) => node.getSourceFile().fileName.endsWith("/src/types.ts")) ?? false;

const exportOf = (path: string) => /^[\w/]+\.\w+/.exec(path)?.[0] ?? "";

const exported = entries.flatMap(({ module, source }) => {
  const file = program.getSourceFile(source);
  const symbol = file && checker.getSymbolAtLocation(file);
  if (!symbol) throw new Error(`package.json exports ${module}, but ${source} is not a module`);
  return checker.getExportsOfModule(symbol).map((name) => ({
    path: `${module}.${name.name}`,
    symbol: name.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(name) : name,
    typeOnly: name.declarations?.some(ts.isTypeOnlyExportDeclaration) ?? false,
  }));
});
const publicSymbols = new Set(exported.map(({ symbol }) => symbol));
const generatedPaths = new Set(exported.filter(({ symbol }) => isInTypes(symbol)).map(({ path }) => path));
const names = new Map<string, { role: string; traits: string[]; types: string[] }>();

/** The members of a union can have the same field. It then has all their types, and the traits that they share. */
function add(path: string, role: string, traits: string[] = [], types: string[] = []) {
  const earlier = names.get(path) ?? { traits, types };
  const shared = traits.filter((trait) => earlier.traits.includes(trait));
  names.set(path, { role, traits: shared, types: [...new Set([...earlier.types, ...types])] });
}

const isOwn = (symbol: ts.Symbol) =>
  symbol.declarations?.every((node) => !node.getSourceFile().fileName.includes("/node_modules/")) ?? true;

/** Equal generated types are aliases of one of them, so a name that the compiler gives for one means nothing. */
const isGenerated = (type: ts.Type) => isInTypes(type.aliasSymbol ?? type.getSymbol());

function isHidden(declaration: ts.Declaration | undefined) {
  if (!declaration) return false;
  const name = ts.getNameOfDeclaration(declaration);
  if (name && ts.isPrivateIdentifier(name)) return true;
  return (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0;
}

/** Lists a value. `open` holds the types that are being listed, which ends the recursion in one that contains itself. */
function value(path: string, role: Role, traits: string[], type: ts.Type, open: ts.Type[]) {
  const alternatives = type.isUnion() ? type.types : [type];
  const named = role === "input" ? [...alternatives, ...alternatives.flatMap(checkedBounds)] : alternatives.map(publicBase);
  add(path, role, traits, named.map((alternative) => label(path, role, alternative, open)));
}

/** An input of the form `T & Check<T>` is listed with the bound of T. Only a program that compiles shows what the check lets pass. */
function checkedBounds(type: ts.Type): ts.Type[] {
  const parameters = type.isIntersection() ? type.types.filter((part) => part.isTypeParameter()) : [];
  return parameters.flatMap((parameter) => checker.getBaseConstraintOfType(parameter) ?? []);
}

/** An output whose interface has no public name serves a program as the public one that it extends. */
function publicBase(type: ts.Type): ts.Type {
  const symbol = type.getSymbol();
  if (!symbol || !(symbol.flags & ts.SymbolFlags.Interface) || publicSymbols.has(symbol)) return type;
  return checker.getDeclaredTypeOfSymbol(symbol).getBaseTypes()?.find((base) => publicSymbols.has(base.symbol)) ?? type;
}

/** Names a type that is not a union, and lists its parts unless they are listed under a public name. */
function label(path: string, role: Role, type: ts.Type, open: ts.Type[]): string {
  if (!(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) return checker.typeToString(type);
  const symbol = type.aliasSymbol ?? type.getSymbol();
  if (isGenerated(type) && !generatedPaths.has(exportOf(path))) return "generated"; // it is listed under its own names
  if (symbol && !isGenerated(type) && (!isOwn(symbol) || (publicSymbols.has(symbol) && open.length > 0))) {
    const isReference = (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference;
    const parameters = type.aliasTypeArguments ?? (isReference ? checker.getTypeArguments(type as ts.TypeReference) : []);
    parameters.forEach((parameter, index) => {
      const isThis = parameter.flags & ts.TypeFlags.TypeParameter && checker.typeToString(parameter) === "this";
      if (!isThis && !open.includes(type)) value(`${path}<${index}>`, role, [], parameter, [...open, type]);
    });
    return symbol.name;
  }
  if (!open.includes(type)) members(path, role, type, [...open, type]);
  return type.getCallSignatures().length ? "function" : "{}";
}

function members(path: string, role: Role, type: ts.Type, open: ts.Type[]) {
  for (const property of checker.getPropertiesOfType(type)) {
    if (property.flags & ts.SymbolFlags.Prototype || isHidden(property.valueDeclaration) || !isOwn(property)) continue;
    const isOptional = (property.flags & ts.SymbolFlags.Optional) !== 0;
    const traits = role === "input" ? (isOptional ? ["optional"] : []) : isOptional ? [] : ["always"];
    value(`${path}.${property.name}`, role, traits, checker.getTypeOfSymbol(property), open);
  }
  for (const index of checker.getIndexInfosOfType(type)) value(`${path}<0>`, role, [], index.type, open);
  for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
    if (!isHidden(signature.declaration)) call(path, role, signature, open);
  }
}

/** Parameters are listed by position, since a caller does not use their names. Those of a callback are outputs. */
function call(path: string, role: Role, signature: ts.Signature, open: ts.Type[]) {
  signature.parameters.forEach((parameter, position) => {
    const declared = parameter.valueDeclaration as ts.ParameterDeclaration;
    const isOptional = role === "output" && (checker.isOptionalParameter(declared) || declared.dotDotDotToken);
    const type = checker.getTypeOfSymbol(parameter);
    value(`${path}(${position})`, role === "input" ? "output" : "input", isOptional ? ["optional"] : [], type, open);
  });
  value(`${path}()`, role, [], signature.getReturnType(), open);
}

function baseNames(type: ts.Type): string[] {
  return (type.getBaseTypes() ?? []).flatMap((base) => {
    const isVisible = publicSymbols.has(base.symbol) || !isOwn(base.symbol);
    return [...(isVisible ? [`extends=${base.symbol.name}`] : []), ...baseNames(base)];
  });
}

for (const { module } of entries) add(module, "module");
for (const { path, symbol, typeOnly } of exported) {
  const isValue = (symbol.flags & ts.SymbolFlags.Value) !== 0 && !typeOnly;
  if (symbol.flags & ts.SymbolFlags.Class) {
    const [instance, statics] = [checker.getDeclaredTypeOfSymbol(symbol), checker.getTypeOfSymbol(symbol)];
    add(path, "class", [...baseNames(instance), ...(isValue ? ["value"] : [])]);
    members(path, "output", instance, [instance]);
    add(`${path}.constructor`, "statics");
    members(`${path}.constructor`, "output", statics, [statics]);
  } else if (isValue) {
    value(path, "output", ["value"], checker.getTypeOfSymbol(symbol), []);
  } else {
    const role = inputType.test(symbol.name) ? "input" : "output";
    // A new type breaks nobody, so it is marked as an optional input is.
    value(path, role, role === "input" ? ["optional"] : [], checker.getDeclaredTypeOfSymbol(symbol), []);
  }
}
const lines = [...names].map(([path, { role, traits, types }]) => [path, [role, ...traits].join(" "), ...types].join("\t"));
console.log(lines.join("\n"));
