"""Corrects moto where it accepts an object, and then cannot serve it."""

import base64
import functools


@functools.cache
def correct_copies():
    """moto gives a copy the checksum of its source's parts, which clients compare with the whole body."""
    from moto.s3.models import S3Backend

    copy_object = S3Backend.copy_object

    def copy_without_checksum(backend, src_key, dest_bucket_name, dest_key_name, *rest, **options):
        is_composite = getattr(src_key, "checksum_type", None) == "COMPOSITE"
        result = copy_object(backend, src_key, dest_bucket_name, dest_key_name, *rest, **options)
        if is_composite:
            copy = backend.get_object(dest_bucket_name, dest_key_name)
            copy.checksum_algorithm = copy.checksum_value = None
        return result

    S3Backend.copy_object = copy_without_checksum


def encode_header(value):
    """A form can set metadata that does not fit a header. S3 returns it in the encoding of RFC 2047."""
    if max(map(ord, value), default=0) < 256:
        return value
    return f"=?UTF-8?B?{base64.b64encode(value.encode()).decode()}?="


def encode_headers(start_response):
    return lambda status, headers, *rest: start_response(status, [(name, encode_header(value)) for name, value in headers], *rest)
