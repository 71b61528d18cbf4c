import json
from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from deliberd import Client, InputError
from deliberd._settings import read_config

CASES = json.loads((Path(__file__).parents[2] / "testdata" / "config.json").read_text())


@pytest.mark.parametrize("text, want", CASES)
def test_a_configuration_is_read_or_refused(tmp_path, text, want):
    (path := tmp_path / "deliberd.yaml").write_bytes(text.encode())
    if want is None:
        with pytest.raises(InputError, match="bad_config"):
            read_config(path)
    else:
        assert read_config(path) == want


@given(st.lists(st.sampled_from(["node", "as", ":", " ", "\n", "- ", "[", "]", ",", '"', "'", "#", "\\", "a", "\t", "\r"])).map("".join))
@settings(suppress_health_check=[HealthCheck.function_scoped_fixture], max_examples=500)
def test_any_configuration_gives_settings_or_a_code(tmp_path, text):
    (path := tmp_path / "deliberd.yaml").write_text(text)
    try:
        assert set(read_config(path)) <= {"node", "as"}
    except InputError as error:
        assert error.code == "bad_config"


def test_an_argument_overrides_the_environment_which_overrides_the_file(identity, tmp_path, monkeypatch):
    (tmp_path / "deliberd.yaml").write_text("node: [http://file]\nas: program\n")
    monkeypatch.setenv("DELIBERD_CONFIG", str(tmp_path / "deliberd.yaml"))
    monkeypatch.chdir(identity.parent)
    assert (Client().nodes, Client().identity.id) == (["http://file"], "program")
    monkeypatch.setenv("DELIBERD_NODE", "http://a/, http://b")
    assert (Client().nodes, Client("https://c").nodes) == (["http://a", "http://b"], ["https://c"])


def test_on_the_local_node_a_program_never_acts_as_the_person(identity, tmp_path):
    (local := tmp_path / "share/deliberd/gate").mkdir(parents=True)
    (local / "deliberd.yaml").write_text(f"autostart: true\nnode: [http://local]\nas: program\nkeys: {identity.parent}\n")
    with pytest.raises(InputError, match="no_identity"):
        Client().approve("pay", {}, approvers=["kim"])
    assert Client(identity="program").nodes == ["http://local"]


@pytest.mark.parametrize(
    "text, code",
    [
        ("{", "bad_identity"),
        ("[]", "bad_identity"),
        ('{"id":"a","key":{"d":"' + "A" * 43 + '"}}', "bad_identity"),
        ('{"ciphertext":""}', "identity_locked"),
    ],
)
def test_an_unusable_identity_is_named(identity, text, code):
    identity.write_text(text)
    with pytest.raises(InputError) as error:
        Client("http://a", identity)
    assert error.value.code == code
