"""The workspace ledger's program for the C API. It answers the requests that device.cpp describes."""

import base64
import json
import threading
from ctypes import CFUNCTYPE, c_char_p, c_int, c_void_p

from c_api import Failure, call, request, serve


class Device:
    def __init__(self, handles, start):
        options = {
            name: start[name] for name in ("hub", "identity", "data", "load_on_demand")
        }
        if start["encrypts"]:
            options["data_key"] = "07" * 32
        self.handles, self.list, listed = handles, None, threading.Event()
        self.syncer = handles.new("new", {**options}, None)
        handles.notices(self.syncer, None, "rejected")  # in place of the log's warnings

        def show(_code, state, _handle):
            self.list = state
            listed.set()

        wanted = {"only": ["/title", "/done"], "keep": True}
        handles.new(
            "watch_list", self.syncer, start["glob"], wanted, handles.callback(show)
        )
        listed.wait()

    def open(self, url):
        return self.handles.new("subscribe", self.syncer, url, None, None)

    def perform(self, op, url=None, token=None, **more):
        syncer = self.syncer
        match op:
            case "list":
                titles = [entry["value"].get("title") for entry in self.list["entries"]]
                return {"titles": titles, "kept": self.list["kept"]}
            case "done":
                values = {one["url"]: one["value"] for one in self.list["entries"]}
                return values.get(url, {}).get("done")
            case "create":
                initial = {"title": more["title"]}
                request(
                    syncer, "create", url=url, initial=initial, access=more["access"]
                )
                return request(syncer, "save")
            case "set":
                call("set", self.open(url), [token], "true")
                return request(syncer, "save")
            case "change":
                return self.change(url, token)
            case "attach":
                content = token * more["times"]
                return call("attach", self.open(url), content, len(content), None, None)
            case "remove file":
                return call(
                    "request", syncer, self.open(url), "remove_file", more, None, None
                )
            case "remove" | "resume":
                return request(syncer, op, url=url, **more)
            case "close":
                return request(syncer, "unsubscribe", url=url)
            case "rejected":
                return [self.describe(edit) for edit in call("rejected", syncer)]
            case "sign out":
                return call("sign_out", syncer, more)
            case _:
                return request(syncer, op)

    def change(self, url, token):
        errors = []

        @CFUNCTYPE(c_int, c_void_p, c_char_p, c_void_p)
        def edit(_context, _url, card):
            try:
                call("set", c_void_p(card), [token], "true")
            except Failure as failure:
                errors.append(failure.args[0])
            return len(errors)

        failures = call("change", self.syncer, json.dumps([url]), edit, None, None)
        if failures:
            raise Failure((errors or [failures[0]["error"]])[0])

    def describe(self, edit):
        if edit["file"]:
            given = request(
                self.syncer, "rejected_file", url=edit["url"], id=edit["id"]
            )
            edit["content"] = base64.b64decode(given["$bytes"]).decode()
        return {**edit, "changes": json.dumps(edit["changes"])}


serve(Device, lambda error: error["code"])
