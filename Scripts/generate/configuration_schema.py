"""Derives the JSON schema of `berth.yaml` from the controller, so that the controller's reader is its only source.

The controller says what it expects in place of each wrong value: the known keys, the choices, the type, the range. This
module gives it wrong values, field by field, and translates the answers. The schema is never stricter than the
controller. It has no rules that relate two fields, and no ranges for numbers that are written with a unit.
"""

import dataclasses
import functools
import json
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable
from typing import Any

Json = dict[str, Any]

UNKNOWN_KEY = "unknownKey"
# No field accepts this value.
WRONG: list[Any] = [[]]
# Keys that no message lists: taints ignore unknown keys, and a signal with `label` has other keys than one without.
UNLISTED_KEYS = {"taints": ["value", "timeAdded"], "startupTaints": ["value", "timeAdded"]}
OTHER_FORMS = {"signals": "label"}
# Maps whose values may be maps of such values again.
NESTED_MAPS = {"queue.guarantees"}
# Valid values that must differ from that of a sibling.
SAMPLES = {"until": "09:00"}

NUMBER = r"[-+]?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+)?"
QUANTITY = r"[-+]?[0-9.]+([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?"
# The units that a number may have, each with texts of which the controller accepts one if the field has that unit.
UNITS = [
    (["1h"], "([0-9. ]+[smhdSMHD])+"),
    (["1%"], f"{NUMBER}%"),
    (["$1"], rf"\$? *{NUMBER} *([uU][sS][dD])?"),
    (["1Ki", "1Gi"], QUANTITY),
]
# Texts with a format: the start of the controller's message, the schema, and a valid value.
FORMATS: list[tuple[str, Json, Any]] = [
    ("a quantity", {"type": ["string", "number"], "pattern": f"^ *{QUANTITY} *$"}, 1),
    ("a time of day", {"type": ["string"], "pattern": "^(([01][0-9]|2[0-3]):[0-5][0-9]|24:00)$"}, "08:00"),
    ("a time such as", {"type": ["string"], "pattern": "^[0-9]{4}-[0-9]{2}-[0-9]{2}[Tt ]"}, "2030-01-01T00:00:00Z"),
    ("whole hours", {"type": ["string"], "pattern": "^(Never|([0-9]+[hms])+)$"}, "1h"),
    ("a valid label value", {"type": ["string"], "pattern": r"^[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?$"}, "a"),
    ("a group without a version", {"type": ["string"], "pattern": "^[^/]+$"}, "a"),
    ("http://", {"type": ["string"], "pattern": "^https?://[^@]*$"}, "http://prometheus.invalid"),
    ("a whole number from 0, or a perc", {"type": ["integer", "string"], "minimum": 0, "pattern": "^[-+]?[0-9]+%$"}, 1),
    ("one of True, False", {"enum": ["True", "False", "Unknown", True, False]}, "True"),
]
BOUNDS = {
    "minimum": r"(?:from|at least) (-?\d+)|(\d+) or more",
    "exclusiveMinimum": r"above (\d+)",
    "maximum": r"(?:to|at most) (\d+)",
}


@dataclasses.dataclass(frozen=True)
class Refusal:
    path: str
    found: str
    expected: str


@functools.cache
def refusals(berth: str, configuration: str) -> list[Refusal]:
    """Why the controller does not start with this `berth.yaml`. It reaches no cluster: its kubeconfig is missing."""
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "berth.yaml")
        file.write_text(configuration)
        command = [berth, "controller", f"--config={file}", f"--kubeconfig={folder}/none"]
        text = subprocess.run(command, capture_output=True, text=True, timeout=60).stderr
    found = re.findall(r"^error: .*?(?:: (\S+))?: found (.*?), expected (.*)$", text, re.MULTILINE)
    if not found and "no kubeconfig" not in text:
        sys.exit(f"{configuration}: cannot understand the controller's answer: {text}")
    return [Refusal(re.sub(r"\[(.*?)\]", r".\1", path), *rest) for path, *rest in found]


