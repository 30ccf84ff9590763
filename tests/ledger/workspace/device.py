"""The workspace ledger's Python program. It answers the requests that device.cpp describes."""

import json
import logging
import sys

import syncline


class Device:
    def __init__(self, glob, encrypts, **options):
        self.syncer = syncline.Syncer(
            data_key=bytes(32) if encrypts else None, **options
        )
        self.list = self.syncer.watch_list(glob, only=["/title", "/done"], keep=True)

    def perform(self, op, url=None, token=None, **more):
        syncer = self.syncer
        match op:
            case "list":
                titles = [entry.value.get("title") for entry in self.list.entries]
                return {"titles": titles, "kept": self.list.kept}
            case "done":
                values = {entry.url: entry.value for entry in self.list.entries}
                return values.get(url, {}).get("done")
            case "create":
                syncer.create(url, {"title": more["title"]}, access=more["access"])
                syncer.save()
            case "set":
                syncer.subscribe(url)[token] = True
                syncer.save()
            case "change":
                syncer.change(url, lambda card: card.update({token: True}))
            case "attach":
                return syncer.subscribe(url).attach(token.encode() * more["times"])
            case "remove file":
                syncer.subscribe(url).remove_file(more["file"])
            case "remove":
                syncer.remove(url)
            case "close":
                syncer.unsubscribe(url)
            case "rejected":
                return [self.describe(edit) for edit in syncer.rejected()]
            case "resume":
                syncer.resume(
                    next(
                        e
                        for e in syncer.rejected()
                        if (e.url, str(e.id)) == (url, more["id"])
                    )
                )
            case "sign out":
                syncer.sign_out(timeout=more["timeout"] / 1000)
            case "reconnect":
                syncer.reconnect()
            case "flush":
                syncer.flush()
            case _:
                raise ValueError(op)
        return None

    def describe(self, edit):
        content = self.syncer.rejected_file(edit).decode() if edit.file else None
        changes = json.dumps([change.path for change in edit.changes])
        fields = {
            "url": edit.url,
            "id": str(edit.id),
            "kind": edit.kind,
            "file": edit.file,
        }
        return {**fields, "content": content, "changes": changes}


def main():
    device = None
    for line in sys.stdin:
        request, answer = json.loads(line), {}
        try:
            if (op := request.pop("op")) == "start":
                device = Device(**request)
            else:
                answer["result"] = device.perform(op, **request)
        except syncline.Error as error:
            answer = {"error": error.message, "code": error.code}
        print(json.dumps(answer), flush=True)


# The run causes disconnections and rejections on purpose.
logging.getLogger("syncline").setLevel(logging.ERROR)
main()
