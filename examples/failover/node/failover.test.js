// A failover test with KafkaJS. With moldau on the PATH, run: npm install && npm test
'use strict';

const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { mkdtempSync, rmSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join } = require('node:path');
const { createInterface } = require('node:readline');
const { test } = require('node:test');
const { Kafka, Partitioners, logLevel } = require('kafkajs');

test('a lost response does not double an order', { timeout: 60_000 }, async (t) => {
  const cluster = await startCluster(t);
  const kafka = new Kafka({ brokers: cluster.brokers, logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  // Without idempotent, the test fails.
  const producer = kafka.producer({
    idempotent: true, retry: { retries: 10 }, createPartitioner: Partitioners.DefaultPartitioner,
  });
  try {
    await admin.connect();
    await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 1 }] });
    await producer.connect();

    await cluster.run('aim close after Produce topic=orders');
    await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] });
    await cluster.run('disarm'); // fails unless the rule has hit

    const [{ high }] = await admin.fetchTopicOffsets('orders');
    assert.equal(Number(high), 1, `the topic has ${high} records`);
  } finally {
    await Promise.all([producer.disconnect(), admin.disconnect()]);
  }
});

// Starts three brokers, which stop when the test ends.
async function startCluster(t) {
  const dir = mkdtempSync(join(tmpdir(), 'moldau-'));
  const moldau = spawn('moldau', ['local', 'start', '--dir', dir, '--port', '0', '--api-port', '0', '-o', 'json'],
    { stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(moldau, 'exit');
  t.after(async () => {
    moldau.kill();
    await exited;
    rmSync(dir, { recursive: true });
  });

  let json = '';
  for await (const line of createInterface(moldau.stdout)) {
    json += line;
    if (line === ']') break;
  }
  const status = JSON.parse(json);
  return {
    brokers: status.map((broker) => broker.address),
    // Runs a command of `moldau local`, such as 'kill 1'.
    async run(command) {
      const response = await fetch(status[0].api, { method: 'POST', body: command });
      assert.ok(response.ok, `${command}: ${await response.text()}`);
    },
  };
}
