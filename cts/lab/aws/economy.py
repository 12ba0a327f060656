# SPDX-License-Identifier: GPL-2.0-or-later
"""Keeps moto and botocore from repeating work. No answer changes.

A test run starts dozens of daemons, so their start counts as much as their requests.
"""

import functools
from collections.abc import Callable
from typing import Any

import botocore.loaders
import botocore.session


@functools.cache
def session() -> Any:
    """Return the one session of botocore, which reads the model of each service once."""
    return botocore.session.Session()


def share_models() -> None:
    """Let all later sessions share the models. moto creates several sessions when it is imported,
    and each would read EC2's megabytes again.
    """
    botocore.session.create_loader = functools.cache(botocore.loaders.create_loader)


@functools.cache
def cache_lookups() -> None:
    """Remember what moto looks up for each request. No method may be added to moto afterwards."""
    from moto.core import responses, serialize, utils

    vars(responses)["method_names_from_class"] = functools.cache(utils.method_names_from_class)
    picker = serialize.XFormedAttributePicker
    picker.get_possible_keys = _once_for_each_member(picker.get_possible_keys)


def _once_for_each_member(find: Callable[[Any, Any], Any]) -> Callable[[Any, Any], list[str]]:
    """Cache the names under which moto looks for a member of an answer in one of its objects. They
    depend on the object's class and on the member.
    """
    known: dict[tuple[Any, ...], list[str]] = {}

    def get_possible_keys(picker: Any, context: Any) -> list[str]:
        shape = context.shape
        key = (type(context.obj), context.key, shape, getattr(shape, "parent", None))
        if key not in known:
            known[key] = list(dict.fromkeys(find(picker, context)))
        return known[key]

    return get_possible_keys
