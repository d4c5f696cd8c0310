"""Writes and reads with requests, also with a chunked body. Arguments: URL, token."""
import sys

import requests

url, token = sys.argv[1:]
with requests.Session() as session:
    session.trust_env = False
    session.headers["Authorization"] = f"Bearer {token}"
    print(session.post(f"{url}/api/write", json={"partitionId": "python", "message": "th\u00e9"}).status_code)
    print(session.post(f"{url}/api/write/python", data=iter([b"one\nt", b"wo\n"])).status_code)
    print(ascii([session.get(f"{url}/api/read/python/{id}").json()["message"] for id in (1, 2, 3)]))
