-- Orders that contain their lines. A partial index lists the new ones.
CREATE TABLE orders AS TABLE initial_order;
CREATE INDEX ON orders (w, d, o) WHERE carrier IS NULL;
CREATE VIEW new_orders AS SELECT w, d, o FROM orders WHERE carrier IS NULL;
CREATE VIEW order_line AS SELECT w, d, o, line.* FROM orders, unnest(lines) line;
CREATE VIEW whole_order AS TABLE orders;

CREATE FUNCTION insert_order(in_w int, in_d int, in_o int, in_c int, in_local boolean, in_lines position_line[])
RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO orders VALUES (in_w, in_d, in_o, in_c, localtimestamp, NULL, cardinality(in_lines), in_local, in_lines);
    RETURN true;
END $$;

CREATE FUNCTION deliver_oldest(in_w int, in_d int, in_carrier int, OUT buyer int, OUT total bigint)
LANGUAGE plpgsql AS $$
DECLARE
    oldest int;
BEGIN
    SELECT o INTO oldest FROM new_orders WHERE (w, d) = (in_w, in_d) ORDER BY o LIMIT 1;
    UPDATE orders
    SET carrier = in_carrier,
        lines = ARRAY(SELECT (item, supplier, quantity, amount, localtimestamp, info)::position_line FROM unnest(lines))
    WHERE (w, d, o) = (in_w, in_d, oldest)
    RETURNING c, (SELECT sum(amount) FROM unnest(lines)) INTO buyer, total;
END $$;
