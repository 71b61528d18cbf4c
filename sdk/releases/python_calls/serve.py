"""Evaluates each line of its input with the programs beside it, and prints the result or the error's code as JSON."""

import json
import sys

import guarded
import of_0_4_0

import deliberd

for line in sys.stdin:
    try:
        result = eval(line, vars(guarded) | vars(of_0_4_0) | {"deliberd": deliberd})
    except deliberd.DeliberdError as error:
        result = error.code
    print(json.dumps(result), flush=True)
