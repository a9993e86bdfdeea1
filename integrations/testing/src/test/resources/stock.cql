CREATE TABLE stock (item text PRIMARY KEY, amount int);
INSERT INTO stock (item, amount) VALUES ('lamp', 1);
