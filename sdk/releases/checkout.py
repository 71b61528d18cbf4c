"""A copy of both SDKs that can list its names and run programs."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import names
import python_names

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
NODE_MODULES = ROOT / "sdk/typescript/node_modules"
LANGUAGES = ["python", "typescript"]


def run(*command: str | Path, cwd: Path, env: dict[str, str] | None = None) -> str:
    done = subprocess.run(command, cwd=cwd, env=os.environ | (env or {}), capture_output=True, text=True, check=False)
    if done.returncode:
        raise RuntimeError(f"{' '.join(map(str, command))} has failed:\n{done.stdout}{done.stderr}")
    return done.stdout


class Checkout:
    def __init__(self, directory: Path, repository: Path = ROOT) -> None:
        """Copies the SDKs of a repository's working tree into an empty directory."""
        if not NODE_MODULES.is_dir():
            raise RuntimeError("the TypeScript compiler is missing: run `npm ci --ignore-scripts` in sdk/typescript")
        self.python, self.typescript = directory / "python", directory / "typescript"
        built = shutil.ignore_patterns("node_modules", "dist", "__pycache__", ".*")
        for language in LANGUAGES:
            shutil.copytree(repository / "sdk" / language, directory / language, ignore=built)
        (self.typescript / "node_modules").symlink_to(NODE_MODULES)

    def names(self, language: str) -> str:
        """The list of one SDK's public names."""
        if language == "python":
            return names.render(python_names.list_names(self.python))
        return names.render(names.parse(self._run_typescript(HERE / "typescript_names.mts")).values())

    def run(self, program: Path) -> str:
        """Runs a program with this copy's SDK, and returns its output. A TypeScript program must also compile."""
        if program.suffix == ".py":
            return run(sys.executable, program, cwd=self.python, env={"PYTHONPATH": str(self.python / "src")})
        if not (self.typescript / "dist").is_dir():
            run(NODE_MODULES / ".bin/tsc", "--noCheck", cwd=self.typescript)
        return self._run_typescript(program)

    def _run_typescript(self, program: Path) -> str:
        copy = Path(shutil.copy(program, self.typescript))  # within the package, "deliberd" resolves to the package itself
        options = ["--ignoreConfig", "--strict", "--skipLibCheck", "--target", "es2023", "--module", "nodenext", "--types", "node"]
        run(NODE_MODULES / ".bin/tsc", *options, copy.name, cwd=self.typescript)
        return run("node", copy.with_suffix(".mjs"), cwd=self.typescript)
