-- ONE: each review is a new row, so two writes never conflict.
CREATE TABLE IF NOT EXISTS reviews (
  show text, id timeuuid, stars int, comment text, PRIMARY KEY (show, id)
) WITH CLUSTERING ORDER BY (id DESC);

-- QUORUM: the organizer overwrites the status, and every later read must see it.
CREATE TABLE IF NOT EXISTS shows (show text PRIMARY KEY, status text);

-- IF: customers compete for a row, and only one may win. Never write here without IF.
CREATE TABLE IF NOT EXISTS seats (show text, seat text, customer text, PRIMARY KEY ((show, seat)));
