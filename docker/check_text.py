#!/usr/bin/env python3
"""Searches text in several scripts, to check that the images' trimmed ICU library has all the data that Lynse reads.

Usage: check_text.py COORDINATOR_URL. Run it after `check_sample.py COORDINATOR_URL load`, which creates the database.
"""

import sys

import check_sample

NAMES = {"database_name": check_sample.NAMES["database_name"], "collection_name": "text"}
TEXT_BY_QUERY = {
    "cafe": "Ein Café an der Ecke",
    "strasse": "Die Straße ist gesperrt",
    "file": "ｏｎｅ ﬁle",
    "οδος": "Η ΟΔΌΣ",
    "仓库": "货物已经到达仓库了",
    "ข้าว": "ฉันชอบกินข้าวผัด",
}


def main(base: str) -> None:
    ids = list(range(len(TEXT_BY_QUERY)))
    check_sample.declare(base, "/required_collection", **NAMES, dim=1)
    fields = [{"text": text} for text in TEXT_BY_QUERY.values()]
    check_sample.post(base, "/add", **NAMES, ids=ids, vectors=[[1]] * len(ids), fields=fields)
    for row, query in enumerate(TEXT_BY_QUERY):
        found = check_sample.post(base, "/bm25_search", **NAMES, text=query, k=len(ids))["items"]["ids"]
        if found != [row]:
            raise SystemExit(f"a search for {query!r} found the rows {found}, expected {[row]}")
    # A match also needs ICU's dictionaries.
    for row, word in [(4, "仓库"), (5, "ฉัน")]:
        where = f"text_match('text', 'all', '{word}', 'tokenizer=multilingual')"
        found = check_sample.post(base, "/search", **NAMES, vector=[1], k=len(ids), where=where)["items"]["ids"]
        if found != [row]:
            raise SystemExit(f"a match for {word!r} found the rows {found}, expected {[row]}")
    print(f"text search found all {len(ids)} rows")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    main(sys.argv[1].rstrip("/"))
