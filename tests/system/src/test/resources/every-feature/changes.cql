-- Every kind of schema change. They are made between a backup and its restore.

ALTER TABLE shop.people DROP phone;
ALTER TABLE shop.people ADD phone text;
ALTER TABLE shop.people DROP code;
ALTER TABLE shop.people ADD code text;
ALTER TABLE shop.people DROP (name, again);
ALTER TABLE shop.people ADD (gone int, later int);
ALTER TABLE shop.people ALTER card DROP MASKED;
ALTER TABLE shop.visits DROP (total, n);
ALTER TABLE shop.keys RENAME a TO first AND c TO phone;
ALTER TABLE shop.keys DROP tags;
ALTER TABLE shop.scalars WITH comment = 'changed' AND compression = {'enabled': false};

ALTER TYPE shop.phone ADD extension int;
ALTER TYPE shop.address RENAME zip TO postcode;
ALTER TABLE shop.nested DROP (home, homes);
ALTER TYPE shop.address ADD country text;
CREATE TYPE shop.later (a int);

ALTER TABLE shop.checked ALTER size DROP CHECK;
COMMENT ON COLUMN shop.checked."Due" IS NULL;

DROP INDEX shop.by_tag;
ALTER TABLE shop.indexed DROP tags;
DROP INDEX shop.by_size;
CREATE INDEX by_k ON shop.only_keys (c);

DROP MATERIALIZED VIEW shop.late_orders;
ALTER MATERIALIZED VIEW shop.of_item WITH comment = 'changed';
CREATE MATERIALIZED VIEW shop.by_n AS SELECT * FROM shop.orders
    WHERE n IS NOT NULL AND k IS NOT NULL AND c IS NOT NULL AND tags IS NOT NULL
    PRIMARY KEY (n, k, c, tags);

-- The same columns in another order, so they have other ids.
DROP TABLE shop.locks;
CREATE TABLE shop.locks (extra text, version int, k int PRIMARY KEY);
CREATE TABLE shop.copy LIKE shop.indexed;

DROP TABLE "Other"."Quoted";
DROP TYPE "Other"."Size";
ALTER KEYSPACE "Other" WITH durable_writes = false;
DROP KEYSPACE spare;
CREATE KEYSPACE later WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
