"""Saves the messages in queues, and the secrets and parameters that the application has written.

A deployment writes its own values again. Nothing that has a value of --secrets-file or of a NoEcho
parameter is saved.
"""

import json
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from stores import decode_value, encode_value, list_backends

Record = dict[str, Any]

QUEUE_ATTRIBUTES = ["ContentBasedDeduplication", "DelaySeconds", "FifoQueue", "MessageRetentionPeriod", "VisibilityTimeout"]
# No consumer outlives the server.
NOT_IN_FLIGHT = {"visible_at": 0.0, "receipt_handle": None}

# These stay in memory.
private: set[str] = set()
deployed: set[tuple[str, str]] = set()


def note_deployed(request: Record) -> None:
    name = request.get("SecretId", request.get("Name", ""))
    value = request.get("SecretString", request.get("Value", ""))
    deployed.add((str(name), str(value)))


def note_private(request: Record) -> Record:
    private.update(request["values"])
    return {}


def is_private(value: object) -> bool:
    if isinstance(value, dict):
        return any(is_private(member) for member in value.values())
    text = value.decode(errors="replace") if isinstance(value, bytes) else value
    return isinstance(text, str) and any(one in text or json.dumps(one)[1:-1] in text for one in private)


def locate(kind: str, backend: Any, name: str) -> Record:
    return {"kind": kind, "account": backend.account_id, "region": backend.region_name, "name": name}


def list_queues(lost: list[str]) -> Iterator[Record]:
    for backend in list_backends("sqs"):
        for queue in list(backend.queues.values()):
            everything = [{**vars(one), **NOT_IN_FLIGHT} for one in list(queue._messages)]
            messages = [one for one in everything if not is_private(one)]
            if count := len(everything) - len(messages):
                lost.append(f"{count} message{'s' if count > 1 else ''} of queue {queue.name} with a secret of the command")
            if messages:
                attributes = {name: value for name, value in queue.attributes.items() if name in QUEUE_ATTRIBUTES}
                yield {**locate("queue", backend, queue.name), "attributes": attributes, "messages": messages}


def list_secrets(lost: list[str]) -> Iterator[Record]:
    for backend in list_backends("secretsmanager"):
        for secret in [one for one in list(backend.secrets.values()) if hasattr(one, "secret_id")]:
            versions = {key: one for key, one in secret.versions.items() if (secret.name, one.get("secret_string")) not in deployed}
            saved = {key: one for key, one in versions.items() if not is_private(one)}
            if secret.default_version_id in saved:
                current = saved[secret.default_version_id]
                values = {name: current.get(name) for name in ["secret_string", "secret_binary"]}
                yield {**locate("secret", backend, secret.name), "model": {**vars(secret), **values, "versions": saved, "replicas": []}}
            elif secret.default_version_id in versions:
                lost.append(f"the new value of secret {secret.name}, which has a secret of the command")


def list_parameters(lost: list[str]) -> Iterator[Record]:
    for backend in list_backends("ssm"):
        for latest in [versions[-1] for versions in list(backend._parameters.values()) if versions]:
            if latest.name.startswith("/aws/") or (latest.name, latest.decrypt(latest.value)) in deployed:
                continue
            if is_private(latest.value):
                lost.append(f"the new value of parameter {latest.name}, which has a secret of the command")
            else:
                yield {**locate("parameter", backend, latest.name), "model": vars(latest)}


def save(path: Path) -> list[str]:
    """Replaces the file, or leaves it as it was. Returns what it lacks."""
    lost: list[str] = []
    records = [*list_queues(lost), *list_secrets(lost), *list_parameters(lost)]
    partial = path.with_suffix(".partial")
    with partial.open("w") as file:
        json.dump(records, file, default=encode_value)
        file.flush()
        os.fsync(file.fileno())
    partial.replace(path)
    return lost


def build(model: Any, attributes: Record) -> Any:
    built = object.__new__(model)
    vars(built).update(attributes)
    return built


def put(record: Record) -> None:
    account, region, name = record["account"], record["region"], record["name"]
    if record["kind"] == "queue":
        from moto.sqs.models import Message, sqs_backends

        queue = sqs_backends[account][region].create_queue(name, **record["attributes"])
        queue._messages.extend(build(Message, one) for one in record["messages"])
    elif record["kind"] == "secret":
        from moto.secretsmanager.models import FakeSecret, secretsmanager_backends

        secretsmanager_backends[account][region].secrets[name] = build(FakeSecret, record["model"])
    else:
        from moto.ssm.models import Parameter, ssm_backends

        parameters = ssm_backends[account][region]._parameters
        parameters[parameters.normalize_name(name)] = [build(Parameter, record["model"])]


def restore(path: Path) -> tuple[list[str], list[str]]:
    """Returns the secrets and parameters that are back, and the names of the records that are not."""
    restored, failures = [], []
    try:
        records = json.loads(path.read_text(), object_hook=decode_value) if path.exists() else []
    except ValueError:
        return [], ["the saved messages, secrets and parameters (their file is damaged)"]
    for record in records:
        try:
            put(record)
            if record["kind"] != "queue":
                restored.append(f"{record['kind']} {record['region']} {record['name']}")
        except Exception as error:
            failures.append(f"the contents of {record['kind']} {record['name']} ({type(error).__name__})")
    return restored, failures
