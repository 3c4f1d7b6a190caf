"""MkDocs hooks that add pages from outside docs/, list the stable codes, and rewrite links.

Links in the sources are relative file paths. A link to a page is rewritten to its location on the site, and a link to
any other file is rewritten to its repository URL.
"""

import os
import re
from pathlib import Path

import yaml
from generator.codes import find_stable_codes
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[1]
# {path on the site: file in the repository root}
ROOT_PAGES = {"overview.md": "README.md", "contributing.md": "CONTRIBUTING.md", "changes.md": "CHANGELOG.md"}
LINK = re.compile(r"\]\((?!https?:)([^)#\s]+)")
# Tags that load a resource from another site.
EXTERNAL_RESOURCE = re.compile(r"<(?:script|img|iframe|link)\b[^>]* (?:src|href)=\"?(?:https?:)?//[^>]*>")


def read_repository_url():
    return yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["repository"]


def on_config(config):
    """Expand `directory/*` entries in the navigation, so that new pages appear automatically."""
    config.nav = _expand_nav(config.nav, Path(config.docs_dir))


def _expand_nav(nav, docs):
    if isinstance(nav, dict):
        return {title: _expand_nav(below, docs) for title, below in nav.items()}
    if isinstance(nav, str):
        return nav
    pages = []
    for entry in nav:
        if isinstance(entry, str) and entry.endswith("/*"):
            pages += sorted(path.relative_to(docs).as_posix() for path in docs.glob(f"{entry}.md"))
        else:
            pages.append(_expand_nav(entry, docs))
    return pages


def on_files(files, config):
    for address, name in ROOT_PAGES.items():
        files.append(File.generated(config, address, abs_src_path=str(ROOT / name)))


def on_page_markdown(markdown, page, config, files):
    sources = {Path(file.abs_src_path).resolve(): file.src_uri for file in files}
    here = Path(page.file.abs_src_path).resolve().parent

    def rewrite_link(match):
        target = (here / match[1]).resolve()
        if target in sources:
            return "](" + os.path.relpath(sources[target], os.path.dirname(page.file.src_uri))
        if target.exists() and target.is_relative_to(ROOT):
            kind = "tree" if target.is_dir() else "blob"
            return f"]({read_repository_url()}/{kind}/main/{target.relative_to(ROOT)}"
        return match[0]

    if page.file.src_uri == "concepts/codes.md":
        markdown += "\n\n" + "".join(f"* `{code}`\n" for code in sorted(find_stable_codes()))
    return LINK.sub(rewrite_link, markdown)


def on_post_page(output, page, config):
    """Reject external resources. The site must work offline and must not expose its readers to third parties."""
    if fetched := EXTERNAL_RESOURCE.search(output):
        raise PluginError(f"{page.file.src_uri} loads an external resource: {fetched[0]}")
