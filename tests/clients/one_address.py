"""Three brokers that clients reach by one address, through a load balancer."""

from tests.clients.brokers import Moldau
from tests.support.balancer import Balancer


class BehindOneAddress(Moldau):
    name = "one-address"

    def start(self):
        first = self.port + 1
        self.balancer = Balancer(self.port, range(first, first + 3))
        super().start("--brokers", "3", "--port", str(first),
                      "--set", f"single.endpoint=localhost:{self.port}")

    def stop(self):
        super().stop()
        self.balancer.close()
