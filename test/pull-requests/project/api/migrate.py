"""Applies each new file of migrations/ before the API starts."""

from pathlib import Path

import database

with database.connect() as db:
    db.run("SELECT pg_advisory_lock(1)")  # Several tasks can start at once.
    db.run("CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY)")
    for path in sorted(Path("migrations").glob("*.sql")):
        if db.run("SELECT 1 FROM migrations WHERE name = :name", name=path.name):
            continue
        print(f"Applying {path}")
        db.run("BEGIN")
        db.run(path.read_text())
        db.run("INSERT INTO migrations VALUES (:name)", name=path.name)
        db.run("COMMIT")
