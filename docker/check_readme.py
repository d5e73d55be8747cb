#!/usr/bin/env python3
"""Runs the README's Compose commands and Python example, and the vector guide's curl example, and checks their results.

    check_readme.py [PYTHON_WITH_THE_CLIENT]

Without such a Python (tests/cluster/python/client.sh makes one) the Python example is skipped.
"""
import json
import pathlib
import re
import subprocess
import sys
from typing import Any

from check_faults import primary
from clients import await_well

ROOT = pathlib.Path(__file__).parent.parent
COORDINATOR = "http://127.0.0.1:7637"


def example(page: str, heading: str) -> str:
    """Returns the first code block of a section."""
    section = (ROOT / page).read_text(encoding="utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"^```\w+\n(.*?)^```$", section, re.MULTILINE | re.DOTALL)[0]


def output(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def last_answer(text: str) -> Any:
    """Answers follow each other without a separator."""
    while text:
        answer, end = json.JSONDecoder().raw_decode(text)
        text = text[end:].lstrip()
    return answer


def check(what: str, first: str) -> None:
    if first != "doc-1":
        raise SystemExit(f"{what} found {first!r} first, expected 'doc-1'")
    print(f"{what} finds {first} first")


def expect(command: str, *patterns: str) -> str:
    """Runs a command, and returns its output. Fails unless the output contains every pattern."""
    result = subprocess.run(command, shell=True, check=False, cwd=ROOT, text=True,
                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    printed = result.stdout
    print(f"$ {command}\n{printed}", flush=True)
    result.check_returncode()
    for pattern in patterns:
        if not re.search(pattern, printed):
            raise SystemExit(f"the output does not match {pattern!r}")
    return printed


def check_failover() -> None:
    commands = example("README.md", "Compose")
    if commands not in (ROOT / "docs/operations/compose.md").read_text(encoding="utf-8"):
        raise SystemExit("README.md and docs/operations/compose.md give different Compose commands")
    start, load, kill, load_again, status = commands.splitlines()
    expect(start)
    before = expect(load, "5,000 vectors to demo/packages", "5,000 vectors to qdrant/packages", "3,600 log events", "9wm")
    if primary(COORDINATOR, 0) != "sg0-primary":
        raise SystemExit("sg0-primary is not the primary, so killing it would show no failover")
    expect(kill)
    after = expect(load_again, "5,000 vectors to demo/packages", "Kept the 3,600 log events", "9wm")
    if before.partition("9wm")[2] != after.partition("9wm")[2]:
        raise SystemExit("the search returns other rows after the failover")
    expect(status, r"primary +http://sg0-replica:7639 +healthy")
    if primary(COORDINATOR, 0) != "sg0-replica":
        raise SystemExit("sg0-replica was not promoted")
    expect("docker compose start sg0-primary")
    await_well(COORDINATOR)


def check_logs() -> None:
    commands = example("README.md", "Query logs").replace("bin/lynse", "docker compose run --rm -T cli")
    expect("set -e\n" + commands, "web-09", "web-0[1-8]")


def main() -> None:
    if len(sys.argv) > 2:
        raise SystemExit(__doc__)
    check_failover()
    check_logs()
    curl = example("docs/guides/vectors.md", "With curl")
    check("the guide's search with curl", last_answer(output("bash", "-euc", curl))["params"]["items"]["ids"][0])
    for python in sys.argv[1:]:
        printed = output(python, "-c", example("README.md", "Search vectors"))
        check("the README's search with Python", next(iter(re.findall(r"doc-\d", printed)), printed))


if __name__ == "__main__":
    main()
