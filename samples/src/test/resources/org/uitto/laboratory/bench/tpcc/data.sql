-- The tables that both forms share, with the initial data of clause 4.3.3. TpccDatabases sets the variables.
CREATE FUNCTION random_int(low int, high int) RETURNS int LANGUAGE sql
    RETURN low + floor(random() * (high - low + 1))::int;
CREATE FUNCTION random_text(shortest int, longest int) RETURNS text LANGUAGE sql
    RETURN left(repeat(md5(random()::text), 1 + longest / 32), random_int(shortest, longest));
CREATE FUNCTION random_item_data() RETURNS text LANGUAGE sql
    RETURN CASE WHEN random() < 0.1 THEN random_text(9, 21) || 'ORIGINAL' || random_text(9, 21)
                ELSE random_text(26, 50) END;
CREATE FUNCTION syllable(digit int) RETURNS text LANGUAGE sql IMMUTABLE
    RETURN (ARRAY['BAR', 'OUGHT', 'ABLE', 'PRI', 'PRES', 'ESE', 'ANTI', 'CALLY', 'ATION', 'EING'])[digit + 1];
CREATE FUNCTION last_name(number int) RETURNS text LANGUAGE sql IMMUTABLE
    RETURN syllable(number / 100) || syllable(number / 10 % 10) || syllable(number % 10);

CREATE TYPE position_line AS (item int, supplier int, quantity int, amount int, delivered timestamp, info text);

CREATE TABLE item AS
    SELECT i, random_text(14, 24) AS name, random_int(100, 10000) AS price, random_item_data() AS data
    FROM generate_series(1, :items) i;

-- Free space in the pages lets updates leave the indexes unchanged.
CREATE TABLE warehouse WITH (fillfactor = 10) AS
    SELECT w, random_text(6, 10) AS name, random_text(41, 71) AS address, random_int(0, 2000) AS tax,
        10 * 1000 * :customers::bigint AS year_to_date
    FROM generate_series(1, :warehouses) w;

CREATE TABLE district WITH (fillfactor = 10) AS
    SELECT w, d, random_text(6, 10) AS name, random_text(41, 71) AS address, random_int(0, 2000) AS tax,
        1000 * :customers::bigint AS year_to_date, :customers + 1 AS next_order
    FROM warehouse, generate_series(1, 10) d;

CREATE TABLE stock WITH (fillfactor = 85) AS
    SELECT w, i, random_int(10, 100) AS quantity, 0 AS year_to_date, 0 AS order_count, 0 AS remote_count,
        random_text(240, 240) AS infos, random_item_data() AS data
    FROM warehouse, generate_series(1, :items) i ORDER BY w, i;

CREATE TABLE customer WITH (fillfactor = 85) AS
    SELECT w, d, c, random_text(8, 16) AS first, last_name(name_number) AS last, random_text(57, 87) AS address,
        localtimestamp AS since, random() < 0.1 AS has_bad_credit, random_int(0, 5000) AS discount,
        -1000::bigint AS balance, 1000::bigint AS year_to_date, 1 AS payment_count, 0 AS delivery_count,
        random_text(300, 500) AS data
    FROM (SELECT w, d, c,
              CASE WHEN c <= :customers / 3 THEN c - 1
                   ELSE ((random_int(0, :name_mask) | random_int(0, :customers / 3 - 1)) + :skew_offset)
                       % (:customers / 3) END AS name_number
          FROM district, generate_series(1, :customers) c) named
    ORDER BY w, d, c;

CREATE TABLE history AS
    SELECT w AS customer_w, d AS customer_d, c, w, d, localtimestamp AS paid, 1000 AS amount,
        random_text(12, 24) AS data
    FROM customer;

-- Each form makes its tables of orders from this one.
CREATE TEMPORARY TABLE initial_order AS
    SELECT w, d, o, c, localtimestamp AS entered, CASE WHEN is_delivered THEN random_int(1, 10) END AS carrier,
        line_count, true AS is_local,
        ARRAY(SELECT (random_int(1, :items), w, 5, CASE WHEN is_delivered THEN 0 ELSE random_int(1, 999999) END,
                      CASE WHEN is_delivered THEN localtimestamp END, random_text(24, 24))::position_line
              FROM generate_series(1, line_count)) AS lines
    FROM (SELECT w, d, c, (row_number() OVER (PARTITION BY w, d ORDER BY random()))::int AS o,
              random_int(5, 15) AS line_count
          FROM customer) shuffled,
        LATERAL (SELECT o <= :delivered_orders AS is_delivered) status
    ORDER BY w, d, o;

ALTER TABLE item ADD PRIMARY KEY (i);
ALTER TABLE warehouse ADD PRIMARY KEY (w);
ALTER TABLE district ADD PRIMARY KEY (w, d);
ALTER TABLE stock ADD PRIMARY KEY (w, i);
ALTER TABLE customer ADD PRIMARY KEY (w, d, c);
CREATE INDEX ON customer (w, d, last, first) INCLUDE (c);
