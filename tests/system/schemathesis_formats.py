"""Generates the string formats that only Mendlog's OpenAPI document has, and states what its schemas cannot."""

import re

import schemathesis
from hypothesis import strategies
from schemathesis.openapi.checks import RejectedPositiveData

schemathesis.openapi.format("time-zone", strategies.sampled_from(["UTC", "Europe/Berlin", "+05:30"]))
schemathesis.openapi.format("line-pattern", strategies.sampled_from(["<time>|<user>|<_message>", "[<level>] <a>"]))
schemathesis.openapi.format("field-name", strategies.sampled_from(["at", "log.grade"]))
schemathesis.openapi.format("time-layout", strategies.sampled_from(["%d/%m/%Y %T", "%s"]))
schemathesis.openapi.format("level-scale", strategies.sampled_from(["python", "0=debug,1..2=info"]))


def is_field_name(text):
    is_line = isinstance(text, str) and not re.search("[\x00-\x08\x0a-\x1f\x7f-\x9f\ud800-\udfff]", text)
    return is_line and text.strip() != "" and len(text.encode()) <= 100


@schemathesis.hook
def filter_case(context, case):
    """Schemathesis takes any random string for a violation of a custom format, but most are valid field names."""
    fields = re.findall(r"violates `format` at \S+/(timeField|levelField)\b", case.meta.phase.data.description or "")
    log_format = case.body.get("logFormat") if isinstance(case.body, dict) else None
    if not fields or not isinstance(log_format, dict):
        return True
    return not all(is_field_name(log_format.get(field)) for field in fields)


@schemathesis.hook
def filter_failure(context, failure, case, response):
    """A condition may be false. It needs a serial partition, as does a put's idempotency key, and must agree with the
    request's other conditions."""
    if not isinstance(failure, RejectedPositiveData):
        return True
    if response.status_code == 412:
        return False
    # Only the cursor from a serial partition's page can be longer than a key.
    if "a key must be" in response.text and any(len(str((case.query or {}).get(name))) > 1024 for name in ("after", "cursor")):
        return False
    request = f"{case.path} {case.query} {case.headers} {case.body}"
    has_condition = re.search(r"/api/(head|write-all)/|if-?(match|none-match|absent|version|head)|idempotency-?key", request, re.I)
    is_about_it = re.search(r"@serial|If-(None-)?Match|if(Absent|Version|Head)", response.text)
    return not (response.status_code == 400 and has_condition and is_about_it)