@dataclasses.dataclass(frozen=True)
class Field:
    """A place in the configuration. `embed` makes a whole configuration with a value in that place."""

    berth: str
    path: str = ""
    embed: Callable[[Any], Any] = lambda value: value

    def member(self, key: str, siblings: Json) -> "Field":
        return Field(self.berth, f"{self.path}.{key}".lstrip("."), lambda value: self.embed(siblings | {key: value}))

    def element(self) -> "Field":
        return Field(self.berth, f"{self.path}.0", lambda value: self.embed([value]))

    def refusals(self, value: Any) -> list[Refusal]:
        """The refusals of this field and of its parts, with paths relative to it."""
        prefix = f"{self.path}.".lstrip(".")
        return [
            dataclasses.replace(one, path=one.path[len(prefix) :])
            for one in refusals(self.berth, json.dumps(self.embed(value)))
            if f"{one.path}.".startswith(prefix)
        ]

    def expected(self, *values: Any) -> list[str]:
        """What the controller expects in place of these values."""
        return [one.expected for value in values for one in self.refusals(value) if not one.path]


@dataclasses.dataclass(frozen=True)
class Shape:
    schema: Json
    # A value that the controller accepts. It reads some fields only if their siblings are valid.
    sample: Any


def any_case(words: list[str]) -> str:
    return "|".join(
        "".join(f"[{one.upper()}{one.lower()}]" if one.isalpha() else one.replace(".", r"\.") for one in word)
        for word in words
    )


def optional(schema: Json) -> Json:
    """The controller takes null as an absent field."""
    if "anyOf" in schema:
        return schema | {"anyOf": [optional(schema["anyOf"][0]), *schema["anyOf"][1:]]}
    if "enum" in schema:
        return schema | {"enum": [*schema["enum"], None]}
    return schema | {"type": [*schema["type"], "null"]} if schema else schema


def choice(field: Field, words: list[str]) -> Shape:
    """The list is redundant beside the pattern, but makes Helm's message readable."""
    pattern = f"^({any_case(words)}){'' if field.expected('') else '?'}$"
    return Shape({"anyOf": [{"enum": words}, {"type": ["string"], "pattern": pattern}]}, words[0])


def number(field: Field, is_whole: bool) -> Shape:
    schema: Json = {"type": ["integer" if is_whole else "number", "string"]}
    messages = " ".join(field.expected(-(10**15), 10**15))
    for keyword, phrase in BOUNDS.items():
        if bound := re.search(phrase, messages):
            schema[keyword] = int(bound[bound.lastindex or 0])
    sample = max(1, schema.get("minimum", 1))
    # A rule that relates two fields may refuse every value.
    usual = field.expected(sample)
    unit = next((f"|{form}" for texts, form in UNITS if any(field.expected(one) == usual for one in texts)), "")
    return Shape(schema | {"pattern": f"^ *({NUMBER}{unit}) *$"}, sample)


def array(field: Field) -> Shape:
    element = shape(field.element())
    schema: Json = {"type": ["array"], "items": element.schema}
    sample = element.sample
    if isinstance(sample, str):
        # A wrong word is reported on the list.
        for message in field.expected(["?"]):
            words = re.split(", | or | and ", message.rpartition(": ")[2].removeprefix("a list of "))
            if any(" " in word for word in words):
                raise ValueError(f"cannot read the allowed words from: {message}")
            schema["items"], sample = {"enum": words}, words[0]
        if field.expected([sample, sample]):
            schema["uniqueItems"] = True
    if field.expected([]):
        schema["minItems"] = 1
    if not field.expected("auto"):
        schema |= {"type": ["array", "string"], "pattern": "^auto$"}
    return Shape(schema, [sample])


