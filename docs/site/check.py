"""Checks the built site for the faults that a reader would see: python3 check.py DIRECTORY."""

import re
import sys
from html.parser import HTMLParser
from pathlib import Path
from tempfile import TemporaryDirectory
from urllib.parse import unquote, urlsplit

# Markdown that has reached the text of a page.
LEFTOVERS = {
    "a stray backslash": r"\\",
    "a list that runs into a paragraph": r"\n\s*([-*]|\d{1,2}\.) ",
    "a table as text": r"\|\s*:?--",
    "a backtick": r"`",
    "a link as text": r"\]\(",
    "emphasis as text": r"\*\*",
    "a checkbox as text": r"\[[ x]\] ",
}


class Page(HTMLParser):
    """The anchors, links and text of a page. The text is that of its article, without code."""

    def __init__(self, file):
        super().__init__()
        self.ids, self.links, self.resources, self.menu = set(), [], [], []
        self.text = ""
        self.depth = {"article": 0, "code": 0}
        self.feed(file.read_text(encoding="utf-8"))

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        self.ids.add(attributes.get("id"))
        if tag in self.depth:
            self.depth[tag] += 1
        if tag == "a":
            is_menu = "md-nav__link" in attributes.get("class", "")
            (self.menu if is_menu else self.links).append(attributes["href"])
        elif address := attributes.get("src") or attributes.get("href"):
            self.resources.append(address)
        self.text += "·"  # so that only a line break of the source begins a line

    def handle_endtag(self, tag):
        if tag in self.depth:
            self.depth[tag] -= 1

    def handle_data(self, data):
        if self.depth["article"] and not self.depth["code"]:
            self.text += data


def target(file, address):
    path = unquote(urlsplit(address).path)
    found = (file.parent / path).resolve() if path else file
    return found / "index.html" if found.is_dir() else found


def faults(site):
    """Yields the page, the kind and the place of each fault."""
    pages = {file: Page(file) for file in sorted(site.resolve().rglob("index.html"))}
    home = site.resolve() / "index.html"
    in_menu = {target(home, address) for address in pages[home].menu} | {home}
    for file, page in pages.items():
        if file not in in_menu:
            yield file, "a page that is not in the menu", ""
        for kind, pattern in LEFTOVERS.items():
            for match in re.finditer(pattern, page.text):
                yield file, kind, page.text[max(0, match.start() - 40) : match.end() + 40]
        for address in page.resources:
            if urlsplit(address).netloc:
                yield file, "a file from the network", address
        for address in page.links + page.resources:
            parts, found = urlsplit(address), target(file, address)
            if parts.netloc:
                continue
            if not found.exists():
                yield file, "a dead link", address
            elif parts.fragment and found in pages and parts.fragment not in pages[found].ids:
                yield file, "a dead anchor", address


def negative_control():
    """A site with each kind of fault must not pass."""
    with TemporaryDirectory() as directory:
        site = Path(directory)
        (site / "lost").mkdir()
        (site / "lost/index.html").write_text("<article><code>\\ ** `</code></article>")
        (site / "index.html").write_text(
            "<article><p>key\\\n- item |---| `a [b](c) **d [ ] e</p><a href='gone/'></a>"
            "<a href='lost/#gone'></a><img src='https://example.org/a.png'></article>"
        )
        kinds = [kind for _, kind, _ in faults(site)]
    if len(kinds) != len(set(kinds)) or len(kinds) != len(LEFTOVERS) + 4:
        sys.exit(f"the check is broken: in its faulty site, it finds {kinds}")


def main(site):
    negative_control()
    found = list(faults(site))
    for file, kind, place in found:
        print(f"{file.relative_to(site.resolve())}: {kind}: {place!r}", file=sys.stderr)
    count = len(list(site.rglob("index.html")))
    print(f"{count} pages of the site were checked, with {len(found)} faults")
    if found or count < 50:
        sys.exit(1)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
