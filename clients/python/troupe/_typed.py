# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The behaviour of the dataclasses that `troupec py` writes.

A class packs and unpacks by its own version of the contract, whichever version its node has. So fields are matched by
their numbers, as in C.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, ClassVar, TypeVar

from . import _native
from ._errors import EBODY, make_error

# The layouts of each description that a module has defined. They are never freed, since nodes' types point into them.
descriptions: dict[bytes, dict[str, tuple[_native.Layout, int]]] = {}


class Typed:
    """The base of the dataclasses that `troupec py` writes. Send an instance as any body, and read one with `as_`."""

    __slots__ = ()

    if TYPE_CHECKING:  # Libraries that read a class's annotations must find only its fields.
        __dataclass_fields__: ClassVar[dict[str, dataclasses.Field[Any]]]
        _name: ClassVar[str]
        _layout: ClassVar[_native.Layout]
        _hash: ClassVar[int]
        _keywords: ClassVar[tuple[str, ...]]  # The fields whose attributes have an underscore at their end.
        _classes: ClassVar[Mapping[str, type[Typed]]]  # Those of its contract and of all imports, by name.


TypedT = TypeVar("TypedT", bound=Typed)


def is_other_version(first_hash: int, second_hash: int) -> bool:
    """In a very large contract, some messages have the hash 0."""
    return first_hash != second_hash and 0 not in (first_hash, second_hash)


def define_contract(description: bytes, classes: Mapping[str, type[Typed]],
                    *imports: Mapping[str, type[Typed]]) -> Mapping[str, type[Typed]]:
    """Only for generated modules. Gives their classes the contract, and returns them with those of the imports."""
    layouts = descriptions.get(description) or _native.load_layouts(description)
    known = {name: cls for table in (*imports, classes) for name, cls in table.items()}

    for name in layouts.keys() - classes.keys():
        if name not in known or is_other_version(known[name]._hash, layouts[name][1]):
            raise ImportError(f"this module was generated with another version of {name}; "
                              "run `troupec py` for the contract and its imports again")

    layouts = descriptions.setdefault(description, layouts)
    for name, cls in classes.items():
        cls._name, (cls._layout, cls._hash), cls._classes = name, layouts[name], known
        cls._keywords = tuple(field.name[:-1] for field in dataclasses.fields(cls) if field.name.endswith("_"))
    return known


def field_values(value: Any) -> dict[str, Any]:
    """The values of any dataclass, by the names that its fields have in a message."""
    suffix = "_" if isinstance(value, Typed) else ""
    return {field.name.removesuffix(suffix): getattr(value, field.name) for field in dataclasses.fields(value)}


def check_class(cls: type[Typed]) -> None:
    if not (isinstance(cls, type) and issubclass(cls, Typed) and hasattr(cls, "_layout")):
        raise TypeError(f"{cls!r} is not a class that `troupec py` has written")


def unpack(cls: type[TypedT], data: bytes | memoryview, is_json: bool) -> TypedT:
    def make(name: str, fields: dict[str, Any]) -> Typed:
        made: type[Typed] = cls  # The program may have derived it from the generated class.
        if name != cls._name:
            made = cls._classes[name]

        for keyword in made._keywords:
            if keyword in fields:
                fields[keyword + "_"] = fields.pop(keyword)
        return made(**fields)

    value: TypedT | str = _native.unpack(cls._layout, data, is_json, make)
    if isinstance(value, str):
        raise make_error(EBODY, f"{cls._name}: {value}")
    return value
