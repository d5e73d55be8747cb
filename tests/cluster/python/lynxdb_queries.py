"""Runs LynxDB's documented and tested queries on LynxDB and on Lynse, and compares the answers.

Both servers must be empty and must not require a key. The program loads LynxDB's sample logs into them.
"""

import argparse
import json
import math
import re
import sys
import urllib.error
import urllib.parse
import urllib.request
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

Row = dict[str, Any]

STRING = re.compile(r'"(?:\\.|[^"\\])*"')
FLOW_COMMANDS = (
    "let|keep|omit|select|group|every|bucket|order|take|rank|topby|bottomby|bottom|running|enrich|parse|explode|pack"
    "|lookup|latency|errors|rate|percentiles|slowest|proportion|impact|baseline|changes|exemplars|glimpse|describe"
    "|use|outliers|compare|patterns|trace|rollup|correlate|sessionize|topology"
)
FLOW = re.compile(rf"(^|\|)\s*({FLOW_COMMANDS})(\s+(?![=<>!])|$)|\?\?|\w\?(\s|$)", re.IGNORECASE)
# These commands write files or change the server's state, so they are only checked.
WRITES = re.compile(r"(^|\|)\s*(tee|materialize|dropview|views|delete|outputlookup)\b", re.IGNORECASE)
PLACEHOLDER = re.compile(r"<[A-Za-z][\w -]*>|\.\.\.|…|\{\{|%s\b|\$\{|\[(N|[a-z_]+=\S+|(?i:by|as) [^]]*)\]")
QUERY_START = re.compile(r"\||(from|search)\s|index[\s=]|\$\w+\s*=", re.IGNORECASE)
GO_QUERY = re.compile(r"[mM]ustQuery\((?:t, \w+,)?\s*`([^`]+)`\s*,?\s*\)")
EVENT_METADATA = {"_time", "_timestamp", "_source", "source", "_sourcetype", "sourcetype", "index"}


@dataclass(frozen=True)
class Query:
    text: str
    origin: str

    @property
    def kind(self) -> str:
        return "Flow" if FLOW.search(STRING.sub('""', self.text)) else "SPL2"


def split_block(block: str) -> Iterator[str]:
    """Splits a block of examples into queries. A line continues a query if it cannot begin one."""
    lines: list[str] = []
    for line in block.splitlines():
        code = re.sub(rf"({STRING.pattern})|(^|\s+)(--|#|//)(\s.*|$)", lambda match: match[1] or "", line).rstrip()
        text = STRING.sub('""', "\n".join(lines))
        unfinished = text.endswith((";", ",", "|")) or sum(map(text.count, "[(")) > sum(map(text.count, "])"))
        piped = code.startswith("|") and not (len(lines) == 1 and code.split()[:2] == lines[0].split()[:2])
        if lines and not unfinished and not piped and not code.startswith((" ", "[")):
            yield "\n".join(lines)
            lines = []
        if code:
            lines.append(code)
    if lines:
        yield "\n".join(lines)


def markdown_queries(text: str) -> Iterator[str]:
    for indent, language, block in re.findall(r"^( *)```(\w*)[^\n]*\n(.*?)^ *```", text, re.MULTILINE | re.DOTALL):
        block = re.sub(rf"^{indent}", "", block, flags=re.MULTILINE)
        if language == "spl":
            yield from split_block(block)
        elif language == "":
            yield from re.findall(r"^A: (.+)", block, re.MULTILINE)
            if not re.search(r"^(Q:|\|-|\+-)", block, re.MULTILINE):
                yield from (query for query in split_block(block) if QUERY_START.match(query))
        block = block.replace("\\\n", " ")
        yield from re.findall(r"lynxdb (?:query|tail|count|watch|explain|diff)\b[^'|\n]*'([^']+)'", block)
        for literal in re.findall(rf'"q":\s*({STRING.pattern})', block):
            try:
                yield json.loads(literal, strict=False)
            except ValueError:
                continue


def candidates(checkout: Path) -> Iterator[tuple[Path, str]]:
    examples = checkout / "docs/grammar/examples.jsonl"
    for line in examples.read_text().splitlines():
        if line.strip():
            yield examples, json.loads(line)["query"]
    pages = [checkout / "README.md", checkout / "docs/grammar/llm-cookbook.md"]
    for page in pages + sorted(checkout.glob("docs/site/docs/**/*.md")):
        yield from ((page, text) for text in markdown_queries(page.read_text()) if not PLACEHOLDER.search(text))
    for test in sorted([*checkout.glob("test/e2e/*.go"), *checkout.glob("test/regression/*.go")]):
        yield from ((test, text) for text in GO_QUERY.findall(test.read_text()))
    for test in sorted([*checkout.glob("testdata/cli/*/*.test"), *checkout.glob("pkg/sigmaqueries/**/*.spl2")]):
        yield test, "\n".join(line for line in test.read_text().splitlines() if not line.startswith("#"))


def extract(checkout: Path) -> list[Query]:
    """Returns the queries that differ in more than white space."""
    distinct: dict[str, Query] = {}
    for path, text in candidates(checkout):
        if text.strip():
            distinct.setdefault(" ".join(text.split()), Query(text.strip(), str(path.relative_to(checkout))))
    return list(distinct.values())


