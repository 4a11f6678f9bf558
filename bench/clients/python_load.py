"""Sends keyed records with the moldau package on PYTHONPATH, and prints this process's cost per record, as JSON.

    python_load.py BROKERS TOPIC PARTITIONS RECORDS RECORD_BYTES RATE      RATE: records a second; 0: no limit
"""

import json
import sys
import time

import moldau

STEP = 10  # records between two checks of the rate


def measure(brokers: str, topic: str, partitions: int, records: int, record_bytes: int, rate: int) -> dict[str, float]:
    value = b"x" * record_bytes
    keys = [b"key-%d" % number for number in range(records)]
    with moldau.Producer(brokers) as producer:
        for partition in range(partitions):  # keeps connecting and producer ids out of the measurement
            producer.send(topic, value, partition=partition)
        producer.flush()
        cpu, began = time.process_time(), time.monotonic()
        for first in range(0, records, STEP):
            for key in keys[first:first + STEP]:
                producer.send(topic, value, key=key)
            if rate:
                time.sleep(max(0.0, began + (first + STEP) / rate - time.monotonic()))
        producer.flush()
        return {"cpu_us": (time.process_time() - cpu) / records * 1e6,
                "wall_us": (time.monotonic() - began) / records * 1e6}


if __name__ == "__main__":
    print(json.dumps(measure(sys.argv[1], sys.argv[2], *map(int, sys.argv[3:]))))
