"""A load balancer for TCP: gives each new connection to the next of some ports that takes it.

    balancer.py PORT TARGET_PORT...    on 127.0.0.1, until it is killed
"""

import asyncio
import sys
import threading

PIECE = 1 << 16


class Balancer:
    """Runs in a thread of its own until it is closed."""

    def __init__(self, port, targets):
        self.port, self.targets, self.turn = port, targets, 0
        self.taken = []  # the target of each connection so far
        self.loop = asyncio.new_event_loop()
        started = threading.Event()
        self.thread = threading.Thread(target=self._run, args=(started,), daemon=True)
        self.thread.start()
        started.wait()

    def close(self):
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.thread.join()

    def _run(self, started):
        asyncio.set_event_loop(self.loop)
        self.loop.run_until_complete(asyncio.start_server(self._serve, "127.0.0.1", self.port))
        started.set()
        self.loop.run_forever()
        left = asyncio.all_tasks(self.loop)
        for task in left:
            task.cancel()
        self.loop.run_until_complete(asyncio.gather(*left, return_exceptions=True))
        self.loop.close()

    async def _connect(self):
        for _ in self.targets:
            target = self.targets[self.turn % len(self.targets)]
            self.turn += 1
            try:
                found = await asyncio.open_connection("127.0.0.1", target)
            except OSError:
                continue
            self.taken.append(target)
            return found
        return None

    async def _serve(self, reader, writer):
        found = await self._connect()
        if found:
            await asyncio.gather(self._pass_on(reader, found[1]), self._pass_on(found[0], writer))
            found[1].close()
        writer.close()

    @staticmethod
    async def _pass_on(reader, writer):
        try:
            while piece := await reader.read(PIECE):
                writer.write(piece)
                await writer.drain()
            writer.write_eof()
        except OSError:
            writer.close()


if __name__ == "__main__":
    Balancer(int(sys.argv[1]), [int(port) for port in sys.argv[2:]]).thread.join()
