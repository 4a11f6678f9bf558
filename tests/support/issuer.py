"""A mock identity provider: it signs tokens, and serves its keys on loopback."""

import base64
import http.server
import json
import ssl
import subprocess
import threading
import time


def encoded(data):
    """Unpadded base64url, as in JSON Web Tokens."""
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Issuer:
    """One signing key."""

    def __init__(self, folder, name):
        self.name, self.key = name, folder / f"{name}.key"
        self.openssl("genrsa", "-out", self.key, "2048")
        modulus = self.openssl("rsa", "-in", self.key, "-noout", "-modulus").decode().strip().split("=")[1]
        self.public = {"kty": "RSA", "kid": name, "n": encoded(bytes.fromhex(modulus)), "e": "AQAB"}

    @staticmethod
    def openssl(*arguments, text=""):
        return subprocess.run(["openssl", *map(str, arguments)], input=text.encode(), capture_output=True,
                              check=True).stdout

    def token(self, **claims):
        now = int(time.time())
        parts = ({"alg": "RS256", "kid": self.name}, {"sub": "admin", "iat": now, "exp": now + 3600, **claims})
        text = ".".join(encoded(json.dumps(part).encode()) for part in parts)
        return f"{text}.{encoded(self.openssl('dgst', '-sha256', '-sign', self.key, text=text))}"


class _Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        moved = self.server.redirects.get(self.path)
        keys = [issuer.public for issuer in self.server.issuers]
        body = json.dumps({"keys": keys}).encode()
        self.send_response(302 if moved else 200 if keys else 503)
        if moved:
            self.send_header("Location", moved)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class KeyServer(http.server.ThreadingHTTPServer):
    """Serves the keys of `issuers` at every path but those of `redirects`; without issuers it is down (503).

    With `certificate` it speaks TLS, and requires a client certificate that `authority` has signed."""

    def __init__(self, *issuers, certificate=None, authority=None):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.issuers, self.redirects = list(issuers), {}
        self.url = f"{'https' if certificate else 'http'}://127.0.0.1:{self.server_port}"
        if certificate:
            context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=authority)
            context.verify_mode = ssl.CERT_REQUIRED
            context.load_cert_chain(certificate)
            self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
