"""Finds the one-line bugs that a C source could have, and writes all of them into one copy of it.

Each is behind a switch (planted.h), so one build serves them all. The copy keeps the source's lines."""
import dataclasses
import os
import re

from clang import cindex
from clang.cindex import CursorKind as Kind

HEADER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "planted.h")
OFF_BY_ONE = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
# Statements that decide nothing: they log, assert, count for the statistics or release memory.
INERT = re.compile(r"(log_\w+|\w+_log|\w*LOG\w*|must_hold|\w*assert|pe_(message|config_warn)"
                   r"|(g_|xml_|xpath_)?free|g_\w+_(free|free_full|unref|destroy)|g_strfreev"
                   r"|fence_result_clear)\(|\w+->stats\.|\(void\)\w+$|static ")
JUMPS = (Kind.RETURN_STMT, Kind.BREAK_STMT, Kind.CONTINUE_STMT)
LABELS = (Kind.CASE_STMT, Kind.DEFAULT_STMT, Kind.LABEL_STMT)


@dataclasses.dataclass
class Bug:
    number: int
    file: str
    function: str
    line: int
    last_line: int
    kind: str
    code: str

    def __str__(self) -> str:
        code = self.code if len(self.code) <= 100 else self.code[:48] + " ... " + self.code[-47:]
        return f"{self.file}:{self.line}: {self.function}(): {self.kind}: {code}"


class Planter:
    """Walks a source from the outside in. What it puts around a piece of code nests in that order."""

    def __init__(self, path: str, name: str, flags: list[str], first_number: int, left_out: str = ""):
        unit = cindex.Index.create().parse(path, flags + ["-w", "-std=gnu23"],
                                           options=cindex.TranslationUnit.PARSE_DETAILED_PROCESSING_RECORD)
        for problem in unit.diagnostics:
            raise SystemExit(f"{name} cannot be read: {problem}")
        with open(path, encoding="latin-1") as file:    # clang counts bytes
            self.text = file.read()
        self.path, self.name, self.first_number = path, name, first_number
        self.bugs: list[Bug] = []
        self.opening: dict[int, str] = {}
        self.closing: dict[int, str] = {}
        own = [node for node in unit.cursor.get_children() if str(node.location.file) == path]
        self.macros = {node.extent.start.offset: node.extent.end.offset
                       for node in own if node.kind == Kind.MACRO_INSTANTIATION}
        for node in own:
            is_function = node.kind == Kind.FUNCTION_DECL and node.is_definition()
            if is_function and node.spelling not in left_out.split():
                self.function = node.spelling
                self.visit_body(list(node.get_children())[-1])

    def planted_source(self) -> str:
        text = "".join(self.closing.get(at, "") + self.opening.get(at, "") + character
                       for at, character in enumerate(self.text))
        return f'#include "config.h"\n#include "{HEADER}"\n#line 1 "{self.path}"\n{text}'

    def span(self, node: cindex.Cursor) -> tuple[int, int]:
        end = node.extent.end.offset    # clang gives the start of a macro for the end of its argument
        return node.extent.start.offset, self.macros.get(end, end)

    def code(self, node: cindex.Cursor) -> str:
        return self.text[slice(*self.span(node))]

    def is_macro(self, node: cindex.Cursor) -> bool:
        start, end = self.span(node)
        return end <= self.macros.get(start, start)

    def operator(self, node: cindex.Cursor) -> str:
        if node.kind != Kind.BINARY_OPERATOR or self.is_macro(node):
            return ""
        left, right = node.get_children()
        return re.sub(r"(?s)/\*.*?\*/", "", self.text[self.span(left)[1]:self.span(right)[0]]).strip()

    def is_compound(self, node: cindex.Cursor) -> bool:
        if node.kind in (Kind.PAREN_EXPR, Kind.UNEXPOSED_EXPR) and not self.is_macro(node):
            return any(map(self.is_compound, node.get_children()))
        return self.operator(node) in ("&&", "||")

    def is_inert(self, node: cindex.Cursor) -> bool:
        if INERT.match(self.code(node)):
            return True
        children = list(node.get_children())
        if node.kind == Kind.IF_STMT:
            return all(map(self.is_inert, children[1:]))
        return node.kind == Kind.COMPOUND_STMT and bool(children) and all(map(self.is_inert, children))

    def new_bug(self, node: cindex.Cursor, kind: str) -> int:
        lines = (self.text.count("\n", 0, at) + 1 for at in self.span(node))
        self.bugs.append(Bug(self.first_number + len(self.bugs), self.name, self.function, *lines, kind,
                             " ".join(self.code(node).split())))
        return self.bugs[-1].number

    def wrap(self, node: cindex.Cursor, before: str, after: str) -> None:
        start, end = self.span(node)
        self.opening[start] = self.opening.get(start, "") + before
        self.closing[end] = after + self.closing.get(end, "")

    def plant_in_condition(self, node: cindex.Cursor, dropped_as: str = "") -> None:
        if self.is_compound(node):
            return
        self.wrap(node, f"planted_not({self.new_bug(node, 'negated')}, ", ")")
        if dropped_as:
            self.wrap(node, f"planted_choice({self.new_bug(node, 'always ' + dropped_as)}, ",
                      f", {dropped_as})")

    def plant_in_junction(self, node: cindex.Cursor, operator: str) -> None:
        """a || b is !(!a && !b), and the other way round."""
        bug = self.new_bug(node, "last && becomes ||" if operator == "&&" else "last || becomes &&")
        for part in (node, *node.get_children()):
            self.wrap(part, f"planted_not({bug}, ", ")")
        for part in node.get_children():
            self.plant_in_condition(part, "true" if operator == "&&" else "false")

    def plant_in_comparison(self, node: cindex.Cursor, operator: str) -> None:
        left, right = node.get_children()
        bug = self.new_bug(node, f"{operator} becomes {OFF_BY_ONE[operator]}")
        self.wrap(left, f"PLANTED_EDGE({bug}, (", "),")
        self.wrap(right, f", {OFF_BY_ONE[operator]}, (", "))")

    def visit_body(self, body: cindex.Cursor) -> None:
        statements = list(body.get_children())
        self.last_statement = self.span(statements[-1])[0] if statements else 0
        self.visit(body)

    def visit_statement(self, node: cindex.Cursor) -> None:
        while node.kind in LABELS:
            node = list(node.get_children())[-1]
        if self.is_inert(node):
            return
        # Without its last return, a function would have no value; the compiler reports that.
        is_last_return = self.code(node).startswith("return ") and self.span(node)[0] >= self.last_statement
        if node.kind.is_expression() or (node.kind in JUMPS and not is_last_return):
            self.wrap(node, f"if (planted_not({self.new_bug(node, 'dropped')}, true)) ", "")
        self.visit(node)

    def visit(self, node: cindex.Cursor) -> None:
        if self.is_macro(node):
            return
        children, operator = list(node.get_children()), self.operator(node)
        if node.kind in (Kind.IF_STMT, Kind.CONDITIONAL_OPERATOR):
            if node.kind == Kind.IF_STMT and self.is_inert(node):
                return
            self.plant_in_condition(children[0], "true")
        elif node.kind == Kind.WHILE_STMT:
            self.plant_in_condition(children[0])
        elif operator in ("&&", "||"):
            self.plant_in_junction(node, operator)
        elif operator in OFF_BY_ONE:
            self.plant_in_comparison(node, operator)
        for child in children:
            if node.kind == Kind.COMPOUND_STMT:
                self.visit_statement(child)
            else:
                self.visit(child)
