"""Each client's settings for a secured broker, read from the client.properties that MOLDAU_TEST_SECURITY names. If that
variable is unset, the broker is unsecured and the settings are empty."""

import contextlib
import os
import pathlib
import ssl
import tempfile

from tests.support.login import Login

PROPERTIES = os.environ.get("MOLDAU_TEST_SECURITY")
LOGIN = Login(PROPERTIES) if PROPERTIES else None


def kafka_python_options():
    if not LOGIN:
        return {}
    return {"security_protocol": "SASL_SSL", "ssl_cafile": LOGIN.authority, "sasl_mechanism": LOGIN.mechanism,
            "sasl_plain_username": LOGIN.user, "sasl_plain_password": LOGIN.password}


def aiokafka_options():
    options = kafka_python_options()
    if LOGIN:
        options["ssl_context"] = ssl.create_default_context(cafile=options.pop("ssl_cafile"))
    return options


def librdkafka_options():
    if not LOGIN:
        return {}
    return {"security.protocol": "SASL_SSL", "ssl.ca.location": LOGIN.authority, "sasl.mechanism": LOGIN.mechanism,
            "sasl.username": LOGIN.user, "sasl.password": LOGIN.password}


def go_options() -> dict[str, str] | None:
    if not LOGIN:
        return None
    return {"Authority": pathlib.Path(LOGIN.authority).read_text(encoding="ascii"), "User": LOGIN.user,
            "Password": LOGIN.password}


@contextlib.contextmanager
def as_holder(token, hmac):
    """Yields a properties file with which Java clients authenticate by a delegation token."""
    text = pathlib.Path(PROPERTIES).read_text(encoding="utf-8")
    for old, new in ((LOGIN.user, token), (LOGIN.password, hmac)):
        text = text.replace(f'"{old}"', f'"{new}"')
    with tempfile.NamedTemporaryFile("w", suffix=".properties", encoding="utf-8") as file:
        file.write(text.replace('";\n', '" tokenauth="true";\n'))
        file.flush()
        yield file.name


def kafka_tools_options():
    return ["--command-config", PROPERTIES] if PROPERTIES else []
