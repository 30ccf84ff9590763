"""Prints SQLite's CPU time for the query of queries.ts, in microseconds.

Standard input has one issue per line, as JSON.
"""

import sqlite3
import statistics
import sys
import time

OPEN = "FROM issues WHERE json_extract(issue, '$.status') IN ('todo', 'doing')"
NEWEST = "ORDER BY json_extract(issue, '$.filed') DESC LIMIT 50"
TITLE = "SELECT json_extract(issue, '$.title')"
WAYS = [
    [f"{TITLE}, count(*) OVER () {OPEN} {NEWEST}"],
    [f"{TITLE} {OPEN} {NEWEST}", f"SELECT count(*) {OPEN}"],
]


def cost(database: sqlite3.Connection, statements: list[str]) -> float:
    start = time.process_time()
    results = [database.execute(statement).fetchall() for statement in statements]
    assert len(results[0]) == 50
    return time.process_time() - start


def main() -> None:
    database = sqlite3.connect(":memory:")
    database.execute("CREATE TABLE issues (issue TEXT)")
    database.executemany("INSERT INTO issues VALUES (?)", ((line,) for line in sys.stdin))
    print(1e6 * min(statistics.median(cost(database, way) for _ in range(9)) for way in WAYS))


main()
