# SPDX-License-Identifier: GPL-2.0-or-later
"""Reads a template, checks its parameters and evaluates its functions.

Source: CloudFormation User Guide, "Template anatomy" and "Intrinsic function reference". A function
that is not implemented here is an error.
"""

import base64
import functools
import ipaddress
import itertools
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import yaml

from lab.aws.lab_json import LabError

_NO_VALUE = object()
_VARIABLE = re.compile(r"\$\{([^}]+)\}")
Attributes = dict[str, str]  # of a resource; "Ref" is the value of that function


class _Loader(yaml.SafeLoader):
    """Reads the short forms of functions, such as !Ref, as their long forms."""


def _long_form(loader: _Loader, name: str, node: yaml.Node) -> dict[str, Any]:
    value: Any
    if isinstance(node, yaml.SequenceNode):
        value = loader.construct_sequence(node, deep=True)
    else:
        value = node.value
    return {name if name in ("Ref", "Condition") else f"Fn::{name}": value}


_Loader.add_multi_constructor("!", _long_form)


@functools.cache
def load(path: Path) -> dict[str, Any]:
    """Return the sections of a template in YAML. Callers must not change them."""
    return yaml.load(path.read_text(), _Loader)


def _cidr(block: str, count: int, host_bits: int) -> list[str]:
    subnets = ipaddress.IPv4Network(block).subnets(new_prefix=32 - host_bits)
    return [str(subnet) for subnet in itertools.islice(subnets, count)]


_FUNCTIONS: dict[str, Callable[[Any], Any]] = {
    "Fn::And": all,
    "Fn::Base64": lambda text: base64.b64encode(text.encode()).decode(),
    "Fn::Cidr": lambda arguments: _cidr(*arguments),
    "Fn::Equals": lambda pair: pair[0] == pair[1],
    "Fn::Not": lambda arguments: not arguments[0],
    "Fn::Or": any,
    "Fn::Select": lambda arguments: arguments[1][arguments[0]],
}


def _parameter(name: str, declared: dict[str, Any], given: dict[str, str]) -> str:
    if name not in given and "Default" not in declared:
        raise LabError(f"parameter {name} must have a value")
    value = str(given.get(name, declared.get("Default")))
    if declared["Type"] == "Number":
        valid = value.isdigit() and declared["MinValue"] <= int(value) <= declared["MaxValue"]
    else:
        valid = re.fullmatch(declared.get("AllowedPattern", ".*"), value) is not None
    if not valid:
        raise LabError(f"parameter {name}: {value!r} {declared['ConstraintDescription']}")
    return value


class Template:
    """A template with the values of its parameters.

    `known` has the pseudo parameters. `resource` returns the attributes of a resource by its logical
    id. Raises LabError if the parameters violate a constraint or a rule.
    """

    def __init__(
        self,
        path: Path,
        parameters: dict[str, str],
        known: dict[str, str],
        zones: list[str],
        resource: Callable[[str], Attributes],
    ) -> None:
        self.sections = load(path)
        self._zones = zones
        self._resource = resource
        declared = self.sections["Parameters"]
        if unknown := parameters.keys() - declared.keys():
            raise LabError(f"parameter {min(unknown)} is unknown; there are {', '.join(declared)}")
        self._values: dict[str, Any] = {"AWS::NoValue": _NO_VALUE, **known}
        self._values |= {
            name: _parameter(name, item, parameters) for name, item in declared.items()
        }
        for rule in self.sections.get("Rules", {}).values():
            for assertion in rule["Assertions"] if self.evaluate(rule["RuleCondition"]) else []:
                if not self.evaluate(assertion["Assert"]):
                    raise LabError(f"parameters: {assertion['AssertDescription']}")

    def resources(self) -> dict[str, dict[str, Any]]:
        """Return the resources that have no condition, or one that is true."""
        return {
            name: resource
            for name, resource in self.sections["Resources"].items()
            if "Condition" not in resource or self._condition(resource["Condition"])
        }

    def evaluate(self, value: Any) -> Any:
        """Return a part of the template with the results of its functions."""
        if isinstance(value, list):
            return [item for item in map(self.evaluate, value) if item is not _NO_VALUE]
        if not isinstance(value, dict):
            return value
        name = next(iter(value), "")
        if len(value) == 1 and (name in ("Ref", "Condition") or name.startswith("Fn::")):
            return self._call(name, value[name])
        results = {key: self.evaluate(item) for key, item in value.items()}
        return {key: item for key, item in results.items() if item is not _NO_VALUE}

    def _call(self, function: str, arguments: Any) -> Any:
        match function:
            case "Ref" | "Fn::GetAtt":
                return self._look_up(arguments)
            case "Condition":
                return self._condition(arguments)
            case "Fn::If":
                return self.evaluate(arguments[1 if self._condition(arguments[0]) else 2])
            case "Fn::GetAZs":
                return self._zones
            case "Fn::Sub":
                text, own = (arguments, {}) if isinstance(arguments, str) else arguments
                values = self.evaluate(own)
                return _VARIABLE.sub(lambda at: values.get(at[1]) or self._look_up(at[1]), text)
        if function not in _FUNCTIONS:
            raise LabError(f"the lab does not implement the function {function}")
        return _FUNCTIONS[function](self.evaluate(arguments))

    def _condition(self, name: str) -> bool:
        return self.evaluate(self.sections["Conditions"][name])

    def _look_up(self, name: str) -> Any:
        """Return the value of a parameter, of a resource, or of RESOURCE.ATTRIBUTE."""
        if name in self._values:
            return self._values[name]
        resource, _, attribute = name.partition(".")
        attributes = self._resource(resource)
        if (attribute or "Ref") not in attributes:
            raise LabError(f"the lab does not implement the attribute {name}")
        return attributes[attribute or "Ref"]
