"""Decides which C++ sources can be compiled as one unit.

A source in a unit sees the private names and the headers of the sources before it. It joins a unit only where
neither adds a meaning to a name that it mentions, so authors need no unique names. Names are read from the layout
that clang-format gives: declarations at namespace scope begin in column one."""
from __future__ import annotations

import functools
import re
from pathlib import Path

COMMENT_OR_LITERAL = re.compile(
    r'''//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])+\'''', re.DOTALL)
UNNAMED_NAMESPACE = re.compile(r"^namespace \{$(.*?)^\}  // namespace$", re.DOTALL | re.MULTILINE)
DECLARATION = re.compile(r"^[A-Za-z_\[][^;{]*", re.MULTILINE)
# Repeating one of these is harmless, as long as both sources give the name the same meaning.
ALIAS = re.compile(r"^(?:using (?:[\w:]+::)?|namespace )(\w+)(?: =[^;]*)?;", re.MULTILINE)
UNSCOPED_ENUM = re.compile(r"^enum (?!class)[^{;]*\{([^}]*)", re.MULTILINE)
TYPE = re.compile(r"^(?:struct|class|union|enum class|enum) (\w+)\b(?!::)", re.MULTILINE)
# These change the meaning of all text that follows.
REACHES_ON = re.compile(r"^(?:#define|#pragma|using namespace (?!std::\w*literals))[^\n]*", re.MULTILINE)
MENTION = re.compile(r"(?<![\w.])(?<!->)(?<!std::)[A-Za-z_]\w*")


def code_of(text: str) -> str:
    """The text without comments, literals, includes and labels."""
    return re.sub(r"^(?:#include.*|\w+:$)", "", COMMENT_OR_LITERAL.sub("", text), flags=re.MULTILINE)


def declared_names(declaration: str) -> list[str]:
    """The names of a function or of variables; none for types, aliases, members and macros such as TEST."""
    removed = 1
    while removed:
        declaration, removed = re.subn(r"<[^<>]*>|\[[^\[\]]*\]", " ", declaration)
    head = declaration.partition("(")[0]
    words = re.findall(r"[\w:]+", head.partition("=")[0])
    if len(words) < 2 or ":" in words[-1] or {"using", "namespace", "struct", "class", "enum"} & set(words):
        return []
    return [words[-1], *re.findall(r"(\w+)\s*,", head.partition("=")[0]), *re.findall(r",\s*(\w+)", head)]


class File:
    def __init__(self, path: Path) -> None:
        self.text = path.read_text(encoding="utf-8", errors="replace")
        self.code = code_of(self.text)
        self.includes = re.findall(r'^#include "([^"]+)"', self.text, re.MULTILINE)
        self.namespaces = set(re.findall(r"^namespace ([\w:]+) \{", self.text, re.MULTILINE))

    @functools.cached_property
    def values(self) -> set[str]:
        """Its functions and variables."""
        return {name for one in DECLARATION.findall(self.code) for name in declared_names(one)}

    @functools.cached_property
    def names(self) -> set[str]:
        return self.values | set(TYPE.findall(self.code)) | set(ALIAS.findall(self.code))

    def rivals(self, other: File) -> set[str]:
        """Names that both files give a meaning. A type of one namespace is the same type in both."""
        return self.values & other.values if self.namespaces & other.namespaces else self.names & other.names


@functools.cache
def header(root: Path, name: str) -> File | None:
    return File(root / name) if (root / name).is_file() else None


def headers_of(root: Path, file: File) -> set[File]:
    found: set[File] = set()
    waiting = [file]
    while waiting:
        fresh = {one for name in waiting.pop().includes if (one := header(root, name))} - found
        found |= fresh
        waiting += fresh
    return found


class Source(File):
    def __init__(self, root: Path, path: Path) -> None:
        super().__init__(path)
        code = self.code
        hidden = code_of("\n".join(UNNAMED_NAMESPACE.findall(self.text)))
        declarations = DECLARATION.findall(hidden)
        declarations += [one for one in DECLARATION.findall(code) if re.match(r"(static|constexpr) ", one)]
        private = {name for one in declarations for name in declared_names(one)} | set(TYPE.findall(hidden))
        names = private | set(TYPE.findall(code)) | set(MENTION.findall(" ".join(UNSCOPED_ENUM.findall(code))))
        self.path = path
        self.lines = self.text.count("\n")
        self.headers = headers_of(root, self)
        self.meanings = {name: str(path) for name in names}
        self.meanings.update((alias[1], alias[0]) for alias in ALIAS.finditer(code))
        self.directives = set(REACHES_ON.findall(code))
        self.mentions = set(MENTION.findall(code))

    def clashes_with_headers_of(self, other: Source) -> bool:
        private = {name for name, meaning in self.meanings.items() if meaning == str(self.path) or "=" in meaning}
        return any(one.namespaces & self.namespaces and one.names & private for one in other.headers - self.headers)

    @functools.cache
    def is_changed_by(self, added: File) -> bool:
        """Whether a header that it does not include would overload or hide a name that it uses."""
        visible = bool(self.directives) or any(own.startswith(one) for own in self.namespaces for one in added.namespaces)
        return visible and any(added.rivals(one) & self.mentions for one in self.headers)

    def can_follow(self, earlier: Source) -> bool:
        if any(self.is_changed_by(one) for one in earlier.headers - self.headers):
            return False
        return earlier.directives <= self.directives and all(
            self.meanings.get(name) == meaning for name, meaning in earlier.meanings.items() if name in self.mentions)


def join(unit: list[Source], source: Source) -> bool:
    """Puts the source at the last place of the unit where it fits; False if there is none."""
    if any(source.clashes_with_headers_of(one) or one.clashes_with_headers_of(source) for one in unit):
        return False
    for place in range(len(unit), -1, -1):
        if all(source.can_follow(one) for one in unit[:place]) and all(one.can_follow(source) for one in unit[place:]):
            unit.insert(place, source)
            return True
    return False
