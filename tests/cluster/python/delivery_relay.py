"""A load balancer on loopback that can lose the responses to stored batches."""

import hashlib
import http.client
import itertools
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Relay:
    """Passes each POST unchanged to the next node. If that node fails, the client's connection closes without a response."""

    def __init__(self, node_ports: list[int], first_node: int) -> None:
        # The digests of the bodies whose response was withheld, and that have not succeeded since.
        self.unanswered: set[bytes] = set()
        self._ports = itertools.islice(itertools.cycle(node_ports), first_node, None)
        self._answering = threading.Event()
        self._answering.set()
        relay = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                try:
                    relay._forward(self)
                except (OSError, http.client.HTTPException):
                    self.close_connection = True

            def log_message(self, format: str, *args: object) -> None:
                pass

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.port = server.server_port
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def withhold_responses(self) -> None:
        self._answering.clear()

    def disconnect(self) -> None:
        """Closes the connections that wait for a response, and passes later responses on."""
        self._answering.set()

    def _forward(self, client: BaseHTTPRequestHandler) -> None:
        body = client.rfile.read(int(client.headers["Content-Length"]))
        node = http.client.HTTPConnection("127.0.0.1", next(self._ports))
        try:
            node.request("POST", client.path, body, dict(client.headers))
            response = node.getresponse()
            content = response.read()
        finally:
            node.close()
        digest = hashlib.sha256(body).digest()
        stored = response.status < 300
        if not self._answering.is_set():
            if stored:
                self.unanswered.add(digest)
            self._answering.wait()
            raise ConnectionAbortedError
        client.send_response_only(response.status)
        for name, value in response.getheaders():
            if name.lower() not in ("content-length", "transfer-encoding", "connection", "keep-alive"):
                client.send_header(name, value)
        client.send_header("Content-Length", str(len(content)))
        client.end_headers()
        client.wfile.write(content)
        if stored:
            self.unanswered.discard(digest)
