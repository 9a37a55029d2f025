"""A web application that keeps its keys in SQLite."""

import sqlite3

from fastapi import FastAPI, HTTPException
from fastapi.responses import PlainTextResponse

database = sqlite3.connect("store.db", isolation_level=None, check_same_thread=False)
database.execute("PRAGMA journal_mode = WAL")
database.execute("PRAGMA synchronous = FULL")
database.execute("CREATE TABLE IF NOT EXISTS store (key PRIMARY KEY, value)")


async def put(key: str, value: str) -> None:
    database.execute("INSERT OR REPLACE INTO store VALUES (?, ?)", (key, value))


async def get(key: str) -> str:
    row = database.execute("SELECT value FROM store WHERE key = ?", (key,)).fetchone()
    if row is None:
        raise HTTPException(404)
    return str(row[0])


app = FastAPI()
app.add_api_route("/{key}", put, methods=["PUT"])
app.add_api_route("/{key}", get, response_class=PlainTextResponse)
