from database import query

query("CREATE TABLE IF NOT EXISTS notes (text text PRIMARY KEY)")
query("INSERT INTO notes VALUES ('Buy tea') ON CONFLICT DO NOTHING")
