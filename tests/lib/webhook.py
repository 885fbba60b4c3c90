"""A receiver of webhooks on a socket that the test has opened."""
import http.server
import json
import threading


class Webhook:
    """posts: (path, headers, object) of each. statuses: the next answers; all others are 200."""

    def __init__(self, *listeners):
        self.posts, self.statuses, self.before_answer = [], [], lambda: None
        self.servers = []
        for listener in listeners:
            self.serve(listener)

    def serve(self, listener):
        hook = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                hook.posts.append((self.path, self.headers, body))
                hook.before_answer()
                self.send_response(hook.statuses.pop(0) if hook.statuses else 200)
                self.end_headers()

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(listener.getsockname(), Handler, bind_and_activate=False)
        server.socket.close()
        server.socket = listener
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.servers.append(server)

    def close(self):
        for server in self.servers:
            server.shutdown()
            server.server_close()
