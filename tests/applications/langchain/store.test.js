// If this breaks, the vector store of LangChain.js cannot create its table, or finds wrong documents.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { CassandraStore } from '@langchain/community/vectorstores/cassandra';
import { Client } from 'cassandra-driver';

const KEYSPACE = 'test_langchain';
const CONNECTION = {
  contactPoints: [process.env.CONTACT_POINT ?? '127.0.0.1'],
  localDataCenter: 'datacenter1',
  socketOptions: { readTimeout: 60_000 },
};
const DIMENSIONS = 384;
const COLUMNS = {
  primaryKey: { name: 'id', type: 'int' },
  metadataColumns: [
    { name: 'colour', type: 'text' },
    { name: 'year', type: 'int' },
  ],
  indices: [
    { name: 'colour', value: '(colour)' },
    { name: 'year', value: '(year)' },
  ],
};

/** A model whose texts are angles in degrees. So the order of the neighbours is known. */
const angles = {
  async embedQuery(degrees) {
    const angle = (Number(degrees) * Math.PI) / 180;
    return Array.from({ length: DIMENSIONS }, (_, i) => (i % 2 ? Math.sin(angle) : Math.cos(angle)));
  },
  embedDocuments: (texts) => Promise.all(texts.map(angles.embedQuery)),
};

const stores = [];
let store;

/** Returns a store with the documents 1 to 120. */
async function filled(table, options, metadata) {
  const numbers = Array.from({ length: 120 }, (_, i) => i + 1);
  const created = await CassandraStore.fromTexts(numbers.map(String), numbers.map(metadata), angles, {
    ...CONNECTION,
    keyspace: KEYSPACE,
    table,
    dimensions: DIMENSIONS,
    ...structuredClone(options),
  });
  stores.push(created);
  return created;
}

const colourAndYear = (n) => ({ id: n, colour: n % 3 ? 'blue' : 'red', year: 2000 + (n % 20) });

/** Repeats a search for up to 30 s, because Cassandra refuses it until its indexes are built. */
async function nearest(source, k, filter) {
  for (let attempt = 1; ; attempt++) {
    try {
      const found = await source.similaritySearch('40.2', k, filter);
      return found.map((document) => document.pageContent);
    } catch (error) {
      if (attempt === 60 || !/INDEX_NOT_AVAILABLE|not yet available/.test(error.message)) throw error;
      await sleep(500);
    }
  }
}

before(async () => {
  const client = new Client(CONNECTION);
  await client.execute(`DROP KEYSPACE IF EXISTS ${KEYSPACE}`);
  await client.execute(
    `CREATE KEYSPACE ${KEYSPACE} WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}`,
  );
  await client.shutdown();
  store = await filled('documents', COLUMNS, colourAndYear);
});

after(() => Promise.all(stores.map(async (s) => (await s.getCassandraTable().getClient()).shutdown())));

test('the nearest documents come first', async () => {
  assert.deepEqual(await nearest(store, 3), ['40', '41', '39']);
  const [[document, score]] = await store.similaritySearchWithScore('40', 1);
  assert.deepEqual(document.metadata, { id: 40, colour: 'blue', year: 2000 });
  assert.ok(Math.abs(score - 1) < 1e-4);
});

test('filters use the other indexes', async () => {
  assert.deepEqual(await nearest(store, 3, { colour: 'red' }), ['39', '42', '36']);
  const late = { name: 'year', operator: '>', value: 2017 };
  assert.deepEqual(await nearest(store, 3, [late]), ['39', '38', '58']);
  assert.deepEqual(await nearest(store, 2, [late, { name: 'colour', value: 'red' }]), ['39', '18']);
});

test('maximal marginal relevance reads the vectors', async () => {
  const found = await store.maxMarginalRelevanceSearch('40.2', { k: 2, fetchK: 9, lambda: 0 });
  assert.deepEqual(found.map((document) => document.pageContent), ['40', '36']);
});

test('the default table has its metadata in a map', async () => {
  const plain = await filled('plain', {}, (n) => ({ metadata: { colour: n % 3 ? 'blue' : 'red' } }));
  const red = [{ name: "metadata['colour']", value: 'red' }];
  assert.deepEqual(await nearest(plain, 3, red), ['39', '42', '36']);
});

for (const vectorType of ['dot_product', 'euclidean']) {
  test(`the similarity ${vectorType}`, async () => {
    const other = await filled(vectorType, { ...COLUMNS, vectorType }, colourAndYear);
    assert.deepEqual(await nearest(other, 3), ['40', '41', '39']);
  });
}

test('a document is replaced', async () => {
  await store.addDocuments([{ pageContent: '170', metadata: colourAndYear(40) }]);
  assert.deepEqual(await nearest(store, 3), ['41', '39', '42']);
});
