"""MkDocs hooks that build the site from the repository's Markdown pages, which are written for GitHub.

The site mirrors the repository, so relative links keep their meaning. It has README.md, the manual, and every page,
picture, folder and source file that these link to.
"""

import posixpath
import re
import subprocess
import zipfile
from pathlib import Path

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File
from mkdocs.utils import get_relative_url

TOP = Path(__file__).resolve().parents[2]
INDEX = "docs/README.md"
JAVADOC_MODULES = {"runtime": "runtime", "persistence": "persistence", "testkit": "runtime/testkit"}  # With their folders.
USER_PAGES = ("README.md", "docs/guide/", "docs/operate/", "docs/reference/", "docs/services/")  # First in a search.
PICTURES = (".png", ".svg")

# Code blocks and spans are matched first, so that a link inside them is none.
LINK = re.compile(r"^ *```.*?^ *```$|`[^`]+`|\]\((?!\w+:)(?P<path>[^)#\s]+)(?P<anchor>#[^)\s]*)?\)", re.M | re.S)
LIST_ITEM = re.compile(r" *(?:-|\d+\.) ")


def on_config(config):
    """Makes a section of each heading in the index, with the first link of each row in its table."""
    config.nav = [{"Overview": "README.md"}, {"All pages": INDEX}]
    for section in read(INDEX).split("\n## ")[1:]:
        rows = re.findall(r"^\| \[([^]]+)\]\(([^)]+)\)", section, re.M)
        pages = [{title: resolve(INDEX, page)} for title, page in rows]
        config.nav.append({section.splitlines()[0]: pages})
    config.nav.append({"Javadoc": [{f"uitto-{name}": f"api/{name}/index.html"} for name in JAVADOC_MODULES]})
    config.nav.append({"Changelog": "CHANGELOG.md"})


def on_files(files, config):
    found = set()
    pending = ["README.md"] + [page.relative_to(TOP).as_posix() for page in TOP.glob("docs/**/*.md")]
    while pending:
        path = pending.pop()
        if path in found or not (TOP / path).exists():  # MkDocs reports the link to a missing file.
            continue
        found.add(path)
        if path.endswith(".md") or path.endswith(PICTURES):
            files.append(File(path, str(TOP), config.site_dir, config.use_directory_urls))
        else:
            files.append(File.generated(config, site_path(path), content=source_page(path)))
        if path.endswith(".md"):
            pending += [resolve(path, link["path"]) for link in LINK.finditer(read(path)) if link["path"]]

    for name, folder in JAVADOC_MODULES.items():
        with open_jar(f"{folder}/target/uitto-{name}-*-javadoc.jar") as jar:
            for entry in jar.namelist():
                if not entry.endswith(("/", ".md")):
                    files.append(File.generated(config, f"api/{name}/{entry}", content=jar.read(entry)))
    with open_jar("target/mermaid.jar") as jar:
        script = next(entry for entry in jar.namelist() if entry.endswith("/dist/mermaid.min.js"))
        files.append(File.generated(config, "mermaid.min.js", content=jar.read(script)))


def on_page_markdown(markdown, page, **_):
    if page.file.generated_by:
        return markdown
    if not page.file.src_uri.startswith(USER_PAGES):
        page.meta["search"] = {"boost": 0.3}

    def to_site(link):
        if not link["path"]:
            return link[0]
        path = page.file.src_uri
        target = posixpath.relpath(site_path(resolve(path, link["path"])), posixpath.dirname(path) or ".")
        return f"]({target}{link['anchor'] or ''})"

    return from_github(LINK.sub(to_site, markdown))


def on_page_content(html, page, **_):
    if 'class="mermaid"' in html:
        return html + f'<script src="{get_relative_url("mermaid.min.js", page.url)}"></script>'
    return html


def read(path):
    return (TOP / path).read_text(encoding="utf-8")


def resolve(page, link):
    """Returns the path in the repository that a link means. As on GitHub, a folder means its README.md."""
    path = posixpath.normpath(posixpath.join(posixpath.dirname(page), link))
    return f"{path}/README.md" if (TOP / path / "README.md").exists() else path


def site_path(path):
    return path if path.endswith(".md") or path.endswith(PICTURES) else f"{path}.source.md"


def source_page(path):
    """Returns a page, omitted from the search, that shows a source file or lists the files of a folder."""
    name = posixpath.basename(path)
    if (TOP / path).is_dir():
        text = subprocess.check_output(["git", "ls-files"], cwd=TOP / path, text=True)
    else:
        text = read(path)
    body = f"``````{Path(path).suffix[1:]}\n{text}\n``````"
    return f"---\nsearch: {{ exclude: true }}\n---\n# {name}\n\n`{path}`\n\n{body}\n"


def open_jar(pattern):
    jars = list(TOP.glob(pattern))
    if not jars:
        raise PluginError(f"{pattern} is missing. Run docs/site/build, which creates it.")
    return zipfile.ZipFile(max(jars, key=lambda jar: jar.stat().st_mtime))


def from_github(markdown):
    """Converts what Python-Markdown reads differently: the spacing of lists, and an escaped bar in a table's code."""
    result = []
    indents = []  # The column of the text of each open list item.
    in_fence = False
    for line in markdown.splitlines():
        indent = len(line) - len(line.lstrip())
        item = None if in_fence else LIST_ITEM.match(line)
        if line.strip() and not in_fence:
            follows_text = bool(result) and bool(result[-1].strip())
            if item or not follows_text:
                indents = [column for column in indents if column <= indent]
            if item and follows_text:
                result.append("")
        if indents and indent >= indents[-1]:
            line = "    " * len(indents) + line[indents[-1] :]
        if item:
            indents.append(item.end())
        if line.lstrip().startswith("```"):
            in_fence = not in_fence
        elif line.lstrip().startswith("|") and not in_fence:
            line = re.sub(r"`[^`]+`", lambda code: code[0].replace("\\|", "|"), line)
        result.append(line)
    return "\n".join(result)
