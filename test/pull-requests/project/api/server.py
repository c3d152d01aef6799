import os
import signal
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import database

PORT = 8000


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/health":
            self.answer(200, "ok")
        elif self.path == "/notes":
            with database.connect() as db:
                rows = db.run("SELECT body FROM notes ORDER BY id")
            self.answer(200, ",".join(body for (body,) in rows))
        else:
            self.answer(404, "not found")

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        with database.connect() as db:
            db.run("INSERT INTO notes (body) VALUES (:body)", body=body)
        self.answer(201, "saved")

    def answer(self, status, text):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
print(f"Starting with the database at {os.environ['DB_HOST']}")
ThreadingHTTPServer(("0.0.0.0", PORT), Handler).serve_forever()
