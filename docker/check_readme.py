#!/usr/bin/env python3
"""Runs the README's Python example and the vector guide's curl example on port 7637, and checks the first hit of each.

    check_readme.py [PYTHON_WITH_THE_CLIENT]

Without such a Python (tests/cluster/python/client.sh makes one) only curl's are run.
"""
import json
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).parent.parent


def example(page, heading):
    """Returns the first code block of a section."""
    section = (ROOT / page).read_text(encoding="utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"^```\w+\n(.*?)^```$", section, re.MULTILINE | re.DOTALL)[0]


def output(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def last_answer(text):
    """Answers follow each other without a separator."""
    while text:
        answer, end = json.JSONDecoder().raw_decode(text)
        text = text[end:].lstrip()
    return answer


def check(what, first):
    if first != "doc-1":
        raise SystemExit(f"{what} found {first!r} first, expected 'doc-1'")
    print(f"{what} finds {first} first")


def main():
    if len(sys.argv) > 2:
        raise SystemExit(__doc__)
    curl = example("docs/guides/vectors.md", "With curl")
    check("the guide's search with curl", last_answer(output("bash", "-euc", curl))["params"]["items"]["ids"][0])
    for python in sys.argv[1:]:
        printed = output(python, "-c", example("README.md", "Search vectors"))
        check("the README's search with Python", next(iter(re.findall(r"doc-\d", printed)), printed))


if __name__ == "__main__":
    main()
