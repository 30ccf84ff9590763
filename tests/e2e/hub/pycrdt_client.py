"""Opens a room with pycrdt's provider, and prints what the document holds once it is synced."""

import asyncio
import json
import sys

from pycrdt import Array, Doc, Map, Provider
from websockets.asyncio.client import connect


class Channel:
    def __init__(self, socket):
        self.socket = socket
        self.path = ""

    def __aiter__(self):
        return self.socket.__aiter__()

    async def send(self, message):
        await self.socket.send(message)


async def main(url):
    doc = Doc()
    cells, files = doc.get("cells", type=Array), doc.get("files", type=Map)
    # The keep-alive is far shorter than the transfer, so pongs must pass the state.
    async with (
        connect(url, max_size=None, ping_interval=1, ping_timeout=12) as socket,
        Provider(doc, Channel(socket)) as provider,
    ):
        await provider.synced.wait()
        print(json.dumps({"cells": sum(len(cell) == 2 for cell in cells), "files": len(files)}))


asyncio.run(main(sys.argv[1]))
