#!/usr/bin/env python3
"""Checks a release's tag, and produces its files and notes. See docs/development/release.md."""

import argparse
import hashlib
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parents[2]
MAVEN = {"": "http://maven.apache.org/POM/4.0.0"}
IMAGES = ("lynse-shard", "lynse-coordinator", "lynse-node")

# The registry's host, an optional port, and a path. Docker treats a first part without a dot or a port as a user name.
IMAGE_PREFIX = re.compile(r"(?=[^/]*[.:])[a-z0-9.-]+(:\d+)?(/[a-z0-9._-]+)*")


class ReleaseError(Exception):
    """The release cannot be made. The message says what to change."""


def source_versions(root: Path) -> dict[str, str | None]:
    """Returns the version in each place that the build reads."""
    pom = ElementTree.parse(root / "pom.xml")
    versions = {"pom.xml": pom.findtext("version", namespaces=MAVEN)}
    for module in pom.findall("modules/module", MAVEN):
        path = f"{module.text}/pom.xml"
        versions[path] = ElementTree.parse(root / path).findtext("parent/version", namespaces=MAVEN)
    chart = dict(re.findall(r"^(\w+): *(\S+)$", (root / "helm/lynse/Chart.yaml").read_text(), re.MULTILINE))
    for key in ("version", "appVersion"):
        versions[f"{key} in helm/lynse/Chart.yaml"] = chart.get(key)
    return versions


def latest_changes(root: Path) -> tuple[str, str]:
    """Returns the heading and the text of the changelog's first section."""
    sections = re.split(r"^## ", (root / "CHANGELOG.md").read_text(encoding="utf-8"), flags=re.MULTILINE)
    heading, _, text = (sections[1] if len(sections) > 1 else "").partition("\n")
    return heading.strip(), text.strip()


def checked_version(root: Path, tag: str) -> str:
    """Returns the tag's version, which every source must have."""
    if not re.fullmatch(r"v\d+\.\d+\.\d+", tag):
        raise ReleaseError(f"the tag {tag} does not have the form vMAJOR.MINOR.PATCH")
    version = tag.removeprefix("v")
    found = source_versions(root) | {"the first section of CHANGELOG.md": latest_changes(root)[0]}
    different = [f"  {place}: {value}" for place, value in found.items() if value != version]
    if different:
        raise ReleaseError("\n".join([f"the tag {tag} differs from these versions. Change them, and tag that commit.", *different]))
    return version


def notes(root: Path, base_url: str) -> str:
    """Returns the latest changes for a release page, which shows every line break and resolves no relative link."""
    text = re.sub(r"(?<=\S)\n *(?=[^\s#|])(?!- )", " ", latest_changes(root)[1])
    return re.sub(r"\]\((?!\w+://)", lambda _: f"]({base_url.rstrip('/')}/", text)


def with_image_prefix(values: str, prefix: str) -> str:
    """Returns the chart's values with the published images as their defaults."""
    for image in IMAGES:
        line = f" repository: {image}\n"
        if line not in values:
            raise ReleaseError(f"helm/lynse/values.yaml lacks the repository {image}; update IMAGES in this script")
        values = values.replace(line, f" repository: {prefix}/{image}\n")
    return values


def package(root: Path, version: str, out: Path, image_prefix: str, helm: str) -> None:
    """Writes the archive, the chart and their checksums to a new directory."""
    if not IMAGE_PREFIX.fullmatch(image_prefix):
        raise ReleaseError(f"the image prefix '{image_prefix}' is not a registry's host and a path, in lower case")
    archive = root / f"tools/release/target/lynse-{version}.tar.gz"
    if not archive.is_file():
        raise ReleaseError(f"{archive} does not exist; run ./mvnw -Pfull -DskipTests package")
    out.mkdir(parents=True)
    shutil.copy(archive, out)
    with tempfile.TemporaryDirectory() as work:
        chart = shutil.copytree(root / "helm/lynse", Path(work, "lynse"))
        values = chart / "values.yaml"
        values.write_text(with_image_prefix(values.read_text(), image_prefix))
        subprocess.run([helm, "package", chart, "--destination", out], check=True)
    lines = [f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.name}\n" for file in sorted(out.iterdir())]
    (out / "SHA256SUMS").write_text("".join(lines))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tag", help="the release's tag, such as v1.2.3; every command first checks it")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("check", help="print the version, if the sources have the tag's")
    command = commands.add_parser("notes", help="print the release's section of the changelog")
    command.add_argument("--base-url", required=True, help="the URL of the tag's files, for relative links")
    command = commands.add_parser("package", help="write the archive, the chart and SHA256SUMS")
    command.add_argument("out", type=Path, help="the directory to create")
    command.add_argument("--image-prefix", required=True, help="the registry and the path of the images")
    command.add_argument("--helm", default="helm", help="the Helm program (default: helm)")
    options = parser.parse_args()
    try:
        version = checked_version(ROOT, options.tag)
        if options.command == "check":
            print(version)
        elif options.command == "notes":
            print(notes(ROOT, options.base_url))
        else:
            package(ROOT, version, options.out, options.image_prefix, options.helm)
    except (ReleaseError, OSError, subprocess.CalledProcessError) as failure:
        sys.exit(f"release.py: {failure}")


if __name__ == "__main__":
    main()
