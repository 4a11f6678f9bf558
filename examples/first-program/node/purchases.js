// Writes or reads the topic purchases with KafkaJS. docs/first-program.md explains the settings.
import kafkajs from 'kafkajs';

const { Kafka, Partitioners, logLevel } = kafkajs;
const topic = 'purchases';
const kafka = new Kafka({
  brokers: (process.env.KAFKA_BOOTSTRAP_SERVERS ?? 'localhost:9092,localhost:9093,localhost:9094').split(','),
  requestTimeout: 10_000,
  retry: { retries: 10 },
  logLevel: logLevel.ERROR,
});

async function produce(key, value) {
  const producer = kafka.producer({
    idempotent: true,
    maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  try {
    // send() rejects if the record was not acknowledged. -1 means acks=all.
    const [stored] = await producer.send({ topic, acks: -1, messages: [{ key, value }] });
    console.log(`stored in partition ${stored.partition} at offset ${stored.baseOffset}`);
  } finally {
    await producer.disconnect();
  }
}

async function consume() {
  const consumer = kafka.consumer({ groupId: 'purchases-node', readUncommitted: false });
  // Disconnecting leaves the group, so that other members take over at once.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => consumer.disconnect());
  consumer.on(consumer.events.CRASH, ({ payload }) => {
    if (!payload.restart) process.exitCode = 1;
  });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  // KafkaJS commits a record only after this function has returned, so a crash repeats records and skips none.
  await consumer.run({ eachMessage: async ({ message }) => console.log(`${message.key} bought ${message.value}`) });
}

const [command, ...rest] = process.argv.slice(2);
if (command === 'produce' && rest.length === 2) {
  await produce(...rest);
} else if (command === 'consume' && rest.length === 0) {
  await consume();
} else {
  console.error('usage: purchases.js produce KEY VALUE | consume');
  process.exitCode = 2;
}
