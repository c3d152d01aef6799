"""Restores the snapshot when moto's server starts, and saves it when the server is asked to stop."""

import io
import json
import os
import re
import signal
import threading
import traceback
from urllib.parse import unquote

from werkzeug.wsgi import get_input_stream

import cognito
import snapshot
import written

START_PATH = "/moto-api/overcast-cfn/start"
STORE_ACTIONS = {
    "/moto-api/overcast-cfn/stores/check": lambda _: {},
    "/moto-api/overcast-cfn/stores/export": snapshot.export_store,
    "/moto-api/overcast-cfn/stores/import": snapshot.import_store,
    "/moto-api/overcast-cfn/stores/remove": snapshot.remove_store,
    "/moto-api/overcast-cfn/private": written.note_private,
}
CREDENTIAL = re.compile(r"Credential=([^/]*)/\d+/[\w-]+/([\w-]+)/")
READ = re.compile(r"(Batch|Transact)?(Get|List|Describe|Query|Scan|Receive)")
DATA = "the objects and table items that changed after its last orderly stop"
MESSAGES = "the messages that were queued after its last orderly stop"
VALUES = "the secrets and parameters that the application had written after its last orderly stop"
VALUE_WRITES = ["secretsmanager.PutSecretValue", "AmazonSSM.PutParameter"]
RISKS = {"dynamodb": DATA, "s3": DATA, "sns": MESSAGES, "sqs": MESSAGES, "secretsmanager": VALUES, "ssm": VALUES}


def describe_failure(error):
    traceback.print_tb(error.__traceback__)
    return str(error) if isinstance(error, snapshot.SaveError) else snapshot.explain(error)


def respond(start_response, status, document):
    start_response(status, [("Content-Type", "application/json")])
    return [json.dumps(document).encode()]


class Persistence:
    """Wraps the server's application. Clients are refused while it restores or saves."""

    def __init__(self, application):
        self.application = application
        self.changed = threading.Condition()
        # Held while the files change. An action can outlast the command that asked for it.
        self.files = threading.Lock()
        self.phase = "restoring"
        self.writes = 0
        self.risks = set()
        self.start = None
        self.must_save = False
        signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=self.stop).start())
        threading.Thread(target=self.restore, daemon=True).start()

    def restore(self):
        try:
            was_used, self.must_save, values = snapshot.restore()
        except Exception as error:
            print(f"The data was not restored: {describe_failure(error)}", flush=True)
            os._exit(1)
        self.start = {"wasUsed": was_used, "values": values}
        self.phase = "serving"

    def stop(self):
        with self.changed:
            if self.phase == "saving":
                return
            if self.phase == "restoring":
                os._exit(0)
            self.phase = "saving"
            self.changed.wait_for(lambda: self.writes == 0, timeout=5)
        try:
            with self.files:
                snapshot.save(self.must_save or DATA in self.risks)
                os._exit(0)
        except Exception as error:
            # The command that sent the signal looks for these words.
            print(f"The data was not saved: {describe_failure(error)}", flush=True)
            self.phase = "serving"

    def find_risk(self, environ):
        """Returns what a request can change. One without a signature is for S3 or Cognito."""
        query = unquote(environ.get("QUERY_STRING", ""))
        match = CREDENTIAL.search(environ.get("HTTP_AUTHORIZATION", query))
        key, service = match.groups() if match else ("", "s3")
        method, operation = environ["REQUEST_METHOD"], environ.get("HTTP_X_AMZ_TARGET", "").split(".")[-1]
        if not match and ("HTTP_X_AMZ_TARGET" in environ or environ.get("HTTP_HOST") in cognito.settings.get("hosts", [])):
            return None
        # A deployment, which signs with the account ID, creates its resources again.
        if method in ["GET", "HEAD", "OPTIONS"] or READ.match(operation) or key == os.environ["MOTO_ACCOUNT_ID"]:
            return None
        return RISKS.get(service)

    def note_deployed_value(self, environ):
        match = CREDENTIAL.search(environ.get("HTTP_AUTHORIZATION", ""))
        if environ.get("HTTP_X_AMZ_TARGET") in VALUE_WRITES and match and match[1] == os.environ["MOTO_ACCOUNT_ID"]:
            body = get_input_stream(environ).read()
            environ["wsgi.input"] = io.BytesIO(body)
            written.note_deployed(json.loads(body))

    def change_store(self, action, environ, start_response):
        try:
            identity = {**json.load(get_input_stream(environ)), "account": os.environ["MOTO_ACCOUNT_ID"]}
            with self.files:
                return respond(start_response, "202 Accepted", action(identity))
        except Exception as error:
            return respond(start_response, "202 Accepted", {"failure": describe_failure(error)})

    def record_risk(self, risk):
        if risk in self.risks:
            return
        self.risks.add(risk)
        try:
            snapshot.append_line(snapshot.AT_RISK, risk)
        except OSError as error:  # The request can succeed, and a later save reports the disk.
            print(f"Unsaved changes were not recorded: {describe_failure(error)}", flush=True)

    def __call__(self, environ, start_response):
        path = environ.get("PATH_INFO", "")
        with self.changed:
            if self.phase != "serving":
                start_response("503 Service Unavailable", [])
                return []
            if path == START_PATH:
                start, self.start = self.start, None
                return respond(start_response, "202 Accepted", start and {**start, "lost": snapshot.take_losses()})
            risk = None if path.startswith("/moto-api/") else self.find_risk(environ)
            if risk:
                self.record_risk(risk)
            self.writes += bool(risk)
        try:
            # A web page cannot send this method without the server's consent.
            if path in STORE_ACTIONS and environ["REQUEST_METHOD"] == "PUT":
                return self.change_store(STORE_ACTIONS[path], environ, start_response)
            self.note_deployed_value(environ)
            return self.application(environ, start_response)
        finally:
            with self.changed:
                self.writes -= bool(risk)
                self.changed.notify_all()
