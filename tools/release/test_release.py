import shutil
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

from release import (
    IMAGES,
    ROOT,
    ReleaseError,
    checked_version,
    notes,
    package,
    source_versions,
)

CHANGELOG = """# Changelog

## {version}

A summary
on two lines.

### Added

- A [guide](docs/guide.md#top) that
  continues.
- A [site](https://example.com/).

## 0.0.1

- An old change.
"""


class ReleaseTest(unittest.TestCase):
    """Each test has a copy of the repository's poms and chart."""

    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        versions = source_versions(ROOT)
        self.version = str(versions["pom.xml"])
        self.tag = f"v{self.version}"
        for pom in (place for place in versions if place.endswith("pom.xml")):
            (self.root / pom).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / pom, self.root / pom)
        shutil.copytree(ROOT / "helm", self.root / "helm")
        (self.root / "CHANGELOG.md").write_text(CHANGELOG.format(version=self.version))

    def test_the_poms_and_the_chart_have_one_version(self) -> None:
        self.assertEqual(checked_version(self.root, self.tag), self.version)

    def test_another_tag_is_refused(self) -> None:
        for tag in ("v99.0.0", self.version, f"{self.tag}-rc1", f"{self.tag}\n"):
            with self.subTest(tag), self.assertRaises(ReleaseError):
                checked_version(self.root, tag)

    def test_each_file_with_another_version_is_named(self) -> None:
        for name in ("vectors/engine/pom.xml", "helm/lynse/Chart.yaml", "CHANGELOG.md"):
            file = self.root / name
            file.write_text(file.read_text().replace(self.version, "99.0.0"))
            with self.subTest(name), self.assertRaisesRegex(ReleaseError, f"{name}: 99.0.0"):
                checked_version(self.root, self.tag)

    def test_the_notes_have_whole_lines_and_absolute_links(self) -> None:
        self.assertEqual(
            notes(self.root, "https://example.com/v1/"),
            "A summary on two lines.\n\n### Added\n\n"
            "- A [guide](https://example.com/v1/docs/guide.md#top) that continues.\n"
            "- A [site](https://example.com/).",
        )

    def test_an_image_prefix_needs_a_host(self) -> None:
        for prefix in ("", "team", "team/lynse.db", "registry.example/Team", "https://registry.example", "registry.example/"):
            with self.subTest(prefix), self.assertRaisesRegex(ReleaseError, "image prefix"):
                package(self.root, self.version, self.root / "out", prefix, "helm")

    @unittest.skipUnless(shutil.which("helm4"), "helm4 is not on the PATH; see .ci/tools")
    def test_the_files_have_checksums_and_the_chart_uses_the_published_images(self) -> None:
        archive = self.root / f"tools/release/target/lynse-{self.version}.tar.gz"
        archive.parent.mkdir()
        archive.write_text("archive")
        out = self.root / "out"

        package(self.root, self.version, out, "registry.example/team", "helm4")

        chart = f"lynse-{self.version}.tgz"
        verified = subprocess.run(["sha256sum", "--check", "SHA256SUMS"], cwd=out, check=True, capture_output=True, text=True)
        self.assertEqual([line.split(":")[0] for line in verified.stdout.splitlines()], [archive.name, chart])
        with tarfile.open(out / chart) as files:
            values = files.extractfile("lynse/values.yaml")
            assert values is not None
            text = values.read().decode()
        for image in IMAGES:
            self.assertIn(f"repository: registry.example/team/{image}\n", text)
