#!/usr/bin/env python3
"""Reads the test reports that Maven has written below the current directory.

Usage: reports.py slowest SINCE     prints the slowest classes
       reports.py failed SINCE      prints a summary of each failed test
       reports.py timed-out SINCE   prints the failed integration test classes, if a second run of all of them is allowed
       reports.py coverage FILE     prints each module's coverage from a JaCoCo XML report
Reports that are older than SINCE, a Unix time, are ignored.
"""

import re
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

SLOWEST_COUNT = 20
PRINTED_FAILURES_MAX = 10
MESSAGE_CHARS_MAX = 1_000

# More time-outs than this point to a fault of the product or the machine.
RETRIED_CLASSES_MAX = 5

TIMEOUTS = {
    "java.util.concurrent.TimeoutException",
    "java.net.SocketTimeoutException",
    "java.net.http.HttpTimeoutException",
    "java.net.http.HttpConnectTimeoutException",
}
CONDITION_TIMEOUT = "org.awaitility.core.ConditionTimeoutException"
WAITS_FOR_A_SERVER = {"awaitReady", "awaitServing"}
ASSERTION = re.compile(r"AssertionError|org\.opentest4j\.")
FIRST_OWN_METHOD = re.compile(r"^\s+at io\.lynse\.[\w.$]+\.([\w$]+)\(", re.MULTILINE)
FRAME = re.compile(r"^\tat (.*)", re.MULTILINE)


@dataclass(frozen=True)
class Failure:
    exception: str
    trace: str
    test: str = ""


@dataclass(frozen=True)
class ClassReport:
    name: str
    seconds: float
    failures: tuple[Failure, ...]


def is_timeout(failure: Failure) -> bool:
    """A wait for any other condition than a server's start is an assertion: it may wait for data that is lost."""
    if ASSERTION.search(failure.trace):
        return False
    if failure.exception == CONDITION_TIMEOUT:
        waiting = FIRST_OWN_METHOD.search(failure.trace)
        return waiting is not None and waiting[1] in WAITS_FOR_A_SERVER
    return failure.exception in TIMEOUTS


def classes_to_retry(reports: list[ClassReport], failure_count: int) -> list[str]:
    """Returns no class unless time-outs explain all failures that Maven has counted."""
    failed = [report for report in reports if report.failures]
    failures = [failure for report in failed for failure in report.failures]
    if len(failures) != failure_count or len(failed) > RETRIED_CLASSES_MAX or not all(map(is_timeout, failures)):
        return []
    return [report.name for report in failed]


def shorten(text: str, chars_max: int) -> str:
    """Joins the lines and omits the middle. AssertJ prints the actual value first, and the difference last."""
    text = " ".join(text.split())
    half = chars_max // 2
    return text if len(text) <= chars_max else f"{text[:half]} [...] {text[-half:]}"


def describe(class_name: str, failure: Failure) -> list[str]:
    """Returns the test's name, the message, the innermost and outermost line of the test class, and the root cause."""
    own = [frame for frame in FRAME.findall(failure.trace) if "io.lynse." in frame]
    frames = [frame for frame in own if class_name in frame] or own
    messages = [shorten(FRAME.split(part)[0], MESSAGE_CHARS_MAX) for part in failure.trace.split("\nCaused by: ")]
    return [
        shorten(f"{class_name} {failure.test}", MESSAGE_CHARS_MAX),
        f"  {messages[0]}",
        *(f"  at {frame}" for frame in dict.fromkeys(frames[:1] + frames[-1:])),
        *(f"  caused by {cause}" for cause in messages[1:][-1:]),
    ]


def failure_summary(reports: list[ClassReport]) -> list[str]:
    """Lists the first failure of every class first, so that a class with many failures hides no other class."""
    failures = [(report.name, failure) for report in reports for failure in report.failures[:1]]
    failures += [(report.name, failure) for report in reports for failure in report.failures[1:]]
    lines = [line for name, failure in failures[:PRINTED_FAILURES_MAX] for line in describe(name, failure)]
    if len(failures) > PRINTED_FAILURES_MAX:
        lines.append(f"and {len(failures) - PRINTED_FAILURES_MAX} more")
    return lines


