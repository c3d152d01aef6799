"""Converts the buckets and tables of moto's server to plain data, and back.

It uses moto's models, because the API cannot read every object, such as an archived one, and
refuses to write some items that a table can hold, such as one that predates an index.
"""

import base64
import datetime
import json
import sys

# The attributes of moto's FakeKey that are plain values.
OBJECT_ATTRIBUTES = [
    *["_etag", "_expiry", "_is_versioned", "_status", "_storage_class", "_version_id", "last_modified"],
    *["bucket_key_enabled", "encryption", "kms_key_id", "lock_legal_status", "lock_mode", "lock_until"],
    *["checksum_algorithm", "checksum_parts", "checksum_type", "checksum_value", "website_redirect_location"],
]
INDEX_MEMBERS = ["IndexName", "KeySchema", "Projection"]


def list_backends(service):
    """Does not load the code of a service that nobody has called."""
    if f"moto.{service}.models" not in sys.modules:
        return []
    from moto.backends import get_backend

    return [backend for regions in list(get_backend(service).values()) for backend in list(regions.values())]


def pick(value, members):
    return {name: value[name] for name in members if name in value}


def encode_value(value):
    """The `default` of json.dumps."""
    if isinstance(value, datetime.datetime):
        return {"$time": [value.isoformat()]}
    if isinstance(value, bytes):
        return {"$base64": [base64.b64encode(value).decode()]}
    raise TypeError(type(value).__name__)


def decode_value(value):
    """The `object_hook` of json.loads. Neither attributes nor metadata have a list as a value."""
    if isinstance(value.get("$time"), list):
        return datetime.datetime.fromisoformat(value["$time"][0])
    return base64.b64decode(value["$base64"][0]) if isinstance(value.get("$base64"), list) else value


def encode_acl(acl):
    return acl and [[[vars(one) for one in grant.grantees], grant.permissions] for grant in acl.grants]


def decode_acl(grants):
    from moto.s3.models import FakeAcl, FakeGrant, FakeGrantee

    def to_grantees(all):
        return [FakeGrantee(one["id"], one["uri"], one["display_name"]) for one in all]

    return grants and FakeAcl([FakeGrant(to_grantees(all), permissions) for all, permissions in grants])


class Bucket:
    kind = "bucket"

    def __init__(self, backend, model):
        self.backend, self.model = backend, model
        self.identity = {"kind": self.kind, "account": model.account_id, "region": model.region_name, "name": model.name}

    @classmethod
    def list_all(cls):
        return [cls(backend, model) for backend in list_backends("s3") for model in list(backend.buckets.values())]

    @classmethod
    def open(cls, definition):
        """Creates the bucket unless it exists, and applies the settings that the definition has."""
        from moto.s3.models import CorsRule, s3_backends
        from moto.utilities.utils import get_partition

        name, region = definition["name"], definition["region"]
        backend = s3_backends[definition["account"]][get_partition(region)]
        model = backend.buckets.get(name) or backend.create_bucket(name, region)
        vars(model).update(pick(definition, ["versioning_status", "policy"]))
        if "cors" in definition:
            model.cors = [CorsRule(*rule) for rule in definition["cors"]]
        if "acl" in definition:
            model.acl = decode_acl(definition["acl"])
        return cls(backend, model)

    def describe(self):
        cors = [
            [one.allowed_methods, one.allowed_origins, one.allowed_headers, one.exposed_headers, one.max_age_seconds, one.id_]
            for one in self.model.cors
        ]
        settings = pick(vars(self.model), ["versioning_status", "policy"])
        return {**self.identity, **settings, "cors": cors, "acl": encode_acl(self.model.acl)}

    def list_records(self):
        return [version for _, versions in self.model.keys.lists() for version in list(versions)]

    def list_unsaved(self):
        return [f"the unfinished upload of {self.name({'name': one.key_name})}" for one in list(self.model.multiparts.values())]

    def identify(self, key):
        return {"name": key.name}

    def name(self, record):
        return f"object {json.dumps(record['name'], ensure_ascii=False)} of bucket {self.model.name}"

    def encode(self, key):
        """Returns the record of a version, and its body. A delete marker has none."""
        record = {"name": key.name, "attributes": pick(vars(key), OBJECT_ATTRIBUTES)}
        if not hasattr(key, "metadata"):
            return record, None
        return {
            **record,
            "metadata": dict(key.metadata),
            "tags": self.backend.tagger.get_tag_dict_for_resource(key.arn),
            "acl": encode_acl(key.acl),
            "parts": key.multipart and key.multipart.completed_part_sizes,
        }, key.value

    def put(self, record, body):
        from moto.s3.models import FakeDeleteMarker, FakeKey, FakeMultipart

        name, owner = record["name"], (self.model.account_id, self.backend.region_name)
        key = FakeKey(name, body or b"", *owner, version_id="null", bucket_name=self.model.name)
        if body is None:
            key = FakeDeleteMarker(key)
        vars(key).update(pick(record["attributes"], OBJECT_ATTRIBUTES))
        if body is not None:
            key.metadata.update(record["metadata"])
            key.acl = decode_acl(record["acl"]) or key.acl
            if record["parts"]:
                key.multipart = FakeMultipart(name, {}, *owner)
                key.multipart.completed_part_sizes = record["parts"]
            tagger = self.backend.tagger
            tagger.delete_all_tags_for_resource(key.arn)
            tagger.tag_resource(key.arn, tagger.convert_dict_to_tags_input(record["tags"]))
        others = [one for one in self.model.keys.getlist(name, []) if one.version_id != key.version_id]
        self.model.keys.setlist(name, [*others, key])

    def remove(self):
        for key in self.list_records():
            if hasattr(key, "metadata"):
                self.backend.tagger.delete_all_tags_for_resource(key.arn)
                key.dispose()
        self.model.keys.clear()
        self.backend.delete_bucket(self.model.name)


