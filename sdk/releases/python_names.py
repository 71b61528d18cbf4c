"""Lists the public names of the Python SDK. It reads the source, so it needs none of the frameworks that the adapters import."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import tomllib
from names import Name

Function = ast.FunctionDef | ast.AsyncFunctionDef

INPUT_TYPE = re.compile(r"Params(_|$)|^Rule$")
"""Matches the names of the TypedDicts that programs supply."""


def list_names(sdk: Path) -> Iterator[Name]:
    project = tomllib.loads((sdk / "pyproject.toml").read_text())["project"]
    for extra in project["optional-dependencies"]:
        yield Name(f"deliberd[{extra}]", "extra")
    for group, entries in project["entry-points"].items():
        yield from (Name(f"{group}:{entry}", "entry-point") for entry in entries)
    package = Package(sdk / "src")
    for module in package.modules:
        if "._" in module:
            continue
        yield Name(module, "module")
        for name in package.exports(module):
            if found := package.resolve(module, name):
                yield from package.declaration(f"{module}.{name}", *found)


class Package:
    def __init__(self, source: Path) -> None:
        self.modules: dict[str, dict[str, ast.stmt]] = {}
        self.imports: dict[tuple[str, str], tuple[str, str]] = {}
        for file in sorted(source.glob("deliberd/**/*.py")):
            parts = file.relative_to(source).with_suffix("").parts
            module = ".".join(parts).removesuffix(".__init__")
            self.modules[module] = {}
            for node in ast.parse(file.read_text()).body:
                if name := _declared(node):
                    self.modules[module][name] = node
                elif isinstance(node, ast.ImportFrom) and node.level:
                    origin = ".".join([*parts[: -node.level], *filter(None, [node.module])])
                    self.imports |= {(module, alias.asname or alias.name): (origin, alias.name) for alias in node.names}
        self.public = {self.resolve(module, name) for module in self.modules if "._" not in module for name in self.exports(module)}

    def exports(self, module: str) -> list[str]:
        listed = self.modules[module].get("__all__")
        if isinstance(listed, ast.Assign):
            return list(ast.literal_eval(listed.value))
        return [name for name in self.modules[module] if not name.startswith("_")]

    def resolve(self, module: str, name: str) -> tuple[str, ast.stmt] | None:
        """Follows imports to a declaration within the package."""
        if (module, name) in self.imports:
            return self.resolve(*self.imports[module, name])
        node = self.modules.get(module, {}).get(name)
        return (module, node) if node else None

    def resolve_class(self, module: str, reference: ast.expr | None) -> tuple[str, ast.ClassDef] | None:
        match self.resolve(module, ast.unparse(reference)) if reference else None:
            case (str(origin), ast.ClassDef() as node):
                return origin, node
        return None

    def declaration(self, path: str, module: str, node: ast.stmt) -> Iterator[Name]:
        match node:
            case ast.FunctionDef() | ast.AsyncFunctionDef():
                yield from self.function(path, module, node, bound=False)
            case ast.ClassDef(bases=[ast.Name("TypedDict")]):
                fields = {ast.unparse(field.target): field.annotation for field in node.body if isinstance(field, ast.AnnAssign)}
                yield from self.typed_dict(path, module, fields)
            case ast.ClassDef():
                yield Name(path, "class", frozenset(f"extends={base}" for base in self.public_bases(module, node)))
                yield from self.members(path, module, node).values()
            case ast.Assign(value=ast.Call(func=ast.Name("TypedDict"), args=[_, ast.Dict(keys, values)])):
                yield from self.typed_dict(path, module, {ast.literal_eval(k): v for k, v in zip(keys, values, strict=True) if k})
            case ast.AnnAssign(annotation=ast.Name("TypeAlias"), value=ast.Name(name)) if found := self.resolve(module, name):
                yield from self.declaration(path, *found)
            case ast.AnnAssign(annotation=ast.Name("TypeAlias"), value=value):
                yield Name(path, "output", types=self.alternatives(module, value))
            case _:
                yield Name(path, "variable")

    def typed_dict(self, path: str, module: str, fields: dict[str, ast.expr]) -> Iterator[Name]:
        yield Name(path, "type")
        is_input = bool(INPUT_TYPE.search(path.rpartition(".")[2]))
        for field, annotation in fields.items():
            is_optional = ast.unparse(annotation).startswith("NotRequired[")
            role, traits = ("input", _traits(optional=is_optional)) if is_input else ("output", _traits(always=not is_optional))
            yield Name(f"{path}.{field}", role, traits, self.alternatives(module, annotation))

    def public_bases(self, module: str, node: ast.ClassDef) -> Iterator[str]:
        for base in node.bases:
            found = self.resolve_class(module, base)
            if not found or found in self.public:
                yield ast.unparse(base).partition("[")[0]
            if found:
                yield from self.public_bases(*found)

    def members(self, path: str, module: str, node: ast.ClassDef) -> dict[str, Name]:
        """The members of a class by their paths, with those that it inherits."""
        names: list[Name] = []
        for base in reversed(node.bases):
            if found := self.resolve_class(module, base):
                names += self.members(path, *found).values()
        is_dataclass = any(ast.unparse(decorator).startswith("dataclass") for decorator in node.decorator_list)
        for position, field in enumerate(member for member in node.body if isinstance(member, ast.AnnAssign)):
            if _is_public(name := ast.unparse(field.target)):
                traits = frozenset([f"position={position}"] if is_dataclass else [])
                names.append(Name(f"{path}.{name}", "output", traits, self.alternatives(module, field.annotation)))
        for method in node.body:
            if isinstance(method, Function) and _is_public(method.name):
                names += self.method(path, module, method)
        return {name.path: name for name in names}

    def method(self, owner: str, module: str, node: Function) -> Iterator[Name]:
        path, decorators = f"{owner}.{node.name}", [ast.unparse(decorator) for decorator in node.decorator_list]
        if "property" not in decorators:
            yield from self.function(path, module, node, bound="staticmethod" not in decorators)
        elif (group := self.resolve_class(module, node.returns)) and group not in self.public:
            yield Name(path, "group")  # such as `client.agora`, whose class has no public name
            yield from (name for name in self.members(path, *group).values() if ".__init__" not in name.path)
        else:
            yield Name(path, "output", types=self.alternatives(module, node.returns))
        if node.name != "__init__":
            return
        for part in ast.walk(node):
            match part:
                case ast.Attribute(value=ast.Name("self"), attr=attribute, ctx=ast.Store()) if _is_public(attribute):
                    yield Name(f"{owner}.{attribute}", "output", types=frozenset({"Any"}))

    def function(self, path: str, module: str, node: Function, *, bound: bool) -> Iterator[Name]:
        yield Name(path, "async-function" if isinstance(node, ast.AsyncFunctionDef) else "function")
        yield Name(f"{path}()", "output", types=self.alternatives(module, node.returns))

        def parameter(name: str, declared: ast.arg, traits: frozenset[str]) -> Name:
            return Name(f"{path}({name})", "input", traits, self.alternatives(module, declared.annotation))

        arguments = node.args
        positional = (arguments.posonlyargs + arguments.args)[int(bound) :]
        for position, declared in enumerate(positional):
            is_optional = position >= len(positional) - len(arguments.defaults)
            traits = _traits(keyword=declared in arguments.args, optional=is_optional)
            yield parameter(declared.arg, declared, traits | {f"position={position}"})
        for declared, default in zip(arguments.kwonlyargs, arguments.kw_defaults, strict=True):
            yield parameter(declared.arg, declared, _traits(keyword=True, optional=default is not None))
        for stars, rest in (("*", arguments.vararg), ("**", arguments.kwarg)):
            if rest:
                yield parameter(stars, rest, _traits(optional=True))

    def alternatives(self, module: str, annotation: ast.expr | None) -> frozenset[str]:
        """Splits a type into the members of its unions and the values of its literals."""
        match annotation:
            case None:
                return frozenset({"Any"})
            case ast.BinOp(left, ast.BitOr(), right):
                return self.alternatives(module, left) | self.alternatives(module, right)
            case ast.Subscript(ast.Name("NotRequired" | "Literal"), inner):
                return self.alternatives(module, inner)
            case ast.Tuple(values):
                return frozenset(alternative for value in values for alternative in self.alternatives(module, value))
            case ast.Subscript(ast.Name("list" | "Sequence" as container), item):
                return frozenset(f"{container}[{alternative}]" for alternative in self.alternatives(module, item))
            case ast.Subscript(ast.Name("dict" | "Mapping" as container), ast.Tuple([key, value])):
                return frozenset(f"{container}[{ast.unparse(key)}, {each}]" for each in self.alternatives(module, value))
            case ast.Name(name):
                match self.resolve(module, name):
                    case ("deliberd.types", _):  # any of its names can be written here, and each is listed with the fields
                        return frozenset({"{}"})
                    case (str(origin), ast.Assign(value=ast.Subscript() | ast.BinOp() as aliased)):
                        return self.alternatives(origin, aliased)
        return frozenset({ast.unparse(annotation)})


def _declared(node: ast.stmt) -> str | None:
    match node:
        case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.ClassDef():
            return node.name
        case ast.Assign(targets=[ast.Name(name)]) | ast.AnnAssign(target=ast.Name(name)):
            return name
    return None


def _is_public(name: str) -> bool:
    return not name.startswith("_") or name.endswith("__")


def _traits(**holds: bool) -> frozenset[str]:
    return frozenset(trait for trait, held in holds.items() if held)
