import unittest

from reports import (
    CONDITION_TIMEOUT,
    ClassReport,
    Failure,
    classes_to_retry,
    count_failures,
    coverage_table,
    failure_summary,
    is_timeout,
    parse_report,
)

SLOW_REQUEST = Failure("java.net.http.HttpTimeoutException", "request timed out\n\tat io.lynse.testkit.http.Api.send(Api.java:1)")
LOST_ROW = Failure("org.opentest4j.AssertionFailedError", "org.opentest4j.AssertionFailedError: expected: 3 but was: 2")


def wait_in(method: str, cause: str = "") -> Failure:
    frames = ["org.awaitility.core.ConditionFactory.until", method, "io.lynse.testkit.process.Node.awaitReady"]
    return Failure(CONDITION_TIMEOUT, "".join(f"\tat {frame}(A.java:1)\n" for frame in frames) + cause)


class FailureSummaryTest(unittest.TestCase):
    def test_a_long_message_keeps_its_start_its_end_and_the_line_of_the_test(self) -> None:
        message = "java.lang.AssertionError: \n\nExpecting actual:\n" + "  row,\n" * 10_000 + "but could not find:\n  [7]\n"
        frames = ["org.assertj.Fail.fail(Fail.java:1)", "io.lynse.Rows.check(Rows.java:2)", "io.lynse.AIT.reads(AIT.java:3)"]
        failure = Failure("java.lang.AssertionError", message + "".join(f"\tat {frame}\n" for frame in frames), "reads")
        name, text, line = failure_summary([ClassReport("io.lynse.AIT", 1, (failure,))])
        self.assertEqual(name, "io.lynse.AIT reads")
        self.assertRegex(text, r"Expecting actual: row,.*but could not find: \[7]$")
        self.assertLess(len(text), 1_100)
        self.assertEqual(line, "  at io.lynse.AIT.reads(AIT.java:3)")

    def test_the_root_cause_is_shown(self) -> None:
        failure = wait_in("io.lynse.AIT.reads", "Caused by: wrapper\n\tat A.b(A.java:1)\nCaused by: disk full\n\tat A.c(A.java:2)")
        self.assertEqual(failure_summary([ClassReport("io.lynse.AIT", 1, (failure,))])[-1], "  caused by disk full")

    def test_many_failures_of_one_class_hide_no_other_class(self) -> None:
        lines = failure_summary([ClassReport("A", 1, (LOST_ROW,) * 99), ClassReport("B", 1, (LOST_ROW,))])
        self.assertIn("B", lines)
        self.assertEqual(lines[-1], "and 90 more")


class RetryTest(unittest.TestCase):
    def test_a_slow_request_or_start_is_a_timeout(self) -> None:
        self.assertTrue(is_timeout(SLOW_REQUEST))
        self.assertTrue(is_timeout(wait_in("io.lynse.testkit.process.LynseProcess.awaitReady")))

    def test_an_assertion_is_no_timeout_even_if_it_waited(self) -> None:
        self.assertFalse(is_timeout(LOST_ROW))
        self.assertFalse(is_timeout(wait_in("io.lynse.tests.ReplicationIT.allRowsArrive")))
        self.assertFalse(is_timeout(wait_in("io.lynse.tests.Group.awaitServing", "Caused by: java.lang.AssertionError")))
        self.assertFalse(is_timeout(Failure(SLOW_REQUEST.exception, "Suppressed: " + LOST_ROW.trace)))

    def test_only_the_classes_that_timed_out_are_retried(self) -> None:
        reports = [ClassReport("A", 1, (SLOW_REQUEST, SLOW_REQUEST)), ClassReport("B", 1, ())]
        self.assertEqual(classes_to_retry(reports, 2), ["A"])

    def test_one_assertion_prevents_every_retry(self) -> None:
        self.assertEqual(classes_to_retry([ClassReport("A", 1, (SLOW_REQUEST, LOST_ROW))], 2), [])
        self.assertEqual(classes_to_retry([ClassReport("A", 1, (SLOW_REQUEST,)), ClassReport("B", 1, (LOST_ROW,))], 2), [])

    def test_a_crashed_jvm_prevents_every_retry(self) -> None:
        summary = b"<s timeout='false'><errors>1</errors><failures>0</failures><failureMessage>%b</failureMessage></s>"
        reports = [ClassReport("A", 1, (SLOW_REQUEST,))]
        self.assertEqual(classes_to_retry(reports, count_failures(summary % b"")), ["A"])
        self.assertEqual(classes_to_retry(reports, count_failures(summary % b"The forked VM terminated")), [])

    def test_many_timeouts_are_not_retried(self) -> None:
        self.assertEqual(classes_to_retry([ClassReport(name, 1, (SLOW_REQUEST,)) for name in "ABCDEF"], 6), [])

    def test_a_report_has_its_errors_and_failures(self) -> None:
        report = parse_report(
            b"""<testsuite name="A" time="1,200.5">
                  <testcase><system-out>text</system-out></testcase>
                  <testcase><error type="E">first</error></testcase>
                  <testcase><failure type="F">second</failure></testcase>
                </testsuite>"""
        )
        self.assertEqual(report, ClassReport("A", 1200.5, (Failure("E", "first"), Failure("F", "second"))))


class CoverageTest(unittest.TestCase):
    def test_sources_are_summed_by_module_without_generated_code(self) -> None:
        xml = b"""<report><package name="p">
            <sourcefile name="A.java">
              <counter type="LINE" missed="1" covered="3"/><counter type="BRANCH" missed="1" covered="1"/>
            </sourcefile>
            <sourcefile name="B.java"><counter type="LINE" missed="4" covered="0"/></sourcefile>
            <sourcefile name="C.java"><counter type="LINE" missed="0" covered="2"/></sourcefile>
            <sourcefile name="Generated.java"><counter type="LINE" missed="90" covered="0"/></sourcefile>
            <counter type="LINE" missed="95" covered="5"/>
          </package></report>"""
        table = coverage_table(xml, {"p/A.java": "core", "p/B.java": "core", "p/C.java": "api"})
        self.assertEqual(
            [" ".join(row.split()) for row in table[1:]],
            ["api 2 100.0% 0 -", "core 8 37.5% 2 50.0%", "total 10 50.0% 2 50.0%"],
        )
