"""Runs the programs of docs/reference/sdk-requests.md."""

import re

from test_rounds import ROOT, running

from deliberd.testing import Cluster

PAGE = (ROOT / "docs/reference/sdk-requests.md").read_text()


def test_one_language_pays_and_the_other_finds_the_same_request_paid(deliberd_cluster: Cluster) -> None:
    outputs = []
    with deliberd_cluster.voting(kim="yes", lee="yes") as calls:
        for language in "python", "js":
            (code,) = re.findall(rf"(?ms)^```{language}\n(.*?)^```$", PAGE)
            with running(language, code, deliberd_cluster.env()) as program:
                outputs.append((program.communicate()[0], program.returncode))
    assert outputs == [("paid 900 with the idempotency key refund-17\n", 0), ("", 0)] and len(calls) == 1
