"""Relays the requests for the user pools of the stacks to their server.

A request for another pool goes where it would go without that server: to moto if it was sent to the
emulator, and to AWS if it was sent to Cognito's own host name. Only the server can say so. While it
does not answer, no request leaves this machine.
"""

import http.client
import json
import re

SETTINGS_PATH = "/moto-api/overcast-cfn/cognito"
AWS_HOST = re.compile(r"cognito-idp\.[a-z]{2}(-[a-z]+)+-\d\.amazonaws\.com")
TARGET = "AWSCognitoIdentityProviderService."
HOP_HEADERS = {"connection", "content-length", "date", "expect", "keep-alive", "server", "transfer-encoding"}
ELSEWHERE = 421

settings = {}


def send(connection, environ, body):
    headers = {name[5:].lower().replace("_", "-"): value for name, value in environ.items() if name.startswith("HTTP_")}
    if environ.get("CONTENT_TYPE"):
        headers["content-type"] = environ["CONTENT_TYPE"]
    try:
        kept = {name: value for name, value in headers.items() if name not in HOP_HEADERS}
        connection.request(environ["REQUEST_METHOD"], environ["RAW_URI"], body or None, kept)
        response = connection.getresponse()
        return response.status, [pair for pair in response.getheaders() if pair[0].lower() not in HOP_HEADERS], response.read()
    except (OSError, http.client.HTTPException) as error:
        failure = {"__type": "ServiceUnavailable", "message": f"Cognito does not answer here ({type(error).__name__})"}
        return 503, [("Content-Type", "application/x-amz-json-1.1")], json.dumps(failure).encode()
    finally:
        connection.close()


def relay(environ, read_body):
    """Returns the status, headers and body of the answer, or None if the request is for moto."""
    if (environ["REQUEST_METHOD"], environ["PATH_INFO"]) == ("PUT", SETTINGS_PATH):
        settings.update(json.loads(read_body(environ)))
        return 202, [], b""
    host = environ.get("HTTP_HOST", "").lower().removesuffix(":443")
    is_aws = AWS_HOST.fullmatch(host) is not None
    if not settings or not (is_aws or host in settings["hosts"] or environ.get("HTTP_X_AMZ_TARGET", "").startswith(TARGET)):
        return None
    body = read_body(environ)
    answer = send(http.client.HTTPConnection(settings["server"], timeout=30), environ, body)
    if answer[0] != ELSEWHERE:
        return answer
    return send(http.client.HTTPSConnection(host, timeout=30), environ, body) if is_aws else None
