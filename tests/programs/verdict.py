"""The results of a client's orders (order_topics.py), as read_committed consumers see them."""

import collections


class Results:
    def __init__(self) -> None:
        self.by_order: dict[int, list[str]] = collections.defaultdict(list)
        self.by_transaction: collections.Counter[tuple[str, int]] = collections.Counter()

    def add(self, value: str, location: str) -> None:
        """value: the order and, if the client knows them, the result's transaction and its number of results."""
        order, *origin = value.split()
        if origin:
            transaction, count = origin
            self.by_transaction[transaction, int(count)] += 1
            location += f" by transaction {transaction}"
        self.by_order[int(order)].append(location)

    def missing(self, orders: int) -> int:
        """How many of `orders` orders have no result yet."""
        return orders - len(self.by_order)

    def problems(self, orders: int) -> dict[str, list[str]]:
        """The violations of "one result for each of `orders` orders", by kind."""
        return {
            "lost": [f"order {order} has no result" for order in range(orders) if order not in self.by_order],
            "doubled": [f"order {order} has {len(found)} results: {', '.join(found)}"
                        for order, found in sorted(self.by_order.items()) if len(found) > 1],
            "torn": [f"transaction {transaction} has {found} of its {count} results"
                     for (transaction, count), found in sorted(self.by_transaction.items()) if found != count],
        }

    def __str__(self) -> str:
        return "".join(f"{order}: {', '.join(found)}\n" for order, found in sorted(self.by_order.items()))
