from database import query
from flask import Flask


def report_health() -> str:
    return "ok\n"


def list_notes() -> list[str]:
    return [text for [text] in query("SELECT text FROM notes")]


app = Flask(__name__)
app.add_url_rule("/", view_func=report_health)
app.add_url_rule("/notes", view_func=list_notes)
