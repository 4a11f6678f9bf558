// The roles on kafkajs: kafkajs.js BOOTSTRAP. ../applications.py describes what it reads and prints.
'use strict';

const readline = require('readline');
const { setTimeout: sleep } = require('timers/promises');
const { Kafka, logLevel } = require('kafkajs');

const INTERVAL_MS = 500;

const report = (role, text) => console.log(`${role.name} ${text}`);
const failed = (role, error) => report(role, `error ${`${error}`.replace(/\s+/g, ' ')}`);
const isIdempotent = (role) => role.kind === 'idempotent' || role.kind === 'transactional';
const connect = (role) => new Kafka({ clientId: role.id, brokers: [process.argv[2]], logLevel: logLevel.NOTHING });

async function send(role, producer, value) {
  const records = { topic: role.topic, acks: { 'acks=0': 0, 'acks=1': 1 }[role.kind] ?? -1, messages: [{ value }] };
  if (role.kind !== 'transactional') {
    await producer.send(records);
    return;
  }
  const transaction = await producer.transaction();
  await transaction.send(records);
  await transaction.commit();
}

// Returns when the producer must be replaced.
async function sendRecords(role, producer) {
  for (;;) {
    const number = role.next++;
    try {
      await send(role, producer, `${role.name} ${number} `.padEnd(role.recordBytes));
      report(role, `ok ${number}`);
    } catch (error) {
      failed(role, error);
      if (isIdempotent(role)) return;
    }
    await sleep(INTERVAL_MS);
  }
}

async function produce(role) {
  const producer = connect(role).producer({
    idempotent: isIdempotent(role),
    ...(role.kind === 'transactional' && { transactionalId: role.id, maxInFlightRequests: 1 }),
    ...(role.kind === 'retries=0' && { retry: { retries: 0 } }),
  });
  await producer.connect();
  await Promise.all(Array.from({ length: role.senders }, () => sendRecords(role, producer)));
  producer.disconnect().catch(() => {});
}

// Returns when the consumer has crashed and does not restart by itself.
async function consume(role) {
  const consumer = connect(role).consumer({ groupId: role.id });
  consumer.on(consumer.events.GROUP_JOIN, () => report(role, 'assigned'));
  const ended = new Promise((resolve) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => {
      failed(role, payload.error);
      if (!payload.restart) resolve();
    });
  });
  await consumer.connect();
  await consumer.subscribe({ topic: role.topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => report(role, `ok ${`${message.value}`.split(' ')[1]}`) });
  await ended;
}

async function play(role) {
  for (;;) {
    await (role.kind === 'group' ? consume : produce)(role).catch((error) => failed(role, error));
    await sleep(INTERVAL_MS);
  }
}

readline.createInterface({ input: process.stdin }).on('line', (line) => {
  const [name, kind, topic, id, senders, recordBytes] = line.split(' ');
  play({ name, kind, topic, id, senders: Number(senders), recordBytes: Number(recordBytes), next: 0 });
});