class Table:
    kind = "table"

    def __init__(self, backend, model):
        self.backend, self.model = backend, model
        self.identity = {"kind": self.kind, "account": model.account_id, "region": model.region_name, "name": model.name}

    @classmethod
    def list_all(cls):
        return [cls(backend, model) for backend in list_backends("dynamodb") for model in list(backend.tables.values())]

    @classmethod
    def open(cls, definition):
        """Creates the table unless it exists."""
        from moto.dynamodb.models import dynamodb_backends
        from moto.dynamodb.models.table import Table as Model

        name, account, region = definition["name"], definition["account"], definition["region"]
        backend = dynamodb_backends[account][region]
        if name not in backend.tables:
            backend.tables[name] = Model(
                name,
                account,
                region,
                definition["KeySchema"],
                definition["AttributeDefinitions"],
                billing_mode="PAY_PER_REQUEST",
                indexes=definition.get("LocalSecondaryIndexes"),
                global_indexes=definition.get("GlobalSecondaryIndexes"),
                streams=definition.get("StreamSpecification"),
            )
        vars(backend.tables[name]).update(pick(definition, ["ttl", "tags"]))
        return cls(backend, backend.tables[name])

    def describe(self):
        model = self.model
        # moto forgets the attributes that an update of the indexes does not repeat.
        types = {model.hash_key_attr: model.hash_key_type, model.range_key_attr: model.range_key_type}
        types.update({one["AttributeName"]: one["AttributeType"] for one in model.attr})
        return {
            **self.identity,
            **pick(vars(model), ["ttl", "tags"]),
            "KeySchema": model.schema,
            "AttributeDefinitions": [{"AttributeName": name, "AttributeType": type} for name, type in types.items() if name],
            "LocalSecondaryIndexes": [pick(index.describe(), INDEX_MEMBERS) for index in model.indexes],
            "GlobalSecondaryIndexes": [pick(index.describe(), INDEX_MEMBERS) for index in model.global_indexes],
            "StreamSpecification": model.stream_specification,
        }

    def list_records(self):
        entries = list(self.model.items.values())
        return [item for entry in entries for item in (list(entry.values()) if isinstance(entry, dict) else [entry])]

    def list_unsaved(self):
        return []

    def identify(self, item):
        return {"key": [encode_attribute(one) for one in [item.hash_key, item.range_key] if one is not None]}

    def name(self, record):
        values = [json.dumps(value, ensure_ascii=False) for one in record["key"] for value in one.values()]
        return f"item {', '.join(values)} of table {self.model.name}"

    def encode(self, item):
        attributes = {name: encode_attribute(value) for name, value in list(item.attrs.items())}
        return {**self.identify(item), "item": attributes}, None

    def put(self, record, _body):
        from moto.dynamodb.models.dynamo_type import DynamoType, Item

        model, attributes = self.model, record["item"]
        keys = [DynamoType(attributes[name]) for name in [model.hash_key_attr, model.range_key_attr] if name]
        if [key.type for key in keys] != [type for type in [model.hash_key_type, model.range_key_type] if type]:
            raise KeyError("The key has another type")
        item = Item(keys[0], keys[1] if keys[1:] else None, {})
        # This skips the size limit, which an update of a nested attribute can have exceeded.
        dict.update(item.attrs, {name: DynamoType(value) for name, value in attributes.items()})
        holder = model.items[keys[0]] if keys[1:] else model.items
        earlier = holder.get(keys[-1])
        if earlier is not None and record["key"] != self.identify(item)["key"]:
            raise KeyError("Another item has the same values of the new key")
        holder[keys[-1]] = item

    def remove(self):
        del self.backend.tables[self.model.name]


def encode_attribute(value):
    """Returns an attribute as the API transmits it."""
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, dict):
        return {name: encode_attribute(member) for name, member in value.items()}
    if isinstance(value, (list, set, tuple)):
        return [encode_attribute(member) for member in value]
    return {value.type: encode_attribute(value.value)} if hasattr(value, "is_map") else value


KINDS = {"bucket": Bucket, "table": Table}