def record(field: Field, keys: list[str], is_closed: bool, given: Json) -> Shape:
    """An object with fixed keys. `given` has the members that select its form."""
    sample = dict(given)
    while missing := [one.path for one in field.refusals(sample) if one.found == "nothing" and one.path not in sample]:
        sample = sample | {missing[0]: SAMPLES.get(missing[0]) or shape(field.member(missing[0], sample)).sample}
    shapes: dict[str, Shape] = {}
    for key in sorted({*keys, *sample}):
        member = field.member(key, sample)
        if not member.refusals(WRONG):
            member = field.member(key, sample | {name: one.sample for name, one in shapes.items()})
        shapes[key] = shape(member)
    schema: Json = {"type": ["object"]}
    if is_closed:
        schema["additionalProperties"] = False
    if sample:
        schema["required"] = sorted(sample)
    elif any(message.startswith("exactly one of") for message in field.expected({})):
        # Helm's message for `oneOf` would list every alternative, so templates/_configuration.tpl refuses a second key.
        schema["minProperties"] = 1
    properties = {key: one.schema if key in sample else optional(one.schema) for key, one in shapes.items()}
    return Shape(schema | {"properties": properties}, sample)


def listed_keys(field: Field, given: Json) -> list[str] | None:
    """The keys of an object. Empty if it ignores unknown keys, and None if it is a map."""
    for one in field.refusals(given | {UNKNOWN_KEY: WRONG}):
        if one.path == UNKNOWN_KEY:
            return one.expected.removeprefix("one of ").split(", ") if one.expected.startswith("one of ") else None
    return []


def mapping(field: Field) -> Shape:
    keys = listed_keys(field, {})
    if keys is None:
        value = shape(field.member(UNKNOWN_KEY, {}))
        schema: Json = {"type": ["object"], "additionalProperties": optional(value.schema)}
        if field.path in NESTED_MAPS:
            nested = {"type": [*value.schema["type"], "object"], "additionalProperties": optional(value.schema)}
            schema["additionalProperties"] = optional(value.schema | nested)
        return Shape(schema | ({"minProperties": 1} if field.expected({}) else {}), {"cpu": value.sample})
    name = field.path.removesuffix(".0").rpartition(".")[2]
    usual = record(field, keys or UNLISTED_KEYS.get(name, []), bool(keys), {})
    if not (selector := OTHER_FORMS.get(name)):
        return usual
    other = record(field, listed_keys(field, {selector: "a"}) or [], True, {selector: "a"})
    return Shape({"if": {"required": [selector]}, "then": other.schema, "else": usual.schema}, usual.sample)


def shape(field: Field) -> Shape:
    found = field.refusals(WRONG)
    if any(one.path == "0" for one in found):
        return array(field)
    messages = [one.expected for one in found]
    if "an object" in messages:
        return mapping(field)
    if "true or false" in messages:
        words = any_case(["true", "yes", "on", "false", "no", "off"])
        return Shape({"anyOf": [{"type": ["boolean"]}, {"type": ["string"], "pattern": f"^ *({words}) *$"}]}, True)
    if "a string" in messages:
        messages += field.expected("", "?/")
    for start, schema, sample in FORMATS:
        if any(message.startswith(start) for message in messages):
            return Shape(schema, sample)
    if "a string" in messages:
        return Shape({"type": ["string"]} | ({"minLength": 1} if "a string that is not empty" in messages else {}), "a")
    for message in messages:
        if message.startswith(("a number", "a whole number")):
            return number(field, "whole" in message)
        if re.fullmatch(r"\S+( or \S+)+", message):
            return choice(field, message.split(" or "))
    sys.exit(f"{field.path}: Scripts/generate/configuration_schema.py has no rule for a field that expects {messages}")


def configuration_schema(berth: str) -> Json:
    root = Field(berth)
    version, kind = root.expected({"apiVersion": "a/v1", "kind": "A"})[0].split()
    header = {"apiVersion": {"enum": [version, None]}, "kind": {"enum": [kind, None]}, "metadata": {}}
    schema = record(root, [key for key in listed_keys(root, {}) or [] if key not in header], True, {}).schema
    return schema | {"properties": header | schema["properties"]}
