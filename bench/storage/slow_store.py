"""An S3 server in memory that delays each request. It serves the bucket `bench` on loopback, and checks no signature.

    python3 -m bench.storage.slow_store PORT DELAY_MS
"""

import contextlib
import http.server
import sys
import time
import urllib.parse
from http import HTTPStatus
from xml.sax.saxutils import escape

OBJECTS: dict[str, bytes] = {}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # the benchmark kills its brokers
            super().handle()

    def key(self) -> str:
        return urllib.parse.unquote(urllib.parse.urlsplit(self.path).path).removeprefix("/bench/")

    def respond(self, status: HTTPStatus, body: bytes | memoryview = b"") -> None:
        time.sleep(int(sys.argv[2]) / 1000)
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_PUT(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if "If-None-Match" not in self.headers:
            OBJECTS[self.key()] = body
        is_stored = OBJECTS.setdefault(self.key(), body) is body
        self.respond(HTTPStatus.OK if is_stored else HTTPStatus.PRECONDITION_FAILED)

    def do_DELETE(self) -> None:
        OBJECTS.pop(self.key(), None)
        self.respond(HTTPStatus.OK)

    def do_GET(self) -> None:
        if not self.key():
            prefix = urllib.parse.parse_qs(urllib.parse.urlsplit(self.path).query)["prefix"][0]
            keys = "".join(f"<Contents><Key>{escape(key)}</Key></Contents>" for key in list(OBJECTS)
                           if key.startswith(prefix))
            self.respond(HTTPStatus.OK,
                         f"<ListBucketResult><IsTruncated>false</IsTruncated>{keys}</ListBucketResult>".encode())
        elif (body := OBJECTS.get(self.key())) is None:
            self.respond(HTTPStatus.NOT_FOUND, b"<Error><Code>NoSuchKey</Code></Error>")
        elif "Range" in self.headers:
            first, last = map(int, self.headers["Range"].removeprefix("bytes=").split("-"))
            self.respond(HTTPStatus.PARTIAL_CONTENT, memoryview(body)[first:last + 1])
        else:
            self.respond(HTTPStatus.OK, body)


if __name__ == "__main__":
    http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
