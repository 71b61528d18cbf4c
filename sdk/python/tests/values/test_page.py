"""Runs the example of docs/reference/sdk-calls.md."""

import json
import re
import subprocess
import sys
from pathlib import Path

from deliberd.testing import Cluster

PAGE = (Path(__file__).parents[4] / "docs/reference/sdk-calls.md").read_text()


def test_the_approvers_see_what_the_page_shows(cluster: Cluster) -> None:
    program, expected = re.findall(r"(?ms)^```(?:python|json)\n(.*?)^```$", PAGE)
    with cluster.voting(kim="yes"):
        output = subprocess.check_output([sys.executable, "-c", program], text=True, timeout=60)
    assert output == "refunded 250.00 for A\n"
    (row,) = cluster.client().agora.list()
    shown = cluster.client().agora.get(roundId=row["roundId"])["proposal"]["action"]["arguments"]
    assert json.loads(re.sub("[0-9a-f]{64}", "…", json.dumps(shown))) == json.loads(expected)
