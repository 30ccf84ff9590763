"""The processes of the cost table: a relay that can go offline, and the users."""

import contextlib
import select
import socket
import subprocess
import threading


class Relay:
    """Forwards one connection at a time to the hub, while `online` is set."""

    def __init__(self, hub_port: int) -> None:
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        self.online = threading.Event()
        self.online.set()
        threading.Thread(target=self._serve, args=[hub_port], daemon=True).start()

    def _serve(self, hub_port: int) -> None:
        while True:
            with contextlib.suppress(OSError), self._listener.accept()[0] as user:
                self.online.wait()
                with socket.create_connection(("127.0.0.1", hub_port)) as hub:
                    self._forward(user, hub)

    def _forward(self, user: socket.socket, hub: socket.socket) -> None:
        for end in user, hub:
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while self.online.is_set():
            for end in select.select([user, hub], [], [], 0.01)[0]:
                if not (data := end.recv(1 << 16)):
                    return
                (hub if end is user else user).sendall(data)


class User:
    """A process of user.py or user.cpp."""

    def __init__(self, command: list[str]) -> None:
        self._process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        self.tasks = 0

    def __call__(self, *commands: str) -> float:
        """Returns the CPU seconds that `commands` take."""
        assert self._process.stdout
        total = 0.0
        for command in commands:
            print(command, file=self._process.stdin, flush=True)
            seconds, tasks = self._process.stdout.readline().split()
            total, self.tasks = total + float(seconds), int(tasks)
        return total

    def close(self) -> None:
        self._process.communicate()
