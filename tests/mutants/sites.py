"""Finds the places in C++ source where a condition can be negated, a bound moved, or a statement dropped.
It relies on the layout that clang-format gives: a function begins and ends in column one."""
import re
from collections.abc import Iterator
from dataclasses import dataclass

COMMENT = re.compile(r"//[^\n]*|/\*.*?\*/", re.DOTALL)
COMMENT_OR_LITERAL = re.compile(COMMENT.pattern + r"""|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])+'""", re.DOTALL)
# The compiler may evaluate these, and cannot ask the switch.
CONSTANT = re.compile(r"^(?: *static | *\[\[nodiscard\]\] |inline )?(?:constexpr|consteval) [^;{]*\{$.*?^\}", re.MULTILINE | re.DOTALL)
PREDICATE = re.compile(r"^bool [^;{]*\{$.*?^\}", re.MULTILINE | re.DOTALL)
STATEMENT = re.compile(r"[;{}:]\s*\n( {4,})(?:if \([^;{}\n]*\) )?(?=(?:\+\+|--|\*)?[a-z][\w:]*(?:[.(\[]|->| [-+|]?= )|(?:\+\+|--)\w+;)")
NO_STATEMENT = re.compile(r"(?:static_assert|operator|decltype)\b|[^;]*(?:\.|->)reserve\(")
MOVED = {" < ": " <= ", " <= ": " < ", " > ": " >= ", " >= ": " > "}


@dataclass(frozen=True)
class Site:
    file: str
    line: int
    kind: str
    start: int
    end: int
    old: str
    new: str  # empty for a dropped statement

    def switched(self, number: int) -> str:
        """The replacement has the same line breaks as the original."""
        if not self.new:
            return f"{{ if (!::drover::is_mutant({number})) {self.old} }}"
        return f"(::drover::is_mutant({number}) ? static_cast<bool>({self.new}) : static_cast<bool>({self.old}))"

    def overlaps(self, other: "Site") -> bool:
        return self.file == other.file and self.start < other.end and other.start < self.end


def blank(match: re.Match[str]) -> str:
    return re.sub(r"[^\n]", " ", match[0])


def end_of(code: str, start: int) -> int:
    """The position of the first semicolon or closing bracket that is not nested."""
    depth = 0
    for at in range(start, len(code)):
        depth += (code[at] in "([{") - (code[at] in ")]}")
        if depth < 0 or (depth == 0 and code[at] == ";"):
            return at
    return len(code) - 1


def conditions(code: str) -> Iterator[tuple[int, int]]:
    starts = [one.end() for one in re.finditer(r"\bif \(|\bconst bool \w+ =\s+", code)]
    for function in PREDICATE.finditer(code):
        starts += [function.start() + one.end() for one in re.finditer(r"^    return (?!true|false)", function[0], re.MULTILINE)]
    for start in sorted(starts):
        end = end_of(code, start)
        if code[start - 1] == "(" and code[end] == ";":  # the condition follows a declaration
            start, end = end + 1, end_of(code, end + 1)
        if not re.search(r" =\s|SOMETIMES", code[start:end]):  # the switch repeats the text, and a probe must be unique
            yield start, end


def sites_in(file: str, text: str) -> list[Site]:
    code = CONSTANT.sub(blank, COMMENT_OR_LITERAL.sub(blank, text))
    plain = COMMENT_OR_LITERAL.sub(lambda one: blank(one) if one[0].startswith("/") else one[0], text).replace("\n", " ")

    def site(kind: str, start: int, end: int, new: str) -> Site:
        return Site(file, text.count("\n", 0, start) + 1, kind, start, end, text[start:end], new)

    found = []
    for start, end in conditions(code):
        found.append(site("negated condition", start, end, f"!({plain[start:end]})"))
        for bound in re.compile("|".join(MOVED)).finditer(code, start, end):
            found.append(site("moved bound", start, end, plain[start:bound.start()] + MOVED[bound[0]] + plain[bound.end():end]))
    for statement in STATEMENT.finditer(code):
        start, end = statement.end(), end_of(code, statement.end())
        continues_header = re.search(r"\b(?:if|for) \([^{}]*$", code[max(0, start - 200):statement.start() + 1]) and len(statement[1]) % 4
        has_else = code[end + 1:].lstrip().startswith("else")
        if code[end] == ";" and not (NO_STATEMENT.match(code, start, end) or continues_header or has_else):
            found.append(site("dropped statement", start, end + 1, ""))
    return found
