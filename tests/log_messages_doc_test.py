"""Every message that docs/log-messages.md shows is one that the code can log, at that level."""

import functools
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[1]
FOLDERS = (
    "common/io", "common/security", "storage", "replication", "services/coordination", "services/groups",
    "services/transactions", "controller", "broker", "services/share", "common/config", "cli",
)
LEVELS = {"debug": "debug", "info": "info", "warn": "warning", "error": "error", "critical": "critical"}
LITERAL = r'"(?:[^"\\\n]|\\.)*"'
TEXT = re.compile(rf"(?:spdlog::(\w+)\(\s*)?({LITERAL}(?:\s*{LITERAL})*)")


def pattern_of(text):
    """A regular expression that matches the format string with any text in place of each {}."""
    parts = [re.escape(part) for part in re.split(r"\{[^{}]*\}", text)]
    return re.compile("(.*?)".join(parts))


@functools.cache
def message_patterns():
    """(log level, pattern) of every literal that contains words. The level is None outside a logging call."""
    found = []
    for folder in FOLDERS:
        for path in (ROOT / folder).rglob("*.cc"):
            if path.stem.endswith("_test"):
                continue
            for level, literals in TEXT.findall(path.read_text(encoding="utf-8")):
                text = "".join(part[1:-1] for part in re.findall(LITERAL, literals)).removeprefix(": ")
                if re.search(r"[a-z]{3}", re.sub(r"\{[^{}]*\}", "", text)):
                    found.append((LEVELS.get(level), pattern_of(text)))
    return found


def is_known(text, level=None):
    """Whether a literal matches the text, and each argument is a plain value or matches another literal."""
    for logged_level, pattern in message_patterns():
        match = (logged_level is None or level in (None, logged_level)) and pattern.fullmatch(text)
        if match and all(is_valid_argument(part) for part in match.groups()):
            return True
    return False


@functools.cache
def is_valid_argument(text):
    """Whether the text is a value without spaces, a known message, or a sequence of these."""
    text = text.strip()
    if " " not in text or is_known(text):
        return True
    return any(is_valid_argument(text[:gap.start()]) and is_valid_argument(text[gap.end():])
               for gap in re.finditer("[:,] ", text))


def documented():
    page = (ROOT / "docs/log-messages.md").read_text(encoding="utf-8")
    return re.findall(r"^\| (\w+) \| `([^`]+)` \| .+ \|$", page, re.MULTILINE)


def test_the_page_shows_what_the_code_logs():
    messages = documented()
    assert len(messages) > 30
    assert [message for level, message in messages if not is_known(message, level)] == []


def test_a_message_that_the_code_does_not_log_is_detected():
    assert not is_known("[orders-3 epoch 7] became ruler at offset 120, ISR 0,1: broker 2 fenced")
    assert not is_known("[orders-3 epoch 7] became leader at offset 120, ISR 0,1: broker 2 is on holiday")
    assert is_known("replication stream to leader 2 failed: …", "info")
    assert not is_known("replication stream to leader 2 failed: …", "error")
