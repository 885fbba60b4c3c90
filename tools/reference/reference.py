"""Brings the tables in doc/reference up to date, or prints one page as a man page.

The pages are written by hand. A comment above a table says where its rows come from:

  <!-- options -->          The page chooses the names and their order. All else is from the tables in the
                            C sources, also the list below the table, which has the longer explanations.
  <!-- versions -->         The options of the page that some versions lack.
  <!-- schema: ELEMENT -->  Names, values and "required" are from the schemas. The page has the defaults and
                            the meanings. Elements with the same attributes can share a table.

It fails if an option, an element or an attribute is not described, or if a row describes none."""
from __future__ import annotations

import argparse
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import man_page
import schema_elements
from schema_elements import Element

TABLE = re.compile(r"(?m)^(<!-- (options|versions|schema:)(.*) -->\n)((?:\|.*\n)*)"
                   r"(?:\n(?:- `[\w-]+`: .*\n)+)?")
COLUMNS = ["name", "values", "default", "meaning"]
MOST_VALUES = 25                                        # more are a set of names, which the page describes
COMMON_ATTRIBUTES = {"id", "id-ref", "description"}     # configuration.md describes them once
UNITS = " In seconds or with a unit."                   # and so it does with this

Row = list[str]


@dataclass
class Option:
    page: str
    name: str
    former_name: str
    values: str
    default: str
    deprecated: str
    short: str
    long: str
    since: str
    dropped_in: str

    def common_name(self) -> str:
        """The name that every version of Pacemaker, and sbd, understand."""
        return self.former_name or self.name

    def summary(self) -> str:
        return f"{self.deprecated} {self.short}.".strip()

    def details(self) -> str:
        text = f" {self.long.removesuffix('.')}." if self.long else ""
        if self.former_name:
            text += f" If {self.name} is set, that counts instead."
        return text.replace(UNITS, "")


def table(header: Row, rows: list[Row]) -> str:
    lines = ["|" + "".join(f" {cell} |" if cell else " |" for cell in row) + "\n" for row in [header, *rows]]
    return lines[0] + "|---" * len(header) + "|\n" + "".join(lines[1:])


def rows_by_name(text: str) -> dict[str, Row]:
    rows = ([cell.strip() for cell in line.split("|")[1:-1]] for line in text.splitlines())
    return {row[0].strip("`"): row for row in rows if row[0].startswith("`")}


def options_table(options: list[Option]) -> str:
    rows, notes = [], ""
    for option in options:
        name, meaning = f"`{option.common_name()}`", option.summary() + option.details()
        if ". " in option.details():
            meaning = option.summary()
            notes += f"- {name}:{option.details()}\n"
        rows.append([name, option.values, option.default, meaning])
    return table(COLUMNS, rows) + (notes and "\n" + notes)


def versions_table(options: list[Option]) -> str:
    return table(["name", "since", "dropped in"],
                 [[f"`{option.name}`", re.sub("Quorate .*", "Quorate only", option.since), option.dropped_in]
                  for option in options if option.since or option.dropped_in])


class Reference:
    def __init__(self, options: list[Option], elements: dict[str, Element], pages: dict[str, str]) -> None:
        self.options, self.elements = options, elements
        self.problems: list[str] = []
        self.listed_options: set[tuple[str, str]] = set()
        self.listed_elements: set[str] = set()
        self.pages = {page: self.refreshed(page, text) for page, text in pages.items()}
        self.find_missing()

    def options_of(self, page: str) -> dict[str, Option]:
        return {option.common_name(): option for option in self.options if option.page == page}

    def refreshed(self, page: str, text: str) -> str:
        def fresh(found: re.Match[str]) -> str:
            comment, source, elements, old = found.groups()
            if source == "versions":
                return comment + versions_table(list(self.options_of(page).values()))
            if source == "options":
                return comment + self.options_table(page, list(rows_by_name(old)))
            return comment + self.schema_table(page, elements.split(), rows_by_name(old))

        return TABLE.sub(fresh, text)

    def options_table(self, page: str, names: list[str]) -> str:
        known = self.options_of(page)
        self.problems += [f"{page}.md: there is no option {name}" for name in names if name not in known]
        self.listed_options |= {(page, name) for name in names}
        return options_table([known[name] for name in names if name in known])

    def schema_table(self, page: str, tags: list[str], written: dict[str, Row]) -> str:
        self.problems += [f"{page}.md: there is no element {tag}" for tag in tags if tag not in self.elements]
        self.listed_elements.update(tags)
        element = schema_elements.either([self.elements.get(tag, Element()) for tag in tags])
        wanted = set(element.values) - COMMON_ATTRIBUTES - set(self.options_of(page))
        self.problems += [f"{page}.md: describe the attribute {name} of {tags[0]}"
                          for name in sorted(wanted - {name for name, row in written.items() if row[-1]})]
        rows = []
        for name, (cell, _, default, meaning) in written.items():
            if name not in element.values:
                self.problems.append(f"{page}.md: {tags[0]} has no attribute {name}")
                continue
            default = "required" if name in element.required else default.replace("required", "")
            values = element.values[name]
            listed = ", ".join(values) if len(values) <= MOST_VALUES else "name"
            rows.append([cell, listed, default, meaning])
        return table(COLUMNS, rows)

    def find_missing(self) -> None:
        self.problems += [f"{option.page}.md: add a row for {option.common_name()} to a table"
                          for option in self.options
                          if (option.page, option.common_name()) not in self.listed_options]
        text = "".join(self.pages.values())
        for tag, element in sorted(self.elements.items()):
            if set(element.values) - COMMON_ATTRIBUTES and tag not in self.listed_elements:
                self.problems.append(f"no page has a table for the element {tag}")
            elif f"`{tag}`" not in text:
                self.problems.append(f"no page names the element {tag}")


def read_options(program: Path) -> list[Option]:
    output = subprocess.run([program.absolute()], stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
    return [Option(*line.split("\t")) for line in output.splitlines()]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--options", type=Path, required=True, help="the program option-reference")
    parser.add_argument("--schemas", type=Path, required=True, help="the folder with the schemas")
    parser.add_argument("--pages", type=Path, required=True, help="the folder with the pages")
    parser.add_argument("--man", metavar="PAGE", help="print this man page, and change no file")
    args = parser.parse_args()
    pages = {path.stem: path.read_text(encoding="utf-8") for path in sorted(args.pages.glob("*.md"))}
    reference = Reference(read_options(args.options), schema_elements.read(args.schemas), pages)
    if reference.problems:
        print("\n".join(f"{args.pages}: {problem}" for problem in reference.problems), file=sys.stderr)
        return 1
    if args.man:
        sys.stdout.write(man_page.render(args.man, reference.pages[args.man]))
        return 0
    for page, text in reference.pages.items():
        if text != pages[page]:
            (args.pages / f"{page}.md").write_text(text, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())
