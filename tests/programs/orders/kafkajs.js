// The loop that ../transactions.py describes, on kafkajs: kafkajs.js BOOTSTRAP NAME START.
'use strict';

const { Kafka, logLevel } = require('kafkajs');

const [bootstrap, name, start] = process.argv.slice(2);
const kafka = new Kafka({ clientId: name, brokers: bootstrap.split(','), logLevel: logLevel.WARN });
const producer = kafka.producer({ transactionalId: name, idempotent: true, maxInFlightRequests: 1 });
const consumer = kafka.consumer({
  groupId: name, sessionTimeout: 6000, heartbeatInterval: 1000, maxWaitTimeInMs: 100,
});
const positions = {}; // the committed offset of each partition
let number = 0;

// Returns true if the transaction was committed, false if it was aborted. Throws if the client must be replaced, as
// after a commit without a response, which kafkajs can neither retry nor abort.
async function transact(partition, orders) {
  number += 1;
  const transaction = await producer.transaction();
  try {
    // Send to one partition at a time: given several, 2.2.4 may skip one when its leader changes.
    const messages = orders.map(({ value }) => (
      { value: `${value} ${start}.${number} ${orders.length}`, partition }));
    await transaction.send({ topic: `${name}-results`, messages });
    const next = Number(orders[orders.length - 1].offset) + 1;
    await transaction.sendOffsets({
      consumerGroupId: name,
      topics: [{ topic: `${name}-orders`, partitions: [{ partition, offset: `${next}` }] }],
    });
    await transaction.commit();
    positions[partition] = next;
    console.log('committed');
    return true;
  } catch (error) {
    if (!transaction.isActive()) throw error;
    await transaction.abort();
    console.log(`aborted ${error}`);
    return false;
  }
}

function fail(error) {
  console.log(`failed ${error}`);
  console.error(error);
  // Leave the group, so that it need not wait for the session timeout.
  consumer.disconnect().finally(() => process.exit(1));
  return true;
}

async function eachBatch({ batch: { partition, messages }, heartbeat }) {
  // After a rebalance kafkajs resumes at the last stable offsets, even if a commit is in flight (KIP-447).
  const orders = messages.filter(({ offset }) => Number(offset) >= (positions[partition] || 0));
  while (orders.length > 0 && !await transact(partition, orders).catch(fail)) await heartbeat();
}

async function main() {
  await producer.connect();
  // The first transaction completes the previous instance's open one, including its offsets, so it must precede any
  // read.
  await (await producer.transaction()).abort();
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || fail(payload.error));
  await consumer.connect();
  await consumer.subscribe({ topic: `${name}-orders`, fromBeginning: true });
  await consumer.run({ autoCommit: false, eachBatch });
}

main().catch(fail);
