"""Runs a framework's example from the manual, and prints its answer: run_page.py AGENT BLOCKS [PROMPT]"""

import asyncio
import inspect
import re
import sys
from pathlib import Path

import scripted

DOCS = Path(__file__).parents[4] / "docs"
_, GUIDE = (DOCS / "guide/programs.md").read_text().split("## Guard an agent's tools")
BLOCKS = re.findall(r"```python\n(.*?)```", GUIDE + (DOCS / "reference/frameworks.md").read_text(), re.DOTALL)

if __name__ == "__main__":
    agent, numbers, *prompt = sys.argv[1:]
    page = {"__name__": "page", "model": getattr(scripted, agent).model({"a": ("pay", {"cents": 7})})}
    for number in numbers:
        exec(BLOCKS[int(number)], page)  # noqa: S102 - the page is under test
    answer = page["run"](*prompt)
    print(asyncio.run(answer) if inspect.iscoroutine(answer) else answer)
