"""The same applications and faults on Moldau and on Apache Kafka."""