SAMPLES = {
    "main": "backend_server.log",
    "idx_ssh": "OpenSSH_2k.log",
    "idx_openstack": "OpenStack_2k.log",
    "idx_backend": "backend_server.log",
    "backend": "backend_server.log",
    "app": "backend_server.log",
    "nginx": "nginx_access.log",
    "frontend": "frontend_console.log",
    "audit_security": "audit_security.log",
    "audit_transactions": "audit_transactions.log",
}


@dataclass(frozen=True)
class Answer:
    rows: list[Row]
    error: str | None = None


class Server:
    def __init__(self, url: str) -> None:
        self.url = url.rstrip("/") + "/api/v1"

    def call(self, path: str, body: bytes | None = None, headers: dict[str, str] | None = None) -> Any:
        request = urllib.request.Request(self.url + path, body, headers or {"Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=60) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            return json.load(error)

    def load(self, checkout: Path) -> None:
        if self.run("from main | head 1").rows:
            sys.exit(f"{self.url} already has events. Start an empty server, or pass --loaded.")
        for index, name in SAMPLES.items():
            lines = (checkout / "testdata/logs" / name).read_bytes().replace(b"\r\n", b"\n")
            reply = self.call("/ingest/raw", lines, {"Content-Type": "text/plain", "X-Index": index})
            if "error" in reply:
                sys.exit(f"{self.url} rejected {name}: {reply['error']}")

    def run(self, query: str) -> Answer:
        if WRITES.search(STRING.sub('""', query)):
            check = self.call("/query/explain?" + urllib.parse.urlencode({"q": query}))["data"]
            return Answer([], None if check["is_valid"] else check["errors"][0]["message"])
        try:
            reply = self.call("/query", json.dumps({"q": query, "limit": 50_000}).encode())
        except (OSError, ValueError) as error:
            return Answer([], f"no answer: {error}")
        if "error" in reply:
            return Answer([], reply["error"]["message"])
        data = reply["data"]
        if "columns" in data:
            return Answer([dict(zip(data["columns"], row)) for row in data["rows"] or []])
        return Answer(data["events"] or []) if "events" in data else Answer([data])


def normalize(value: Any) -> Any:
    """Removes differences of notation: numbers in strings, digits after the ninth, time formats and joined lists."""
    if isinstance(value, str) and "|||" in value:
        value = value.split("|||")
    if isinstance(value, list):
        return normalize(value[0]) if len(value) == 1 else sorted(str(normalize(element)) for element in value)
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, str) and re.fullmatch(r"\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)", value):
        return datetime.fromisoformat(value).replace(microsecond=0).timestamp()
    try:
        return float(f"{float(value):.9g}") if math.isfinite(float(value)) else value
    except (TypeError, ValueError):
        return value


def canonical(rows: list[Row], columns: set[str], absent: tuple[Any, ...] = (None,)) -> list[str]:
    return [
        json.dumps({name: normalize(row[name]) for name in sorted(columns & row.keys()) if row[name] not in absent})
        for row in rows
    ]


def compare(theirs: list[Row], ours: list[Row]) -> str:
    """Returns the first class that describes the two results."""
    if not theirs and not ours:
        return "equal, no rows"
    columns = {name for row in theirs + ours for name in row}
    if any("_raw" in row for row in ours):
        # LynxDB returns only the fields of an event that the query uses, and names the built-in fields differently.
        columns = {name for row in theirs for name in row} - EVENT_METADATA
    if canonical(theirs, columns) == canonical(ours, columns):
        return "equal"
    if sorted(canonical(theirs, columns)) == sorted(canonical(ours, columns)):
        return "equal in another order"
    if sorted(canonical(theirs, columns, (None, "", 0))) == sorted(canonical(ours, columns, (None, "", 0))):
        return "null instead of 0 or empty text"
    return "different values" if len(theirs) == len(ours) else "different number of rows"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, help="a checkout of github.com/lynxbase/lynxdb")
    parser.add_argument("lynxdb", help="the URL of a LynxDB server")
    parser.add_argument("lynse", help="the URL of a Lynse server")
    parser.add_argument("--loaded", action="store_true", help="the servers already have the sample logs")
    parser.add_argument("--details", type=Path, help="writes each query with its class and both answers, as JSON lines")
    arguments = parser.parse_args()
    lynxdb, lynse = Server(arguments.lynxdb), Server(arguments.lynse)
    if not arguments.loaded:
        lynxdb.load(arguments.checkout)
        lynse.load(arguments.checkout)

    queries = extract(arguments.checkout)
    classes: Counter[tuple[str, str]] = Counter()
    details = []
    for query in queries:
        theirs, ours = lynxdb.run(query.text), lynse.run(query.text)
        if theirs.error:
            result = "refused by LynxDB"
        else:
            result = "refused by Lynse" if ours.error else compare(theirs.rows, ours.rows)
        classes[query.kind, result] += 1
        if arguments.details:
            details.append(json.dumps({**vars(query), "class": result, "lynxdb": vars(theirs), "lynse": vars(ours)}))
    if arguments.details:
        arguments.details.write_text("".join(line + "\n" for line in details))

    for kind, total in Counter(query.kind for query in queries).items():
        runs = total - classes[kind, "refused by LynxDB"]
        accepted = runs - classes[kind, "refused by Lynse"]
        print(f"{kind}: {total} queries, LynxDB runs {runs}, Lynse accepts {accepted} of them ({accepted / runs:.1%})")
    for (kind, result), count in sorted(classes.items()):
        print(f"{count:5} {kind}: {result}")


if __name__ == "__main__":
    main()
