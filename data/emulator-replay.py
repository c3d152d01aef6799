"""Reads the data that version 0.9.0 saved: a file of boto3 calls, and a file for the body of each object."""

import json
import os
from urllib.parse import parse_qsl

from stores import Bucket, Table, decode_value, encode_acl, encode_attribute

HEADERS = {
    "CacheControl": "Cache-Control",
    "ContentDisposition": "Content-Disposition",
    "ContentEncoding": "Content-Encoding",
    "ContentLanguage": "Content-Language",
    "ContentType": "Content-Type",
}
CORS_MEMBERS = ["AllowedMethods", "AllowedOrigins", "AllowedHeaders", "ExposeHeaders", "MaxAgeSeconds", "ID"]


def to_object(request):
    from moto.s3.models import get_canned_acl

    metadata = {header: request[member] for member, header in HEADERS.items() if member in request}
    return {
        "name": request["Key"],
        "attributes": {},
        "metadata": {**metadata, **{f"x-amz-meta-{name}": value for name, value in request.get("Metadata", {}).items()}},
        "tags": dict(parse_qsl(request.get("Tagging", ""), keep_blank_values=True)),
        "acl": encode_acl(get_canned_acl(request.get("ACL", "private"))),
        "parts": None,
    }


def to_bucket_settings(request):
    if "VersioningConfiguration" in request:
        return {"versioning_status": request["VersioningConfiguration"]["Status"]}
    if "CORSConfiguration" in request:
        return {"cors": [[rule.get(name) for name in CORS_MEMBERS] for rule in request["CORSConfiguration"]["CORSRules"]]}
    return {"policy": request["Policy"].encode()} if "Policy" in request else {}


def apply_call(line, body_path):
    """Yields the store of each record, the record, and the path of its body."""
    service, region, operation, request = json.loads(line, object_hook=decode_value)
    place = {"account": os.environ["MOTO_ACCOUNT_ID"], "region": region}
    if service == "s3":
        bucket = Bucket.open({**place, "name": request["Bucket"], **to_bucket_settings(request)})
        if operation == "put_object":
            yield bucket, to_object(request), body_path
    elif operation == "create_table":
        Table.open({**place, "name": request["TableName"], **request})
    else:
        for name, puts in request["RequestItems"].items():
            table = Table.open({**place, "name": name})
            for item in [encode_attribute(put["PutRequest"]["Item"]) for put in puts]:
                yield table, {"key": [item.get(key, {}) for key in table.model.table_key_attrs], "item": item}, None


def read_calls(directory, explain):
    """Returns the names of the records that it could not restore."""
    failures = []
    with (directory / "calls").open("rb") as calls:
        for number, line in enumerate(calls):
            try:
                for store, record, path in apply_call(line, directory / str(number)):
                    try:
                        store.put(record, path and path.read_bytes())
                    except Exception as error:
                        failures.append(f"{store.name(record)} ({explain(error)})")
            except Exception as error:
                failures.append(f"entry {number + 1} of its saved data ({explain(error)})")
    return failures
