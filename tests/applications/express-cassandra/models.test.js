// If this breaks, an application with express-cassandra does not start a second time, because the
// schema seems to differ from its models. Or its queries give wrong rows.
const assert = require('node:assert/strict');
const { after, before, test } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { Client } = require('cassandra-driver');
const ExpressCassandra = require('express-cassandra');

const KEYSPACE = 'test_express_cassandra';
const CONNECTION = {
  contactPoints: [process.env.CONTACT_POINT ?? '127.0.0.1'],
  localDataCenter: 'datacenter1',
  socketOptions: { readTimeout: 60_000 },
};
const PERSON = {
  fields: {
    team: 'int',
    id: 'int',
    name: 'text',
    city: 'text',
    age: 'int',
    email: 'text',
    skills: { type: 'set', typeDef: '<text>' },
    phones: { type: 'map', typeDef: '<text, text>' },
    scores: { type: 'frozen', typeDef: '<list<int>>' },
    address: { type: 'frozen', typeDef: '<address>' },
  },
  key: [['team'], 'id'],
  clustering_order: { id: 'desc' },
  indexes: ['city', 'skills', 'keys(phones)', 'values(phones)', 'entries(phones)', 'full(scores)'],
  custom_indexes: [
    { on: 'age', using: 'sai', options: {} },
    { on: 'name', using: 'org.apache.cassandra.index.sasi.SASIIndex', options: { mode: 'CONTAINS' } },
  ],
  materialized_views: {
    by_city: {
      select: ['city', 'team', 'id', 'name', 'age'],
      key: [['city'], 'team', 'id'],
      clustering_order: { team: 'desc' },
    },
    first_team: { select: ['*'], key: [['team'], 'age', 'id'], filters: { team: 0 } },
  },
};

const applications = [];
let Person;

/** Starts the application. With the migration 'safe', it fails if the table differs from the model. */
async function start(schema, migration) {
  const models = ExpressCassandra.createClient({
    clientOptions: { ...CONNECTION, keyspace: KEYSPACE },
    ormOptions: {
      migration,
      disableTTYConfirmation: true,
      defaultReplicationStrategy: { class: 'SimpleStrategy', replication_factor: 1 },
      udts: { address: { street: 'text', number: 'int' } },
    },
  });
  applications.push(models);
  const model = models.loadSchema('person', structuredClone(schema));
  return { model, hasChanged: await model.syncDBAsync() };
}

/** Repeats a query for up to 30 s, because a new index refuses queries until it is built. */
async function whenBuilt(query) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await query();
    } catch (error) {
      if (attempt === 60) throw error;
      await sleep(500);
    }
  }
}

async function ids(query, options = {}, model = Person) {
  const found = await model.findAsync(query, options);
  return found.map((person) => person.id).sort((a, b) => a - b);
}

before(async () => {
  const client = new Client(CONNECTION);
  await client.execute(`DROP KEYSPACE IF EXISTS ${KEYSPACE}`).finally(() => client.shutdown());
  ({ model: Person } = await start(PERSON, 'safe'));
  for (let id = 0; id < 12; id++) {
    await new Person({
      team: id % 3,
      id,
      name: id % 5 === 0 ? `Anna ${id}` : `Ben ${id}`,
      city: id % 4 === 0 ? 'Oslo' : 'Rome',
      age: 20 + id,
      email: `${id}@example.org`,
      skills: id % 6 === 0 ? ['cql', 'js'] : ['js'],
      phones: { [id < 2 ? 'work' : 'home']: `555-${id % 10}` },
      scores: [id % 7, 1],
      address: { street: 'Main', number: id },
    }).saveAsync();
  }
  await whenBuilt(() => ids({ age: 0 }));
});

after(() => Promise.all(applications.map((models) => models.closeAsync())));

test('a second start finds the schema unchanged', async () => {
  assert.equal((await start(PERSON, 'safe')).hasChanged, false);
});

