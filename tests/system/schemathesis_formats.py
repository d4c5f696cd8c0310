"""Generates the string formats that only Mendlog's OpenAPI document has."""

import schemathesis
from hypothesis import strategies

schemathesis.openapi.format("time-zone", strategies.sampled_from(["UTC", "Europe/Berlin", "+05:30"]))
schemathesis.openapi.format("line-pattern", strategies.sampled_from(["<time>|<user>|<_message>", "[<level>] <a>"]))
schemathesis.openapi.format("field-name", strategies.sampled_from(["at", "log.grade"]))
schemathesis.openapi.format("time-layout", strategies.sampled_from(["%d/%m/%Y %T", "%s"]))
schemathesis.openapi.format("level-scale", strategies.sampled_from(["python", "0=debug,1..2=info"]))
