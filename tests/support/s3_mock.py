"""An S3 server in memory that delays each request. It serves the bucket `bench` on loopback, and checks no signature.

    python3 -m tests.support.s3_mock PORT DELAY_MS [STATUS:CODE]

With the last argument, one request in five fails like that. GET /listings returns the number of listings so far.
"""

import contextlib
import http.server
import random
import re
import sys
import time
import urllib.parse
from http import HTTPStatus
from xml.sax.saxutils import escape

OBJECTS: dict[str, bytes] = {}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    delay_seconds, error, listings = 0.0, "", 0
    dice = random.Random(1)

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # the benchmark kills its brokers
            super().handle()

    def key(self) -> str:
        return urllib.parse.unquote(urllib.parse.urlsplit(self.path).path).removeprefix("/bench/")

    def respond(self, status: int, body: bytes | memoryview = b"") -> None:
        time.sleep(self.delay_seconds)
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def parse_request(self) -> bool:
        if not super().parse_request():
            return False
        if not self.error or self.dice.random() >= 0.2:
            return True
        self.body()
        status, code = self.error.split(":")
        self.respond(int(status), f"<Error><Code>{code}</Code></Error>".encode())
        return False

    def body(self) -> bytes:
        return self.rfile.read(int(self.headers.get("Content-Length", 0)))

    def do_POST(self) -> None:
        keys = re.findall(r"<Key>(.*?)</Key>", self.body().decode())
        for key in keys:
            OBJECTS.pop(key, None)
        deleted = "".join(f"<Deleted><Key>{key}</Key></Deleted>" for key in keys)
        self.respond(HTTPStatus.OK, f"<DeleteResult>{deleted}</DeleteResult>".encode())

    def list_page(self) -> None:
        Handler.listings += 1
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(self.path).query))
        after = query.get("continuation-token", query.get("start-after", ""))
        keys = sorted(key for key in list(OBJECTS) if key.startswith(query["prefix"]) and key > after)
        contents = "".join(f"<Contents><Key>{escape(key)}</Key></Contents>" for key in keys[:1000])
        end = (f"<IsTruncated>true</IsTruncated><NextContinuationToken>{escape(keys[999])}</NextContinuationToken>"
               if len(keys) > 1000 else "<IsTruncated>false</IsTruncated>")
        self.respond(HTTPStatus.OK, f"<ListBucketResult>{end}{contents}</ListBucketResult>".encode())

    def do_PUT(self) -> None:
        body = self.body()
        if "If-None-Match" not in self.headers:
            OBJECTS[self.key()] = body
        is_stored = OBJECTS.setdefault(self.key(), body) is body
        self.respond(HTTPStatus.OK if is_stored else HTTPStatus.PRECONDITION_FAILED)

    def do_DELETE(self) -> None:
        OBJECTS.pop(self.key(), None)
        self.respond(HTTPStatus.OK)

    def do_GET(self) -> None:
        if not self.key():
            self.list_page()
        elif self.path == "/listings":
            self.respond(HTTPStatus.OK, str(self.listings).encode())
        elif (body := OBJECTS.get(self.key())) is None:
            self.respond(HTTPStatus.NOT_FOUND, b"<Error><Code>NoSuchKey</Code></Error>")
        elif "Range" in self.headers:
            first, last = map(int, self.headers["Range"].removeprefix("bytes=").split("-"))
            self.respond(HTTPStatus.PARTIAL_CONTENT, memoryview(body)[first:last + 1])
        else:
            self.respond(HTTPStatus.OK, body)


if __name__ == "__main__":
    Handler.delay_seconds, Handler.error = int(sys.argv[2]) / 1000, "".join(sys.argv[3:])
    http.server.ThreadingHTTPServer.request_queue_size = 256
    http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
