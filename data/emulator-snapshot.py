"""Keeps each bucket and table of moto's server in a file, from which a later server restores it.

A file is a ZIP archive with `definition.json`, one line of `records.jsonl` for each object or item,
and the body of each object. `written.py` saves messages, secrets and parameters.
"""

import hashlib
import json
import os
import shutil
import time
import zipfile
from pathlib import Path

import replay
import written
from stores import KINDS, decode_value, encode_value

ROOT = Path("/overcast-cfn/data")
STORES = ROOT / "stores"
WRITTEN = ROOT / "written.json"
# A store on its way to or from a volume of its own.
TRANSFER = ROOT / "data.zip"
# Lists what is lost if the server ends now.
AT_RISK = ROOT / "at-risk"
# Lists what was lost, until a command has asked for it.
LOST = ROOT / "lost"
# Version 0.9.0 wrote all data under the first name, and renamed it to the second and the third.
OLD_PARTIAL, OLD_COMPLETE, OLD_CURRENT = ROOT / "partial", ROOT / "complete", ROOT / "current"

MAX_NAMES = 20


class SaveError(Exception):
    """Names what was not saved. It quotes no data except keys."""


def append_line(path, text):
    with path.open("a") as file:
        print(text, file=file)


def read_lines(path):
    return path.read_text().split("\n")[:-1] if path.exists() else []


def explain(error):
    """The message of any other error could quote the data."""
    return getattr(error, "strerror", None) or type(error).__name__


def shorten(names):
    return names if len(names) <= MAX_NAMES else [*names[:MAX_NAMES], f"{len(names) - MAX_NAMES} more records"]


def to_label(identity):
    return f"{identity['kind']} {identity['name']}"


def to_path(identity):
    place = "" if identity["kind"] == "bucket" else f"{identity['account']} {identity['region']}"
    return STORES / f"{hashlib.sha256(f'{to_label(identity)} {place}'.encode()).hexdigest()[:32]}.zip"


def find_store(identity):
    return next((one for one in KINDS[identity["kind"]].list_all() if to_path(one.identity) == to_path(identity)), None)


def write_store(store, path):
    """Replaces the file, or leaves it as it was. Returns the names of the records that it lacks."""
    failures, lines, partial = [], [], path.with_suffix(".partial")
    path.parent.mkdir(exist_ok=True)
    try:
        with partial.open("wb") as file:
            with zipfile.ZipFile(file, "w") as archive:
                archive.writestr("definition.json", json.dumps(store.describe(), default=encode_value))
                for number, model in enumerate(store.list_records()):
                    try:
                        record, body = store.encode(model)
                        line = json.dumps({**record, "body": body is not None and str(number)}, default=encode_value)
                    except Exception as error:
                        failures.append(f"{store.name(store.identify(model))} ({explain(error)})")
                        continue
                    if body is not None:
                        archive.writestr(str(number), body)
                    lines.append(f"{line}\n")
                archive.writestr("records.jsonl", "".join(lines))
            file.flush()
            os.fsync(file.fileno())
        partial.replace(path)
    finally:
        partial.unlink(missing_ok=True)
    return failures


def read_store(path, identity=None):
    """Adds a file's records to its own store, or to another. Returns the names of those that it could not add."""
    failures, label = [], to_label(identity) if identity else "a bucket or table"
    try:
        with zipfile.ZipFile(path) as archive:
            definition = {**json.loads(archive.read("definition.json"), object_hook=decode_value), **(identity or {})}
            label = to_label(definition)
            store = KINDS[definition["kind"]].open(definition)
            for line in archive.open("records.jsonl"):
                name = f"a record of {label}"
                try:
                    record = json.loads(line, object_hook=decode_value)
                    name = store.name(record)
                    store.put(record, archive.read(record["body"]) if record["body"] else None)
                except Exception as error:
                    failures.append(f"{name} ({'its key does not fit' if type(error) is KeyError else explain(error)})")
    except Exception as error:
        failures.append(f"the contents of {label} ({explain(error)})")
    return shorten(failures)


def list_stores():
    return [store for kind in KINDS.values() for store in kind.list_all()]


def save_stores():
    """Saves whatever it can, and then raises SaveError for the rest."""
    failures, stores = [], list_stores()
    for store in stores:
        try:
            failures += write_store(store, to_path(store.identity))
        except Exception as error:
            failures.append(f"{to_label(store.identity)} ({explain(error)})")
    for path in set(STORES.glob("*")) - {to_path(store.identity) for store in stores}:
        path.unlink()
    if failures:
        raise SaveError("; ".join(shorten(failures)))
    os.sync()
    if OLD_CURRENT.exists():
        shutil.rmtree(OLD_CURRENT.rename(OLD_PARTIAL))


def save(has_changes):
    if has_changes:
        save_stores()
    lost = shorten(written.save(WRITTEN))
    uploads = shorten([name for store in list_stores() for name in store.list_unsaved()])
    AT_RISK.write_text("".join(f"{text}\n" for text in [*lost, *uploads]))


def keep_unrestored(path, failures):
    """The next save replaces the file or directory, which still has the records."""
    kept = ROOT / f"unrestored-{time.time_ns()}-{path.name}"
    shutil.copytree(path, kept, copy_function=os.link) if path.is_dir() else os.link(path, kept)
    append_line(LOST, f"{'; '.join(shorten(failures))}, which its volume keeps in {kept.name}")


def restore():
    """Returns whether a server has used the directory before, whether the next stop must save, and the values that are back."""
    was_used = AT_RISK.exists()
    for text in read_lines(AT_RISK):
        append_line(LOST, text)
    AT_RISK.write_text("")
    for path in [TRANSFER, *ROOT.glob("*.partial"), *STORES.glob("*.partial")]:
        path.unlink(missing_ok=True)
    for path in [OLD_PARTIAL, *([OLD_CURRENT] if OLD_COMPLETE.exists() else [])]:
        shutil.rmtree(path, ignore_errors=True)
    if OLD_COMPLETE.exists():
        OLD_COMPLETE.rename(OLD_CURRENT)
    results = [(OLD_CURRENT, replay.read_calls(OLD_CURRENT, explain))] if OLD_CURRENT.exists() else []
    results += [(path, read_store(path)) for path in sorted(STORES.glob("*.zip"))]
    values, unrestored = written.restore(WRITTEN)
    results.append((WRITTEN, unrestored))
    damaged = [(path, failures) for path, failures in results if failures]
    for path, failures in damaged:
        keep_unrestored(path, failures)
    return was_used, bool(damaged), values


def take_losses():
    losses = read_lines(LOST)
    LOST.unlink(missing_ok=True)
    return losses


def export_store(identity):
    """Writes TRANSFER, unless the store is empty."""
    store = find_store(identity)
    if store is None or not store.list_records():
        return {"isEmpty": True}
    if failures := write_store(store, TRANSFER):
        raise SaveError("; ".join(shorten(failures)))
    return {"isEmpty": False}


def import_store(identity):
    """Reads TRANSFER, and saves the result, so that a kill does not lose it."""
    lost = read_store(TRANSFER, identity)
    TRANSFER.unlink()
    lost += write_store(find_store(identity), to_path(identity))
    return {"lost": lost}


def remove_store(identity):
    """Also removes what was saved, so that no later server brings it back."""
    if store := find_store(identity):
        store.remove()
    for path in [TRANSFER, to_path(identity)]:
        path.unlink(missing_ok=True)
    if OLD_CURRENT.exists():
        save_stores()
    return {}
