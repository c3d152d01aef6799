import os
from typing import Any
from urllib.parse import unquote, urlsplit

import pg8000.native


def query(statement: str) -> Any:
    url = urlsplit(os.environ["DATABASE_URL"])
    with pg8000.native.Connection(
        host=url.hostname,
        port=url.port or 5432,
        database=url.path.removeprefix("/"),
        user=url.username,
        password=unquote(url.password or ""),
        ssl_context=True,
        timeout=5,
    ) as connection:
        return connection.run(statement)
