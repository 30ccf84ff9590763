"""Lost grants, offline removals, and what a start with load_on_demand reads."""

import base64
import hashlib
import hmac
import http.server
import json
import os
import pathlib
import re
import subprocess
import threading
import time

import pytest
from support import COMMAND, PATIENCE, Hub, absent_hub

import syncline

SECRET = "a secret of more than thirty-two bytes"


def token_of(subject):
    def encoded(data):
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    claims = {"sub": subject, "exp": int(time.time()) + 3600}
    text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return f"{text}.{encoded(hmac.digest(SECRET.encode(), text.encode(), hashlib.sha256))}"


def wait_until(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


@pytest.fixture
def backend(tmp_path):
    """An authorization backend that answers with its `role`, and its `hub`."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.rfile.read(int(self.headers["content-length"]))
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps({"role": server.role}).encode())

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        server.role = "writer"
        threading.Thread(target=server.serve_forever).start()
        auth = {
            "secret": SECRET,
            "domain": "example.org",
            "grants": [],
            "authorize_url": f"http://127.0.0.1:{server.server_port}/",
            "authorize_secret": "whsec_" + base64.b64encode(os.urandom(32)).decode(),
            "authorize_cache": 1,
        }
        try:
            with Hub(tmp_path, config={"auth": auth}) as server.hub:
                yield server
        finally:
            server.shutdown()


def test_a_copy_outlives_the_backends_denial(backend, url):
    with syncline.Syncer(hub=backend.hub.url, token=token_of("ann")) as ann:
        report = ann.create(url, {"status": "draft"})
        backend.role = "none"
        wait_until(lambda: not report.may_write)
        report["status"] = "done"
        with pytest.raises(syncline.NotFoundError, match="no grant") as failure:
            ann.flush()
        assert failure.value.reason == "not_found"
        backend.role = "writer"
        ann.reconnect()
        wait_until(lambda: report.may_write)
        ann.flush()
    with syncline.Syncer(hub=backend.hub.url, token=token_of("ann")) as desk:
        assert desk.subscribe(url)["status"] == "done"


def test_removing_an_object_that_was_opened_offline(connect, url, tmp_path):
    with absent_hub() as nowhere:
        ann = connect("ann", hub=nowhere, data=tmp_path / "ann.db")
        ann.open(url, {"text": ""})
        with pytest.raises(TimeoutError):
            ann.remove(url, timeout=0.1)
        assert ann.objects() == [url]
        ann.close()


def bytes_read():
    return int(re.search(r"rchar: (\d+)", pathlib.Path("/proc/self/io").read_text())[1])


@pytest.mark.skipif(not os.path.exists("/proc/self/io"), reason="needs Linux")
@pytest.mark.parametrize("key", [None, bytes(32)])
def test_a_start_on_demand_reads_only_what_it_shows(connect, url, tmp_path, key):
    def tablet(name="ann.db"):
        return connect("ann", data=tmp_path / name, data_key=key, load_on_demand=True)

    def cost_of_start(name):
        before = bytes_read()
        with tablet(name) as ann:
            assert len(ann.subscribe(f"{url}/7")["thumbnails"]) == 20_000
            assert len(ann.objects()) == 200
            return bytes_read() - before

    with tablet() as ann:
        for number in range(200):
            ann.create(f"{url}/{number}", {"thumbnails": os.urandom(20_000)})
    assert cost_of_start("ann.db") < 400_000

    # A backup has no index, like a file of version 0.6.
    backup = [COMMAND, "backup", tmp_path / "copy.db", "--data", tmp_path / "ann.db"]
    subprocess.run(backup, check=True, capture_output=True)
    assert cost_of_start("copy.db") > 4_000_000
    assert cost_of_start("copy.db") < 400_000
