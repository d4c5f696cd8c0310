"""Generates the string formats that only Mendlog's OpenAPI document has."""

import schemathesis
from hypothesis import strategies

schemathesis.openapi.format("time-zone", strategies.sampled_from(["UTC", "Europe/Berlin", "+05:30"]))
