import unittest

from changes import ADAPTERS, STEPS, Project, read_project, select

PROJECT = Project(
    {
        "core/model": set(),
        "vectors/engine": {"core/model"},
        "api/qdrant": {"core/model"},
        "tests/cluster": {"vectors/engine", "api/qdrant"},
    },
    {
        "core/model/src/test/java/NamesTest.java": "",
        "vectors/engine/src/test/java/TestEngine.java": "",
        "vectors/engine/src/test/java/Rows.java": "TestEngine engine;",
        "vectors/engine/src/test/java/SearchIT.java": "Rows rows;",
        "vectors/engine/src/test/java/KernelTest.java": "",
        "api/qdrant/src/test/java/FilterTest.java": "",
        "tests/cluster/src/test/java/PortsIT.java": "node.qdrantPort()",
        "tests/cluster/src/test/java/FailoverIT.java": "",
        "tests/cluster/src/test/java/MatrixIT.java": "package io.lynse.tests.access;",
        "tests/cluster/src/test/java/LinksTest.java": 'endingWith(".md")',
        "tests/cluster/src/test/java/ChartIT.java": 'resolve("helm/lynse")',
    },
)


def classes(*changed: str) -> str:
    return " ".join(name.removesuffix(".java") for name in select(PROJECT, changed).classes())


class SelectionTest(unittest.TestCase):
    def test_no_change_selects_nothing(self) -> None:
        self.assertEqual(classes(), "")

    def test_main_code_selects_its_module_and_the_dependent_ones(self) -> None:
        self.assertEqual(
            classes("vectors/engine/src/main/java/Engine.java"),
            "ChartIT FailoverIT KernelTest LinksTest MatrixIT PortsIT SearchIT",
        )
        self.assertIn("FailoverIT FilterTest", classes("core/model/pom.xml"))

    def test_an_adapter_selects_the_tests_of_its_protocol_and_the_surveys(self) -> None:
        changed = "api/qdrant/src/main/java/Points.java"
        self.assertEqual(classes(changed), "FilterTest MatrixIT PortsIT")
        self.assertEqual(select(PROJECT, [changed]).steps, {"aot", "qdrant"})

    def test_a_fixture_selects_its_indirect_users(self) -> None:
        self.assertEqual(classes("vectors/engine/src/test/java/TestEngine.java"), "SearchIT")

    def test_a_deleted_test_is_not_selected(self) -> None:
        self.assertEqual(classes("vectors/engine/src/test/java/GoneTest.java"), "")

    def test_other_files_select_their_readers(self) -> None:
        self.assertEqual(classes("docs/concepts.md"), "LinksTest")
        self.assertEqual(classes("helm/lynse/values.yaml"), "ChartIT LinksTest")
        self.assertEqual(select(PROJECT, ["docker/check_sample.py"]).steps, {"python"})

    def test_a_document_selects_the_site(self) -> None:
        for changed in ("CHANGELOG.md", "docs/images/console-logs.png", "tools/site/requirements.txt"):
            self.assertEqual(select(PROJECT, [changed]).steps, {"site"})

    def test_the_build_and_the_launcher_select_everything(self) -> None:
        for changed in ("pom.xml", "bin/lynse", ".ci/run"):
            selection = select(PROJECT, [changed])
            self.assertEqual((selection.steps, selection.sources), (STEPS, set(PROJECT.test_sources)))

    def test_the_modules_of_this_repository_are_read(self) -> None:
        project = read_project()
        self.assertLessEqual(set(ADAPTERS), set(project.dependencies))
        self.assertIn("tests/cluster", project.with_dependents("lynse-proto"))
        self.assertNotIn("vectors/engine", project.with_dependents("logs/query"))
        self.assertEqual(project.with_dependents("tests/oracle"), {"tests/oracle", "tests/simulation", "tests/cluster"})
        self.assertEqual(project.with_dependents("tests/simulation"), {"tests/simulation"})
