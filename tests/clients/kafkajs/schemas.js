// The cases of @kafkajs/confluent-schema-registry, with the schemas that ../serializers.py describes.
'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const https = require('node:https');
const path = require('node:path');
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');

const text = (file) => fs.readFileSync(path.join(__dirname, '../schemas', file), 'utf8');
const { order, formats } = JSON.parse(text('formats.json'));

// `security` has kafkajs's options ssl and sasl, or neither.
module.exports = function schemaCases(host, { ssl, sasl }, { makeTopic, withProducer, readValues }) {
  // Each has its own cache.
  const newClient = (messageName, password = sasl?.password) => new SchemaRegistry(
    { host, ...(sasl && { agent: new https.Agent(ssl), auth: { username: sasl.username, password } }) },
    { PROTOBUF: { messageName } },
  );

  async function withReferences({ type, extension, reference, incompatible }) {
    // This client omits Protobuf's message indexes, so the broker could not decode those records.
    const validation = type === 'PROTOBUF' ? 'confluent.value.schema.validation' : 'value.schema.validation.strict';
    const topic = await makeTopic(`schema-${extension}`, 1, [{ name: validation, value: 'true' }]);
    const subject = `${topic}-address`;
    await newClient('Address').register({ type, schema: text(`address.${extension}`) }, { subject });
    const writer = newClient('Order');
    const references = [{ name: reference, subject, version: 1 }];
    const schema = text(`order.${extension}`);
    const { id } = await writer.register({ type, schema, references }, { subject: `${topic}-value` });
    const value = await writer.encode(id, order);
    await withProducer({}, (producer) => producer.send({ topic, messages: [{ value }] }));

    const reader = newClient('Order');
    const [stored] = await readValues(topic, 1);
    assert.deepEqual(JSON.parse(JSON.stringify(await reader.decode(stored))), order);
    assert.equal(await reader.getLatestSchemaId(`${topic}-value`), id);
    await assert.rejects(
      writer.register({ type, schema: schema.replace(...incompatible), references }, { subject: `${topic}-value` }),
      { status: 409, message: /cents/ },
    );
  }

  const cases = Object.fromEntries(
    Object.entries(formats).map(([name, format]) => [`schema_${name}`, () => withReferences(format)]),
  );
  if (sasl) {
    cases.schema_wrong_password = () => assert.rejects(newClient('Order', 'wrong').getSchema(1), { status: 401 });
  }
  return cases;
};
