// Checks @qdrant/js-client-rest. Arguments: a collection name, and the URL of each node. The tests run in order.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { QdrantClient } from '@qdrant/js-client-rest';

const [name, ...urls] = process.argv.slice(2);
const clients = urls.map((url) => new QdrantClient({ url }));
let requests = 0;

/** Returns the client of the next node. */
const client = () => clients[requests++ % clients.length];
const ids = (points) => points.map((point) => point.id);
const scores = (points) => points.map((point) => [point.id, point.score]);
const match = (key, value) => ({ key, match: { value } });

const UUID = '5c56c793-69f3-4fbf-87e6-c4bf54c28c26';
const nearest = { query: [1, 0], using: 'text' };
const keywords = { query: { indices: [7], values: [2] }, using: 'words' };

test('creates a collection', async () => {
  assert.deepEqual(await client().collectionExists(name), { exists: false });
  const vectors = { text: { size: 2, distance: 'Dot' } };
  assert.equal(await client().createCollection(name, { vectors, sparse_vectors: { words: {} } }), true);
  await client().createPayloadIndex(name, { field_name: 'color', field_schema: 'keyword', wait: true });
  await client().createPayloadIndex(name, { field_name: 'price', field_schema: 'float', wait: true });

  const info = await client().getCollection(name);
  assert.deepEqual(info.config.params.vectors, vectors);
  assert.equal(info.payload_schema.color.data_type, 'keyword');
  assert.ok((await client().getCollections()).collections.some((collection) => collection.name === name));
});

test('upserts points and batches', async () => {
  const points = [
    { id: 1, vector: { text: [4, 0], words: { indices: [7], values: [1] } }, payload: { color: 'red', price: 9.5 } },
    { id: 2, vector: { text: [3, 1], words: { indices: [7, 9], values: [3, 1] } }, payload: { color: 'blue', price: 2 } },
    { id: UUID, vector: { text: [2, 2] }, payload: { color: ['red', 'green'], price: 5 } },
  ];
  assert.equal((await client().upsert(name, { points })).status, 'completed');
  await client().upsert(name, { batch: { ids: [3, 4], vectors: { text: [[1, 3], [-1, 4]] }, payloads: [{ color: 'red' }, null] } });

  assert.deepEqual(await client().retrieve(name, { ids: [2, 99], with_vector: true }), [points[1]]);
  assert.deepEqual(await client().count(name), { count: 5 });
});

test('queries dense and sparse vectors', async () => {
  const query = async (request) => (await client().query(name, request)).points;
  assert.deepEqual(scores(await query({ ...nearest, limit: 3 })), [[1, 4], [2, 3], [UUID, 2]]);
  assert.deepEqual(ids(await query({ ...nearest, filter: { must_not: [match('color', 'red')] } })), [2, 4]);
  assert.deepEqual(scores(await query(keywords)), [[2, 6], [1, 2]]);
  const prefetch = [{ query: [0, 1], using: 'text', limit: 4 }, keywords];
  assert.deepEqual(ids(await query({ prefetch, query: { fusion: 'rrf' }, limit: 2 })), [2, 4]);

  const batch = await client().queryBatch(name, { searches: [{ ...nearest, limit: 1 }, { ...keywords, limit: 1 }] });
  assert.deepEqual(batch.map((response) => ids(response.points)), [[1], [2]]);
  const { groups } = await client().queryGroups(name, { ...nearest, group_by: 'color', group_size: 2 });
  assert.deepEqual(groups.map((group) => [group.id, ids(group.hits)]), [['red', [1, UUID]], ['blue', [2]], ['green', [UUID]]]);
});

test('scrolls and counts values', async () => {
  const first = await client().scroll(name, { limit: 3 });
  const second = await client().scroll(name, { limit: 3, offset: first.next_page_offset });
  assert.deepEqual([ids(first.points), ids(second.points), second.next_page_offset], [[1, 2, 3], [4, UUID], null]);
  assert.deepEqual(ids((await client().scroll(name, { order_by: 'price' })).points), [2, UUID, 1]);
  assert.deepEqual((await client().facet(name, { key: 'color', limit: 2 })).hits, [{ value: 'red', count: 3 }, { value: 'blue', count: 1 }]);
});

test('updates payloads and vectors', async () => {
  await client().setPayload(name, { payload: { sold: true }, filter: { must: [match('color', 'red')] } });
  await client().deletePayload(name, { keys: ['price'], points: [1] });
  await client().updateVectors(name, { points: [{ id: 1, vector: { text: [0, 8] } }] });
  await client().deleteVectors(name, { points: [1], vector: ['words'] });
  await client().batchUpdate(name, {
    operations: [{ overwrite_payload: { payload: { only: 1 }, points: [2] } }, { clear_payload: { points: [3] } }],
  });

  const points = await client().retrieve(name, { ids: [1, 2, 3], with_vector: true });
  assert.deepEqual(points.map((point) => point.payload), [{ color: 'red', sold: true }, { only: 1 }, {}]);
  assert.deepEqual(points[0].vector, { text: [0, 8] });
});

test('deletes through an alias', async () => {
  const alias = `${name}_alias`;
  await client().updateCollectionAliases({ actions: [{ create_alias: { collection_name: name, alias_name: alias } }] });
  await client().delete(alias, { filter: { must: [match('sold', true)] }, wait: true });
  await client().delete(alias, { points: [4], wait: true });
  assert.deepEqual(ids((await client().scroll(name)).points), [2, 3]);
});

test('reports errors', async () => {
  const wrongDimension = client().upsert(name, { points: [{ id: 5, vector: { text: [1] } }] });
  await assert.rejects(wrongDimension, (error) => error.status === 400 && typeof error.data.status.error === 'string');
  assert.equal(await client().deleteCollection(name), true);
  await assert.rejects(client().getCollection(name), { status: 404 });
});
