"""Freezes the SDKs of a release: records its commit and its public names, and gives it the latest release's programs."""

import argparse
import re
import shutil
import tempfile
from pathlib import Path

from checkout import HERE, LANGUAGES, ROOT, Checkout, releases, run


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", help="the release, such as 0.5.0")
    parser.add_argument("commit", help="its commit or tag")
    given = parser.parse_args()
    release = HERE / given.version
    if not re.fullmatch(r"[0-9]+\.[0-9]+\.[0-9]+", given.version):
        parser.error(f"{given.version} is not a version such as 0.5.0")
    if (release / "commit").exists():
        parser.error(f"{given.version} is already frozen, and its files must not change")
    try:
        commit = run("git", "rev-parse", "--verify", f"{given.commit}^{{commit}}", cwd=ROOT).strip()
        with tempfile.TemporaryDirectory() as directory:
            checkout = Checkout(Path(directory), commit)
            lists = {language: checkout.names(language) for language in LANGUAGES}
    except RuntimeError as error:
        parser.error(str(error))
    if not (release / "programs").exists():
        shutil.copytree(releases()[-1] / "programs", release / "programs")
    for language, text in lists.items():
        (release / f"{language}.txt").write_text(text)
    (release / "commit").write_text(f"{commit}\n")
    print(f"Wrote {release.relative_to(ROOT)}. Extend its programs with what is new in this release, then commit it.")


if __name__ == "__main__":
    main()
