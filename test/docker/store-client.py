"""Writes records as applications do, and lists what a bucket and a table hold."""

import hashlib
import io
import json
import os

import boto3
import requests

s3, db = boto3.client("s3"), boto3.client("dynamodb")
BUCKET, TABLE = os.environ["BUCKET"], os.environ["TABLE"]
# boto3 uploads in parts from 8 MB.
LARGE = b"0123456789" * 900_000


def upload_form(key, filename):
    field = "x-amz-meta-filename"
    form = s3.generate_presigned_post(BUCKET, key, {field: filename}, [["starts-with", f"${field}", ""]])
    requests.post(form["url"], data=form["fields"], files={"file": b"form"}).raise_for_status()


def upload_and_copy(key):
    s3.upload_fileobj(io.BytesIO(LARGE), BUCKET, key)
    s3.copy_object(Bucket=BUCKET, Key=f"{key}.copy", CopySource=f"{BUCKET}/{key}")


def put_item(key, **attributes):
    db.put_item(TableName=TABLE, Item={"id": {"S": key}, **attributes})


def update_item(key):
    values = {":bytes": {"B": b"\xff\x00"}, ":set": {"BS": [b"\x80"]}, ":one": {"N": "1"}}
    expression = "SET raw_bytes = :bytes ADD byte_set :set, visits :one"
    db.update_item(TableName=TABLE, Key={"id": {"S": key}}, UpdateExpression=expression, ExpressionAttributeValues=values)


WRITERS = {
    "empty": lambda key: s3.put_object(Bucket=BUCKET, Key=f"{key}/", Body=b""),
    "oddKey": lambda key: s3.put_object(Bucket=BUCKET, Key=f"{key}/a +%2F\u00e9\u65e5 $(x)", Body=b"\xff\xfe"),
    "multipart": upload_and_copy,
    "archived": lambda key: s3.put_object(Bucket=BUCKET, Key=key, Body=b"cold", StorageClass="GLACIER"),
    "infrequent": lambda key: s3.put_object(Bucket=BUCKET, Key=key, Body=b"warm", StorageClass="STANDARD_IA"),
    "tagged": lambda key: s3.put_object(
        Bucket=BUCKET, Key=key, Body=b"{}", Tagging="a=1&b=", ContentType="text/json", ServerSideEncryption="AES256"
    ),
    "accent": lambda key: upload_form(key, "r\u00e9sum\u00e9.pdf"),
    "kanji": lambda key: upload_form(key, "\u5c65\u6b74\u66f8.pdf"),
    "binary": lambda key: put_item(key, bytes={"B": b"\x00\xff"}, deep={"M": {"list": {"L": [{"B": b"\x80"}]}}}),
    "sets": lambda key: put_item(key, texts={"SS": ["a"]}, numbers={"NS": ["1.50"]}, bytes={"BS": [b"\xfe"]}),
    "updated": update_item,
    "reserved": lambda key: put_item(key, **{"$time": {"L": [{"S": "x"}]}, "nothing": {"NULL": True}}),
    # An index on `author` that is added later ignores these.
    "emptyText": lambda key: put_item(key, author={"S": ""}),
    "otherType": lambda key: put_item(key, author={"N": "7"}),
}


def write(key, kinds):
    for kind in kinds:
        WRITERS[kind](f"{key}-{kind}")


def erase(prefix):
    for listed in s3.list_objects_v2(Bucket=BUCKET, Prefix=prefix).get("Contents", []):
        s3.delete_object(Bucket=BUCKET, Key=listed["Key"])
    for item in db.scan(TableName=TABLE)["Items"]:
        if item["id"]["S"].startswith(prefix):
            db.delete_item(TableName=TABLE, Key={"id": item["id"]})


def describe_object(key):
    found = s3.head_object(Bucket=BUCKET, Key=key)
    members = ["ContentLength", "ContentType", "ETag", "LastModified", "Metadata", "ServerSideEncryption", "StorageClass"]
    if found.get("StorageClass") == "GLACIER":
        return repr([*map(found.get, members)])
    body = s3.get_object(Bucket=BUCKET, Key=key)["Body"].read()
    tags = s3.get_object_tagging(Bucket=BUCKET, Key=key)["TagSet"]
    return repr([*map(found.get, members), hashlib.sha256(body).hexdigest(), tags])


def read():
    keys = [listed["Key"] for listed in s3.list_objects_v2(Bucket=BUCKET).get("Contents", [])]
    items = {item["id"]["S"]: repr(sorted(item.items())) for item in db.scan(TableName=TABLE)["Items"]}
    print(json.dumps({**items, **{key: describe_object(key) for key in keys}}))