def parse_report(xml: bytes) -> ClassReport:
    suite = ElementTree.fromstring(xml)
    failures = tuple(
        Failure(result.get("type", ""), result.text or "", case.get("name", ""))
        for case in suite.iter("testcase")
        for result in case
        if result.tag in ("failure", "error")
    )
    return ClassReport(suite.get("name", ""), float(suite.get("time", "0").replace(",", "")), failures)


def count_failures(summary_xml: bytes) -> int:
    """A crashed test JVM leaves no report of its class, and counts as one more failure."""
    summary = ElementTree.fromstring(summary_xml)
    crashed = bool(summary.findtext("failureMessage")) or summary.get("timeout") == "true"
    return int(summary.findtext("errors", "0")) + int(summary.findtext("failures", "0")) + crashed


def read_files(pattern: str, since: float) -> list[bytes]:
    files = (file for module in ("*", "*/*") for file in Path().glob(f"{module}/target/{pattern}"))
    return [file.read_bytes() for file in files if file.stat().st_mtime >= since]


def print_slowest(since: float) -> None:
    reports = [parse_report(xml) for xml in read_files("*-reports/TEST-*.xml", since)]
    if reports:
        print(f"\n{'slowest test classes':<70} {'seconds':>9}")
    for report in sorted(reports, key=lambda report: -report.seconds)[:SLOWEST_COUNT]:
        print(f"{report.name.removeprefix('io.lynse.'):<70} {report.seconds:>9.0f}")


def print_failed(since: float) -> None:
    if lines := failure_summary([parse_report(xml) for xml in read_files("*-reports/TEST-*.xml", since)]):
        print("\nFailed tests:", *lines, sep="\n")


def print_timed_out(since: float) -> None:
    reports = [parse_report(xml) for xml in read_files("failsafe-reports/TEST-*.xml", since)]
    failure_count = sum(map(count_failures, read_files("failsafe-reports/failsafe-summary.xml", since)))
    print(",".join(classes_to_retry(reports, failure_count)))


def coverage_table(xml: bytes, module_by_source: dict[str, str]) -> list[str]:
    """Omits the sources that are in no module, which are generated."""
    modules: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for package in ElementTree.fromstring(xml).iter("package"):
        for source in package.iter("sourcefile"):
            if module := module_by_source.get(f"{package.get('name')}/{source.get('name')}"):
                for counter in source.iter("counter"):
                    kind, covered = counter.attrib["type"], int(counter.attrib["covered"])
                    modules[module].update({kind: covered + int(counter.attrib["missed"]), f"covered {kind}": covered})

    def share(counts: Counter[str], kind: str) -> str:
        return f"{counts[f'covered {kind}'] / counts[kind]:.1%}" if counts[kind] else "-"

    row = "{:<30} {:>9} {:>9} {:>9} {:>9}".format
    return [row("module", "lines", "covered", "branches", "covered")] + [
        row(name, counts["LINE"], share(counts, "LINE"), counts["BRANCH"], share(counts, "BRANCH"))
        for name, counts in [*sorted(modules.items()), ("total", sum(modules.values(), Counter[str]()))]
    ]


def print_coverage(report: Path) -> None:
    roots = (root for module in ("*", "*/*") for root in Path().glob(f"{module}/src/main/java"))
    modules = {str(file.relative_to(root)): str(root.parents[2]) for root in roots for file in root.rglob("*.java")}
    print("\n".join(coverage_table(report.read_bytes(), modules)))


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["slowest", start]:
            print_slowest(float(start))
        case ["failed", start]:
            print_failed(float(start))
        case ["timed-out", start]:
            print_timed_out(float(start))
        case ["coverage", path]:
            print_coverage(Path(path))
        case _:
            sys.exit(__doc__)
