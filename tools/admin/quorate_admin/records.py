"""Dataclasses from JSON, with the type of each field checked."""
import dataclasses
import enum
import functools
import inspect
import json
from typing import Any, TypeVar, Union, cast, get_args, get_origin, get_type_hints

T = TypeVar("T")


def typed(kind: Any, value: Any, name: str) -> Any:
    """A value of JSON as that type, or ValueError. name: for the message."""
    origin, inner = get_origin(kind), get_args(kind)
    if origin is Union:
        return None if value is None else typed(inner[0], value, name)
    if origin is list and isinstance(value, list):
        return [typed(inner[0], each, name) for each in value]
    if origin is dict and isinstance(value, dict):
        return {key: typed(inner[1], each, name) for key, each in value.items()}
    if dataclasses.is_dataclass(kind):
        return record(cast(Any, kind), value)
    if isinstance(kind, enum.EnumMeta):
        return kind(value)
    if type(value) is not kind or (isinstance(value, str) and "\0" in value):
        raise ValueError(f"{name} cannot be {json.dumps(value)[:60]}")
    return value


@functools.cache
def layout(kind: Any) -> tuple[dict[str, Any], list[str]]:
    """The types of a dataclass's fields, and the names of those without a default."""
    parameters = inspect.signature(kind).parameters
    return get_type_hints(kind), [name for name, each in parameters.items() if each.default is each.empty]


def record(kind: type[T], fields: Any) -> T:
    """A dataclass from an object of JSON, or ValueError. Keys that it does not have are ignored."""
    if not isinstance(fields, dict):
        raise ValueError("it is no object of JSON")
    hints, required = layout(cast(Any, kind))
    known = {name: typed(hint, fields[name], name) for name, hint in hints.items() if name in fields}
    for name in required:
        if name not in known:
            raise ValueError(f"{name} is missing")
    return kind(**known)
