from deliberd import Secret
from deliberd._arguments import private_copy


def test_many_arguments_with_slots_are_copied() -> None:
    """Copying each makes a temporary dictionary, which can get the address of one that has been freed."""
    values = [str(number) for number in range(200)]
    copies = private_copy({f"pin{value}": Secret(value) for value in values}, None)
    assert [secret.value for secret in copies.values()] == values
