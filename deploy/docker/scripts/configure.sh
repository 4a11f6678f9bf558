#!/bin/bash
# Replaces the steps that precede the broker in Confluent's image. Moldau reads the variables itself, formats its own
# directory, and needs no ZooKeeper. The exit skips the commands that Testcontainers appends.
exit 0
