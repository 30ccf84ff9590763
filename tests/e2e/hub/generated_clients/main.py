"""Uses a generated Python client, and prints what it saw: main.py HUB IDENTITY OBJECT."""

import json
import sys
from collections.abc import Callable
from typing import Any

import openapi_client as client

hub, identity, url = sys.argv[1:]
configuration = client.Configuration(host=hub, api_key={"claimedIdentity": identity})
api = client.DefaultApi(client.ApiClient(configuration))
times: dict[str, float] = {}
seen: dict[str, Any] = {"methods": dir(api), "times": times}


def reason_of(call: Callable[[], object]) -> str:
    try:
        call()
    except client.ApiException as failure:
        return str(failure.data.error.reason)
    return "no error"


def edit() -> None:
    data = {"title": "Plan", "steps": [], "count": 2**32, "draft": True}
    request = client.CreateObjectRequest(
        url=url, data=data, access=client.Access(client.Preset.PRIVATE)
    )
    seen["created"] = api.create_object(request).url
    seen["duplicate"] = reason_of(lambda: api.create_object(request))
    api.write_value(url, "steps/-", "dig")
    api.patch_value(url, "steps", [client.PatchOperation(op="add", path="/-", value="pour")])
    api.remove_value(url, "draft")
    operations = [
        client.EditOperation(op="set", pointer="/title", value="Plan B"),
        client.EditOperation(op="increment", pointer="/count"),
    ]
    seen["results"] = api.edit_object(url, client.EditObjectRequest(ops=operations)).results
    seen["data"] = api.read_root(url)


def list_objects() -> None:
    objects = api.list_objects(glob=url).objects
    seen["listed"] = [
        {"url": one.url, "owner": one.owner, "access": one.access.actual_instance}
        for one in objects
    ]
    times["listed"] = objects[0].created_ms
    times["object"] = api.describe_object(url).created_ms


def transfer_files() -> None:
    stored = api.upload_file(url, bytes(range(256)), _content_type="image/png")
    seen["upload"] = {"size": stored.size, "type": stored.type}
    files = api.list_files(url).files
    seen["files"] = len(files)
    times["file"] = files[0].created_ms
    times["link"] = api.get_file_link(url, stored.file).expires_ms
    seen["download"] = api.download_file(url, stored.file).hex()
    seen["range"] = api.download_file(url, stored.file, range="bytes=253-").hex()


def copy_and_write_markdown() -> None:
    copy = f"{url}-copy"
    api.import_update(copy, api.export_update(url))
    seen["copy"] = api.read_root(copy)
    api.write_root(copy, '# Café\n\n"Plan" B\n', var_as="markdown", root="default", editor="tiptap")
    seen["markdown"] = api.read_root(copy, var_as="markdown")


def use_history() -> None:
    first = api.list_versions(url).versions[0]
    times["version"] = first.time.timestamp() * 1000
    name = client.NameVersionRequest(name="draft")
    seen["named"] = api.name_version(url, str(first.version), name).name
    seen["earlier"] = api.read_value(url, "title", at="draft")
    revert = client.RevertObjectRequest(at=client.At(first.version))
    seen["reverted"] = api.revert_object(url, revert).changed


def replace_rules_and_delete() -> None:
    rules = client.RuleSet(rules=[{"effect": "allow", "actions": ["read", "delete"], "who": "*"}])
    api.replace_rules(url, client.Access(rules))
    seen["rules"] = len(api.describe_object(url).access.actual_instance.rules)
    check = client.CheckAccessRequest(action="read")
    seen["allowed"] = api.check_access(url, check).decisions[0].allow
    api.delete_object(url)
    seen["deleted"] = reason_of(lambda: api.read_root(url))


edit()
list_objects()
transfer_files()
copy_and_write_markdown()
use_history()
replace_rules_and_delete()
print(json.dumps(seen))
