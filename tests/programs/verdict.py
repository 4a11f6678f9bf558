"""What became of a client's orders (order_topics.py), as readers of committed records see it."""

import collections


class Results:
    def __init__(self) -> None:
        self.of_order: dict[int, list[str]] = collections.defaultdict(list)
        self.of_transaction: collections.Counter[tuple[str, int]] = collections.Counter()

    def add(self, value: str, where: str) -> None:
        """value: the order and, if the client knows them, this result's transaction and how many that one has."""
        order, *origin = value.split()
        if origin:
            transaction, count = origin
            self.of_transaction[transaction, int(count)] += 1
            where += f" by transaction {transaction}"
        self.of_order[int(order)].append(where)

    def missing(self, orders: int) -> int:
        """How many have no result yet, of so many."""
        return orders - len(self.of_order)

    def wrong(self, orders: int) -> dict[str, list[str]]:
        """Everything that contradicts one result for each of so many orders, by its kind."""
        return {
            "lost": [f"order {order} has no result" for order in range(orders) if order not in self.of_order],
            "doubled": [f"order {order} has {len(found)} results: {', '.join(found)}"
                        for order, found in sorted(self.of_order.items()) if len(found) > 1],
            "torn": [f"transaction {transaction} has {found} of its {count} results"
                     for (transaction, count), found in sorted(self.of_transaction.items()) if found != count],
        }

    def __str__(self) -> str:
        return "".join(f"{order}: {', '.join(found)}\n" for order, found in sorted(self.of_order.items()))