test('a second start notices a missing index', async () => {
  await assert.rejects(start({ ...PERSON, indexes: ['email'] }, 'safe'), /does not match/);
});

test('queries by key', async () => {
  const last = await Person.findOneAsync({ team: 1 });
  assert.deepEqual(last.address, { street: 'Main', number: 10 });
  assert.deepEqual(await ids({ team: { $in: [0, 1] }, id: { $lt: 4 } }), [0, 1, 3]);
  assert.deepEqual(await ids({ team: 2, $orderby: { $asc: 'id' }, $limit: 2 }), [2, 5]);
});

test('queries by indexes', async () => {
  assert.deepEqual(await ids({ city: 'Oslo' }), [0, 4, 8]);
  assert.deepEqual(await ids({ team: 2, city: 'Rome', $limit: 2 }), [5, 11]);
  assert.deepEqual(await ids({ skills: { $contains: 'cql' } }), [0, 6]);
  assert.deepEqual(await ids({ phones: { $contains_key: 'work' } }), [0, 1]);
  assert.deepEqual(await ids({ phones: { $contains: '555-1' } }), [1, 11]);
  assert.deepEqual(await ids({ phones: { $contains: { home: '555-1' } } }), [11]);
  assert.deepEqual(await ids({ scores: { $eq: [2, 1] } }), [2, 9]);
  assert.deepEqual(await ids({ age: { $gt: 28, $lte: 30 } }), [9, 10]);
  assert.deepEqual(await ids({ name: { $like: '%nn%' } }), [0, 5, 10]);
  assert.deepEqual(await ids({ city: 'Oslo', age: { $gt: 20 } }, { allow_filtering: true }), [4, 8]);
});

test('queries by views', async () => {
  const inView = async (view, query) =>
    (await Person.findAsync(query, { materialized_view: view, raw: true })).map((row) => row.id);
  assert.deepEqual(await inView('by_city', { city: 'Oslo' }), [8, 4, 0]);
  assert.deepEqual(await inView('by_city', { city: 'Rome', team: { $lt: 2 }, $limit: 4 }), [1, 7, 10, 3]);
  assert.deepEqual(await inView('first_team', { team: 0, age: { $gt: 20 } }), [3, 6, 9]);
  assert.deepEqual(await inView('first_team', { team: 0, $orderby: { $desc: 'age' } }), [9, 6, 3, 0]);
  assert.deepEqual(await inView('first_team', { team: 1 }), []);
});

test('indexes and views follow updates and deletions', async () => {
  await Person.updateAsync({ team: 1, id: 1 }, { city: 'Oslo', skills: { $add: ['cql'] } });
  await Person.deleteAsync({ team: 0, id: 0 });
  assert.deepEqual(await ids({ city: 'Oslo' }), [1, 4, 8]);
  assert.deepEqual(await ids({ skills: { $contains: 'cql' } }), [1, 6]);
  assert.deepEqual(await ids({ city: 'Oslo' }, { materialized_view: 'by_city' }), [1, 4, 8]);
});

test('a migration adds and drops indexes and views', async () => {
  // express-cassandra cannot drop an index of the values of a collection, also in Cassandra.
  const changed = {
    ...PERSON,
    indexes: ['email', 'skills', 'values(phones)'],
    custom_indexes: [],
    materialized_views: { by_email: { select: ['*'], key: [['email'], 'team', 'id'] } },
  };
  const { model } = await start(changed, 'alter');
  assert.deepEqual(await whenBuilt(() => ids({ email: '7@example.org' }, {}, model)), [7]);
  await assert.rejects(ids({ city: 'Oslo' }, {}, model), /ALLOW FILTERING/);
  await whenBuilt(async () =>
    assert.deepEqual(await ids({ email: '7@example.org' }, { materialized_view: 'by_email' }, model), [7]),
  );
  await assert.rejects(ids({ city: 'Oslo' }, { materialized_view: 'by_city' }, model), /by_city/);
  assert.equal((await start(changed, 'safe')).hasChanged, false);
});
