import os

import pg8000.native


def connect():
    return pg8000.native.Connection(
        host=os.environ["DB_HOST"],
        database="notes",
        user=os.environ["DB_USER"],
        password=os.environ["DB_PASSWORD"],
        ssl_context=True,
    )
