"""Replaces the lists with the names that a release's user docs show."""

import argparse
import tempfile
from pathlib import Path

import names
from checkout import HERE, LANGUAGES, ROOT, Checkout
from documented import Manual


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", type=Path, nargs="?", default=ROOT, help="a checkout of the release; by default this one")
    release = parser.parse_args().release
    try:
        manual = Manual(release / "docs")
        with tempfile.TemporaryDirectory() as directory:
            checkout = Checkout(Path(directory), release)
            lists = {language: manual.select(names.parse(checkout.names(language))) for language in LANGUAGES}
    except (OSError, RuntimeError) as error:
        parser.error(str(error))
    for language, listed in lists.items():
        (HERE / f"{language}.txt").write_text(names.render(listed))
    print(f"Wrote the lists in {HERE.relative_to(ROOT)}. Extend its programs with what is new in this release, then commit it.")


if __name__ == "__main__":
    main()
