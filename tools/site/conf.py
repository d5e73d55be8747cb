"""Configures Sphinx for the pages that sources.py collects."""

import gc
from pathlib import Path

from docutils import nodes  # type: ignore[import-untyped]
from pygments.lexers.special import TextLexer  # type: ignore[import-untyped]
from sphinx import addnodes
from sphinx.application import Sphinx

# At the default threshold, the garbage collector scans the document trees many times.
gc.set_threshold(200_000)

project = "Lynse"
extensions = ["myst_parser"]

# These settings render Markdown as GitHub does.
myst_heading_anchors = 6
myst_disable_syntax = ["myst_role", "myst_line_comment", "myst_block_break", "myst_target"]
smartquotes = False
highlight_language = "text"
# Examples may abbreviate JSON with an ellipsis, which the highlighter reports.
suppress_warnings = ["misc.highlighting_failure"]
# sources.py has resolved the links, and test_site.py checks them in the HTML.
myst_all_links_external = True

html_theme = "furo"
html_title = "Lynse manual"
html_static_path = ["static"]
html_css_files = ["manual.css"]
html_search_scorer = str(Path(__file__).with_name("scorer.js"))
html_copy_source = False
html_show_copyright = False
html_use_index = False


def use_github_anchors(app: Sphinx, document: nodes.document) -> None:
    for section in document.findall(nodes.section):
        section["ids"] = [section["slug"]]


def index_table_rows(app: Sphinx, document: nodes.document) -> None:
    """Makes a search for a flag, variable, metric or status code lead to its table row. Sphinx's text search ignores numbers."""
    entries: dict[str, tuple] = {}
    for number, row in enumerate(document.findall(nodes.row)):
        for cell in row.children[:2]:
            names = [code.astext() for code in cell.findall(nodes.literal) if not code.astext().isalpha()]
            for name in names + [word for word in cell.astext().split()[:1] if word.isdigit()]:
                row["ids"] = [f"row-{number}"]
                entries.setdefault(name, ("single", name, f"row-{number}", "main", None))
    document += addnodes.index(entries=list(entries.values()))


def allow_unlisted_pages(app: Sphinx, document: nodes.document) -> None:
    """Requires an entry in docs/README.md only for the pages in docs/."""
    name = app.env.docname
    if not name.startswith("docs/") or name.endswith("/index"):
        app.env.metadata[name]["orphan"] = True


def setup(app: Sphinx) -> None:
    for language in ("alloy", "logql"):
        app.add_lexer(language, TextLexer)
    for handler in (use_github_anchors, allow_unlisted_pages):
        # Sphinx collects the tables of contents at priority 500.
        app.connect("doctree-read", handler, priority=100)
    app.connect("doctree-read", index_table_rows)
